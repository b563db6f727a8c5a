using RaftOrleans.Consensus;

namespace RaftOrleans.Client.Tests;

/// <summary>A variant with a parameter and Raft's quorums, which no sample is.</summary>
public sealed class StretchedTimeouts : RaftVariant
{
    public override string Name => "stretched-timeouts";

    public int Factor { get; init; } = 1;

    public override TimeSpan ElectionTimeout(VariantNode node, TimeSpan drawn, int elections) => drawn * Factor;
}
