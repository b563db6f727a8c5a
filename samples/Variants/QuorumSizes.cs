using RaftOrleans.Consensus;

namespace Variants;

/// <summary>Chosen numbers of copies commit and of votes elect, as with the custom quorum sizes of NuRaft.</summary>
/// <remarks>It leaves out changing the numbers while a group runs.</remarks>
public sealed class QuorumSizes : RaftVariant
{
    public override string Name => "quorum-sizes";

    /// <summary>The copies that commit. A smaller group needs all its voters.</summary>
    public int Commit { get; init; } = 2;

    /// <summary>The votes that elect; 0 for the fewest that are safe.</summary>
    public int Elect { get; init; }

    public override bool Commits(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) =>
        nodes.Count >= Math.Min(Commit, voters.Count);

    public override bool Elects(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) => Elect > 0
        ? nodes.Count >= Math.Min(Elect, voters.Count)
        : 2 * nodes.Count > voters.Count && nodes.Count + Commit > voters.Count;
}
