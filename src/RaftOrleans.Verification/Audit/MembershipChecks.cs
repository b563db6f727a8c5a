namespace RaftOrleans.Verification;

/// <summary>The rules of membership, in logs and in snapshots (paper, sections 6 and 7; dissertation, chapter 4).</summary>
internal sealed class MembershipChecks(AuditedNode node)
{
    /// <summary>The membership that was last compared, and the entry that it was compared with.</summary>
    private (Membership? Said, LogPrefix? Logged) _compared;

    public void Took()
    {
        (AuditedState before, AuditedState after) = (node.Before, node.After);
        Membership said = node.Node.Membership;
        if (!ReferenceEquals(said, _compared.Said) || after.Log.Configured != _compared.Logged)
        {
            _compared = (said, after.Log.Configured);
            if (!IsMembershipOf(after.Log, said, node.Node.MembershipIndex))
            {
                node.Report(
                    "membership",
                    $"the log of {node.Id} has {Describe(after.Log)}",
                    $"it uses {said} of entry {node.Node.MembershipIndex}");
            }
        }

        if (before.Role == Role.Leader && before.Term == after.Term)
        {
            for (LogPrefix added = after.Log.Configured; added.Index > before.Log.Index; added = added.Before!.Configured)
            {
                CheckChange(added.Before!, added.Membership);
            }
        }
    }

    public void Stepped(NodeOutput output)
    {
        if (output.Write?.Snapshot is { } snapshot)
        {
            CheckSnapshot(snapshot.Last, snapshot.Membership, snapshot.MembershipIndex);
        }

        foreach (Message message in output.Messages)
        {
            if (message is InstallSnapshot { Start: 0 } piece)
            {
                CheckSnapshot(piece.Last, piece.Membership, piece.MembershipIndex);
            }
        }

        AuditedState after = node.After;
        if (after.Role == Role.Leader && after.Log.Configured.Index <= after.Commit && !after.Log.Membership.IsVoter(node.Id))
        {
            node.Report("removed leader", $"{node.Id} has committed {Describe(after.Log)}", "it still leads");
        }
    }

    /// <param name="log">The leader's log before the entry.</param>
    /// <returns>What is true of the leader and forbids the change; null if it is allowed.</returns>
    public static string? WhyNotChange(LogPrefix log, Membership next, long commit, long term)
    {
        Membership now = log.Membership;
        int changed = next.Voters.Except(now.Voters).Count() + now.Voters.Except(next.Voters).Count();
        bool overlaps = (now.IsJoint, next.IsJoint) switch
        {
            (false, false) => changed <= 1,
            (false, true) => next.Outgoing.SequenceEqual(now.Voters),
            (true, false) => changed == 0,
            _ => false,
        };
        return overlaps switch
        {
            _ when log.Configured.Index > commit => $"has not committed {Describe(log)}",
            _ when !now.IsJoint && log.TermAt(commit) != term => $"has committed no entry of its term {term}",
            false => $"has {Describe(log)}, whose majorities need not overlap with the new ones",
            true => null,
        };
    }

    /// <summary>The founders are in no entry, so a node that was added later may not know them.</summary>
    private static bool IsMembershipOf(LogPrefix log, Membership membership, long index) =>
        index == log.Configured.Index && (membership == log.Membership || (index == 0 && membership.IsEmpty));

    private static string Describe(LogPrefix log) => $"the members {log.Membership} of entry {log.Configured.Index}";

    private void CheckSnapshot(LogPosition last, Membership membership, long index)
    {
        if (node.Group.Logs.Find(last) is not { } log)
        {
            node.Report("snapshot", $"no node has had entry {last}", $"{node.Id} has a snapshot up to it");
        }
        else if (!IsMembershipOf(log, membership, index))
        {
            node.Report(
                "snapshot", $"the log up to {last} has {Describe(log)}", $"the snapshot of {node.Id} has {membership} of entry {index}");
        }
    }

    /// <param name="log">The leader's log before the entry.</param>
    private void CheckChange(LogPrefix log, Membership next)
    {
        if (WhyNotChange(log, next, node.After.Commit, node.After.Term) is { } reason)
        {
            node.Report("change", $"{node.Id} {reason}", $"it appends the members {next}");
        }

        NodeId[] added = [.. next.Voters.Except(log.Membership.Voters)];

        // A caller may promote a node at once.
        if (added is [var promoted] && node.Source != InputSource.Caller && node.Leadership!.AcknowledgedBy(promoted) is var acknowledged
            && acknowledged < JoinedAt(log, promoted))
        {
            node.Report("catch up", $"{promoted} has acknowledged only {acknowledged} entries", $"{node.Id} makes it a voter");
        }
    }

    private static long JoinedAt(LogPrefix log, NodeId member)
    {
        LogPrefix entry = log.Configured;
        while (entry.Before?.Membership.Joining.Contains(member) == true)
        {
            entry = entry.Before.Configured;
        }

        return entry.Index;
    }
}
