namespace RaftOrleans.Core;

/// <summary>A leader stamps entries with its own clock, so sessions depend on how far the clocks of the nodes differ.</summary>
internal class StampsOwnClock : SafetyRules
{
    internal override TimeSpan FirstTimestamp(TimeSpan latest, TimeSpan ownClock, bool hasSessions) => ownClock;
}

/// <summary>A leader repeats entries and pieces of a snapshot at every heartbeat, however often they were sent in vain.</summary>
internal sealed class FloodsFollowers : SafetyRules
{
    internal override bool MaySendAgain(long bytes, long sentBefore) => true;
}

/// <summary>All messages enter a link at once and in order, so heartbeats wait behind bulk data.</summary>
internal sealed class FillsLinks : HostDuties
{
    internal override bool PacesLinks() => false;
}

/// <summary>The node of the first releases: it stamps its own clock and floods followers. A run that one of them saved repeats only with these rules.</summary>
internal sealed class EarlierRules : StampsOwnClock
{
    public static EarlierRules Instance { get; } = new();

    internal override bool MaySendAgain(long bytes, long sentBefore) => true;

    internal override bool SendsHeartbeatsBesidePieces() => false;

    internal override bool WaitsForSlowVotes() => false;

    internal override bool HurriesWithoutLeader() => false;
}
