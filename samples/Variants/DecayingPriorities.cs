using RaftOrleans.Consensus;

namespace Variants;

/// <summary>
/// Lower numbers have the higher priority. At its first timeout, a node accepts only the best voter as a candidate, and with each further
/// one the next best too, as in SOFAJRaft and NuRaft. A leader gives way to a better voter that has come back.
/// </summary>
/// <remarks>It leaves out priorities that an operator changes while the group runs.</remarks>
public sealed class DecayingPriorities : RaftVariant
{
    public override string Name => "decaying-priorities";

    /// <summary>A node without a timeout was told to stand.</summary>
    public override bool Stands(VariantNode node) => node.Timeouts == 0 || RankOf(node.Id, node) < node.Timeouts;

    /// <summary>A candidate with more entries is always heard, because the better voters may be unable to win.</summary>
    public override bool Votes(VariantNode node, NodeId candidate, LogPosition candidateLog) =>
        candidate.Number < node.Id.Number || RankOf(candidate, node) <= node.Timeouts || candidateLog != node.LastLog
        || !node.Voters.Contains(node.Id);

    public override NodeId? HandsOverTo(VariantNode node) =>
        node.Voters.FirstOrDefault(voter => voter == node.Id || node.Peer(voter).SinceContact < node.Options.ElectionTimeoutMin);

    private static int RankOf(NodeId candidate, VariantNode node) => node.Voters.Count(voter => voter.Number < candidate.Number);
}
