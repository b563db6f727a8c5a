namespace RaftOrleans;

/// <summary>What <see cref="Founding"/> needs from the process of a founder. A silo and the simulator implement it.</summary>
/// <remarks>A call to another founder or to the group throws an <see cref="IOException"/> if it gets no answer. It may have taken effect.</remarks>
internal interface IFounderProcess
{
    /// <summary>The identity of this founder's log. An empty disk gets a new one.</summary>
    Guid Log { get; }

    TimeProvider Time { get; }

    /// <summary>The client of the founding group.</summary>
    DocumentClient Shared { get; }

    /// <summary>Asks another founder who it is, and tells it who asks.</summary>
    Task<FounderIdentity?> AskAsync(int number, FounderIdentity asker, CancellationToken cancellationToken);

    /// <summary>Replaces the record on this founder's disk. It is durable when the task completes.</summary>
    Task WriteRecordAsync(FoundingRecord record);

    /// <summary>Starts the node as the member that the record names, after it has stopped the one that runs.</summary>
    Task StartNodeAsync(FoundingRecord record);

    /// <summary>Tells the user. The same notice may come repeatedly.</summary>
    void Report(FoundingNotice notice, string detail = "");
}

internal enum FoundingNotice
{
    /// <summary>The first start waits for other founders; the detail says why.</summary>
    WaitsForOthers,

    /// <summary>This founder has lost its disk, or was added later.</summary>
    NewMember,

    /// <summary>No majority has answered the claim of this founder yet.</summary>
    WaitsForMajority,

    /// <summary>Too many founders have lost their disks; the detail names them.</summary>
    LostMajority,

    /// <summary>Another disk has taken the place of this one.</summary>
    OldDisk,

    /// <summary>The node has stopped for its copy and cannot be replaced yet; the detail says why.</summary>
    NotReplaced,
}
