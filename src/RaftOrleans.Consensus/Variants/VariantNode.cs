namespace RaftOrleans.Consensus;

/// <summary>The node for which a <see cref="RaftVariant"/> decides, with what it knows at that moment.</summary>
public sealed class VariantNode
{
    internal VariantNode(NodeId id, long term, IReadOnlyList<NodeId> voters, RaftOptions options) =>
        (Id, Term, Voters, Options) = (id, term, voters, options);

    /// <summary>Its identity. Use <see cref="NodeId.Number"/> for what should outlast the loss of its disk.</summary>
    public NodeId Id { get; }

    /// <summary>Its current term.</summary>
    public long Term { get; }

    /// <summary>The voters of its latest membership, in order; none while it is no member yet.</summary>
    public IReadOnlyList<NodeId> Voters { get; }

    /// <summary>The options of its group.</summary>
    public RaftOptions Options { get; }

    /// <summary>The end of its log.</summary>
    public LogPosition LastLog { get; internal init; }

    /// <summary>The leader that it follows, or <see cref="NodeId.None"/>. A leader is its own.</summary>
    public NodeId Leader { get => Remembered(field); internal init; }

    /// <summary>How many election timeouts have ended since it last heard a leader, including the one that ends now.</summary>
    public int Timeouts { get => Remembered(field); internal init; }

    /// <summary>The other members, in order.</summary>
    public IReadOnlyList<VariantPeer> Peers { get => Remembered(field); internal init; } = [];

    /// <summary>Whether the variant has asked for something that depends on the times or the order of earlier events.</summary>
    internal bool WasHistoryRead { get; private set; }

    /// <summary>What it knows of a node. Of one that is no peer, it knows nothing.</summary>
    public VariantPeer Peer(NodeId id) => Peers.FirstOrDefault(peer => peer.Id == id) ?? new VariantPeer(id);

    private T Remembered<T>(T value)
    {
        WasHistoryRead = true;
        return value;
    }
}

/// <summary>What a node has learned of another member since its own start. A value is null until it has.</summary>
public sealed class VariantPeer
{
    internal VariantPeer(NodeId id) => Id = id;

    /// <summary>The peer.</summary>
    public NodeId Id { get; }

    /// <summary>How long ago its last message arrived.</summary>
    public TimeSpan? SinceContact { get; internal init; }

    /// <summary>The latest time for the way to it and back, without the time that it took to answer.</summary>
    public TimeSpan? RoundTrip { get; internal init; }

    /// <summary>What <see cref="RaftVariant.Tells"/> has put into its last message.</summary>
    public long? Told { get; internal init; }

    /// <summary>The last entry that it is known to have. Only a leader knows that.</summary>
    public long? MatchIndex { get; internal init; }
}
