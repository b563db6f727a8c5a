namespace RaftOrleans.Consensus;

/// <summary>
/// What the parts that work on the state and its snapshots may see of their node, and ask of it; see <see cref="StateScheduler"/>.
/// </summary>
internal interface IStateOwner : INodeInside
{
    /// <summary>Whether the host does the work on snapshots.</summary>
    bool HasHelpfulHost { get; }

    /// <summary>Null while the state is in memory.</summary>
    IStateHome? Home { get; }

    /// <summary>Null where the host does not compare copies.</summary>
    CopyComparer? Copies { get; }

    SafetyRules LaterRules { get; }

    bool HasCaughtUp { get; }

    /// <summary>Leader: its latest confirmation round.</summary>
    long Round { get; }

    void Send(Message message);

    void SendAfter(long ticket, Message message);

    /// <summary>Makes a snapshot of its own state the latest one, and stores it.</summary>
    void UseSnapshot(Snapshot snapshot);

    /// <summary>Removes the entries up to this one, which the latest snapshot must cover.</summary>
    void CompactTo(long index);

    /// <summary>Replaces the state by a leader's snapshot that has been read.</summary>
    void Install(SnapshotToInstall work);
}
