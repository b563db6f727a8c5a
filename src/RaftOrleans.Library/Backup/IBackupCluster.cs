namespace RaftOrleans.Library;

/// <summary>A cluster as one backup or restore sees it. Grain calls implement it, and so does the search.</summary>
/// <remarks>A call without an answer throws a <see cref="LabException"/> with <see cref="LabFailure.Unavailable"/> or <see cref="LabFailure.TimedOut"/>.</remarks>
internal interface IBackupCluster
{
    Task<BackupSite> DescribeAsync();

    /// <inheritdoc cref="ClusterReport.WithdrawnGroups"/>
    Task<IReadOnlyList<string>> FindWithdrawnAsync();

    /// <summary>The silo at an address of <see cref="BackupSite.Silos"/>. It may have stopped since.</summary>
    IBackupSilo Silo(string address);

    /// <returns>Null if there is no such group.</returns>
    Task<GroupStanding?> FindAsync(string group);

    /// <summary>Gives the group new members without data or membership, which wait for a seed. It creates a group that is missing.</summary>
    /// <exception cref="LabException"><see cref="LabFailure.Conflict"/> if the group is not the one that the order names.</exception>
    Task<RestoreMark> BeginAsync(RestoreOrder order);

    Task<RestoreProgress> FollowAsync(string group, RestoreMark mark);

    /// <summary>Tells a group that all groups of its restore are done, so that its earlier data may go.</summary>
    Task ReleaseAsync(string group, RestoreMark mark);
}

/// <summary>What one backup or restore keeps on one silo. See <see cref="BackupSilo"/>.</summary>
internal interface IBackupSilo
{
    /// <summary>Runs a <see cref="ClusterCut"/> from this silo, where calls to the others are fastest.</summary>
    Task<CutResult> CutAsync(CutRequest request);

    /// <summary>Finds the local leaders of some groups, and forgets earlier attempts.</summary>
    /// <returns>Their groups.</returns>
    Task<string[]> PrepareAsync(int attempt, string[] groups);

    /// <summary>Completes when these leaders hold their commits.</summary>
    Task HoldAsync(int attempt, TimeSpan time);

    /// <summary>Ends the holds, and keeps the images of the groups whose holds were good.</summary>
    Task<CutGroup[]> ReleaseAsync(int attempt);

    /// <summary>The next piece of an image; empty at its end. An image can be read once.</summary>
    Task<ReadOnlyMemory<byte>> ReadAsync(string group, long offset);

    /// <summary>Whether an image has no data; see <see cref="EmptyGroups"/>.</summary>
    Task<bool> IsEmptyAsync(string group, string machine);

    /// <summary>Keeps the images for another while.</summary>
    Task KeepAsync();

    /// <summary>Begins to build the state of a group, and forgets an earlier one.</summary>
    Task BuildAsync(StateOrder order);

    Task UploadAsync(int build, ReadOnlyMemory<byte> piece);

    /// <summary>Adds the uploaded image to the state.</summary>
    Task AddAsync(int build);

    /// <summary>Gives the state to the local seed of a mark, unless that node has one.</summary>
    Task SeedAsync(int build, RestoreMark mark);

    /// <summary>Measures the state, and drops it.</summary>
    Task<StateWeight> WeighAsync(int build);

    Task<SiloRoom> MeasureAsync(string[] groups);

    /// <summary>Keeps the image of a disk from before a restore, and forgets those of earlier searches.</summary>
    /// <returns>Null if the silo has no data of this member.</returns>
    Task<EarlierCopy?> OpenEarlierAsync(int search, string group, NodeId member);

    /// <summary>Has the silo drop what it holds of replaced data.</summary>
    /// <param name="grainTypes">The types of grains whose states were replaced; null for all.</param>
    Task ForgetAsync(string[] groups, string[]? grainTypes);

    Task EndAsync();
}

/// <param name="Image">The name under which its silo has it.</param>
internal sealed record EarlierCopy(string Silo, string Image, long Index, long Term);

/// <summary>What a backup or restore must know about a cluster.</summary>
/// <param name="Silos">The active silos, each with its address.</param>
/// <param name="Groups">The groups that exist, except those of grain directories, whose content ends with the silos.</param>
/// <param name="Registered">The groups that the application has registered.</param>
/// <param name="Machines">The state machines that it knows.</param>
internal sealed record BackupSite(
    Guid Cluster, SortedDictionary<string, string> Silos, string[] Groups, GroupSpecification[] Registered, string[] Machines, StorageSpread[] Storages)
{
    /// <summary>See <see cref="VersionGate.Active"/>.</summary>
    public int Version { get; init; }

    /// <summary>The groups in the settings of a host. They count only where a backup lacks the specification.</summary>
    public GroupSpecification[]? Configured { get; init; }
}

/// <param name="Attempt">Higher than that of any earlier cut of the same backup or restore.</param>
internal sealed record CutRequest(int Attempt, string[] Groups, SortedDictionary<string, string> Silos, TimeSpan Hold);

/// <param name="Obstacle">Why the groups have no common moment; null if they have.</param>
/// <param name="HasHeld">Whether leaders were asked to hold their commits.</param>
internal sealed record CutResult(CutGroup[] Groups, string? Obstacle, bool HasHeld);

/// <param name="Silo">The silo that has its image.</param>
internal sealed record CutGroup(GroupSpecification Specification, string Silo, long Index)
{
    /// <summary>About the size of its image; 0 from an earlier program.</summary>
    public long Bytes { get; init; }

    /// <inheritdoc cref="SavedGroup.Life"/>
    public long Life { get; init; }
}

/// <summary>The state that a silo shall build.</summary>
/// <param name="Number">Higher than that of any earlier order of the same restore.</param>
/// <param name="Storage">The storage whose states are spread anew; null if the group stays as it was.</param>
internal sealed record StateOrder(int Number, string Group, string StateMachine, RestoreFloor Floor, StorageSpread? Storage)
{
    /// <summary>The memory for a <see cref="StateTrial"/>; null to load the state whatever it takes.</summary>
    public long? TrialRoom { get; init; }

    /// <summary>Whether the application has turned the comparisons of this group off, so that no recorded digest counts.</summary>
    public bool AcceptsAnyResult { get; init; }
}
