using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RaftOrleans.Grains.Tests.Providers;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>No start or stop hangs in silence.</summary>
[Tier(Tier.Gate)]
public sealed class StepWatchTests : IDisposable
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

        // Orleans stops no silo that has not become active. Its directory would keep a core busy during all later tests.
        ISiloLifecycleSubject steps = host.Get<ISiloLifecycleSubject>();
        host.Dispose();
        await steps.OnStop(abort.Token).WaitAsync(TestGroup.Patience);
    }

    [Fact]
    public async Task A_group_that_lacks_silos_is_named_with_the_cause_until_the_silo_stops()
    {
        using IHost host = Build(static builder => builder.Services.Configure<RaftGrainsOptions>(static raft => raft.Silos = 3));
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

    [Fact]
    public async Task A_stop_that_takes_long_names_its_step()
    {
        TaskCompletionSource reached = new(TaskCreationOptions.RunContinuationsAsynchronously), released = new();
        using IHost host = Build(builder => builder.Services.AddSingleton<ISiloPart>(new HeldStep(reached, released.Task)));
        await Task.Run(() => host.StartAsync());
        Task stopping = Task.Run(() => host.StopAsync());
        await reached.Task.WaitAsync(TestGroup.Patience);

        Assert.Equal("Information: This silo waits for the stop of a provider", Assert.Single(NextWaits(StepWatch.StopPeriod)).TrimEnd());

        released.SetResult();
        await stopping;
        Assert.Empty(NextWaits(TimeSpan.FromHours(1)));
    }

    [Fact]
    public void The_table_lists_the_steps_in_the_order_in_which_they_run()
    {
        Assert.Equal(SiloSteps.OfStart.OrderBy(static step => step.Stage), SiloSteps.OfStart);
        Assert.Equal(SiloSteps.OfStop.OrderByDescending(static step => step.Stage), SiloSteps.OfStop);
    }

    private List<string> NextWaits(TimeSpan? time = null)
    {
        _log.Take();
        _time.Advance(time ?? StepWatch.StartPeriod);
        return _log.Take().FindAll(static line => line.Contains("This silo waits", StringComparison.Ordinal));
    }

    /// <summary>Gives the silo's watch the test's clock.</summary>
    private IHost Build(Action<HostApplicationBuilder> configure)
    {
        HostApplicationBuilder builder = TestApplication.Lone();
        builder.AddRaftSilo().Logging.AddProvider(_log);
        builder.Services.AddRaftGroup(new GroupSpecification { Name = "shop", Nodes = 3, Options = TestGroup.Options });
        configure(builder);
        IHost host = builder.Build();
        host.Services.GetServices<ISiloPart>().OfType<StepWatch>().Single().Time = _time;
        return host;
    }

    private sealed class HeldStep(TaskCompletionSource reached, Task released) : ISiloPart
    {
        public void Join(SiloLifecycle lifecycle) => lifecycle.On(SiloSteps.EndProviders, _ =>
        {
            reached.SetResult();
            return released;
        });
    }
}
