namespace RaftOrleans.Verification;

/// <summary>The rules of following a leader (paper, sections 5.3 and 7).</summary>
internal sealed class FollowerChecks(AuditedNode node)
{
    /// <summary>Up to where the leader of a term has shown that the logs match.</summary>
    private (long Term, long Index) _shown;

    /// <summary>The hint with which it has to refuse the latest input, or null.</summary>
    private LogPosition? _hint;

    /// <summary>The last entry that a leader has sent it and that it has not acknowledged yet, or null.</summary>
    private (long Term, long Index)? _owed;

    public void Took()
    {
        (AuditedState before, AuditedState after) = (node.Before, node.After);
        AppendEntries? append = node.Taken is AppendEntries taken && taken.Term >= before.Term ? taken : null;
        bool matches = append is not null && (append.Previous.Index < before.Base || before.Log.Holds(append.Previous));
        _hint = append is null || matches || !node.HearsLeader ? null : HintFor(append.Previous.Index);
        long commit = matches ? Follow(append!) : before.Commit;
        long snapshot = node.Node.Snapshot?.Last.Index ?? 0;
        if (after.Commit > Math.Max(commit, snapshot) && after.Role != Role.Leader && before.Role != Role.Leader)
        {
            node.Report("commit", $"a leader has told {node.Id} to commit up to {commit}", $"its commit index is {after.Commit}");
        }

        if (after.Log != before.Log && !after.Log.Holds(before.Log.End) && !(matches && Conflicts(append!))
            && before.Log.Holds(node.Node.Snapshot?.Last ?? LogPosition.Start))
        {
            node.Report("truncation", $"no entry or snapshot conflicts with the log of {node.Id}", $"it removes entry {before.Log.End}");
        }
    }

    /// <param name="reply">The reply to an append or to a piece of a snapshot.</param>
    public void Sent(Message reply)
    {
        long index = reply switch
        {
            AppendEntriesReply { IsSuccess: true } success => success.Index,
            InstallSnapshotReply { IsInstalled: true } installed => installed.Last.Index,
            _ => 0,
        };

        if (reply.Term == _owed?.Term && index >= _owed.Value.Index)
        {
            _owed = null;
        }

        // A later leader may have replaced the entries while the reply waited for the disk.
        if (index == 0 || reply.Term != node.After.Term)
        {
            return;
        }

        long shown = _shown.Term == reply.Term ? _shown.Index : 0;
        if (reply is AppendEntriesReply && index > shown)
        {
            node.Report(
                "acknowledgement", $"{reply.To} has shown that the log of {node.Id} matches up to {shown}", $"{node.Id} sends {reply}");
        }
        else if (node.Group.LogOfLeader(reply.Term) is not { } log || index > log.Index
            || !node.Machine.Holds(new LogPosition(index, log.TermAt(index))))
        {
            node.Report("acknowledgement", $"the disk of {node.Id} lacks the leader's entry {index}", $"it sends {reply}");
        }
    }

    /// <summary>The node has no write in flight, so the reply to the latest input is its last one.</summary>
    public void Settled(NodeOutput output)
    {
        if (_owed is var (term, index) && term == node.After.Term)
        {
            node.Report("acknowledgement", $"{node.Id} has stored the leader's entry {index}", "it does not acknowledge it");
        }

        if (_hint is not { } hint)
        {
            return;
        }

        AppendEntriesReply? reply = output.Messages.OfType<AppendEntriesReply>().LastOrDefault();
        if (reply is not { IsSuccess: false } || reply.Conflict != hint)
        {
            node.Report(
                "back off", $"{node.Id} has to refuse {node.Taken} with the hint {hint}", $"it sends {reply?.ToString() ?? "no reply"}");
        }
    }

    /// <returns>The commit index that the append allows.</returns>
    private long Follow(AppendEntries append)
    {
        (AuditedState before, AuditedState after) = (node.Before, node.After);
        LogPosition end = append.Entries.IsEmpty ? append.Previous : append.Entries.Span[^1].Position;

        // Compacted entries are committed, so every later leader has them.
        long shown = Math.Max(end.Index, before.Base);
        _shown = (append.Term, Math.Max(shown, _shown.Term == append.Term ? _shown.Index : 0));
        if (node.HearsLeader
            && (!after.Log.Holds(end) || after.Commit < Math.Min(append.LeaderCommit, end.Index) || after.Leader != append.From))
        {
            node.Report(
                "follow",
                $"the log of {node.Id} matches {append}",
                $"it ends at {after.Log.End} with commit index {after.Commit}, and its leader is {after.Leader}");
        }

        // Entries that a snapshot covers count as none, so their append is answered like a heartbeat.
        if (node.HearsLeader && !append.Entries.IsEmpty && end.Index > before.Base)
        {
            _owed = (append.Term, Math.Max(end.Index, _owed?.Term == append.Term ? _owed.Value.Index : 0));
        }

        return Math.Max(before.Commit, Math.Min(append.LeaderCommit, shown));
    }

    private bool Conflicts(AppendEntries append)
    {
        foreach (LogEntry entry in append.Entries.Span)
        {
            if (entry.Index <= node.Before.Log.Index && !node.Before.Log.Holds(entry.Position))
            {
                return true;
            }
        }

        return false;
    }

    private LogPosition HintFor(long previous)
    {
        LogPrefix log = node.Before.Log;
        if (previous > log.Index)
        {
            return new LogPosition(log.Index + 1, 0);
        }

        LogPosition start = node.Group.Logs.Cut(log, previous).TermStart.End;
        return start with { Index = Math.Max(start.Index, node.Before.Base + 1) };
    }
}
