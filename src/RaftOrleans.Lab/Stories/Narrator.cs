namespace RaftOrleans.Lab;

/// <summary>Puts the reasons of nodes and the changes around them into words, for steps, stories and lessons alike.</summary>
internal static class Narrator
{
    /// <param name="members">The group's members, which decide whether a side of the network is a majority.</param>
    public static string Story(LabEvent line, Membership members, string? variant = null)
    {
        EventFacts facts = line.ReadFacts();
        return facts.Story ?? (line.Kind, line.Name) switch
        {
            (LabEventKind.Network, "Cut") => $"The link {line.Details} is cut",
            (LabEventKind.Network, "Mended") => $"The link {line.Details} works again",
            (LabEventKind.Network, "Clogged") => $"Messages wait on the link {line.Details}",
            (LabEventKind.Network, "Released") => $"The link {line.Details} is released, and its waiting messages arrive",
            (LabEventKind.Network, "LinkSet") => $"The link {line.Details}",
            (LabEventKind.Network, "Healed") => $"The network is healed, and {line.Details}",
            (LabEventKind.Network, "Partitioned") when !facts.Isolated.IsNone => $"{facts.Isolated} is isolated from the other nodes",
            (LabEventKind.Network, "Partitioned") => "The network is split: "
                + (facts.Sides is { } sides ? string.Join(" | ", sides.Select(side => Side(side, members, variant))) : line.Details),
            (LabEventKind.Group, "Deleted") => "The group was deleted",
            (LabEventKind.Group, "Created") => $"The group begins with {line.Details}",
            (LabEventKind.Node, _) when facts.Reason is { } reason && Enum.IsDefined(reason.Code) => WithReason(line, facts, reason),
            (LabEventKind.Process, _) when facts.Place is not null => $"{facts.What} {facts.Place}{Restarts(facts.Restarts)}",
            _ => line.Details,
        };
    }

    /// <summary>The reason of a step as a clause that names both nodes; empty where the step has none.</summary>
    public static string Cause(TraceStep step) => step is { State.Role: Role.Leader } && step.Reason.Code == TraceCode.LeaderHeard
        ? $"{step.Node} is a leader itself"
        : Cause(step.Reason, step.Event, step.Node, $"{step.Node}", $"{step.Peer}");

    /// <summary>The same as the node would say it, for a list of what one node does.</summary>
    public static string OwnCause(TraceStep step) => step.Reason.ToClause();

    /// <summary>A change of a disk or a clock.</summary>
    public static string Machine(TraceStep step) => $"{step.Node}'s {RecordedNotes.MeaningOfMachineNote(step.Why)}";

    /// <summary>A snapshot that is taken, sent or installed.</summary>
    public static string Snapshot(TraceStep step) => step.Event switch
    {
        nameof(TraceKind.SnapshotTaken) =>
            $"{step.Node} takes a snapshot up to entry {step.Index}, and no longer needs the entries before it",
        nameof(TraceKind.SnapshotSent) =>
            $"{step.Node} no longer has the entries that {step.Peer} needs. It sends its snapshot up to entry {step.Index}",
        _ => $"{step.Node} has installed {step.Peer}'s snapshot up to entry {step.Index}",
    };

    /// <summary>A change of a log. Where it removes entries, it says why; without a conflict, also what has caused it.</summary>
    public static string Log(NodeFact.ChangesLog change)
    {
        string sentence = $"{change.Node} {FactClauses.OfLog(change)}";
        return change switch
        {
            { WithoutConflict: not null, RepeatedBy.IsNone: false } =>
                $"{change.Node} receives entries from {change.RepeatedBy} once more. {sentence}",
            { WithoutConflict: null, Removed.IsEmpty: false, Step: { Event: nameof(TraceKind.LogTruncated), Why: null } } =>
                $"{sentence}, because its log conflicts with the leader's",
            _ => sentence,
        };
    }

    /// <summary>A change of members. It does not say that the node uses them, because one with a bug may not.</summary>
    public static string Members(TraceStep step) => step.EarlierMembership is { } earlier
        ? $"{step.Node} loses the entry with the new membership, and returns to the old one: {earlier}"
        : $"{step.Node} has a new membership in its log: {step.Why}";

    /// <summary>The start or the end of a transfer of leadership.</summary>
    public static string Transfer(TraceStep step) => (step.Event, step.Why) switch
    {
        (nameof(TraceKind.TransferStarted), _) => $"{step.Node} hands its leadership over to {step.Peer}",
        (_, null) => $"{step.Node} has handed its leadership over to {step.Peer}",
        (_, var why) => $"{step.Node} has not handed its leadership over to {step.Peer}: {why}",
    };

    public static string Network(TraceStep step) => Network([step])[0];

    /// <summary>The changes of one moment in their order. Links that leave one node and change alike share a clause.</summary>
    public static IReadOnlyList<string> Network(IEnumerable<TraceStep> atOnce)
    {
        List<List<NetworkNote>> clauses = [];
        foreach (NetworkNote note in atOnce.Select(static step => step.Network))
        {
            if (note.IsOfLink && clauses is [.., [{ IsOfLink: true } first, ..] alike]
                && (first.Nodes[0], first.Text) == (note.Nodes[0], note.Text))
            {
                alike.Add(note);
            }
            else
            {
                clauses.Add([note]);
            }
        }

        return [.. clauses.Select(static alike => alike[0].IsOfLink ? OfLinks(alike) : OfNetwork(alike[0]))];
    }

    private static string WithReason(LabEvent line, EventFacts facts, TraceReason reason)
    {
        string what = $"{facts.What}{(reason.IsPreVote ? " (pre-vote)" : "")}";
        string peer = line.Name == nameof(TraceKind.VoteRefused) ? $"{facts.Peer}" : "an old leader";
        return reason switch
        {
            // A candidate gives what it does next as its reason, which is no cause.
            { Code: TraceCode.AsksForPreVotes } => $"{what} and asks whether an election could be won",
            { Code: TraceCode.StartsElection } => $"{what} and starts an election",
            { Code: TraceCode.Other, Text: "" } => what,
            _ => $"{what}, because {Cause(reason, line.Name, line.Node, "it", peer)}",
        };
    }

    /// <param name="subject">The word for the node where the clause begins with it.</param>
    private static string Cause(TraceReason reason, string happened, NodeId node, string subject, string peer) => reason.Code switch
    {
        TraceCode.ElectionTimeout => $"{subject} has not heard from a leader in time",
        TraceCode.NotLeader => $"{subject} does not lead",
        TraceCode.NoLongerLeader => $"{subject} does not lead any more",
        TraceCode.NoQuorum => $"too few nodes have answered {node} for an election timeout",
        TraceCode.LogMismatch => $"{subject} lacks the preceding entry",

        // The sender may have crashed or stepped down since.
        TraceCode.Elected => $"{reason.Node} was elected in term {reason.Theirs.Term}",
        TraceCode.OldTerm => $"{peer} {(happened == nameof(TraceKind.AppendRefused) ? "sent the message in" : "asks for")} "
            + $"term {reason.Theirs.Term}, and {node} is already in term {reason.Own.Term}",
        TraceCode.OlderLog => $"{Log(peer, reason.Theirs)}, while {Log($"{node}", reason.Own)}",
        TraceCode.Voted => $"{subject} has voted for {(reason.Node == node ? "itself" : reason.Node)} in term {reason.Own.Term}",
        TraceCode.LeaderHeard => $"{subject} hears from a leader",
        TraceCode.LeasePromised => $"{subject} may have promised a leader to wait",
        _ => reason.ToClause(),
    };

    private static string Log(string node, LogPosition last) =>
        last.Index == 0 ? $"{node}'s log is empty" : $"{node}'s log ends with entry {last.Index} of term {last.Term}";

    private static string Restarts(long count) => count switch
    {
        < 2 => "",
        2 => "; it has now restarted twice",
        _ => $"; it has now restarted {count} times",
    };

    /// <summary>A side of the network, marked if it is a majority, which can elect a leader and commit.</summary>
    private static string Side(IReadOnlyList<NodeId> nodes, Membership members, string? variant) =>
        string.Join(", ", nodes) + nodes switch
        {
            _ when Quorum.CanServe(members, variant, nodes) => $" (a {QuorumLack.Noun(variant)})",
            [_] => " (alone)",
            _ => "",
        };

    private static string OfNetwork(NetworkNote note) => note.Change switch
    {
        NetworkChange.Healed => "all links are restored",
        NetworkChange.CutOff => $"{Prose.List(note.Nodes)} {(note.Nodes.Count == 1 ? "is" : "are")} cut off from the other nodes",
        NetworkChange.Partitioned => $"the network is partitioned ({note.Text})",
        _ => $"the network changes ({note.Text})",
    };

    private static string OfLinks(List<NetworkNote> alike)
    {
        string state = alike[0].Change switch
        {
            NetworkChange.Undisturbed => "no longer disturbed",
            NetworkChange.Disturbed => $"disturbed ({alike[0].Text})",
            _ => alike[0].Text,
        };
        string ends = $"from {alike[0].Nodes[0]} to {Prose.List(alike.Select(static link => link.Nodes[1]))}";
        return alike.Count == 1 ? $"the link {ends} is {state}" : $"the links {ends} are {state}";
    }
}
