namespace RaftOrleans.Consensus;

/// <content>The parts that are not Raft: how the host reaches them, and how they reach the node.</content>
public partial class RaftNode : IStateOwner
{
    /// <summary>A leader's part in a backup.</summary>
    internal CommitHold CommitHold => _hold ??= new CommitHold(this);

    /// <summary>The difference between copies that the group reports, or null.</summary>
    internal string? CopyDifference => _copies?.Difference;

    /// <summary>Leader: the last entry after which it has compared the copies of at least two members; 0 for none.</summary>
    internal long ComparedIndex => _copies?.ComparedIndex ?? 0;

    /// <summary>Why the host must end this node, after it has sent the node's messages; null while the node may run.</summary>
    internal CopyDiffersException? Halt => _copies?.Halt;

    /// <summary>Whether a developer may edit the handlers at any time and kill the process. Each digest then gets a snapshot.</summary>
    internal bool IsCodeEdited { get; init; }

    /// <summary>Whether the node keeps a second instance of its state.</summary>
    internal bool HasStandby => _standby.Exists;

    /// <inheritdoc cref="VariantAdvisor.Overruled"/>
    internal string? Overruled => _advisor?.Overruled;

    TimeSpan INodeInside.Now => _now;

    Progress[] INodeInside.Peers => _peers;

    ReplicatedState INodeInside.State => _state;

    long INodeInside.SnapshotIndex => SnapshotIndex;

    long INodeInside.AppliedAtMost => _lender.AppliedAtMost;

    bool INodeInside.IsStateLent => IsStateLent;

    bool INodeInside.HasCommittedInTerm => HasCommittedInTerm;

    bool INodeInside.OffersSleep => _sleepRound > 0;

    bool INodeInside.IsTransferring => _transfer is not null;

    bool INodeInside.CannotTakeSnapshot => _compactor.Failure is not null || _state.Machine is IPreviewsLog { Objection: not null };

    long INodeInside.AcknowledgedRound => _quorums.Reached(_round, static peer => peer.AcknowledgedRound);

    (long Log, long Durable) INodeInside.Tickets => (_storage.LogTicket, _storage.DurableTicket);

    bool INodeInside.IsHeartbeatDue { get => _isHeartbeatDue; set => _isHeartbeatDue = value; }

    bool IStateOwner.HasHelpfulHost => _hasHelpfulHost;

    IStateHome? IStateOwner.Home => Home;

    CopyComparer? IStateOwner.Copies => _copies;

    SafetyRules IStateOwner.LaterRules => LaterRules;

    bool IStateOwner.HasCaughtUp => HasCaughtUp;

    long IStateOwner.Round => _round;

    private protected StorageQueue Storage => _storage;

    private protected Outbox Outbox => _outbox;

    private bool IsReplayInDoubt => _past is { IsReplayInDoubt: true };

    /// <summary>Lets the node take part in comparisons. The host must then obey <see cref="Halt"/>.</summary>
    internal void CompareCopies()
    {
        _copies = new CopyComparer(this, _standby, IsCodeEdited, isOnDisk: Home is not null);
        _past = _copies.Past;
    }

    /// <inheritdoc cref="PastGuard.Save"/>
    internal bool? SavePast(bool waitsForCommit, TimeSpan now)
    {
        Advance(now);
        return _past is null ? true : _past.Save(waitsForCommit);
    }

    TimeSpan INodeInside.Slowed(TimeSpan time) => Slowed(time);

    ServerPresence INodeInside.PresenceOf(NodeId server) => PresenceOf(server);

    LogPosition INodeInside.PositionOf(long index) => PositionOf(index);

    Progress? INodeInside.FindPeer(NodeId id) => FindPeer(id);

    Snapshot INodeInside.SnapshotAt(long index, IStateView state) => SnapshotAt(index, state);

    void INodeInside.Advance(TimeSpan now) => Advance(now);

    void INodeInside.Wake() => Wake();

    void INodeInside.Trace(TraceKind kind, NodeId peer, long index, TraceReason? reason) => Trace(kind, peer, index, reason);

    void INodeInside.AdvanceCommit() => AdvanceCommit();

    long INodeInside.OpenRound()
    {
        OpenRound();
        return _round;
    }

    LogEntry INodeInside.AppendNoOp(ReadOnlyMemory<byte> content) => AppendOwn(EntryKind.NoOp, content);

    long INodeInside.AskForCommitIndex()
    {
        SendAfter(_storage.HardStateTicket, new ReadIndexRequest(Id, Leader, Term, ++_lastReadRequest));
        return _lastReadRequest;
    }

    void INodeInside.HandOut(SnapshotWork work) => _snapshotWork.Add(work);

    bool INodeInside.TryHandOut(StateToHash work) => _scheduler.TryHandOut(work);

    void IStateOwner.Send(Message message) => Send(message);

    void IStateOwner.SendAfter(long ticket, Message message) => SendAfter(ticket, message);

    /// <summary>Only for a <see cref="GuestRaftNode"/>, which decides these by itself.</summary>
    private protected void ShowHardState(HardState state) => _hardState = state;

    /// <inheritdoc cref="ShowHardState"/>
    private protected void ShowElectionDeadline(TimeSpan deadline) => _electionDeadline = deadline;
}
