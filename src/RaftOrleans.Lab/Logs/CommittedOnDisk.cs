namespace RaftOrleans.Lab;

/// <summary>How far a group's logs are committed, from its disks alone. No disk says so: a node learns it from its leader.</summary>
/// <remarks>
/// An entry of a quorum is in every future leader's log if no voter without it can be elected: each member of the quorum rejects a
/// candidate whose log is less up to date (paper, section 5.4.1). Those without the entry must be behind the entry itself, because longer
/// logs may still be cut back to it (section 5.4.2, figure 8).
/// </remarks>
internal static class CommittedOnDisk
{
    /// <summary>Finds the last committed entry of each node's log.</summary>
    /// <param name="first">The membership that the group began with, or null if unknown.</param>
    /// <returns>Its index for each node, or null where the disks of some voters are missing.</returns>
    public static IReadOnlyDictionary<NodeId, long>? Find(IReadOnlyDictionary<NodeId, PersistentState> disks, Membership? first)
    {
        if (disks.Count == 0)
        {
            return null;
        }

        PersistentState leading = disks.Values.Aggregate(static (best, disk) => SafetyRules.Standard.IsUpToDate(LastOf(best), LastOf(disk)) ? best : disk);
        if ((MembershipOf(leading) ?? first) is not { } membership || !membership.All.Where(membership.IsVoter).All(disks.ContainsKey))
        {
            return null;
        }

        // Entries in a snapshot were applied.
        long committed = disks.Values.Max(disk => Math.Max(disk.LogBase.Index, disk.Snapshot?.Last.Index ?? 0));
        for (long index = leading.LastIndex; index > committed; index--)
        {
            if (IsSafe(PositionAt(leading, index), disks, membership))
            {
                committed = index;
            }
        }

        return disks.ToDictionary(disk => disk.Key, disk => SharedWith(leading, disk.Value, committed));
    }

    private static bool IsSafe(LogPosition entry, IReadOnlyDictionary<NodeId, PersistentState> disks, Membership membership)
    {
        SafetyRules rules = SafetyRules.Standard;
        return rules.DecidingSets(membership).All(voters => voters.Count(voter => Holds(disks[voter], entry)) >= rules.Quorum(voters.Length))
            && disks.Values.All(disk => Holds(disk, entry) || !rules.IsUpToDate(LastOf(disk), entry));
    }

    /// <summary>Up to where, at most, a log is known to be the same as another: beyond that it may hold entries of a leader that fell.</summary>
    private static long SharedWith(PersistentState leading, PersistentState disk, long atMost)
    {
        long index = Math.Min(atMost, disk.LastIndex);
        while (index > disk.LogBase.Index && !(index >= leading.LogBase.Index && Holds(leading, PositionAt(disk, index))))
        {
            index--;
        }

        return index;
    }

    private static Membership? MembershipOf(PersistentState disk) =>
        disk.Entries.Reverse().Where(static entry => entry.Kind == EntryKind.Membership)
            .Select(static entry => MembershipCodec.TryDecode(entry.Command)).FirstOrDefault(static membership => membership is { IsEmpty: false })
        ?? disk.Snapshot?.Membership;

    private static bool Holds(PersistentState disk, LogPosition entry) =>
        entry.Index >= disk.LogBase.Index && entry.Index <= disk.LastIndex && PositionAt(disk, entry.Index) == entry;

    private static LogPosition LastOf(PersistentState disk) => PositionAt(disk, disk.LastIndex);

    private static LogPosition PositionAt(PersistentState disk, long index) =>
        index == disk.LogBase.Index ? disk.LogBase : disk.Entries[(int)(index - disk.LogBase.Index - 1)].Position;
}
