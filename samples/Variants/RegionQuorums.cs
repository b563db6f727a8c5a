using RaftOrleans.Consensus;

namespace Variants;

/// <summary>
/// The majority of one region commits, so no write leaves its region. An election needs a majority in every region (Yadav and Rahut,
/// "FlexiRaft", 2023).
/// </summary>
/// <remarks>It leaves out the dynamic mode, whose elections need only the region of the last leader beside their own.</remarks>
public sealed class RegionQuorums : RaftVariant
{
    public override string Name => "region-quorums";

    public RegionMap Regions { get; init; } = new("us", "us", "us", "eu", "eu", "eu");

    public override bool Commits(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) =>
        voters.GroupBy(Regions.Of).Any(region => HasMajority(nodes, region));

    public override bool Elects(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) =>
        voters.GroupBy(Regions.Of).All(region => HasMajority(nodes, region));

    private static bool HasMajority(IReadOnlyList<NodeId> nodes, IEnumerable<NodeId> region) =>
        2 * region.Count(nodes.Contains) > region.Count();
}
