namespace RaftOrleans.Verification;

/// <summary>The rules of terms, and of storing before promising (paper, figure 2 and section 5.1).</summary>
internal sealed class TermChecks(AuditedNode node)
{
    /// <summary>The requests that still need a reply, one for each sender and kind, and the least term of that reply.</summary>
    private readonly List<(Message Request, long Term)> _owed = [];

    public void Took()
    {
        (AuditedState before, AuditedState after, Message? taken) = (node.Before, node.After, node.Taken);
        bool isTrial = taken is RequestVote { IsPreVote: true } or RequestVoteReply { IsPreVote: true, IsGranted: true };
        long heard = taken is null || isTrial ? 0 : taken.Term;
        bool hasStood = after.Term == before.Term + 1 && after.VotedFor == node.Id;
        if (after.Term > before.Term && after.Term != heard && !hasStood)
        {
            node.Report("term", $"{node.Id} was in term {before.Term} and has heard of no term {after.Term}", "it enters that term");
        }

        bool mayIgnore = taken is TimeoutNow || (taken is RequestVote { IsForced: false } && node.Options.LeaderStickiness)
            || (taken is RequestVote && node.HasVariant);
        if (heard > before.Term && !mayIgnore && (after.Term != heard || after.Role != Role.Follower))
        {
            node.Report("term", $"{node.Id} has taken {taken}", $"it is {after.Role} in term {after.Term}");
        }

        if (taken is AppendEntries or InstallSnapshot or RequestVote && taken.Term < before.Term)
        {
            TookOld(taken, mayIgnore);
        }
        else if (node.HearsLeader && taken is AppendEntries { Entries.IsEmpty: true })
        {
            Owe(taken);
        }
    }

    public void Sent(Message message)
    {
        for (int i = _owed.Count - 1; i >= 0; i--)
        {
            if (_owed[i].Request.From == message.To && message.Term >= _owed[i].Term && Answers(message, _owed[i].Request))
            {
                _owed.RemoveAt(i);
            }
        }

        NodeId? vote = message switch
        {
            RequestVote { IsPreVote: false } => node.Id,
            RequestVoteReply { IsPreVote: false, IsGranted: true } => message.To,
            AppendEntriesReply { IsSuccess: true } or InstallSnapshotReply { IsInstalled: true } => NodeId.None,
            _ => null,
        };
        if (vote is { } promised && node.Machine.Stored is var stored
            && (stored.Term < message.Term || (stored.Term == message.Term && !promised.IsNone && stored.VotedFor != promised)))
        {
            node.Report("stored first", $"the disk of {node.Id} has {InWords(stored)}", $"it sends {message}");
        }
    }

    /// <summary>The node has no write in flight, so nothing waits for the disk.</summary>
    public void Settled()
    {
        if (_owed is [var (request, term), ..])
        {
            node.Report(request.Term < term ? "old term" : "follow", $"{node.Id} has taken {request} in term {term}", "it sends no reply");
        }

        HardState own = new(node.After.Term, node.After.VotedFor);
        if (node.Machine.Stored != own)
        {
            node.Report("stored", $"{node.Id} has {InWords(own)}, and writes nothing", $"its disk has {InWords(node.Machine.Stored)}");
        }
        else if (!node.Machine.Holds(node.After.Log.End))
        {
            node.Report("stored", $"{node.Id} has entry {node.After.Log.End}, and writes nothing", "its disk lacks that entry");
        }
    }

    private static string InWords(HardState state) =>
        $"term {state.Term} with {(state.VotedFor.IsNone ? "no vote" : $"a vote for {state.VotedFor}")}";

    private static bool Answers(Message reply, Message request) => (request, reply)
        is (AppendEntries, AppendEntriesReply) or (InstallSnapshot, InstallSnapshotReply) or (RequestVote, RequestVoteReply);

    private void TookOld(Message request, bool mayIgnore)
    {
        (AuditedState before, AuditedState after) = (node.Before, node.After);
        if (!mayIgnore)
        {
            Owe(request);
        }

        // The turn of any input may also let a leader append or step down, or install a snapshot that has waited.
        bool isOwnWork = before.Role == Role.Leader || before.Base != after.Base || node.Node.LastApplied == node.Node.Snapshot?.Last.Index;
        bool hasChanged = (before.Role, before.Leader, before.Commit, before.Log) != (after.Role, after.Leader, after.Commit, after.Log);
        if (before.VotedFor != after.VotedFor || (hasChanged && !isOwnWork))
        {
            node.Report("old term", $"{node.Id} is in term {before.Term}", $"it changes its state for {request}");
        }
    }

    private void Owe(Message request)
    {
        foreach ((Message other, long term) in _owed)
        {
            if (other.From == request.From && term == node.After.Term && other.GetType() == request.GetType())
            {
                return;
            }
        }

        _owed.Add((request, node.After.Term));
    }
}
