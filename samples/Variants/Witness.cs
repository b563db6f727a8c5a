using RaftOrleans.Consensus;

namespace Variants;

/// <summary>
/// The last voter is a witness: it counts for quorums, but should not lead. It stands only after three timeouts, when it may have the only
/// complete log, and then hands over at once, as in braft and TiKV.
/// </summary>
/// <remarks>It leaves out that a witness stores less: this one has all data.</remarks>
public sealed class Witness : RaftVariant
{
    public override string Name => "witness";

    public override bool Stands(VariantNode node) => !IsWitness(node) || node.Timeouts >= 3;

    public override NodeId? HandsOverTo(VariantNode node) =>
        IsWitness(node) ? node.Peers.Where(peer => node.Voters.Contains(peer.Id)).MaxBy(peer => peer.MatchIndex)?.Id : null;

    private static bool IsWitness(VariantNode node) => node.Voters is [_, _, .., var last] && last == node.Id;
}
