using static RaftOrleans.Verification.AuditedNode;

namespace RaftOrleans.Simulation;

/// <summary>The tasks of a calm phase, in their order.</summary>
internal enum CalmTask
{
    Rest,
    Read,
    FollowerRead,
    Writes,
    Transfer,
    Repair,
    Failover,
}

/// <summary>A task that was measured.</summary>
/// <param name="Writes">How many writes it has made, or has made a follower miss.</param>
internal sealed record MeasuredTask(CalmTask Task, int Writes, CostBound Bound)
{
    /// <summary>What each link adds to its messages during the task.</summary>
    public TimeSpan Delay { get; init; }
}

/// <summary>
/// Gives a healed group one task after the other, and reports one that costs more than its <see cref="CostBounds"/>. A group that gets
/// stuck between the tasks violates liveness.
/// </summary>
/// <param name="patience">How long anything may take that is not measured.</param>
internal sealed class CalmCheck(SimulatedGroup group, TimeSpan patience)
{
    /// <summary>No client uses it, so the history stays as it is.</summary>
    public const string Key = "calm";

    /// <summary>Enough to fill a small window several times, and to pass the shorter intervals of snapshots.</summary>
    private const int ManyWrites = 24;

    private static readonly ReadOnlyMemory<byte> Command = KeyValueCommand.Set(Key, "1");

    /// <summary>The task that has passed its bound, or null.</summary>
    public MeasuredTask? Overrun { get; private set; }

    /// <summary>All tasks so far, each with its bound.</summary>
    public List<MeasuredTask> Tasks { get; } = [];

    private World World => group.World;

    private RaftOptions Options => group.Settings.Options;

    private TimeSpan Latency => group.IsExact ? ExactSchedule.Latency(TimeSpan.Zero) : World.Options.LatencyMax;

    private TimeSpan Sync => group.IsExact ? ExactSchedule.WriteTime : World.Options.SyncMax;

    private SimulatedNode Leader => group.Leader!;

    private CostBounds Bounds => new(Options, Latency, Sync, Leader.Core!.Membership.All.Count() - 1);

    /// <summary>
    /// Whether the bounds hold. A user's node or variant may be slow, and a large state, a stuck disk or sleep have costs of their own.
    /// </summary>
    public static bool Fits(SimulatedGroup group) => group.Settings is { Guest: null, Options.Variant: null, StateTime.Ticks: 0 }
        && group.Settings.Options.SleepAfter == TimeSpan.Zero && group.Nodes.All(static node => node.DiskStall == TimeSpan.Zero);

    /// <param name="measuresFollowers">False leaves out the tasks that name a voter besides the leader.</param>
    public void Run(bool measuresFollowers)
    {
        if (!Quieten() || !Measure(CalmTask.Rest, 0, Bounds.Rest(), static () => static () => true)
            || !Measure(CalmTask.Read, 0, Bounds.Read(), () => Read(Leader)))
        {
            return;
        }

        SimulatedNode[] voters = [.. Leader.Core!.Membership.Voters.Select(group.Node).Where(node => node != Leader && measuresFollowers)];
        bool hasPassed = (voters is [] || MeasureFollowerRead(voters[0]))
            && MeasureWrites(1) && MeasureWrites(BurstSize());
        if (hasPassed && voters is [var absent, var successor, ..] && MeasureRepair(absent, successor) && World.Options.Revision >= 4)
        {
            (MeasuredTask failover, bool isOverrun) = new FailoverCheck(group, Latency, Sync).Run(patience);
            Tasks.Add(failover);
            Overrun = isOverrun ? failover : null;
        }
    }

    /// <summary>
    /// Loses the late messages of the faults, and waits until a leader has kept all members for a whole election timeout.
    /// </summary>
    private bool Quieten()
    {
        TimeSpan end = World.Now + patience;
        while (World.Now < end && group.Violations.Count == 0)
        {
            // Even a removed node that does no harm sends messages.
            if (World.Options.Revision >= 4)
            {
                new RemovedNodeStopper(group).Stop();
            }

            foreach (SimulatedLink link in group.Links)
            {
                link.Cut();
                link.Restore();
            }

            long terms = group.Costs.Terms;
            Await(static () => false, Options.ElectionTimeoutMax * Options.LeaseDriftBound);
            if (IsSettled() && group.Costs.Terms == terms)
            {
                return group.Violations.Count == 0;
            }

            Await(IsSettled, World.Options.Revision >= 4 ? Options.ElectionTimeoutMax : patience);
        }

        ReportStuck("no leader keeps all members for an election timeout");
        return false;
    }

    /// <summary>Whether all running nodes are members that follow one leader and have applied its whole log.</summary>
    private bool IsSettled() => group.Leader is { Core: { TransferTarget.IsNone: true } leader }
        && leader.Membership is { IsJoint: false, Joining.IsEmpty: true }
        && group.Nodes.All(node => node.Core is not { } core
            || (core.Leader == leader.Id && core.Term == leader.Term && core.LastApplied == leader.Log.LastIndex
                && core.DurableIndex == leader.Log.LastIndex));

    /// <summary>
    /// A follower that falls behind a compacted log needs a snapshot, so with snapshots all writes have to fit the window.
    /// </summary>
    private int BurstSize()
    {
        long window = Options is { SnapshotEntries: 0, SnapshotBytes: 0 } ? ManyWrites : Bounds.Window(Command.Length, 1);
        return (int)Math.Min(Math.Min(ManyWrites, window), Math.Max(1, Options.MaxUncommittedBytes / Command.Length));
    }

    /// <summary>Just after a write, the follower does not know that it is committed.</summary>
    private bool MeasureFollowerRead(SimulatedNode follower) =>
        RequireWrite() && Measure(CalmTask.FollowerRead, 0, Bounds.FollowerRead(), () => Read(follower));

    private bool MeasureWrites(int count) => Measure(CalmTask.Writes, count, Bounds.Writes(count, Command.Length), () => Write(count));

    /// <summary>After a transfer, the leader knows nothing of the log of the follower that comes back.</summary>
    private bool MeasureRepair(SimulatedNode absent, SimulatedNode successor)
    {
        long last = absent.Core!.Log.LastIndex;
        absent.Crash();
        for (int i = 0; i < ManyWrites; i++)
        {
            if (!RequireWrite())
            {
                return false;
            }
        }

        if (!RequireSettled() || !Measure(CalmTask.Transfer, ManyWrites, Bounds.Transfer(), () => TransferTo(successor)))
        {
            return false;
        }

        RaftNode leader = Leader.Core!;
        long snapshot = leader.Log.Base.Index > last ? leader.Snapshot!.Length : 0;
        CostBound bound = Bounds.Repair((int)(leader.Log.LastIndex - last), Command.Length, snapshot);
        return Measure(CalmTask.Repair, ManyWrites, bound, () =>
        {
            absent.Start();
            return () => absent.Core?.LastApplied == leader.Log.LastIndex;
        });
    }

    private Func<bool> Read(SimulatedNode node)
    {
        bool isAnswered = false;
        group.Read(
            node.Id, KeyValueQuery.Get(Key), ReadConsistency.Linearizable, answer => isAnswered = answer.Outcome == ReadOutcome.Answered);
        return () => isAnswered;
    }

    private Func<bool> Write(int count)
    {
        int applied = 0;
        NodeId leader = Leader.Id;
        for (int i = 0; i < count; i++)
        {
            group.Propose(leader, Command, answer => applied += answer.Outcome == ProposalOutcome.Applied ? 1 : 0);
        }

        return () => applied == count;
    }

    private Func<bool> TransferTo(SimulatedNode successor)
    {
        bool isDone = false;
        group.TransferLeadership(Leader.Id, successor.Id, answer => isDone = answer.Outcome == ProposalOutcome.Applied);
        return () => isDone;
    }

    /// <param name="begin">Begins the task, and returns the test of whether it is done.</param>
    /// <returns>Whether it has kept its bound, and the group is ready for the next task.</returns>
    private bool Measure(CalmTask task, int writes, CostBound bound, Func<Func<bool>> begin)
    {
        (TimeSpan began, GroupCosts before) = (World.Now, group.Costs);
        bool isDone = Await(begin(), patience);
        TimeSpan took = World.Now - began;
        if (took <= bound.Time)
        {
            Await(static () => false, (2 * bound.Time) - took);
        }

        GroupCosts after = group.Costs;
        (string Allowed, string Found)? excess = (isDone, took) switch
        {
            _ when group.Violations.Count > 0 => null,
            (false, _) => (InWords(bound.Time), "it is never done"),
            _ when took > bound.Time => (InWords(bound.Time), $"it takes {InWords(took)}"),
            _ => Excess("new term", bound.Terms, after.Terms - before.Terms)
                ?? Excess("message", bound.Messages, after.Messages - before.Messages)
                ?? Excess("byte", bound.Bytes, after.Bytes - before.Bytes),
        };
        Tasks.Add(new MeasuredTask(task, writes, bound));
        if (excess is var (allowed, found))
        {
            Overrun = Tasks[^1];
            group.Report(
                new Violation(SafetyProperty.Cost, World.Now, $"without faults, {NameOf(task, writes)} may take {allowed}", found));
        }

        return RequireSettled();
    }

    private bool RequireWrite() => Require(group.Leader is null ? static () => false : Write(1), "a write is never applied");

    private bool RequireSettled() => Require(IsSettled, "the nodes do not come to agree");

    private bool Require(Func<bool> condition, string otherwise)
    {
        if (Await(condition, patience))
        {
            return true;
        }

        ReportStuck(otherwise);
        return false;
    }

    private void ReportStuck(string how)
    {
        if (group.Violations.Count == 0)
        {
            group.Report(new Violation(SafetyProperty.Liveness, World.Now, "the group has recovered, and has no fault any more", how));
        }
    }

    private static (string, string)? Excess(string unit, long? allowed, long used) =>
        used > allowed ? (Plural.Of(allowed.Value, unit), $"it takes {used}") : null;

    private static string NameOf(CalmTask task, int writes) => task switch
    {
        CalmTask.Rest => "a rest of two election timeouts",
        CalmTask.Read => "a read at the leader",
        CalmTask.FollowerRead => "a read at a follower after a write",
        CalmTask.Writes => writes == 1 ? "a write" : $"a burst of {writes} writes",
        CalmTask.Transfer => "a transfer of the leadership",
        _ => $"the repair of a follower that has missed {writes} writes",
    };

    /// <returns>Whether the condition holds, and nothing is violated.</returns>
    private bool Await(Func<bool> condition, TimeSpan within) =>
        World.RunUntil(() => group.Violations.Count > 0 || condition(), within) && group.Violations.Count == 0;
}
