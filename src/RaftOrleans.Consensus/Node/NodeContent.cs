namespace RaftOrleans.Consensus;

/// <summary>
/// One fact of the content of a node, a message or a disk. Two of them are equal if they consist of the same facts, in any order.
/// </summary>
/// <param name="Node">The first node that the fact names, or <see cref="NodeId.None"/>.</param>
/// <param name="Other">The second one.</param>
/// <param name="Values">The rest of the fact, which names no nodes.</param>
internal readonly record struct ContentFact(ContentKind Kind, NodeId Node, NodeId Other, params long[] Values)
{
    /// <summary>The fact that something holds an entry. The timestamp is left out: no rule of the log depends on it.</summary>
    public static ContentFact Of(ContentKind kind, LogEntry entry)
    {
        List<long> values = [entry.Index];
        Add(values, entry);
        return new ContentFact(kind, NodeId.None, NodeId.None, [.. values]);
    }

    /// <summary>All that a message says.</summary>
    /// <exception cref="NotSupportedException">It is about reads, snapshots or a transfer.</exception>
    public static ContentFact Of(Message message)
    {
        switch (message)
        {
            case RequestVote { IsForced: false } vote when vote.Candidate == vote.From:
                return new ContentFact(
                    vote.IsPreVote ? ContentKind.PreVote : ContentKind.RequestVote, vote.From, vote.To,
                    vote.Term, vote.LastLog.Index, vote.LastLog.Term);
            case RequestVoteReply reply:
                return new ContentFact(
                    reply.IsPreVote ? ContentKind.PreVoteReply : ContentKind.RequestVoteReply, reply.From, reply.To,
                    reply.Term, reply.IsGranted ? 1 : 0);
            case AppendEntries append when append.Leader == append.From:
                List<long> values = [append.Term, append.Previous.Index, append.Previous.Term, append.LeaderCommit, append.Round];
                foreach (LogEntry entry in append.Entries.Span)
                {
                    Add(values, entry);
                }

                return new ContentFact(ContentKind.AppendEntries, append.From, append.To, [.. values]);
            case AppendEntriesReply reply:
                return new ContentFact(
                    ContentKind.AppendEntriesReply, reply.From, reply.To,
                    reply.Term, reply.IsSuccess ? 1 : 0, reply.Index, reply.Conflict.Index, reply.Conflict.Term, reply.Round);
            default:
                throw new NotSupportedException($"the content of this message is not described: {message}");
        }
    }

    private static void Add(List<long> values, LogEntry entry)
    {
        ReadOnlySpan<byte> command = entry.Command.Span;
        values.AddRange(entry.Term, (long)entry.Kind, command.Length);
        foreach (byte part in command)
        {
            values.Add(part);
        }
    }
}

/// <summary>What a <see cref="ContentFact"/> is about.</summary>
internal enum ContentKind
{
    Role,
    HardState,
    Applied,
    Entry,
    Follower,
    Vote,
    Disk,
    WriteUnderWay,
    HeldMessage,
    RequestVote,
    RequestVoteReply,
    PreVote,
    PreVoteReply,
    AppendEntries,
    AppendEntriesReply,
    StoredHardState,
    StoredEntry,
    Promise,
    LeaderOfTerm,
    CommittedEntry,
    KnownEntry,
}

/// <content>
/// The content of a node, by which the exhaustive search tells states apart: everything that can influence its messages, writes and applied
/// entries. Left out are times (the search decides when timers run out), waiting callers (they only get answers), and limits of size.
/// Nodes that read, hold leases, take snapshots or change members have more content than this.
/// </content>
public partial class RaftNode
{
    /// <summary>Describes the node as it is after <see cref="Collect"/>.</summary>
    internal void Describe(List<ContentFact> facts)
    {
        // Whether it has led matters only to a broken rule.
        bool mayAppend = _rules.MayAppendOwn(Role == Role.Leader, _ledTerm > 0);
        facts.Add(new ContentFact(ContentKind.Role, NodeId.None, NodeId.None, (long)Role, mayAppend ? 1 : 0));
        facts.Add(new ContentFact(ContentKind.HardState, VotedFor, NodeId.None, Term));
        facts.Add(new ContentFact(ContentKind.Applied, NodeId.None, NodeId.None, CommitIndex, LastApplied));
        for (long index = _log.FirstIndex; index <= _log.LastIndex; index++)
        {
            facts.Add(ContentFact.Of(ContentKind.Entry, _log[index]));
        }

        if (Role == Role.Leader)
        {
            foreach (Progress peer in _peers)
            {
                facts.Add(new ContentFact(
                    ContentKind.Follower, peer.Id, NodeId.None,
                    peer.MatchIndex, peer.NextIndex, (long)peer.State, peer.IsProbing ? 1 : 0));
            }
        }
        else if (Role != Role.Follower)
        {
            foreach (NodeId voter in _ballot.Granted)
            {
                facts.Add(new ContentFact(ContentKind.Vote, voter, NodeId.None, _ballot.VotesOf(voter)));
            }
        }

        _storage.Describe(facts);
        _outbox.Describe(facts, _storage.DurableTicket);
    }
}

/// <content>The tickets count from the last durable write, because only their order matters.</content>
internal sealed partial class StorageQueue
{
    public void Describe(List<ContentFact> facts)
    {
        facts.Add(new ContentFact(
            ContentKind.Disk, NodeId.None, NodeId.None,
            _durableIndex, Math.Max(0, _hardStateTicket - DurableTicket), Math.Max(0, _logTicket - DurableTicket)));
        foreach (PendingWrite write in _underWay)
        {
            facts.Add(new ContentFact(
                ContentKind.WriteUnderWay, NodeId.None, NodeId.None, write.Ticket - DurableTicket, write.LastIndex));
        }
    }
}

/// <content>Each message that waits, with the number of writes that it waits for.</content>
internal sealed partial class Outbox
{
    public void Describe(List<ContentFact> facts, long durable)
    {
        foreach ((Message message, long waitsFor) in _held)
        {
            ContentFact fact = ContentFact.Of(message);
            facts.Add(fact with { Kind = ContentKind.HeldMessage, Values = [(long)fact.Kind, waitsFor - durable, .. fact.Values] });
        }
    }
}
