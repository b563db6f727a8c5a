using Microsoft.Extensions.Time.Testing;
using RaftOrleans.Consensus;

namespace RaftOrleans.Testing.Tests;

[Tier(Tier.Gate)]
public sealed class DefaultTimeoutTests
{
    [Fact]
    public Task The_default_group_has_election_timeouts_that_a_busy_machine_keeps() =>
        RequireAsync((500, 1_000), new() { Raft = static raft => raft with { PreVote = false } });

    [Fact]
    public Task An_election_timeout_of_the_test_still_fits_the_other_one() =>
        RequireAsync((150, 400), new() { Raft = static raft => raft with { ElectionTimeoutMax = TimeSpan.FromMilliseconds(400) } });

    [Fact]
    public Task An_election_timeout_of_the_configuration_still_fits_the_other_one() =>
        RequireAsync((150, 400), new() { ConfigureHost = static host => host.Configuration["Raft:ElectionTimeoutMax"] = "400ms" });

    [Fact]
    public Task A_test_that_drives_the_time_keeps_the_timeouts_of_the_paper() =>
        RequireAsync((150, 300), new() { Time = new FakeTimeProvider(), TimeDrivesRaft = true });

    private static async Task RequireAsync((double Min, double Max) milliseconds, RaftTestOptions options)
    {
        await using RaftTestCluster cluster = await RaftTestCluster.StartAsync(options, nodes: 1);
        RaftOptions raft = await cluster.Control.Group.GetOptionsAsync();
        Assert.Equal(milliseconds, (raft.ElectionTimeoutMin.TotalMilliseconds, raft.ElectionTimeoutMax.TotalMilliseconds));
    }
}
