using System.Collections.Concurrent;
using System.Diagnostics;
using RaftOrleans.Consensus;

namespace RaftOrleans.Lab.Contract;

/// <content>What is measured and followed; the names are the same in every world.</content>
public abstract partial class GroupContract
{
    [Fact]
    public Task Every_instrument_measures_what_a_group_does() => WithGroupAsync(3, async group =>
    {
        using GroupMeasurements measurements = new(group.Group.Name);
        NodeStatus leader = await group.LeaderAsync();
        await group.SetAsync("x", 1);
        await group.Group.TakeSnapshotAsync(leader.Id);
        await group.Group.CrashAsync(leader.Id);
        await group.LeaderAsync(leader.Id);
        await group.SetAsync("x", 2);

        string[] parts = ["raft.commit.duration append", "raft.commit.duration replicate", "raft.commit.duration apply", "raft.snapshots taken",
            "raft.messages AppendEntries", "raft.messages AppendEntriesReply", "raft.messages RequestVote", "raft.faults crash"];
        IReadOnlyDictionary<string, double> sums = measurements.Sums;
        bool areAllThere = await group.Lab.WaitUntilAsync(
            () =>
            {
                sums = measurements.Sums;
                return Task.FromResult(parts.All(sums.ContainsKey));
            },
            GroupUnderTest.Patience);

        string all = string.Join(", ", sums.Select(sum => $"{sum.Key} {sum.Value}"));
        Assert.True(areAllThere, $"waited for {string.Join(", ", parts)}; there was {all}");
        Assert.Equal(
            RaftMeter.Instruments.Select(instrument => instrument.Name).Order(StringComparer.Ordinal),
            sums.Keys.Select(name => name.Split(' ')[0]).Distinct().Order(StringComparer.Ordinal));
        Assert.Equal(1, sums["raft.faults crash"]);
        Assert.True(sums["raft.leader.changes"] >= 1 && sums["raft.elections"] >= sums["raft.leader.changes"], all);
        Assert.True(sums["raft.storage.sync.duration"] > 0 && sums["raft.commit.duration replicate"] > 0, all);
        Assert.True(sums["raft.applied.entries"] >= 4 && sums["raft.append.entries"] >= 4, all);
    });

    [Fact]
    public Task A_write_is_followed_from_its_proposal_to_its_commit() => WithSteadyGroupAsync(3, async group =>
    {
        ConcurrentQueue<Activity> ended = new();
        using ActivityListener listener = new()
        {
            ShouldListenTo = static source => source.Name == RaftActivities.SourceName,
            Sample = static (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = activity =>
            {
                if ((string?)activity.GetTagItem(RaftMeter.Group) == group.Group.Name)
                {
                    ended.Enqueue(activity);
                }
            },
        };
        ActivitySource.AddActivityListener(listener);

        ProposalAnswer plain = await group.Group.ProposeAsync(KeyValueCommand.Set("x", "1"), within: GroupUnderTest.Patience);
        ProposalAnswer session = await group.Group.RequestAsync(
            new OpenSessionRequest(TimeSpan.FromMinutes(1)), within: GroupUnderTest.Patience);

        foreach (ProposalAnswer answer in (ProposalAnswer[])[plain, session])
        {
            Assert.Equal(ProposalOutcome.Applied, answer.Outcome);
            Activity proposal = Assert.Single(ended, activity => Is(activity, RaftActivities.Proposal, answer.Index));
            Activity commit = Assert.Single(ended, activity => Is(activity, RaftActivities.Commit, answer.Index));
            Assert.Equal((proposal.TraceId, proposal.SpanId), (commit.TraceId, commit.ParentSpanId));
            Assert.True(commit.Duration <= proposal.Duration, $"the commit took {commit.Duration}, the proposal {proposal.Duration}");
        }

        static bool Is(Activity activity, string name, long index) =>
            activity.OperationName == name && activity.GetTagItem("raft.index") is long applied && applied == index;
    });
}
