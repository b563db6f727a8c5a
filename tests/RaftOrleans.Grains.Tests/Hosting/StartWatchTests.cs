using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RaftOrleans.Grains.Tests.Providers;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>No start hangs in silence.</summary>
public sealed class StartWatchTests : IDisposable
{
    private readonly WatchedLog _log = new();
    private readonly ManualTime _time = new();

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task A_silo_that_Orleans_cannot_add_to_the_list_of_silos_says_so()
    {
        TaskCompletionSource tried = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using IHost host = Build(builder => builder.UseOrleans(silo => silo.AddIncomingGrainCallFilter(call =>
        {
            if (!call.MethodName.StartsWith("InsertRow", StringComparison.Ordinal))
            {
                return call.Invoke();
            }

            tried.TrySetResult();
            throw new IOException("the table is read-only");
        })));
        using CancellationTokenSource abort = new();
        Task starting = Task.Run(() => host.StartAsync(abort.Token));
        await tried.Task.WaitAsync(TestGroup.Patience);

        Assert.Matches("^Warning: This silo waits until it is in the list of silos", Assert.Single(NextWaits()));

        await abort.CancelAsync();
        await Assert.ThrowsAnyAsync<Exception>(() => starting);
    }

    [Fact]
    public async Task A_group_that_lacks_silos_is_named_with_the_cause_until_the_silo_stops()
    {
        using IHost host = Build(static builder => builder.AddRaftSilo(static silo => silo.Silos = 3));
        await Task.Run(() => host.StartAsync());
        StartStages stages = host.Get<StartStages>();
        await ApplicationCluster.UntilAsync(() => stages.Obstacles.ContainsKey("shop"), "an attempt to create the group");

        Assert.Matches("^Warning: This silo waits for the creation of group 'shop': .*3", Assert.Single(NextWaits()));

        await Task.Run(() => host.StopAsync());
        Assert.Empty(NextWaits(TimeSpan.FromHours(1)));
    }

    [Fact]
    public async Task A_silo_that_has_its_groups_logs_no_wait()
    {
        using IHost host = Build(static _ => { });
        await Task.Run(() => host.StartAsync());
        await host.Get<StartStages>().WhenCreated("shop").WaitAsync(TestGroup.Patience);

        Assert.Empty(NextWaits(TimeSpan.FromHours(1)));

        await Task.Run(() => host.StopAsync());
    }

    private List<string> NextWaits(TimeSpan? time = null)
    {
        _log.Take();
        _time.Advance(time ?? StartWatch.Period);
        return _log.Take().FindAll(static line => line.Contains("This silo waits", StringComparison.Ordinal));
    }

    /// <summary>Replaces the silo's watch by one on the test's clock.</summary>
    private IHost Build(Action<HostApplicationBuilder> configure)
    {
        HostApplicationBuilder builder = TestApplication.Builder(("Raft:Port", $"{TestPorts.Take(1)[0]}"), ("Raft:GatewayPort", "0"));
        builder.AddRaftSilo().Logging.AddProvider(_log);
        builder.Services.AddRaftGroup(new GroupSpecification { Name = "shop", Nodes = 3, Options = TestGroup.Options });
        configure(builder);
        builder.Services.Remove(builder.Services.Single(static service =>
            !service.IsKeyedService && service.ImplementationFactory?.Method.DeclaringType?.DeclaringType == typeof(StartWatch)));
        builder.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(silo => new StartWatch(silo, _time));
        return builder.Build();
    }
}
