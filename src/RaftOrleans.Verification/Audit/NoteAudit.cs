namespace RaftOrleans.Verification;

/// <summary>
/// Checks those rules of the <see cref="GroupAudit"/> that the notes of nodes in other processes allow. A note has the state and the log of
/// a node, and the promises in its messages, but neither the messages that it has taken nor its clock.
/// </summary>
/// <param name="report">Gets the name of the rule and the two facts that conflict.</param>
internal sealed class NoteAudit(Membership founders, Action<string, string, string> report)
{
    private readonly LogTree _logs = new(founders);
    private readonly Dictionary<NodeId, (NodeView View, LogPrefix Log)> _nodes = [];

    /// <summary>The votes that have left their voters.</summary>
    private readonly HashSet<(NodeId Voter, HardState Vote)> _votes = [];

    /// <summary>The end of each candidate's log when it began its term.</summary>
    private readonly Dictionary<HardState, LogPosition> _candidates = [];

    /// <param name="promises">Those of the messages of its step; null for a start.</param>
    public void Check(in NodeView node, HardState[]? promises)
    {
        if (_logs.Learn(node.Log) is not { } log)
        {
            report("snapshot", $"no node has had entry {node.Log.Base}", $"the log of {node.Id} begins after it");
            return;
        }

        if (node.Membership != log.Membership && !(log.Configured.Index == 0 && node.Membership.IsEmpty))
        {
            report("membership", $"the log of {node.Id} has the members {log.Membership}", $"it uses {node.Membership}");
        }

        if (promises is not null && _nodes.TryGetValue(node.Id, out (NodeView View, LogPrefix Log) before))
        {
            CheckVote(before.View, before.Log, node, log.End);
            CheckLeader(before.View, before.Log, node, log);
            foreach (HardState promise in promises)
            {
                _votes.Add((node.Id, promise));
            }
        }

        _nodes[node.Id] = (node, log);
    }

    /// <param name="log">The log before the step.</param>
    /// <param name="last">The end of the log after it.</param>
    private void CheckVote(in NodeView before, LogPrefix log, in NodeView after, LogPosition last)
    {
        HardState vote = new(after.Term, after.VotedFor);
        if (!vote.VotedFor.IsMember || vote == new HardState(before.Term, before.VotedFor))
        {
            return;
        }

        if (vote.VotedFor == after.Id)
        {
            _candidates[vote] = last;
        }
        else if (_candidates.TryGetValue(vote, out LogPosition end) && (end.Term, end.Index).CompareTo((log.End.Term, log.Index)) < 0)
        {
            report("voting", $"the log of {after.Id} ends at {log.End}", $"it votes for {vote.VotedFor}, whose log ends at {end}");
        }
    }

    private void CheckLeader(in NodeView before, LogPrefix earlier, in NodeView after, LogPrefix log)
    {
        if (after.Role != Role.Leader)
        {
            return;
        }

        HardState own = new(after.Term, after.Id);
        JudgedQuorums quorums = JudgedQuorums.Of(after.Variant);
        if ((before.Role, before.Term) != (Role.Leader, after.Term) && !quorums.Elect(
            earlier.Membership, (_votes, own), static (voter, at) => voter == at.own.VotedFor || at._votes.Contains((voter, at.own))))
        {
            report("votes", $"no {quorums.Noun} of {earlier.Membership} has voted for {after.Id} in term {after.Term}", "it leads");
        }

        if (after.CommitIndex > before.CommitIndex && log.TermAt(after.CommitIndex) != after.Term)
        {
            report("commit", $"{after.Id} leads term {after.Term}", $"it commits up to entry {after.CommitIndex} of an earlier term");
        }

        for (LogPrefix added = log.Configured; added.Index > earlier.Index; added = added.Before!.Configured)
        {
            if (MembershipChecks.WhyNotChange(added.Before!, added.Membership, after.CommitIndex, after.Term) is { } reason)
            {
                report("change", $"{after.Id} {reason}", $"it appends the members {added.Membership}");
            }
        }
    }
}
