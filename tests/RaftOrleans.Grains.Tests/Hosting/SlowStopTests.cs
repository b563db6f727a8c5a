using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>Other parts of the application use the time of a stop.</summary>
[Tier(Tier.Gate)]
[SuppressMessage("Design", "CA1001", Justification = "The test framework calls DisposeAsync.")]
public sealed class SlowStopTests : IAsyncLifetime
{
    /// <summary>Those of the storage, the reminders and the counter.</summary>
    private const int Groups = 3;

    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private DiarySilos _silos = new(founders: 1);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync()
    {
        _released.TrySetResult();
        return _silos.DisposeAsync().AsTask();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Majorities_move_and_grains_stay_while_a_service_or_a_callback_holds_up_the_stop(bool isService)
    {
        await StartAsync(builder => builder.Services.AddHostedService(_ => new SlowService(_ => _released.Task)));
        if (!isService)
        {
            _silos[1].Get<IHostApplicationLifetime>().ApplicationStopping.Register(_released.Task.Wait);
        }

        await _silos.Diary(1, "kept").ReadAsync();

        _silos.ProcessOf(1)!.Stop();
        await _silos.UntilAsync(async () => HasHandedOver(await _silos[0].Get<ClusterWatch>().SurveyAsync()), "the majorities have moved");
        Assert.Empty(_silos.Diaries.Saved);
        _silos.Kill([1]);

        Assert.Equal(1, await _silos[0].Services.GetRequiredKeyedService<IRaftCounter>(Diaries.Counter).AddAsync(1));
    }

    [Fact]
    public async Task A_service_that_uses_the_whole_timeout_finds_its_grains_as_they_were()
    {
        (IForgetful tally, int count) = (null!, 0);
        _silos.Application = builder => builder.Services
            .Configure<HostOptions>(static host => host.ShutdownTimeout = TimeSpan.FromSeconds(2))
            .AddHostedService(_ => new SlowService(async timeout =>
            {
                await Task.Delay(Timeout.Infinite, timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                count = await tally.CountAsync();
            }));
        await _silos.StartAsync(0);
        await _silos.UntilGroupsExistAsync();
        tally = _silos[0].Get<IGrainFactory>().GetGrain<IForgetful>("tally");
        await tally.CountAsync();

        await _silos.StopAsync(0);

        Assert.Equal(2, count);
    }

    [Fact]
    public async Task A_call_without_a_majority_gives_up_while_the_application_drains_and_succeeds_once_the_majority_is_back()
    {
        await _silos.DisposeAsync();
        _silos = new DiarySilos(founders: 3);
        _silos.Application = builder => builder.Services
            .Configure<HostOptions>(static host => host.ShutdownTimeout = Timeout.InfiniteTimeSpan)
            .AddHostedService(services => new SlowService(_ => IsFirst(services) ? _released.Task : Task.CompletedTask));
        await _silos.StartAsync(0, 1, 2);
        await _silos.UntilGroupsExistAsync();
        await _silos.UntilAsync(static report => report is { MayStopSilo: true, Repairs: [] }, "each group has a node on each silo");
        IRaftCounter counter = _silos[0].Services.GetRequiredKeyedService<IRaftCounter>(Diaries.Counter);
        await counter.AddAsync(1);
        _silos.Kill([1, 2]);
        await _silos.ProcessOf(1)!.Ended;

        _silos.ProcessOf(0)!.Stop();
        TimeoutException late = await Assert.ThrowsAsync<TimeoutException>(() => counter.ReadAsync());
        await _silos.StartAsync(1);
        await _silos.UntilAsync(async () => await Record.ExceptionAsync(() => counter.ReadAsync()) is null, "the group answers again");

        Assert.Contains("did not answer before this silo stopped", late.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Grains_save_while_the_silo_waits_for_its_hand_over()
    {
        _silos.Application = builder => builder.Services.AddSingleton<ISiloPart>(new SlowHandover(_released.Task));
        await _silos.StartAsync(0);
        await _silos.UntilGroupsExistAsync();
        await _silos.Diary(0, "saving").ReadAsync();
        SiloLifecycle lifecycle = _silos[0].Services.GetServices<ILifecycleParticipant<ISiloLifecycle>>().OfType<SiloLifecycle>().Single();

        _silos.ProcessOf(0)!.Stop();
        await _silos.UntilAsync(() => _silos.Diaries.Saved.Contains("saving"), "the grain has saved");

        Assert.Equal(SiloSteps.Majorities.Waits, lifecycle.StopWaits);
    }

    [Fact]
    public async Task A_stop_without_any_time_names_its_groups_and_grains()
    {
        await StartAsync(static _ => { });
        await _silos.Diary(1, "lost").ReadAsync();

        await _silos[1].Get<Silo>().StopAsync(new CancellationToken(canceled: true)).WaitAsync(TestGroup.Patience);

        string log = string.Join('\n', _silos.Logged);
        Assert.Matches($"Warning: This silo stops before .*'{Diaries.Counter}'", log);
        Assert.Matches("Error: The host's ShutdownTimeout .* may not be saved: diary/lost", log);
    }

    /// <summary>Three silos share all groups, and the third stops. All groups need the second then.</summary>
    private async Task StartAsync(Action<HostApplicationBuilder> second)
    {
        await _silos.StartAsync(0);
        await _silos.UntilGroupsExistAsync();
        await _silos.StartAsync(2);
        _silos.Application = second;
        await _silos.StartAsync(1);
        await _silos.UntilAsync(
            static report => report is { MayStopSilo: true, Repairs: [], Silos: [_, { Nodes: Groups }, { Nodes: Groups }] },
            "each group has a node on each silo");
        await _silos.StopAsync(2);
    }

    private static bool IsFirst(IServiceProvider silo) => silo.GetRequiredService<ILocalSiloDetails>().Name == "silo-0";

    private static bool HasHandedOver(ClusterView view) => view.Groups.All(static group =>
        group.IsSettled && group.IsMajority(group.Members.Where(static member => member is { Silo: "silo-0", Runs: true })));

    private sealed class SlowHandover(Task ended) : ISiloPart
    {
        public void Join(SiloLifecycle lifecycle) => lifecycle.On(SiloSteps.Majorities, _ => ended);
    }

    private sealed class SlowService(Func<CancellationToken, Task> stop) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => stop(cancellationToken);
    }
}

[Alias(nameof(IForgetful))]
public interface IForgetful : IGrainWithStringKey
{
    [Alias(nameof(CountAsync))]
    Task<int> CountAsync();
}

/// <summary>It counts its calls in memory, and has work to do when it is deactivated.</summary>
public sealed class Forgetful : Grain, IForgetful, IDisposable
{
    private int _calls;

    public Task<int> CountAsync() => Task.FromResult(++_calls);

    public void Dispose() => _calls = 0;
}
