namespace RaftOrleans.Lab;

/// <summary>
/// The facts of one turn: decisions come from the node's remarks, and changes of the log from its terms before and after.
/// </summary>
internal static class TurnFacts
{
    /// <param name="ledTerm">Gives the term in which another node runs and leads, or null.</param>
    public static IEnumerable<NodeFact> Of(NodeTurn turn, Func<NodeId, long?> ledTerm)
    {
        List<NodeFact> facts = [.. turn.Steps.Select(step => OfStep(step, turn, ledTerm)).OfType<NodeFact>()];
        if (OfLog(turn) is { } change)
        {
            // A node holds entries before it commits them or uses their membership.
            int place = facts.FindIndex(static fact => fact.Step.Event is TraceEvents.Commit or nameof(TraceKind.MembershipChanged));
            facts.Insert(place < 0 ? facts.Count : place, change);
        }

        (TraceState before, TraceState after) = (turn.Before.State, turn.After.State);
        if (turn.Find(TraceEvents.Restart) is { } restart && !before.Vote.IsNone && (before.Term, before.Vote) != (after.Term, after.Vote))
        {
            facts.Add(new NodeFact.LosesVote(restart, before.Vote, before.Term));
        }

        return facts.Concat(SentEntries(turn));
    }

    private static NodeFact? OfStep(TraceStep step, NodeTurn turn, Func<NodeId, long?> ledTerm) => step.Event switch
    {
        nameof(TraceKind.ElectionStarted) => new NodeFact.Stands(
            step, step.State?.Role == Role.PreCandidate, turn.Has(TraceEvents.Timeout) ? ElectionCause.Timer : ElectionCause.Order),
        TraceEvents.Role => OfRole(step, turn),
        TraceEvents.Leader => new NodeFact.Leads(step),
        nameof(TraceKind.TermChanged) => new NodeFact.EntersTerm(step),
        nameof(TraceKind.VoteGranted) or nameof(TraceKind.VoteRefused) => OfVote(step, turn),
        nameof(TraceKind.VoteReceived) => new NodeFact.CountsVote(step),
        nameof(TraceKind.AppendRefused) =>
            new NodeFact.RefusesEntries(step, turn.ArrivalOf(step, "AE")?.Message!.Count == 0, ledTerm(step.Peer) < step.State?.Term),
        nameof(TraceKind.SnapshotInstalled) => OfSnapshot(step, turn.After.Terms),
        TraceEvents.Commit => OfCommit(step, turn),

        // The change of the log tells a truncation, and the other facts tell what an input or a message has done.
        nameof(TraceKind.LogTruncated) or TraceEvents.Recv or TraceEvents.Send or TraceEvents.Dup or TraceEvents.Drop => null,
        TraceEvents.Tick or TraceEvents.Timeout or TraceEvents.Synced or TraceEvents.Control => null,
        _ => new NodeFact.Happens(step),
    };

    /// <summary>A remark has the state at the end of its turn, in which later inputs may have changed the voter's term and log.</summary>
    private static NodeFact OfVote(TraceStep remark, NodeTurn turn)
    {
        TraceStep? arrival = turn.ArrivalOf(remark, remark.IsPreVote ? "PV" : "RV");
        TraceStep step = remark with { State = arrival?.State ?? remark.State };
        return step.Event == nameof(TraceKind.VoteGranted) ? new NodeFact.Votes(step, arrival?.Message) : new NodeFact.RefusesVote(step);
    }

    /// <summary>A candidate that tries again keeps its role, so the start of an election tells the other changes of role.</summary>
    private static NodeFact? OfRole(TraceStep step, NodeTurn turn) => step.State?.Role switch
    {
        Role.Follower => new NodeFact.BecomesFollower(step, turn.Before.State.Role),
        Role.Candidate when turn.Has(nameof(TraceKind.VoteReceived)) => new NodeFact.Stands(step, IsPreVote: false, ElectionCause.PreVotes),
        _ => null,
    };

    /// <summary>Only a log that begins after the snapshot knows its term.</summary>
    private static NodeFact.InstallsSnapshot OfSnapshot(TraceStep step, LogTerms? log) =>
        new(step, new EntryRange(step.Index, step.Index, log?.Base.Index == step.Index ? log : null));

    private static NodeFact.Commits? OfCommit(TraceStep step, NodeTurn turn)
    {
        long known = turn.Steps.TakeWhile(other => !ReferenceEquals(other, step))
            .Where(static other => other.Event is TraceEvents.Commit or nameof(TraceKind.SnapshotInstalled))
            .Select(static other => other.Index).Append(turn.Before.State.Commit).Max();

        // A leader that commits its own removal steps down in the same turn.
        bool asLeader =
            turn.After.State.Role == Role.Leader || (turn.Before.State.Role == Role.Leader && turn.Input?.Type is not ("AE" or "IS"));
        return step.Index > known ? new NodeFact.Commits(step, turn.After.Entries(known + 1, step.Index), asLeader) : null;
    }

    private static NodeFact? OfLog(NodeTurn turn)
    {
        (TracedNode before, TracedNode after, TraceStep first) = (turn.Before, turn.After, turn.Steps[0]);
        long different = before.FirstDifference(after);
        if (first.Event == TraceEvents.Restart)
        {
            return before.EntriesFrom(different) is { IsEmpty: false } lost ? new NodeFact.LosesEntries(first, lost) : null;
        }

        // A node with a bug may remove entries and append the same ones again. Only its remark shows that.
        TraceStep? truncation = turn.Find(nameof(TraceKind.LogTruncated));
        long from = Math.Min(different, truncation?.Index ?? long.MaxValue);
        long afterSnapshot = Math.Max(from, turn.Find(nameof(TraceKind.SnapshotInstalled))?.Index + 1 ?? 0);
        (EntryRange removed, EntryRange added) = (before.EntriesFrom(afterSnapshot), after.EntriesFrom(afterSnapshot));
        if (!removed.IsEmpty || !added.IsEmpty)
        {
            return new NodeFact.ChangesLog(truncation ?? first, removed, added)
            {
                WithoutConflict = from < different && !removed.IsEmpty ? truncation?.Why : null,
                RepeatedBy = turn.IsRepeated ? turn.Input!.From : NodeId.None,
            };
        }

        return turn is { IsOvertaken: true, Input: { Previous: { } previous, Count: { } count } } && previous + count < after.State.Length
            ? new NodeFact.KeepsLog(
                turn.Steps.FindLast(static step => step.Event == TraceEvents.Recv)!, new(previous + 1, previous + count, null))
            : null;
    }

    private static IEnumerable<NodeFact> SentEntries(NodeTurn turn) => turn.Steps
        .Where(step => step is { Event: TraceEvents.Send, Message: { Type: "AE", Count: > 0, Previous: not null } sent }
            && !turn.Steps.Exists(other => other.Event == TraceEvents.Drop && other.Message!.Id == sent.Id))
        .GroupBy(static step => (Previous: step.Message!.Previous!.Value, Count: step.Message.Count!.Value))
        .Select(same => new NodeFact.SendsEntries(
            same.First(),
            turn.After.Entries(same.Key.Previous + 1, same.Key.Previous + same.Key.Count),
            [.. same.Select(static step => step.Message!.To).Distinct()]));
}
