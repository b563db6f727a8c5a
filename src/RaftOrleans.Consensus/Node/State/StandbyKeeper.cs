namespace RaftOrleans.Consensus;

/// <summary>
/// Calls wait while a lent state is written or hashed, which is too long for a large one. So the node keeps a second instance of it, which
/// applies the same entries a little later. The standby writes the snapshots. For a digest the two change places, so the instance that has
/// answered the callers is the one that is compared. Without a standby that is free, the node lends its state.
/// </summary>
internal sealed class StandbyKeeper(INodeInside node, SafetyRules rules)
{
    /// <summary>The standby catches up when it is this many entries behind.</summary>
    private const int MaxLag = 256;

    /// <summary>The standby also catches up when that takes this long, because calls wait for it before a digest.</summary>
    private static readonly TimeSpan MaxBacklog = TimeSpan.FromMilliseconds(2);

    /// <summary>No snapshot is ahead of it, so the log has its next entries.</summary>
    private Standby? _standby;

    public bool Exists => _standby is not null;

    /// <summary>The size of the state at its last snapshot, or a larger one that a digest has shown since.</summary>
    public long StateBytes { get; set; }

    /// <summary>From when on a digest delays no calls.</summary>
    public TimeSpan ReadyAt => _standby?.ReadyAt ?? TimeSpan.Zero;

    /// <summary>The standby, if the node's last digest is of that instance.</summary>
    public Standby? Compared => _standby is { WasCompared: true, Work: not { Failure: not null } } ? _standby : null;

    /// <summary>Leader: whether the standby can replace the state for another digest.</summary>
    public bool IsReady(long nextDigest) => _standby is null || (node.Now >= _standby.ReadyAt && nextDigest == long.MaxValue);

    /// <summary>Whether a snapshot must wait for other work of the standby, or for a digest that will need it.</summary>
    public bool IsTaken(long nextDigest) => _standby is not null && (_standby.Work is not null || nextDigest <= node.CommitIndex);

    /// <summary>Whether a digest is due, and the standby only lacks the last entries to replace the state.</summary>
    public bool IsAwaited(long nextDigest) => _standby is { Work: not { IsLong: true } } && nextDigest == node.LastApplied
        && (_standby.Work is not null || _standby.Applied < node.LastApplied);

    /// <summary>Creates the standby for a state that has become large, and removes it for one that has shrunk to half of that.</summary>
    public void KeepIfLarge(bool hasHelpfulHost)
    {
        long large = node.Options.StandbyBytes;
        if (large == 0 || StateBytes <= large / 2)
        {
            _standby = null;
        }
        else if (_standby is null && StateBytes >= large && hasHelpfulHost
            && node.State is { IsFreezable: false, Machine: IHasStandby origin })
        {
            _standby = new Standby(origin, rules, node.Snapshot);
            Begin(job: null);
        }
    }

    /// <summary>A leader's snapshot has replaced the state, and is ahead of the standby.</summary>
    public void NoteInstalled(Snapshot snapshot) => (StateBytes, _standby) = (snapshot.EstimatedBytes, null);

    /// <summary>The serving state has taken this long for further entries.</summary>
    public void AddBacklog(TimeSpan took) => _standby?.Backlog += took;

    public void CatchUp(long nextDigest)
    {
        if (_standby is { Work: null } && _standby.Applied < node.LastApplied
            && (_standby.Backlog >= MaxBacklog || node.LastApplied - _standby.Applied >= MaxLag || IsAwaited(nextDigest)))
        {
            Begin(job: null);
        }
    }

    /// <summary>Has the standby write a snapshot of all that the node has applied.</summary>
    public SnapshotToTake TakeSnapshot(long coveredBytes, long trailing)
    {
        SnapshotToTake work = new(node.SnapshotAt(node.LastApplied, _standby!.State!.Unfrozen()), coveredBytes, trailing);
        Begin(work);
        return work;
    }

    /// <summary>Lets the standby serve from now on, while the instance that has served is hashed.</summary>
    public bool TryHash(StateToHash work)
    {
        if (_standby is null)
        {
            return false;
        }

        _standby.WasCompared = _standby.Work is null && _standby.Applied == node.LastApplied;
        if (_standby.WasCompared)
        {
            node.State.ExchangeMachines(_standby.State!);
            Begin(work);
        }

        return _standby.WasCompared;
    }

    /// <summary>
    /// After a failure, the serving state is intact. The node lends it for the next snapshot or digest, and the size that this shows leads
    /// to a new standby.
    /// </summary>
    public void End(StandbyWork work)
    {
        work.Standby.End(node.Now);
        if (work.Failure is { } error && work.Standby == _standby)
        {
            (_standby, StateBytes) = (null, 0);
            string reason = $"its standby has failed, so calls wait for the next snapshot: {MachineFailures.Describe(error)}";
            node.Trace(TraceKind.SnapshotFailed, index: node.LastApplied, reason: reason);
        }
    }

    /// <summary>Has the standby apply all that the node has, and then do a job.</summary>
    private void Begin(SnapshotWork? job) => node.HandOut(
        _standby!.Begin(node.Log, job?.Snapshot ?? node.SnapshotAt(node.LastApplied, new SnapshotBytes()), job, StateBytes, node.Now));
}
