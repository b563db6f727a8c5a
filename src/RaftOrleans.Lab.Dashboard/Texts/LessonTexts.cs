namespace RaftOrleans.Lab.Dashboard;

/// <summary>Words that lead through a run.</summary>
internal static class LessonTexts
{
    public const string Title = "Step by step";
    public const string Next = "Next";
    public const string Back = "Back";
    public const string Play = "Play";
    public const string Pause = "Stop playing";
    public const string KeyPlay = "Play the lesson, or stop it";
    public const string KeyNext = "The next moment of the lesson";
    public const string KeyBack = "The moment before";
    public const string End = "End the lesson";
    public const string NotBegun = "Nothing has happened yet.";
    public const string OtherWay = "You have left the lesson. What happens now is up to you.";
    public const string ToLesson = "Back to the lesson";
    public const string Keys =
        "Press N, → or Page Down to continue, and B, ← or Page Up to go back. P plays, Z fills the screen, and S opens the notes.";
    public const string KeyNotes = "Open the speaker's notes in a second window";
    public const string KeyScreen = "Fill the screen with the lesson, for a projector";
    public const string Stops = "Stops of the lesson";
    public const string WhatHappens = "What happens";
    public const string Notes = "Speaker's notes";
    public const string NoNotes = "This lesson has no speaker's notes.";

    public const string Terms = "paper 5.1";
    public const string Elections = "paper 5.2";
    public const string Replication = "paper 5.3";
    public const string Commits = "paper 5.4.2";
    public const string Votes = "paper 5.4.1";
    public const string Memberships = "paper 6";
    public const string Snapshots = "paper 7";
    public const string Clients = "paper 8";
    public const string Transfers = "dissertation 3.10";
    public const string Stickiness = "dissertation 4.2.3";
    public const string Reads = "dissertation 6.4";
    public const string PreVote = "dissertation 9.6";

    private const string FirstElection = "A node starts an election if it does not hear from a leader within a random timeout.";

    public static string Broken(BrokenRule rule) => $"What is broken: {rule.Broken}.";

    public static string Search(long seed) => $"Run {seed} of the search";

    /// <summary>The name of a stop for people.</summary>
    public static string Stop(string name) => name.Length == 1 ? $"({name})" : Words.Sentence(name.Replace('-', ' '));

    public static string Coming(string sentence) => $"Next: {sentence}";

    public static string Place(int place, int all) => $"{place + 1} of {all}";

    public static string Begin(IReadOnlyList<NodeId> nodes) => nodes.Count == 1
        ? $"{nodes[0]} starts with an empty disk."
        : $"{Words.List(nodes)} begin as followers with empty disks. {FirstElection}";

    public static string Begin(IReadOnlyList<TraceStep> starts)
    {
        NodeId[] empty = [.. starts.Where(static step => step.State is not { Length: > 0 }).Select(static step => step.Node)];
        if (empty.Length == starts.Count)
        {
            return Begin(empty);
        }

        NodeId[] full = [.. starts.Select(static step => step.Node).Except(empty)];
        string logs = $"{Words.List(full)} {(full.Length == 1 ? "begins as a follower with the log that is on its disk" : "begin as followers with the logs that are on their disks")}";
        return empty.Length == 0 ? $"{logs}. {FirstElection}" : $"{logs}, {Words.List(empty)} with {(empty.Length == 1 ? "an empty disk" : "empty disks")}. {FirstElection}";
    }

    public static string PreCandidate(TraceStep step, bool isTimer) =>
        $"{Wants(step, isTimer)} It first asks whether the others would vote for it in term {step.State?.Term + 1}.";

    public static string Candidate(TraceStep step, bool isTimer) =>
        $"{Wants(step, isTimer)} It enters term {step.State?.Term}, votes for itself, and asks the others for their votes.";

    internal static string Welcome(TraceStep step, string? variant) => $"A {QuorumLack.Noun(variant)} would vote for {step.Node}. "
        + $"It enters term {step.State?.Term}, votes for itself, and asks the others for their votes.";

    public static string Follower(TraceStep step) =>
        $"{step.Node} is a follower in term {step.State?.Term} because {Cause(step)}.";

    public static string Leader(TraceStep step) => $"{step.Node} leads term {step.State?.Term} because {step.Why}.";

    public static string Follows(TraceStep step) => $"{step.Node} hears from {step.Peer}, which was elected in term {step.State?.Term}, and follows it.";

    public static string WouldVote(TraceStep step) => $"{step.Node} would vote for {step.Peer}.";

    /// <summary>A vote and its reason: the logs of both nodes.</summary>
    /// <param name="asked">The request for the vote, or null.</param>
    public static string Vote(TraceStep step, TraceMessage? asked)
    {
        string vote = $"{step.Node} gives {step.Peer} its vote in term {step.State?.Term}";
        if (asked is not { Type: "RV", LastLogIndex: { } index, LastLogTerm: { } term } || step.State is not { } own)
        {
            return $"{vote}.";
        }

        return (index, term) == (own.Length, own.LastTerm)
            ? $"{vote} because {(index == 0 ? "both logs are empty" : $"both logs end with entry {Entry(index, term)}")}."
            : $"{vote} because {step.Peer}'s log ends with entry {Entry(index, term)}, "
                + $"while {step.Node}'s log {(own.Length == 0 ? "is empty" : $"ends with entry {Entry(own.Length, own.LastTerm)}")}.";
    }

    public static string NoVote(TraceStep step, bool isPreVote)
    {
        // The other reasons name a term themselves.
        string term = !isPreVote && step.IsAboutOlderLog ? $" in term {step.State?.Term}" : "";
        return $"{step.Node} {(isPreVote ? "would not vote" : "does not vote")} for {step.Peer}{term} because {Cause(step)}.";
    }

    public static string VoteArrived(TraceStep step) => $"{step.Peer}'s vote reaches {step.Node}, which is still a candidate.";

    internal static string Sends(NodeFact.SendsEntries sent) => $"{sent.Node} sends {sent.Entries} to {Words.List(sent.Receivers)}.";

    /// <param name="isBroken">Whether the nodes have a bug, so that they may count wrongly.</param>
    internal static string Commit(NodeFact.Commits commit, bool isBroken, string? variant = null) => commit switch
    {
        _ when isBroken => $"{commit.Node} treats {commit.Entries.End} as committed.",
        { AsLeader: true } =>
            $"{commit.Node} learns that a {QuorumLack.Noun(variant)} holds {commit.Entries.End}, so the entry is committed.",
        _ => $"{commit.Node} learns from the leader that {commit.Entries.End} is committed.",
    };

    internal static string Late(NodeFact.KeepsLog late) => $"A late message of {late.Step.Message!.From} with {late.Late} "
        + $"reaches {late.Node}, which keeps its log up to entry {late.Step.State?.Length}.";

    internal static string Lost(NodeFact loss) => $"{loss.Node} {FactClauses.Lost(loss)}, which its disk did not have.";

    /// <param name="isHeartbeat">Whether the message has no entries.</param>
    /// <param name="isLeading">Whether its sender still leads.</param>
    public static string AppendRefused(TraceStep step, bool isHeartbeat = false, bool isLeading = true)
    {
        // A leader goes back in its log only if the follower's does not match; a leader of an old term stops leading.
        string next = step switch
        {
            { IsAboutMismatch: true } => $" {step.Peer} has to retry with earlier entries.",
            { IsAboutOldTerm: true } when isLeading => $" When {step.Peer} hears of the newer term, it stops leading.",
            _ => "",
        };
        return $"{step.Node} refuses {(isHeartbeat ? "a heartbeat" : "entries")} from {step.Peer} because {Cause(step)}.{next}";
    }

    public static string Snapshot(TraceStep step) => $"{Narrator.Snapshot(step)}.";

    public static string Membership(TraceStep step) => step.EarlierMembership is null
        ? $"{step.Node} has a new membership in its log, and uses it at once: {step.Why}."
        : HoldsMembership(step);

    /// <summary>The same for nodes with a bug, which may not use the membership that their log holds.</summary>
    internal static string HoldsMembership(TraceStep step) => $"{Narrator.Members(step)}.";

    public static string Transfer(TraceStep step) => $"{Narrator.Transfer(step)}.";

    public static string Ignored(TraceStep step) => step.IgnoredCandidate is { } candidate
        ? $"{step.Node} ignores {candidate}'s request for votes because {Cause(step)}."
        : $"{step.Node} ignores {step.Peer} because {Cause(step)}.";

    public static string Refused(TraceStep step) =>
        $"{step.Node} refuses a {(step.Event == nameof(TraceKind.ReadRefused) ? "read" : "write")} because {Cause(step)}.";

    public static string ReadConfirmed(TraceStep step) => $"{step.Node} considers its leadership confirmed, so the read can be answered.";

    public static string Client(TraceStep step) => step.Why switch
    {
        "read" => $"A client wants to read from {step.Node}.",
        "propose" => $"A client sends {step.Node} a write.",
        "OpenSessionRequest" => $"A client opens a session at {step.Node}.",
        "NamedCommandRequest" => $"A client sends {step.Node} a write with an id.",
        "SessionCommandRequest" => $"A client sends {step.Node} a write within its session.",
        "MembershipRequest" => $"{step.Node} is asked to change the members of the group.",
        "TransferRequest" => $"{step.Node} is asked to hand over its leadership.",
        _ => $"A client asks {step.Node}: {step.Why}.",
    };

    public static string Fault(TraceStep step) => step.Event switch
    {
        TraceEvents.Crash => $"{step.Node} crashes and loses everything that was not on disk.",
        TraceEvents.Restart => $"{step.Node} restarts from its disk, as a follower.",
        TraceEvents.Pause => $"{step.Node} is paused and does not notice.",
        TraceEvents.Resume => $"{step.Node} continues as if no time had passed.",
        _ => $"{step.Node} loses its disk.",
    };

    /// <summary>A fault of network, disk or clock; null if the first of many links has told it.</summary>
    public static string? Surroundings(TraceStep step, IReadOnlyList<TraceStep> atOnce)
    {
        if (step.Event != TraceEvents.Network)
        {
            return $"{Narrator.Machine(step)}.";
        }

        TraceStep[] links = [.. atOnce.Where(static other => other.Event == TraceEvents.Network)];
        if (links[0] != step)
        {
            return null;
        }

        IReadOnlyList<string> changes = Narrator.Network(links);
        return Prose.Sentence(changes.Count == 1 || step.IsHealing ? changes[0] : $"{changes[0]}, and other links change too");
    }

    /// <summary>An operation of a history that no order explains.</summary>
    internal static string Called(Operation operation) => $"Client {operation.Client} asks to " + operation.Function switch
    {
        OperationFunction.Read => $"read {operation.Key}.",
        OperationFunction.Append => $"append {operation.Value} to {operation.Key}.",
        OperationFunction.Cas => $"change {operation.Key} from {operation.From ?? "absent"} to {operation.Value}.",
        OperationFunction.Delete => $"delete {operation.Key}.",
        _ => $"set {operation.Key} to {operation.Value}.",
    };

    public static string Conflicting(Operation operation) => operation switch
    {
        { Function: OperationFunction.Read } =>
            $"Client {operation.Client} reads {operation.Key} and is told {operation.Output ?? "that it is absent"}.",
        { IsOpen: true } => $"Client {operation.Client} changes {operation.Key} to {operation.Value ?? "absent"}, and does not learn whether it was done.",
        { Function: OperationFunction.Append } => $"Client {operation.Client} is told that {operation.Value} was appended to {operation.Key}.",
        { Function: OperationFunction.Cas, Output: "false" } => $"Client {operation.Client} is told that {operation.Key} was not {operation.From ?? "absent"}.",
        { Function: OperationFunction.Cas } => $"Client {operation.Client} is told that {operation.Key} was {operation.From ?? "absent"} and is now {operation.Value ?? "absent"}.",
        _ => $"Client {operation.Client} is told that {operation.Key} is now {operation.Value ?? "absent"}.",
    };

    public static string Violation(Violation violation) =>
        $"{ChecksTexts.Name(violation.Property)} is violated: {Words.Entries(violation.Fact)}, but {Words.Entries(violation.Conflict.Split('\n')[0].TrimEnd(':'))}.";

    public static string Violation(TraceStep step) => $"A safety property does not hold: {ViolationWords.Of(step)}.";

    private static string Wants(TraceStep step, bool isTimer) => isTimer
        ? $"{step.Node}'s election timer runs out because {Cause(step)}."
        : $"{step.Node} starts an election because {Cause(step)}.";

    private static string Cause(TraceStep step) => Words.Entries(Narrator.Cause(step));

    private static string Entry(long index, long term) => $"{index} of term {term}";
}
