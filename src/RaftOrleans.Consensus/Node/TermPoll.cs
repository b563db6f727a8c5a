using System.Runtime.InteropServices;

namespace RaftOrleans.Consensus;

/// <summary>A follower's question to all voters for their term, where it and the leader alone are no quorum.</summary>
/// <remarks>
/// The question is a <see cref="ReadIndexRequest"/> with a mark in its number. Each voter replies at once without granting it, and the
/// leader adds its commit index. A leader of version 0.1.0 sees no mark, and only replies after its round.
/// </remarks>
internal sealed class TermPoll(NodeId follower, NodeId leader, long term)
{
    /// <summary>Other requests have lower numbers.</summary>
    public const long Mark = 1L << 62;

    private readonly List<NodeId> _witnesses = [follower];

    /// <summary>The leader's commit index; null until the leader has replied.</summary>
    public long? Index { get; private set; }

    /// <summary>The nodes that were in the term after the reads had arrived.</summary>
    public ReadOnlySpan<NodeId> Witnesses => CollectionsMarshal.AsSpan(_witnesses);

    public static bool IsMarked(long request) => request >= Mark;

    /// <summary>Notes a reply that grants nothing.</summary>
    /// <returns>False if it is the leader's refusal.</returns>
    public bool TryNote(ReadIndexReply reply)
    {
        if (reply.From == leader && reply.ReadIndex == 0)
        {
            return false;
        }

        if (reply.Term == term && !_witnesses.Contains(reply.From))
        {
            _witnesses.Add(reply.From);
            Index = reply.From == leader ? reply.ReadIndex : Index;
        }

        return true;
    }
}
