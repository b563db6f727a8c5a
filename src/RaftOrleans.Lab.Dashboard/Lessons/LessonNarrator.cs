namespace RaftOrleans.Lab.Dashboard;

/// <summary>Chooses the facts of a run that a lesson tells, each with its section of the paper. It explains repetitions once.</summary>
/// <param name="isBusy">Whether clients write all the time, so that single entries are not worth a line.</param>
/// <param name="isAlone">Whether to tell faults of network, disks and clocks too, because no scenario does.</param>
/// <param name="isBroken">Whether the nodes have a bug, so that what they say of others may be wrong.</param>
internal sealed class LessonNarrator(bool isBusy, bool isAlone = false, bool isBroken = false)
{
    private const int MaxFailedElections = 4;

    private readonly HashSet<(string What, NodeId Node, NodeId Peer, long Number)> _told = [];
    private readonly FactReader _reader = new();

    /// <summary>Number of faults and repairs: after each, a commit is worth a line again.</summary>
    private long _changes;

    /// <summary>Elections in a row that no node has won. After a few of them the next ones say nothing new.</summary>
    private int _failedElections;

    /// <summary>The name of the group's variant, or null.</summary>
    internal string? Variant { get; init; }

    /// <summary>Whether the author has chosen the next events by hand, so that none is routine or a repetition.</summary>
    internal bool TellsAll { get; set; }

    public IEnumerable<LessonLine> Tell(IReadOnlyList<TraceStep> atOnce) => Tell(_reader.Read(atOnce));

    internal List<LessonLine> Tell(IReadOnlyList<NodeFact> atOnce)
    {
        List<LessonLine> lines = [];
        TraceStep[] steps = [.. atOnce.OfType<NodeFact.Happens>().Select(static fact => fact.Step)];
        TraceStep[] begun = [.. steps.Where(static step => step.Event == TraceEvents.Start)];
        foreach (NodeFact fact in atOnce)
        {
            if (begun is [var first, ..] && ReferenceEquals(fact.Step, first))
            {
                lines.Add(new LessonLine(LessonTexts.Begin(begun), LessonTexts.Elections) { Nodes = [.. begun.Select(static one => one.Node)] });
            }
            else if (Tell(fact, steps) is { } line)
            {
                string? kind = fact is NodeFact.Strays ? null : KindOf(fact);
                lines.Add(line with { Event = kind, Message = LessonSpotlight.MessageOf(fact), Nodes = NodesOf(fact) });
            }
        }

        return lines;
    }

    /// <summary>A fact that comes from comparing states has the step of its input, which says nothing of its kind.</summary>
    private static string KindOf(NodeFact fact) =>
        fact is NodeFact.ChangesLog or NodeFact.KeepsLog or NodeFact.LosesEntries or NodeFact.LosesVote
            ? fact.GetType().Name
            : fact.Step.Event;

    /// <returns>Null for a membership, whose line is worth its list of members.</returns>
    private static NodeId[]? NodesOf(NodeFact fact)
    {
        IReadOnlyList<NodeId> others = fact is NodeFact.SendsEntries sent ? sent.Receivers : [fact.Step.Peer, fact.Step.NodeOfReason];
        return fact.Step.Event == nameof(TraceKind.MembershipChanged) ? null : [.. others.Prepend(fact.Node).Where(node => !node.IsNone)];
    }

    private LessonLine? Tell(NodeFact fact, IReadOnlyList<TraceStep> atOnce) => fact switch
    {
        NodeFact.Stands or NodeFact.Votes or NodeFact.RefusesVote or NodeFact.CountsVote or NodeFact.Leads or NodeFact.BecomesFollower
            or { Step.Event: nameof(TraceKind.LeaderChanged) } => TellElection(fact),
        NodeFact.Strays stray => isBroken ? new($"{stray.Words}.") { IsKey = true } : null,
        NodeFact.Happens(var step) => Tell(step, atOnce),
        _ => TellReplication(fact),
    };

    private LessonLine? Tell(TraceStep step, IReadOnlyList<TraceStep> atOnce) => step.Event switch
    {
        nameof(TraceKind.SnapshotTaken) => TellSnapshot(step, isBusy ? 0 : step.Index),
        nameof(TraceKind.SnapshotSent) => TellSnapshot(step, step.Index),
        nameof(TraceKind.MembershipChanged) when IsNew((step.Event, default, default, step.Index)) =>
            new(isBroken ? LessonTexts.HoldsMembership(step) : LessonTexts.Membership(step), LessonTexts.Memberships),
        nameof(TraceKind.TransferStarted) or nameof(TraceKind.TransferEnded) => new(LessonTexts.Transfer(step), LessonTexts.Transfers),
        nameof(TraceKind.MessageIgnored) when IsNew(step, _changes) =>
            Small(LessonTexts.Ignored(step), step.IgnoredCandidate is null ? null : LessonTexts.Stickiness),
        nameof(TraceKind.ReadRefused) or nameof(TraceKind.ProposalRefused) when !isBusy && IsNew(step, _changes) =>
            new(LessonTexts.Refused(step), LessonTexts.Clients),
        nameof(TraceKind.ReadConfirmed) when !isBusy && IsNew(step, _changes) => Small(LessonTexts.ReadConfirmed(step), LessonTexts.Reads),
        TraceEvents.Client when !isBusy => new(LessonTexts.Client(step)),
        TraceEvents.Crash or TraceEvents.Restart or TraceEvents.Pause or TraceEvents.Resume or TraceEvents.Wipe =>
            TellFault(LessonTexts.Fault(step)),
        TraceEvents.Network or TraceEvents.Disk or TraceEvents.Clock => TellFault(isAlone ? LessonTexts.Surroundings(step, atOnce) : null),
        TraceEvents.Violation => new(LessonTexts.Violation(step), null, false),
        _ => null,
    };

    private LessonLine? TellElection(NodeFact fact)
    {
        if (fact is NodeFact.Leads)
        {
            _failedElections = 0;
        }
        else if (fact is NodeFact.Stands { Cause: not ElectionCause.PreVotes })
        {
            _failedElections++;
        }

        TraceStep step = fact.Step;
        return fact switch
        {
            _ when _failedElections > MaxFailedElections && !TellsAll => null,
            NodeFact.Stands { Cause: ElectionCause.PreVotes } => new(LessonTexts.Welcome(step, Variant), LessonTexts.Elections),
            NodeFact.Stands { IsPreVote: true, Cause: var cause } =>
                new(LessonTexts.PreCandidate(step, cause == ElectionCause.Timer), LessonTexts.PreVote),
            NodeFact.Stands { Cause: var cause } => new(LessonTexts.Candidate(step, cause == ElectionCause.Timer), LessonTexts.Elections),
            NodeFact.BecomesFollower => Small(LessonTexts.Follower(step), LessonTexts.Terms),
            NodeFact.Votes when step.IsPreVote =>
                IsNew((step.Event, default, step.Peer, fact.Term)) ? Small(LessonTexts.WouldVote(step), LessonTexts.PreVote) : null,
            NodeFact.Votes vote => Small(LessonTexts.Vote(step, vote.Request), LessonTexts.Votes),
            NodeFact.RefusesVote when IsNew(step, fact.Term) =>
                Small(LessonTexts.NoVote(step, step.IsPreVote), LessonTexts.Votes) with { IsKey = true },
            NodeFact.CountsVote when (isAlone || TellsAll) && step is { IsPreVote: false, State.Role: Role.Candidate } =>
                Small(LessonTexts.VoteArrived(step), LessonTexts.Elections),
            NodeFact.Leads => new(LessonTexts.Leader(step), LessonTexts.Elections),
            NodeFact.Happens when !step.Peer.IsNone && step.Peer != step.Node && IsNew((step.Event, default, step.Peer, fact.Term)) =>
                Small(LessonTexts.Follows(step), LessonTexts.Elections),
            _ => null,
        };
    }

    private LessonLine? TellReplication(NodeFact fact) => fact switch
    {
        NodeFact.SendsEntries sent when IsNew(("Entries", fact.Node, default, isBusy ? -fact.Term : sent.Entries.First)) =>
            Small(LessonTexts.Sends(sent), LessonTexts.Replication),
        NodeFact.Commits { AsLeader: true } commit when IsNew((TraceEvents.Commit, fact.Node, default, NumberOf(commit))) =>
            new(LessonTexts.Commit(commit, isBroken, Variant), LessonTexts.Commits),
        NodeFact.Commits { AsLeader: false } commit when !isBusy && IsNew(("Learned", default, default, commit.Entries.Last)) =>
            Small(LessonTexts.Commit(commit, isBroken, Variant), LessonTexts.Replication),
        NodeFact.RefusesEntries refusal when IsNew(fact.Step, isBusy ? -_changes : fact.Step.Index) => Small(
            LessonTexts.AppendRefused(fact.Step, refusal.IsHeartbeat, refusal.IsSenderLeading),
            refusal.Rule == PaperRule.OldLeader ? LessonTexts.Terms : LessonTexts.Replication),
        NodeFact.ChangesLog change when TellsAll || !change.Removed.IsEmpty =>
            new($"{Narrator.Log(change)}.", LessonTexts.Replication) { IsKey = !change.Removed.IsEmpty },
        NodeFact.KeepsLog late when !isBusy => new(LessonTexts.Late(late), LessonTexts.Replication),
        NodeFact.LosesEntries or NodeFact.LosesVote when !isBusy => new(LessonTexts.Lost(fact)) { IsKey = true },
        NodeFact.InstallsSnapshot when TellSnapshot(fact.Step, fact.Step.Index) is { } line => line with { IsKey = true },
        _ => null,
    };

    /// <summary>In a busy run, only the first commit of a term and the first after a fault are told.</summary>
    private long NumberOf(NodeFact.Commits commit) => isBusy ? -((_changes * 1_000_000) + commit.Term) : commit.Entries.Last;

    private LessonLine? TellSnapshot(TraceStep step, long number) =>
        IsNew(step, number) ? new(LessonTexts.Snapshot(step), LessonTexts.Snapshots) : null;

    private LessonLine? TellFault(string? words)
    {
        _changes++;
        _failedElections = 0;
        return words is null ? null : new(words);
    }

    private static LessonLine Small(string words, string? section) => new(words, section) { IsSmall = true };

    private bool IsNew(TraceStep step, long number) => IsNew((step.Event, step.Node, step.Peer, number));

    private bool IsNew((string What, NodeId Node, NodeId Peer, long Number) happened) => _told.Add(happened) || TellsAll;
}
