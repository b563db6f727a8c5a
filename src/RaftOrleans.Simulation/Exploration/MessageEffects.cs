namespace RaftOrleans.Simulation;

/// <summary>
/// Forgets what no longer matters of the messages that may reach a node. Then two states are equal if the same can follow, and not only if
/// the same messages were sent.
/// </summary>
/// <remarks>
/// <para>The search leaves out detours, which lead to no violation that it would miss without them:</para>
/// <list type="bullet">
/// <item>A node refuses what was sent in a lower term, and the sender only learns the higher one. So all such messages are one.</item>
/// <item>A node votes once in a term, is a candidate once in a term, and in a term its log only grows if it matches the leader's.</item>
/// <item>To hear later that an entry is held or committed changes no vote and no log. So such messages arrive at once
/// (<see cref="NodeStep.OnlyInforms"/>), and of several only the latest counts.</item>
/// </list>
/// <para>This relies on Raft's rules and on disks that are written within a step. So <see cref="DetourAudit"/> tries the node with what was
/// left out, and with a broken rule the search also tries all detours.</para>
/// </remarks>
internal sealed class MessageEffects(ExplorationBounds bounds, ExploredNodes nodes, bool mayCrash)
{
    /// <summary>The fewest and simplest messages that can do the same. The node has answered them already.</summary>
    public KnownMessage[] Reduce(ExploredNode node, KnownMessage[] inbox)
    {
        List<KnownMessage> left = [];
        foreach (KnownMessage message in inbox)
        {
            KnownMessage? known = Reduce(node, message.Message) switch
            {
                null => null,
                var reduced when ReferenceEquals(reduced, message.Message) => message,
                var reduced => nodes.Know(reduced),
            };
            if (!ReferenceEquals(known, message))
            {
                nodes.Note(new Omission(node, message, known, mayCrash));
            }

            if (known is not null && !left.Contains(known))
            {
                left.Add(known);
            }
        }

        List<KnownMessage> needed = [];
        foreach (KnownMessage message in left)
        {
            if (left.Find(other => other != message && IsCovered(node, message.Message, other.Message)) is { } better)
            {
                nodes.Note(new Omission(node, message, better, mayCrash));
            }
            else
            {
                needed.Add(message);
            }
        }

        return [.. needed];
    }

    private Message? Reduce(ExploredNode node, Message message) => message switch
    {
        RequestVote or AppendEntries when message.Term < node.Term => Outdated(node, message),
        RequestVote when message.Term == node.Term && !node.Disk.HardState.VotedFor.IsNone => Outdated(node, message),
        RequestVote => message,
        AppendEntries append => Reduce(node, append),
        RequestVoteReply or AppendEntriesReply when message.Term < node.Term => null,
        RequestVoteReply { IsGranted: true } => message.Term > node.Term || node.Role == Role.Candidate ? message : null,
        RequestVoteReply or AppendEntriesReply when message.Term > node.Term => News(message),
        AppendEntriesReply reply when node.Role == Role.Leader => Reduce(node, reply),
        _ => null,
    };

    private Message? Reduce(ExploredNode node, AppendEntries append)
    {
        // A follower commits no more than the message verifies, and a commit index only falls in a crash.
        long commit = Math.Min(append.LeaderCommit, append.Previous.Index + append.Entries.Length);
        commit = commit <= node.CommitIndex && !mayCrash ? 0 : commit;
        if (append.Term == node.Term && node.Role == Role.Follower)
        {
            IReadOnlyList<LogEntry> log = node.Disk.Entries;
            bool isHeld = ExploredDisk.Holds(log, append.Entries.IsEmpty ? append.Previous : append.Entries.Span[^1].Position);
            if (commit == 0 && (isHeld || append.Entries.IsEmpty))
            {
                return Outdated(node, append);
            }

            if (isHeld)
            {
                return With(append, log[(int)commit - 1].Position, default, commit);
            }
        }

        return commit == append.LeaderCommit ? append : With(append, append.Previous, append.Entries, commit);
    }

    private static AppendEntriesReply? Reduce(ExploredNode leader, AppendEntriesReply reply)
    {
        FollowerProgress follower = leader.ProgressOf(reply.From);
        bool isNews = follower.State == ProgressState.Replicate
            ? reply.IsSuccess && reply.Index > follower.MatchIndex
            : reply.IsSuccess || (reply.Index == follower.NextIndex - 1 && reply.Conflict != default);
        return isNews ? reply : null;
    }

    /// <summary>Whether another message in the same inbox does all that this one does.</summary>
    private static bool IsCovered(ExploredNode node, Message message, Message other)
    {
        if (other.From != message.From)
        {
            return false;
        }

        if (message is RequestVote { Term: 0 })
        {
            return other is RequestVote or AppendEntries && other.Term <= node.Term;
        }

        if (message is not AppendEntries append || other is not AppendEntries better || better.Term != append.Term)
        {
            return false;
        }

        bool isSame = better.Previous == append.Previous && better.Entries.Length == append.Entries.Length;
        bool comesFirst = append.Entries.IsEmpty && append.Term == node.Term
            && better.Previous.Index + better.Entries.Length <= append.Previous.Index;
        return isSame ? better.LeaderCommit > append.LeaderCommit : comesFirst && better.LeaderCommit >= append.LeaderCommit;
    }

    /// <summary>A request of a lower term; nothing in the last term, which the sender has learned from the first answer.</summary>
    private RequestVote? Outdated(ExploredNode node, Message message) => node.Term == bounds.Terms
        ? null
        : new RequestVote(message.From, message.To, 0, message.From, LogPosition.Start, isPreVote: false, isForced: false);

    /// <summary>A message that only says that there is a higher term. It does not matter who says it.</summary>
    private static RequestVoteReply News(Message message) => new(message.To, message.To, message.Term, isPreVote: false, isGranted: false);

    private static AppendEntries With(AppendEntries append, LogPosition previous, ReadOnlyMemory<LogEntry> entries, long commit) =>
        new(append.From, append.To, append.Term, append.Leader, previous, entries, commit, append.Round);
}
