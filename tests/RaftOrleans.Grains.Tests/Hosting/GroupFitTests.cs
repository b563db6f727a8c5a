using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Storage;
using RaftOrleans.Grains.Tests.Typed;

namespace RaftOrleans.Grains.Tests.Hosting;

[Tier(Tier.Gate)]
public sealed class GroupFitTests
{
    [Fact]
    public async Task Settings_that_do_not_fit_the_existing_groups_stop_the_start_and_create_no_group()
    {
        using TemporaryDirectory directory = new();
        using (IHost first = Build(directory, groups: 2, static services => services.AddRaftGroup<Hall>("opera", nodes: 1)))
        {
            await first.StartAsync();
            await first.Get<IRaftGroup<Hall>>().SendAsync(new Reserve("A1", "eve"));
            await first.Services.GetRequiredKeyedService<IGrainStorage>("Default").ReadStateAsync("s", GrainId.Create("t", "k"), new GrainState<int>());
            await first.StopAsync();
        }

        Assert.Contains("Groups of grain storage 'Default' is 3, but its states are spread over 2", await RefusalAsync(3), StringComparison.Ordinal);
        Assert.Contains("Groups of grain storage 'Default' is 1, but its states are spread over 2", await RefusalAsync(1), StringComparison.Ordinal);
        Assert.Contains(
            "group 'opera' is registered with the state machine 'counter', but was created with 'Hall'",
            await RefusalAsync(2, static services => services.AddRaftCounter("opera")),
            StringComparison.Ordinal);

        using IHost last = Build(directory, groups: 2);
        await last.StartAsync();
        Assert.Equal(["opera", "orleans-storage-Default-1", "orleans-storage-Default-2"], await last.Get<IRaftGroups>().GetGroupsAsync());
        await last.StopAsync();

        async Task<string> RefusalAsync(int groups, Action<IServiceCollection>? register = null)
        {
            WatchedLog log = new();
            using IHost host = Build(directory, groups, register, log);

            // On a machine that stalls, the start does not wait for the finding.
            Exception? refusal = await Record.ExceptionAsync(() => host.StartAsync());
            string reason = refusal?.Message ?? await log.UntilAsync("does not fit the cluster");
            await host.StopAsync();
            return reason;
        }
    }

    [Fact]
    public async Task A_check_that_a_database_has_failed_is_logged_and_repeated()
    {
        (WatchedLog log, ManualTime time, int asked) = (new(), new(), 0);
        IGroupDirectoryGrain directory = Fake.Of<IGroupDirectoryGrain>((_, _) => asked++ == 0
            ? Task.FromException<IReadOnlyList<string>>(new InvalidOperationException("the database is down"))
            : Task.FromResult<IReadOnlyList<string>>(["s-2"]));
        await using ServiceProvider services = new ServiceCollection().BuildServiceProvider();
        GroupRecords records = new(
            controls: null!, Fake.Of<IGrainFactory>((_, _) => directory), Options.Create(new RaftGrainsOptions()), services, time);
        LateRefusal late = new(log.For<LateRefusal>(), time) { SetExitCode = static _ => { } };
        StorageLayout layout = new("Default", "s-", count: 3);
        using GroupFit fit = new(groups: null!, [layout], machines: [], records, new StartStages(), late, log.For<GroupFit>(), time);
        SiloLifecycle lifecycle = new([]);
        fit.Join(lifecycle);

        // The time stands, so a start that waited for the next attempt would not end.
        await lifecycle.BeginEarlyAsync(SiloSteps.Checks, CancellationToken.None).WaitAsync(TestGroup.Patience);
        await log.UntilAsync("Warning: This silo cannot check");
        using CancellationTokenSource end = new();
        Task running = time.RunAsync(end.Token);
        string refusal = await log.UntilAsync("Critical");
        await end.CancelAsync();
        await running;

        Assert.Contains("is 3, but its states are spread over 2", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void The_last_group_of_a_storage_is_created_before_the_others()
    {
        StorageLayout layout = new("Default", "s-", count: 3);

        Assert.Equal(["s-3"], layout.Groups.Where(group => layout.IsDue(group, [])));
        Assert.Equal(layout.Groups, layout.Groups.Where(group => layout.IsDue(group, ["s-3"])));
    }

    private static IHost Build(TemporaryDirectory directory, int groups, Action<IServiceCollection>? register = null, WatchedLog? log = null)
    {
        HostApplicationBuilder builder = TestApplication.Lone(("Raft:Name", "alone"), ("Raft:Data", directory.Path));
        builder.AddRaftSilo();
        builder.UseOrleans(silo => silo.AddRaftGrainStorageAsDefault(storage => (storage.Groups, storage.Nodes) = (groups, 1)));
        register?.Invoke(builder.Services);
        builder.Logging.AddProvider(log ?? new WatchedLog());
        return builder.Build();
    }
}
