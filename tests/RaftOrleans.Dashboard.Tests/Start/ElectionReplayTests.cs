using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>
/// What is played back slowly is what happened. In the simulated world the group can be asked at every moment, so the moments that are played can
/// be compared with it.
/// </summary>
public sealed class ElectionReplayTests
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(0.25);

    [Theory]
    [InlineData(3, true)]
    [InlineData(5, true)]
    [InlineData(5, false)]
    public void A_replay_shows_the_nodes_as_they_were(int nodes, bool isPreVote)
    {
        for (int seed = 1; seed <= LongTests.Count(usual: 1, whenLong: 3, whenAll: 8); seed++)
        {
            Compare(nodes, isPreVote, seed);
        }
    }

    /// <summary>A leader that is cut off is still seen as the leader while the others time out and vote.</summary>
    [Theory]
    [InlineData(1, true)]
    [InlineData(125, true)]
    [InlineData(125, false)]
    public void An_election_after_a_cut_is_played_from_the_cut_whenever_the_group_was_seen(int period, bool checkQuorum)
    {
        for (int seed = 1; seed <= LongTests.Count(usual: 10, whenLong: 40, whenAll: 1_000); seed++)
        {
            SimulatedLab.Run(new SimulatedLabOptions { Seed = seed }, async lab =>
            {
                await lab.CreateGroupAsync(new GroupSpecification { Name = "default", Options = RaftOptions.Default with { CheckQuorum = checkQuorum } });
                ILabGroup group = lab.Group("default");
                await lab.WaitUntilAsync(async () => (await group.GetStatusAsync()).Nodes.All(static node => node.CommitIndex > 0), TimeSpan.FromSeconds(5));
                StepHistory steps = new();
                using IDisposable following = await lab.FollowAsync("default", steps.Take);
                List<GroupSample> seen = [await SampleAsync(lab, 1)];
                GroupStatus before = seen[0].Status;
                await group.PartitionAsync([[before.Leader], [.. before.Nodes.Select(static node => node.Id).Except([before.Leader])]]);
                while (!ElectionReplay.IsOver(seen[0], seen[^1]))
                {
                    await lab.DelayAsync(TimeSpan.FromMilliseconds(period));
                    seen.Add(await SampleAsync(lab, seen.Count + 1));
                }

                ElectionReplay? replay = ElectionReplay.Latest(steps, seen);
                Assert.True(replay is not null, $"seed {seed} has no replay");
                Assert.Equal((before.Time, before.Leader), (replay.At(TimeSpan.Zero).Time, replay.At(TimeSpan.Zero).Status.Leader));
                Assert.Equal(seen[^1].Status.Leader, replay.At(replay.Length).Status.Leader);
            });
        }
    }

    [Fact]
    public void Without_an_election_there_is_no_replay()
    {
        StepHistory steps = new();
        Assert.Null(ElectionReplay.Latest(steps, []));
        SimulatedLab.Run(new SimulatedLabOptions(), async lab =>
        {
            await lab.CreateGroupAsync(new GroupSpecification { Name = "default" });
            await lab.WaitUntilAsync(async () => !(await lab.Group("default").GetStatusAsync()).Leader.IsNone, TimeSpan.FromSeconds(5));
            GroupSample sample = await SampleAsync(lab, 1);
            Assert.Null(ElectionReplay.Latest(steps, [sample, sample]));
        });
    }

    private static void Compare(int nodes, bool isPreVote, int seed) => SimulatedLab.Run(new SimulatedLabOptions { Seed = seed }, async lab =>
    {
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default", Nodes = nodes, Options = RaftOptions.Default with { PreVote = isPreVote } });
        ILabGroup group = lab.Group("default");
        await lab.WaitUntilAsync(async () => (await group.GetStatusAsync()).Nodes.All(static node => node.CommitIndex > 0), TimeSpan.FromSeconds(5));
        StepHistory steps = new();
        using IDisposable following = await lab.FollowAsync("default", steps.Take);
        await lab.DelayAsync(TimeSpan.FromSeconds(0.2));

        // The page sees the group eight times a second, and once after the crash.
        List<GroupSample> seen = [await SampleAsync(lab, 1)];
        await group.CrashAsync(seen[0].Status.Leader);
        seen.Add(await SampleAsync(lab, 2));
        List<GroupStatus> all = [seen[1].Status];
        while (!ElectionReplay.IsOver(seen[0], seen[^1]))
        {
            await lab.DelayAsync(Step);
            GroupSample sample = await SampleAsync(lab, seen.Count + 1);
            all.Add(sample.Status);
            if (sample.Time - seen[^1].Time >= GroupWatch.Period || ElectionReplay.IsOver(seen[0], sample))
            {
                seen.Add(sample);
            }
        }

        ElectionReplay replay = ElectionReplay.Latest(steps, seen)!;
        Assert.InRange(replay.Took, TimeSpan.FromMilliseconds(50), seen[^1].Time - seen[0].Time);
        int timers = 0;
        for (TimeSpan played = TimeSpan.Zero; played < replay.Length; played += TimeSpan.FromSeconds(0.5))
        {
            GroupSample shown = replay.At(played);

            // Between two looks a node may have changed.
            int next = all.FindIndex(status => status.Time >= shown.Time);
            (GroupStatus before, GroupStatus after) = (all[Math.Max(0, next - 1)], all[next]);
            foreach (NodeStatus node in shown.Status.Nodes)
            {
                NodeStatus[] there = [before.Node(node.Id), after.Node(node.Id)];
                Assert.Contains(node.Health, there.Select(static one => one.Health));
                Assert.Contains((node.Role, node.Term), there.Select(static one => one.Health == NodeHealth.Running ? (one.Role, one.Term) : (Role.Follower, one.Term)));
                Assert.InRange(node.Votes.Count, there.Min(static one => one.Role == Role.Leader ? 0 : one.Votes.Count), nodes);
                if (node.ElectionAt is { } at)
                {
                    timers++;
                    Assert.True(
                        there.Any(one => one.ElectionAt is { } real && (real - at).Duration() < TimeSpan.FromMilliseconds(1)),
                        $"at {shown.Time} the timer of {node.Id} runs out at {at}, and not at {string.Join(" or ", there.Select(static one => one.ElectionAt))}");
                }
            }
        }

        Assert.True(timers > 10, $"only {timers} timers were shown");
        Assert.Equal(seen[^1].Status.Leader, replay.At(replay.Length).Status.Leader);
    });

    private static async Task<GroupSample> SampleAsync(SimulatedLab lab, long number)
    {
        ILabGroup group = lab.Group("default");
        return new GroupSample(number, await group.GetStatusAsync(), await group.GetNetworkAsync(), null, [], []);
    }
}
