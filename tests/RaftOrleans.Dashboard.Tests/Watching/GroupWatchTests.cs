using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>What is remembered of a group that nobody watches for a while.</summary>
[Tier(Tier.Gate)]
public sealed class GroupWatchTests
{
    [Theory]
    [InlineData(1, true)]
    [InlineData(60, false)]
    public async Task The_past_is_forgotten_where_nobody_has_watched_for_long(int seconds, bool isKept)
    {
        await using SimulatedLab lab = SimulatedLab.Start();
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default" });
        LaterClock clock = new();
        GroupWatch watch = new GroupWatches(lab, clock).Of("default");
        await SeeAsync();
        GroupSample before = watch.Latest!;
        clock.Later = TimeSpan.FromSeconds(seconds);
        await SeeAsync();
        Assert.Equal(isKept, watch.History.Contains(before));

        // Watches until there is something new, and goes.
        async Task SeeAsync()
        {
            GroupSample? last = watch.Latest;
            using (watch.Subscribe(static () => { }))
            {
                await DashboardHost.UntilAsync("a sample", () => Task.FromResult(watch.Latest is { } latest && latest != last));
            }

            await DashboardHost.UntilAsync("the watch to end", () => Task.FromResult(!watch.IsRunning));
        }
    }

    [Fact]
    public async Task What_was_seen_of_later_moments_is_forgotten_when_the_world_is_taken_back()
    {
        await using SimulatedLab lab = SimulatedLab.Start();
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default" });
        GroupWatch watch = new GroupWatches(lab, TimeProvider.System).Of("default");
        using IDisposable watching = watch.Subscribe(static () => { });
        TimeSpan half = TimeSpan.FromSeconds(0.5);
        await DashboardHost.UntilAsync("a second to be seen", () => Task.FromResult(watch.Latest?.Time > half * 2));
        await lab.Stepping.RewindAsync(half);
        await DashboardHost.UntilAsync("the earlier moment to be seen", () => Task.FromResult(watch.Latest?.Time == half));
        Assert.All(watch.History, sample => Assert.InRange(sample.Time, TimeSpan.Zero, half));
    }

    /// <summary>The wall clock, set forward.</summary>
    private sealed class LaterClock : TimeProvider
    {
        public TimeSpan Later { get; set; }

        public override long GetTimestamp() => base.GetTimestamp() + (long)(Later.TotalSeconds * TimestampFrequency);
    }
}
