using RaftOrleans.Consensus;

namespace Variants;

/// <summary>
/// A follower's first timeout follows the measured round trip to its leader, so a fast network notices a crash sooner (Shiozaki and
/// Nakamura, "Dynatune", 2025). It gains only without LeaderStickiness.
/// </summary>
/// <remarks>It leaves out the deviation of the round trips, and tuning the heartbeat interval to the losses.</remarks>
public sealed class MeasuredTimeouts : RaftVariant
{
    public override string Name => "measured-timeouts";

    /// <summary>Raft's random share keeps the followers apart.</summary>
    public override TimeSpan ElectionTimeout(VariantNode node, TimeSpan drawn, int elections) =>
        elections == 0 && node.Peer(node.Leader).RoundTrip is { } trip
            ? drawn * Math.Min(1, 2 * (node.Options.HeartbeatInterval + trip) / node.Options.ElectionTimeoutMin)
            : drawn;
}
