using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>Other parts of the application use the time of a stop. All groups need the second of the two silos.</summary>
[Tier(Tier.Gate)]
[SuppressMessage("Design", "CA1001", Justification = "The test framework calls DisposeAsync.")]
public sealed class SlowStopTests : IAsyncLifetime
{
    /// <summary>Those of the storage, the reminders and the counter.</summary>
    private const int Groups = 3;

    private readonly DiarySilos _silos = new(founders: 1);
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync()
    {
        _released.TrySetResult();
        return _silos.DisposeAsync().AsTask();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Majorities_move_and_grains_save_while_a_service_or_a_callback_holds_up_the_stop(bool isService)
    {
        await StartAsync(builder => builder.Services.AddHostedService(_ => new SlowService(_ => _released.Task)));
        if (!isService)
        {
            _silos[1].Get<IHostApplicationLifetime>().ApplicationStopping.Register(_released.Task.Wait);
        }

        await _silos.Diary(1, "early").ReadAsync();

        _silos.ProcessOf(1)!.Stop();
        await _silos.UntilAsync(() => _silos.Diaries.Saved.Contains("early"), "the grain has saved");
        await _silos.UntilAsync(async () => HasHandedOver(await _silos[0].Get<ClusterWatch>().SurveyAsync()), "the majorities have moved");
        _silos.Kill([1]);

        Assert.Equal(2, await _silos[0].Services.GetRequiredKeyedService<IRaftCounter>(Diaries.Counter).AddAsync(1));
    }

    [Fact]
    public async Task A_grain_that_a_service_calls_at_the_end_of_a_short_timeout_still_saves()
    {
        IDiary late = null!;
        await StartAsync(builder => builder.Services
            .Configure<HostOptions>(static host => host.ShutdownTimeout = TimeSpan.FromSeconds(2))
            .AddHostedService(_ => new SlowService(async timeout =>
            {
                await Task.Delay(Timeout.Infinite, timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                await late.ReadAsync();
            })));
        late = _silos.Diary(1, "late");

        await _silos.StopAsync(1);

        Assert.Contains("late", _silos.Diaries.Saved);
    }

    [Fact]
    public async Task A_quick_service_finds_its_grains_as_they_were()
    {
        (Stopwatch stop, bool wasSavedEarly) = (new(), true);
        await StartAsync(builder => builder.Services.AddHostedService(_ => new SlowService(async _ =>
        {
            await _silos.UntilAsync(() => _silos[0].Get<SiloNodes>().All.Count() > Groups, "the hand-over has begun");
            wasSavedEarly = !_silos.Diaries.Saved.IsEmpty && stop.Elapsed < TimeSpan.FromSeconds(2.9);
        })));
        await _silos.Diary(1, "kept").ReadAsync();

        stop.Start();
        await _silos.StopAsync(1);

        Assert.Equal((false, "kept"), (wasSavedEarly, Assert.Single(_silos.Diaries.Saved)));
    }

    [Fact]
    public async Task A_slow_service_finds_the_grains_that_cannot_save_as_they_were()
    {
        (IForgetful tally, int count) = (null!, 0);
        _silos.Application = builder => builder.Services.AddHostedService(_ => new SlowService(async _ =>
        {
            await _silos.UntilAsync(() => _silos.Diaries.Saved.Contains("saving"), "an early round has ended");
            count = await tally.CountAsync();
        }));
        await _silos.StartAsync(0);
        await _silos.UntilGroupsExistAsync();
        tally = _silos[0].Get<IGrainFactory>().GetGrain<IForgetful>("tally");
        await tally.CountAsync();
        await _silos.Diary(0, "saving").ReadAsync();

        await _silos.StopAsync(0);

        Assert.Equal(2, count);
    }

    [Fact]
    public async Task A_grain_whose_early_deactivation_reaches_Orleans_timeout_is_named()
    {
        TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _silos.Application = builder => builder.Services
            .Configure<GrainCollectionOptions>(static grains => grains.DeactivationTimeout = TimeSpan.FromMilliseconds(200))
            .AddHostedService(_ => new SlowService(_ => ended.Task));
        _silos.Diaries.BeforeSaving["slow"] = grain =>
        {
            ((IGrainBase)grain).GrainContext.Deactivated.ContinueWith(_ => ended.SetResult(), TaskScheduler.Default).Ignore();
            return _released.Task;
        };
        await _silos.StartAsync(0);
        await _silos.UntilGroupsExistAsync();
        await _silos.Diary(0, "slow").ReadAsync();

        await _silos.StopAsync(0);

        Assert.Matches("Error: .*DeactivationTimeout .* may not be saved: diary/slow", string.Join('\n', _silos.Logged));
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

    /// <summary>Three silos share all groups, and the third stops.</summary>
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

    private static bool HasHandedOver(ClusterView view) => view.Groups.All(static group => group.IsSettled && !group.DependsOn("silo-1"));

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

/// <summary>It counts its calls in memory.</summary>
public sealed class Forgetful : Grain, IForgetful
{
    private int _calls;

    public Task<int> CountAsync() => Task.FromResult(++_calls);
}
