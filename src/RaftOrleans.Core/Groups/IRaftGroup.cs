namespace RaftOrleans;

/// <summary>One group, as its clients use it. Nothing here can break it; <see cref="ILabGroup"/> adds the faults of a laboratory.</summary>
/// <remarks>All methods are thread-safe. Every failure that a user can cause or understand is a <see cref="LabException"/>.</remarks>
public interface IRaftGroup
{
    /// <summary>The group's name.</summary>
    string Name { get; }

    /// <summary>The status of every node.</summary>
    Task<GroupStatus> GetStatusAsync(CancellationToken cancellation = default);

    /// <summary>The name of the state machine that the group replicates; see <see cref="ILab.StateMachines"/>. No node is asked.</summary>
    Task<string> GetStateMachineAsync(CancellationToken cancellation = default);

    /// <summary>Proposes a command to the leader, again while it certainly went nowhere; or once to <paramref name="via"/>.</summary>
    /// <param name="via">The node to ask, or null for the leader.</param>
    /// <param name="within">How long to wait, in the world's time; null for the lab's default.</param>
    /// <param name="cancellation">Ends the wait; the command may still be applied.</param>
    /// <returns><see cref="ProposalOutcome.Applied"/> only for a committed and applied command.</returns>
    Task<ProposalAnswer> ProposeAsync(
        ReadOnlyMemory<byte> command, NodeId? via = null, TimeSpan? within = null, CancellationToken cancellation = default);

    /// <summary>Queries the state machine. The leader is asked again like in a proposal.</summary>
    Task<ReadAnswer> ReadAsync(
        ReadOnlyMemory<byte> query,
        ReadConsistency consistency = ReadConsistency.Linearizable,
        NodeId? via = null,
        TimeSpan? within = null,
        CancellationToken cancellation = default);

    /// <summary>Queries the state machine, with all that a read may rest on: an age, an index seen before.</summary>
    Task<ReadAnswer> ReadAsync(ReadRequest request, NodeId? via = null, TimeSpan? within = null, CancellationToken cancellation = default);

    /// <summary>Asks the leader for sessions, membership or a transfer. The leader is asked again like in a proposal.</summary>
    /// <returns>
    /// <see cref="ProposalOutcome.Refused"/> with the reason if it is not allowed now. An unknown outcome is not retried here;
    /// <see cref="LabGroupSessions"/> does that, because it is safe in a session.
    /// </returns>
    Task<ProposalAnswer> RequestAsync(
        LeaderRequest request, NodeId? via = null, TimeSpan? within = null, CancellationToken cancellation = default);

    /// <summary>Makes a node take a snapshot and compact its log.</summary>
    Task TakeSnapshotAsync(NodeId node, CancellationToken cancellation = default);

    /// <summary>Starts one more node, with an empty disk. <see cref="MembershipRequest"/> makes it a member.</summary>
    Task<NodeId> AddNodeAsync(CancellationToken cancellation = default);

    /// <summary>The options in force, with which nodes start too.</summary>
    Task<RaftOptions> GetOptionsAsync(CancellationToken cancellation = default);

    /// <summary>Changes the options while nodes run.</summary>
    /// <param name="expected">The options that must be in force, or null for any: so a client does not undo another's change.</param>
    /// <exception cref="LabException">
    /// <see cref="LabFailure.Invalid"/> with the reasons; <see cref="LabFailure.Conflict"/> if other options than expected are in force.
    /// </exception>
    Task ChangeOptionsAsync(RaftOptions options, RaftOptions? expected = null, CancellationToken cancellation = default);

    /// <summary>Entries of a node's log, from the first that was not compacted.</summary>
    /// <param name="from">First index, 1 or more.</param>
    /// <param name="count">Most entries, 1 to 10,000.</param>
    Task<IReadOnlyList<LogLine>> ReadLogAsync(NodeId node, long from, int count, CancellationToken cancellation = default);

    /// <summary>
    /// The group's events, numbered without gaps. An event of kind <see cref="LabEventKind.Lost"/> stands for those that a reader missed.
    /// If the group was made anew or its events were lost, the numbers begin again, and such an event has the number 0.
    /// </summary>
    /// <param name="after">Number of the last event that the reader has; 0 for all that are kept.</param>
    /// <param name="follow">True to wait for further events, false to end with what is there.</param>
    /// <param name="cancellation">Ends the stream.</param>
    IAsyncEnumerable<LabEvent> EventsAsync(long after = 0, bool follow = true, CancellationToken cancellation = default);
}
