using RaftOrleans.Lab;

namespace RaftOrleans.Testing.Tests;

[Tier(Tier.Gate)]
public sealed class WaitTests
{
    [Fact]
    public async Task A_wait_that_times_out_prints_status_faults_and_last_events()
    {
        await using RaftTestCluster cluster = await RaftTestCluster.StartAsync();
        NodeStatus leader = await cluster.WaitForLeaderAsync();
        NodeStatus behind = cluster.Followers[0];
        await cluster.Control.IsolateAsync(behind);
        await cluster.SetAsync("x", 1);
        await cluster.Control.PauseAsync(cluster.Followers[1]);
        cluster.Timeout = TimeSpan.FromMilliseconds(10);

        // The leader still has its role, but reaches no majority.
        Assert.Matches(
            $@"(?s)^Group 'default' waited 0.01 s for a leader\.\nStatus:.*{leader.Id}: Running.*Faults:.*\|.*paused.*Last events:.* paused",
            await FailureAsync(cluster.WaitForLeaderAsync()));
        Assert.Matches("for equal logs: n. has", await FailureAsync(cluster.WaitForEqualLogsAsync()));
        Assert.Matches("for the commit of 'y'", await FailureAsync(cluster.SetAsync("y", 2)));
        Assert.Matches("for status => status.Nodes.Count == 4", await FailureAsync(cluster.WaitUntilAsync(status => status.Nodes.Count == 4)));
        Assert.Matches("no group 'defualt'.\nGroups:\n  default", await FailureAsync(cluster.Group("defualt").WaitForLeaderAsync()));
        await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.IsolateSiloAsync(leader));
        await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.KillSiloAsync(leader));
        Assert.Equal(leader.Silo, cluster.GetService<ILocalSiloDetails>().Name);

        cluster.Timeout = TimeSpan.FromSeconds(30);
        await cluster.Control.ResumeAsync(cluster.Followers[1]);
        Assert.Null(await cluster.GetAsync<int?>("y"));
    }

    private static async Task<string> FailureAsync(Task wait) => (await Assert.ThrowsAsync<TimeoutException>(() => wait)).Message;
}
