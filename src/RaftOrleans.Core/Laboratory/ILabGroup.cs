namespace RaftOrleans.Lab;

/// <summary>
/// A group in a laboratory: it adds faults of processes, network, disks and clocks, and hand-made messages. See <see cref="ILab"/> for
/// threads and failures.
/// </summary>
public interface ILabGroup : IRaftGroup
{
    /// <summary>The first violation of each safety property, found by a judge who sees all nodes and disks after every step.</summary>
    /// <exception cref="LabException"><see cref="LabFailure.Unsupported"/> in a world without such a judge.</exception>
    Task<IReadOnlyList<Violation>> GetViolationsAsync(CancellationToken cancellation = default) =>
        Task.FromException<IReadOnlyList<Violation>>(new LabException(
            LabFailure.Unsupported, "only in the simulated world can all nodes and disks be seen at once, after every step"));

    /// <summary>Sends a node a hand-made message and waits for the node's real reply.</summary>
    /// <param name="message">
    /// A <see cref="RequestVote"/> or <see cref="AppendEntries"/>. The lab replaces its sender to get the reply.
    /// </param>
    /// <exception cref="LabException"><see cref="LabFailure.TimedOut"/> if the node is silent, as when it ignores a candidate.</exception>
    Task<Message> SendRawAsync(Message message, CancellationToken cancellation = default);

    /// <summary>Ends the node's process: everything that was not durable is lost.</summary>
    Task CrashAsync(NodeId node, CancellationToken cancellation = default);

    /// <summary>Starts a crashed node from its disk; a running node is crashed first.</summary>
    /// <exception cref="LabException"><see cref="LabFailure.Unavailable"/> with the reason if it does not start.</exception>
    Task RestartAsync(NodeId node, CancellationToken cancellation = default);

    /// <summary>Freezes the process: it keeps its memory and handles nothing until it is resumed.</summary>
    Task PauseAsync(NodeId node, CancellationToken cancellation = default);

    /// <summary>Resumes a paused process, which finds everything that has arrived meanwhile.</summary>
    Task ResumeAsync(NodeId node, CancellationToken cancellation = default);

    /// <summary>Crashes a node and removes its disk. It returns as its next incarnation, which is no member yet.</summary>
    /// <returns>Its new name.</returns>
    Task<NodeId> WipeAsync(NodeId node, CancellationToken cancellation = default);

    /// <summary>Makes a leader a follower in its own term; other nodes are not affected.</summary>
    Task StepDownAsync(NodeId node, CancellationToken cancellation = default);

    /// <summary>Makes a node start an election at once; if forced, without PreVote and heard also by nodes that hear from a leader.</summary>
    Task CampaignAsync(NodeId node, bool forced = false, CancellationToken cancellation = default);

    /// <summary>Lets a second activation of the node's grain open its disk, as after a directory fault. The first one campaigns.</summary>
    /// <returns>Whether the first one was fenced: it could not write any more and has ended.</returns>
    /// <exception cref="LabException"><see cref="LabFailure.Unsupported"/> if nodes are no grains.</exception>
    Task<bool> DuplicateAsync(NodeId node, CancellationToken cancellation = default) => Task.FromException<bool>(
        new LabException(LabFailure.Unsupported, "a node can have a second activation in the Orleans world only"));

    /// <summary>Removes a node's records from grain storage and restarts it under its old name. Beyond Raft's model.</summary>
    /// <exception cref="LabException"><see cref="LabFailure.Unsupported"/> if there is no grain storage.</exception>
    Task LoseRecordsAsync(NodeId node, CancellationToken cancellation = default) => Task.FromException(
        new LabException(LabFailure.Unsupported, "there are records of grains in the Orleans world only"));

    /// <summary>The faults of the network.</summary>
    Task<NetworkStatus> GetNetworkAsync(CancellationToken cancellation = default);

    /// <summary>Cuts all links between nodes of different sides, and restores those within a side. Other nodes form one more side.</summary>
    Task PartitionAsync(IReadOnlyList<IReadOnlyList<NodeId>> sides, CancellationToken cancellation = default);

    /// <summary>Cuts the links that a shape cuts, and restores the others.</summary>
    /// <param name="around">The node in its centre; null for the leader, or the first node if there is no leader.</param>
    /// <returns>The node in its centre.</returns>
    /// <exception cref="LabException"><see cref="LabFailure.Conflict"/> if the group has too few nodes for it.</exception>
    Task<NodeId> PartitionAsync(PartitionShape shape, NodeId? around = null, CancellationToken cancellation = default);

    /// <summary>Cuts a link, or only its direction from the first node to the second; messages under way are lost.</summary>
    Task CutAsync(NodeId from, NodeId to, bool oneWay = false, CancellationToken cancellation = default);

    /// <summary>Clogs a link, or one direction: further messages wait until it is released. A cut loses those that wait.</summary>
    Task ClogAsync(NodeId from, NodeId to, bool oneWay = false, CancellationToken cancellation = default);

    /// <summary>Releases a clogged link, or one direction.</summary>
    Task ReleaseAsync(NodeId from, NodeId to, bool oneWay = false, CancellationToken cancellation = default);

    /// <summary>Sets the faults of a link, or of one direction.</summary>
    Task SetLinkAsync(NodeId from, NodeId to, LinkFaults faults, bool oneWay = false, CancellationToken cancellation = default);

    /// <summary>Removes all faults of a link, or of one direction: its cut, its clog, its disturbances.</summary>
    Task MendAsync(NodeId from, NodeId to, bool oneWay = false, CancellationToken cancellation = default);

    /// <summary>Removes the faults of all links. Disks, clocks and processes stay as they are.</summary>
    Task HealAsync(CancellationToken cancellation = default);

    /// <summary>Makes a node's process take some time for every input: 0, for as usual, to 1 min. It outlasts a crash.</summary>
    Task SlowAsync(NodeId node, TimeSpan step, CancellationToken cancellation = default);

    /// <summary>Sets all faults of a node's disk. They outlast a crash of the node, but not the loss of the disk.</summary>
    /// <exception cref="LabException"><see cref="LabFailure.Unsupported"/> if this world's disks cannot have such a fault.</exception>
    Task SetDiskAsync(NodeId node, DiskFaults faults, CancellationToken cancellation = default);

    /// <summary>Sets a node's clock forward by the offset, and sets its drift. A node's time never goes back, so earlier offsets stay.</summary>
    Task SetClockAsync(NodeId node, ClockFaults faults, CancellationToken cancellation = default);
}
