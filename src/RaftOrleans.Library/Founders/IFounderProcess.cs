namespace RaftOrleans.Library;

/// <summary>What <see cref="Founding"/> needs from a silo that has a seat or may get one. A silo and the simulator implement it.</summary>
/// <remarks>A call to another founder or to the group throws an <see cref="IOException"/> if it gets no answer. It may have taken effect.</remarks>
internal interface IFounderProcess
{
    /// <summary>The identity of this founder's log. An empty disk gets a new one.</summary>
    Guid Log { get; }

    /// <summary>Whether it has set a damaged log aside. It then belongs to an earlier cluster, although it has forgotten which.</summary>
    bool HasDamagedLog => false;

    /// <summary>Whether its settings say that the cluster exists already.</summary>
    bool ForbidsFounding => false;

    /// <summary>The file of the recovery with which the silo is starting; null if it has none, or has started.</summary>
    string? Recovery => null;

    /// <summary>The name of the silo; null if it has none.</summary>
    string? Name { get; }

    /// <summary>Where it listens, or else the address that its settings give it; null if they give it none.</summary>
    string? Address { get; }

    TimeProvider Time { get; }

    /// <summary>The client of the founding group.</summary>
    DocumentClient Shared { get; }

    /// <summary>Listens for founders, silos and clients, unless it does already.</summary>
    /// <param name="earlier">The address that it has had, which it keeps if it can; null if it has had none.</param>
    Task ListenAsync(string? earlier, CancellationToken cancellationToken);

    Task StopListeningAsync();

    /// <summary>Asks another founder who it is, and tells it who asks.</summary>
    Task<FounderIdentity?> AskAsync(string address, FounderIdentity asker, CancellationToken cancellationToken);

    /// <summary>Replaces the record on this founder's disk, or removes it. That is durable when the task completes.</summary>
    Task WriteRecordAsync(FoundingRecord? record);

    /// <summary>Starts the node as the member that the record names, after it has stopped the one that runs.</summary>
    Task StartNodeAsync(FoundingRecord record);

    /// <summary>Stops the node, and deletes what it has stored.</summary>
    Task RemoveNodeAsync(NodeId node);

    /// <exception cref="FoundingRefusedException">The cluster would refuse this silo, so it must not become a voter.</exception>
    Task RequireAdmissionAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Deletes what the earlier incarnations of a node have stored.</summary>
    Task DropEarlierDisksAsync(NodeId node) => Task.CompletedTask;

    /// <summary>Tells the user. The same notice may come repeatedly.</summary>
    void Report(FoundingNotice notice, string detail = "");
}

/// <summary>Waiting cannot help a silo that is starting, so it must stop.</summary>
internal sealed class FoundingRefusedException(string reason) : Exception(reason);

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

    /// <summary>This silo has claimed the seat of another one; the detail names that member.</summary>
    TakesSeat,

    /// <summary>Another silo has the seat of this one; the detail names the member that this one was.</summary>
    LeftSeat,
}
