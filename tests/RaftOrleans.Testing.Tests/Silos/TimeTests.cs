using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Orleans.Runtime.Placement;
using RaftOrleans.Lab;

namespace RaftOrleans.Testing.Tests;

[Tier(Tier.Gate)]
public sealed class TimeTests
{
    private readonly Inbox _inbox = new();

    [Fact]
    public async Task Timers_and_reminders_follow_a_fake_clock_while_Raft_elects_and_stores()
    {
        var time = new FakeTimeProvider();
        await using var silos = await RaftTestSilos.StartAsync(3, AddProviders, new RaftTestOptions
        {
            Time = time,
            Raft = raft => raft with { SnapshotEntries = 100 },
        });
        await silos.KillAsync(silos[2]);

        await RequireTicksAsync(silos[0].Grains, time);
    }

    [Fact]
    public async Task The_application_may_register_the_fake_clock_itself()
    {
        FakeTimeProvider time = new();
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(
            1, AddProviders, new() { ConfigureHost = host => host.Services.AddSingleton<TimeProvider>(time) });
        await RequireTicksAsync(silos[0].Grains, time);
    }

    [Fact]
    public async Task Timers_and_reminders_follow_a_fake_clock_on_the_TestingHost()
    {
        FakeTimeProvider time = new();
        await using RaftTestCluster cluster = await RaftTestCluster.StartAsync(new() { Time = time }, configureSilo: AddProviders);
        await RequireTicksAsync(cluster.Client, time);
    }

    [Theory]
    [InlineData(TimeProviderNames.Grains)]
    [InlineData(null)]
    public async Task A_fake_clock_among_the_services_does_not_stop_elections(string? key)
    {
        await using RaftTestCluster cluster = await RaftTestCluster.StartAsync(
            configureSilo: silo => silo.Services.AddKeyedSingleton<TimeProvider>(key, new FakeTimeProvider()));
        NodeStatus old = await cluster.WaitForLeaderAsync();
        await cluster.Control.CrashAsync(old);
        Assert.True((await cluster.WaitForLeaderAsync(except: old)).Term > old.Term);
    }

    [Fact]
    public async Task An_election_waits_for_the_clock_that_drives_Raft()
    {
        FakeTimeProvider time = new();
        await using RaftTestCluster cluster = await RaftTestCluster.StartAsync(new RaftTestOptions { Time = time, TimeDrivesRaft = true });
        await cluster.SetAsync("x", 1);
        NodeStatus old = await cluster.WaitForLeaderAsync();
        await cluster.Control.CrashAsync(old);

        cluster.Timeout = TimeSpan.FromSeconds(1);
        Assert.Matches("test advances it", (await Assert.ThrowsAsync<TimeoutException>(() => cluster.WaitForLeaderAsync())).Message);
        Assert.Equal(time.Start, time.GetUtcNow());

        cluster.Timeout = TimeSpan.FromMinutes(1);
        await cluster.WaitUntilAsync(status =>
        {
            time.Advance(TimeSpan.FromMilliseconds(10));
            return !status.Leader.IsNone;
        });
        Assert.True((await cluster.WaitForLeaderAsync()).Term > old.Term);
    }

    [Fact]
    public async Task Silos_start_and_restart_although_the_clock_that_drives_Raft_stands_still()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(
            3, AddProviders, new() { Time = new FakeTimeProvider(), TimeDrivesRaft = true });
        Assert.Equal(1, await (await silos[0].PlaceAsync<ICounterGrain>("visits")).Increment());

        await silos.RestartAsync(silos[0]);
        await silos.WaitUntilHealthyAsync();

        Assert.Equal(1, await (await silos[0].PlaceAsync<ICounterGrain>("visits")).Read());
    }

    [Fact]
    public async Task A_failed_placement_is_repeated_while_the_clock_stands_still()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(
            1,
            static silo => silo.AddRaftGrainStorageAsDefault().Services
                .AddKeyedSingleton<IPlacementDirector, FailsOnce>(typeof(RandomPlacement))
                .AddSingleton<PlacementStrategy, RandomPlacement>(),
            new() { Time = new FakeTimeProvider() });

        Assert.Empty(await silos[0].Grains.GetGrain<INoteGrain>("unlucky").Read());
    }

    [Fact]
    public async Task A_reminder_is_armed_when_its_registration_returns()
    {
        SlowTimers time = new();
        await using RaftTestCluster cluster = await RaftTestCluster.StartAsync(new() { Time = time }, configureSilo: AddProviders);
        await RequireTicksAsync(cluster.Client, time);
    }

    private void AddProviders(ISiloBuilder silo) => silo.AddRaftGrainStorageAsDefault().UseRaftReminders().Services.AddSingleton(_inbox);

    private async Task RequireTicksAsync(IGrainFactory grains, FakeTimeProvider time)
    {
        await grains.GetGrain<INoteGrain>("note").Schedule(timer: TimeSpan.FromHours(1), reminder: TimeSpan.FromHours(4.5));
        time.Advance(TimeSpan.FromHours(1));
        Assert.Equal("timer at 01:00", await _inbox.NextAsync());
        time.Advance(TimeSpan.FromHours(4));
        Assert.Equal("reminder at 05:00", await _inbox.NextAsync());
    }

    private sealed class FailsOnce : IPlacementDirector
    {
        private int _calls;

        public Task<SiloAddress> OnAddActivation(PlacementStrategy strategy, PlacementTarget target, IPlacementContext context) =>
            target.GrainIdentity.Key.ToString() == "unlucky" && ++_calls == 1
                ? throw new OrleansException("its silo is not active yet")
                : Task.FromResult(context.LocalSilo);
    }

    /// <summary>Stalls the thread that arms the reminder, as a busy machine does.</summary>
    private sealed class SlowTimers : FakeTimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Thread.Sleep(dueTime > TimeSpan.FromHours(3) ? 500 : 0);
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
