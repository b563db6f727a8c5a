namespace RaftOrleans.Lab;

/// <summary>One thing that a step has done. Only <see cref="FactReader"/> creates facts; a view chooses among them and adds none.</summary>
/// <param name="Step">The step of the trace that shows it.</param>
internal abstract record NodeFact(TraceStep Step)
{
    public NodeId Node => Step.Node;

    /// <summary>The node's term afterwards.</summary>
    public long Term => Step.State?.Term ?? 0;

    /// <summary>The node's membership afterwards; empty if the trace does not have it.</summary>
    public Membership Members { get; init; } = Membership.None;

    /// <summary>An event of which its step says everything: a fault, a client's request, or a remark without a type of its own.</summary>
    public sealed record Happens(TraceStep Step) : NodeFact(Step);

    public sealed record Stands(TraceStep Step, bool IsPreVote, ElectionCause Cause) : NodeFact(Step);

    /// <param name="Request">Null if the trace lacks it.</param>
    public sealed record Votes(TraceStep Step, TraceMessage? Request) : NodeFact(Step);

    public sealed record RefusesVote(TraceStep Step) : NodeFact(Step)
    {
        public PaperRule? Rule => Step.Reason.Code switch
        {
            TraceCode.OldTerm => PaperRule.OldCandidate,
            TraceCode.OlderLog => PaperRule.LogBehind,
            TraceCode.Voted => PaperRule.OneVote,
            _ => null,
        };
    }

    public sealed record CountsVote(TraceStep Step) : NodeFact(Step);

    public sealed record Leads(TraceStep Step) : NodeFact(Step);

    public sealed record BecomesFollower(TraceStep Step, Role Was) : NodeFact(Step);

    public sealed record EntersTerm(TraceStep Step) : NodeFact(Step);

    /// <param name="Receivers">Without those whose copy is lost at once.</param>
    public sealed record SendsEntries(TraceStep Step, EntryRange Entries, IReadOnlyList<NodeId> Receivers) : NodeFact(Step);

    /// <param name="IsSenderLeading">Whether the sender still runs and leads an earlier term.</param>
    public sealed record RefusesEntries(TraceStep Step, bool IsHeartbeat, bool IsSenderLeading) : NodeFact(Step)
    {
        public PaperRule Rule => Step.IsAboutOldTerm ? PaperRule.OldLeader : PaperRule.Mismatch;
    }

    /// <summary>Entries are appended, removed or, if both ranges have some, replaced.</summary>
    public sealed record ChangesLog(TraceStep Step, EntryRange Removed, EntryRange Added) : NodeFact(Step)
    {
        /// <summary>What the node says of a removal at which both logs have the same term; otherwise null.</summary>
        public string? WithoutConflict { get; init; }

        /// <summary>The sender of the entries if the node has received the same ones before; otherwise none.</summary>
        public NodeId RepeatedBy { get; init; }
    }

    /// <summary>Entries arrive that later ones have overtaken, and the log stays as it is.</summary>
    public sealed record KeepsLog(TraceStep Step, EntryRange Late) : NodeFact(Step);

    /// <summary>A node restarts without entries that it held in memory.</summary>
    public sealed record LosesEntries(TraceStep Step, EntryRange Entries) : NodeFact(Step);

    /// <summary>A node restarts without the vote that it held in memory.</summary>
    public sealed record LosesVote(TraceStep Step, NodeId Candidate, long InTerm) : NodeFact(Step);

    public sealed record InstallsSnapshot(TraceStep Step, EntryRange Last) : NodeFact(Step);

    public sealed record Commits(TraceStep Step, EntryRange Entries, bool AsLeader) : NodeFact(Step);

    /// <summary>A step that the rules do not allow, as a sentence without a full stop.</summary>
    public sealed record Strays(TraceStep Step, string Words) : NodeFact(Step);
}

internal enum ElectionCause
{
    Timer,
    Order,
    PreVotes,
}
