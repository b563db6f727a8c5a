using RaftOrleans.Consensus;

namespace Variants;

/// <summary>
/// The voters stand in rows, and one whole row commits. An election needs a whole row and a node of every other (Cheung, Ammar and Ahamad,
/// "The grid protocol", 1992; Howard, Malkhi and Spiegelman, "Flexible Paxos", 2016).
/// </summary>
/// <remarks>It leaves out sending an entry to one row alone, so it saves no messages.</remarks>
public sealed class GridQuorums : RaftVariant
{
    public override string Name => "grid-quorums";

    /// <summary>The nodes in a row. The last row may be shorter.</summary>
    public int Width { get; init; } = 2;

    public override bool Commits(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) =>
        voters.Chunk(Width).Any(row => row.All(nodes.Contains));

    public override bool Elects(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) =>
        Commits(nodes, voters) && voters.Chunk(Width).All(row => row.Any(nodes.Contains));
}
