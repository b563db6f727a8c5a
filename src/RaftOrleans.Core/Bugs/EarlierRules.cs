namespace RaftOrleans.Core;

/// <summary>A leader stamps entries with its own clock, so sessions depend on how far the clocks of the nodes differ.</summary>
internal sealed class StampsOwnClock : SafetyRules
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

/// <summary>The node of a release before 0.6.0. A run that such a release has saved repeats only with its rules.</summary>
/// <param name="revision">That of the saved world: 0 for the first builds, 1 for 0.1.0, and 2 up to 0.5.0.</param>
/// <param name="planted">The rules of the run, which may have a known bug.</param>
internal sealed class EarlierRules(int revision, SafetyRules planted) : SafetyRules
{
    /// <summary>The first revision with today's node.</summary>
    public const int PresentRevision = 3;

    private bool IsFirst => revision == 0;

    internal override TimeSpan FirstTimestamp(TimeSpan latest, TimeSpan ownClock, bool hasSessions) =>
        IsFirst ? ownClock : planted.FirstTimestamp(latest, ownClock, hasSessions);

    internal override bool MaySendAgain(long bytes, long sentBefore) => IsFirst || planted.MaySendAgain(bytes, sentBefore);

    internal override bool SendsHeartbeatsBesidePieces() => !IsFirst && planted.SendsHeartbeatsBesidePieces();

    internal override bool WaitsForSlowVotes() => !IsFirst && planted.WaitsForSlowVotes();

    internal override bool HurriesWithoutLeader() => !IsFirst && planted.HurriesWithoutLeader();

    internal override bool HasFollowerReads() => revision >= 2;

    internal override bool IgnoresOldRounds() => false;
}
