using RaftOrleans.Consensus;

namespace Variants;

/// <summary>
/// The leader ranks its followers by their logs, and a follower's rank is its timeout. So the one with the longest log stands first, and
/// no votes are split (Zhang and Jacobsen, "ESCAPE to Precaution against Leader Failures", 2022).
/// </summary>
/// <remarks>It leaves out terms that rise by the rank, and the check that a rank is current.</remarks>
public sealed class PlannedSuccessor : RaftVariant
{
    public override string Name => "planned-successor";

    public override long? Tells(VariantNode node, NodeId peer) => node.Leader != node.Id ? null : node.Peers
        .Where(other => node.Voters.Contains(other.Id))
        .OrderByDescending(other => other.MatchIndex)
        .TakeWhile(other => other.Id != peer).Count();

    /// <summary>The first waits one heartbeat more than its voters ignore candidates.</summary>
    public override TimeSpan ElectionTimeout(VariantNode node, TimeSpan drawn, int elections) =>
        elections == 0 && node.Peer(node.Leader).Told is { } rank
            ? node.Options.ElectionTimeoutMin + (node.Options.HeartbeatInterval * (1 + (3 * rank)))
            : drawn;
}
