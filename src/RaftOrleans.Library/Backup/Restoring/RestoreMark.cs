using System.Text.Json.Serialization;

namespace RaftOrleans.Library;

/// <summary>What the control of a group stores about its latest restore.</summary>
/// <remarks>
/// A restore gives every node its next incarnation, and the group a new identity. Such nodes have no membership, so they only wait. One of them, the seed, gets
/// a snapshot that names them all as voters. Only it can be elected, and Raft does the rest. So no two copies of a restored state can differ.
/// </remarks>
/// <param name="Run">Tells the groups of one restore from those of an earlier restore of the same backup.</param>
/// <param name="IsDone">Whether a majority has stored the state.</param>
internal sealed record RestoreMark(Guid Backup, Guid Run, long Identity, NodeId[] Members, NodeId Seed, bool IsDone = false)
{
    /// <summary>What the group had before, until all groups of the restore are done; otherwise null. A restore that begins anew takes it over.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EarlierData? Earlier { get; init; }

    /// <summary>The write that seeds a disk; null if it has a log, because the group may have acknowledged writes since an earlier seed.</summary>
    public static StorageWrite? SeedOf(PersistentState disk, Snapshot snapshot) => disk.Snapshot is not null || disk.LastIndex > 0
        ? null
        : new StorageWrite(1, new HardState(disk.HardState.Term + snapshot.Last.Term, NodeId.None), snapshot, new LogStart(snapshot.Last, IsReset: true), 0, []);

    /// <summary>Whether most members have opened their disks, and none that answers has a state. No write can be committed then.</summary>
    public bool HasEmptyMajorityIn(GroupStatus status)
    {
        NodeStatus[] open =
            [.. status.Nodes.Where(node => node is { Health: NodeHealth.Running, Membership: not null } && Members.Contains(node.Id))];
        return 2 * open.Length > Members.Length && Array.TrueForAll(open, static node => node.LastIndex == 0);
    }

    /// <summary>How far the restore has come, by the status of the group's nodes.</summary>
    public RestoreProgress ProgressIn(GroupStatus status)
    {
        NodeStatus[] restored =
            [.. status.Nodes.Where(node => node is { Health: NodeHealth.Running, DurableIndex: > 0 } && !Array.Exists(Members, IsLaterThan(node.Id)))];
        Refill[] refills = [.. status.Nodes.Select(static node => node.Refill).OfType<Refill>()];
        long size = refills.Select(static refill => refill.Size).DefaultIfEmpty().Max();
        return IsDone || (restored.Length > 0 && GroupMembers.IsMajority(GroupMembers.Of(restored), restored.Select(static node => node.Id)))
            ? new RestoreProgress(IsDone: true, IsSeeded: true, SeedSilo: null)
            : new RestoreProgress(IsDone: false, restored.Length > 0, status.Nodes.FirstOrDefault(node => node.Id == Seed && node.Health == NodeHealth.Running)?.Silo)
            {
                // A follower that has finished counts in full, so that the sum never falls while another continues.
                Copied = size == 0 ? null : new Refill(refills.Sum(static refill => refill.Received) + (Math.Max(0, restored.Length - 1) * size), (Members.Length - 1) * size),
            };

        static Predicate<NodeId> IsLaterThan(NodeId node) => member => member.Number == node.Number && member.Incarnation > node.Incarnation;
    }
}

/// <summary>The disks that a restore has set aside.</summary>
internal sealed record EarlierData(FormerMember[] Disks, DateTimeOffset Since)
{
    /// <summary>How long a group that is restored keeps them for a restore that never ends.</summary>
    public static readonly TimeSpan KeptFor = TimeSpan.FromDays(1);
}

/// <param name="SeedSilo">Where the seed runs; null if it does not.</param>
internal sealed record RestoreProgress(bool IsDone, bool IsSeeded, string? SeedSilo)
{
    /// <summary>What the followers of the seed have together; null while none receives anything.</summary>
    public Refill? Copied { get; init; }
}

/// <summary>What a restore must know about an existing group.</summary>
internal sealed record GroupStanding(string StateMachine, long Identity, RestoreMark? Mark);

/// <summary>Tells a control to give up the data of its group.</summary>
/// <param name="Group">How to make the group if it is missing.</param>
/// <param name="Replaces">The identity of the group that the restore has looked at; null if it was missing.</param>
internal sealed record RestoreOrder(GroupSpecification Group, Guid Backup, Guid Run, long? Replaces)
{
    /// <summary>A control of 0.6.0 keeps the earlier data only if the order says so.</summary>
    public bool KeepsEarlier { get; init; } = true;

    /// <summary>Whether the control has still to carry it out. An order may arrive twice, or long after its restore has ended.</summary>
    /// <exception cref="LabException">The group is another one by now.</exception>
    public bool IsNewFor(GroupStanding? group) => group?.Mark?.Run != Run && (group?.Identity == Replaces
        ? true
        : throw new LabException(LabFailure.Conflict, $"group '{Group.Name}' was created, deleted or restored meanwhile; repeat the restore"));
}

/// <summary>Where the indexes, ETags and tokens of a restored group continue, in microseconds.</summary>
/// <remarks>
/// A group uses less than one number in a microsecond, and clients raise its numbers to their wall clocks. A restored group thus stays below the floor of any
/// later restore, also of an older backup. The lead covers wall clocks of the old cluster that were ahead.
/// </remarks>
/// <param name="Now">The wall clock of the restore, or the time of the backup if that is later.</param>
/// <param name="Age">The time since the backup.</param>
internal sealed record RestoreFloor(long Now, long Age)
{
    private const long Second = 1_000_000;
    public const long Lead = 30 * 24 * 3_600 * Second;

    public static RestoreFloor At(DateTimeOffset now, DateTimeOffset saved)
    {
        // A clock that is behind the backup is wrong, as after a power cut with a flat battery.
        DateTimeOffset latest = now > saved ? now : saved;
        return new RestoreFloor(
            (latest - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond,
            (latest - saved).Ticks / TimeSpan.TicksPerMicrosecond);
    }

    public long Above(long highestSaved) => Math.Max(highestSaved + Age + Second, Now + Lead);
}
