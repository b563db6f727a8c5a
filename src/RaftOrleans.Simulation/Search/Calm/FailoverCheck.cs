using static RaftOrleans.Verification.AuditedNode;

namespace RaftOrleans.Simulation;

/// <summary>The last task of a calm phase: the leader crashes, and the others must replace it within the bound of a failover.</summary>
/// <remarks>Timeouts are random, so any number of elections may happen. The bound grows with each split vote that is seen.</remarks>
internal sealed class FailoverCheck(SimulatedGroup group, TimeSpan latency, TimeSpan sync)
{
    /// <summary>A round trip then takes a tenth longer than the time between two heartbeats.</summary>
    private const double DelayPerHeartbeat = 0.55;

    private readonly SortedDictionary<long, NodeId> _firstCandidates = [];
    private readonly SortedSet<long> _contested = [];

    private RaftOptions Options => group.Settings.Options;

    /// <summary>The delay that makes round trips longer than heartbeats, if elections still have time then; otherwise zero.</summary>
    public TimeSpan Delay
    {
        get
        {
            TimeSpan delay = TimeSpan.FromMicroseconds((long)(Options.HeartbeatInterval * DelayPerHeartbeat).TotalMicroseconds);
            TimeSpan broadcast = (2 * (latency + delay)) + sync;

            // Raft's timing requirement (paper, section 5.6).
            bool hasTime = Options.ElectionTimeoutMin >= 3 * broadcast
                && Options.ElectionTimeoutMax - Options.ElectionTimeoutMin >= 2 * broadcast;
            return hasTime ? delay : TimeSpan.Zero;
        }
    }

    /// <summary>Chance explains only so many. A file allows all of those, because a repaired node has other split votes.</summary>
    private int Contested => group.IsExact ? SketchEnding.Elections : Math.Min(_contested.Count, SketchEnding.Elections);

    /// <summary>Reports a failover that costs too much.</summary>
    public (MeasuredTask Task, bool IsOverrun) Run(TimeSpan patience)
    {
        (World world, TimeSpan delay) = (group.World, Delay);
        foreach (SimulatedLink link in group.Links)
        {
            link.Faults = new LinkFaults(Delay: delay);
        }

        (TimeSpan began, long terms) = (world.Now, group.Costs.Terms);
        group.Stepped += NoteCandidate;
        group.Leader!.Crash();
        bool isDone = world.RunUntil(
            () => group.Violations.Count > 0 || (group.Leader is { } next && SearchRun.KnowsItself(next)), patience);
        TimeSpan took = world.Now - began;

        // The new leader must also stay.
        world.RunUntil(() => group.Violations.Count > 0, 2 * Options.ElectionTimeoutMax);
        group.Stepped -= NoteCandidate;
        terms = group.Costs.Terms - terms;

        CostBound bound = new CostBounds(Options, latency + delay, sync, peers: 0).Failover(Contested);
        MeasuredTask task = new(CalmTask.Failover, 0, bound) { Delay = delay };
        if (group.Violations.Count > 0 || (isDone && took <= bound.Time && terms <= bound.Terms))
        {
            return (task, false);
        }

        string links = delay == TimeSpan.Zero ? "" : $" over links that add {InWords(delay)}";
        group.Report(new Violation(
            SafetyProperty.Cost,
            world.Now,
            $"a failover with {Plural.Of(Contested, "split vote")}{links} "
                + $"may take {InWords(bound.Time)} and {Plural.Of(bound.Terms, "term")}",
            isDone ? $"it takes {InWords(took)} and {Plural.Of(terms, "term")}" : "it is never done"));
        return (task, true);
    }

    private void NoteCandidate(RaftNode node, NodeOutput output)
    {
        if (node.Role == Role.Candidate && !_firstCandidates.TryAdd(node.Term, node.Id) && _firstCandidates[node.Term] != node.Id)
        {
            _contested.Add(node.Term);
        }
    }
}
