namespace RaftOrleans.Consensus;

/// <content>
/// The standby. Calls wait while a lent state is written or hashed, which is too long for a large one. So the node keeps a second instance of it, which
/// applies the same entries a little later. The standby writes the snapshots. For a digest the two change places, so the instance that has answered
/// the callers is the one that is compared. Without a standby that is free, the node lends its state.
/// </content>
public partial class RaftNode
{
    /// <summary>The standby catches up when it is this many entries behind.</summary>
    private const int MaxStandbyLag = 256;

    /// <summary>The standby also catches up when that takes this long, because calls wait for it before a digest.</summary>
    private static readonly TimeSpan MaxStandbyBacklog = TimeSpan.FromMilliseconds(2);

    /// <summary>Whether the node keeps a second instance of its state.</summary>
    internal bool HasStandby => _standby is not null;

    /// <summary>From when on a digest delays no calls.</summary>
    private TimeSpan StandbyReadyAt => _standby?.ReadyAt ?? TimeSpan.Zero;

    /// <summary>Leader: whether the standby can replace the state for another digest.</summary>
    private bool IsStandbyReady => _standby is null || (_now >= _standby.ReadyAt && _copy!.NextAsked == long.MaxValue);

    /// <summary>Whether a snapshot must wait for other work of the standby, or for a digest that will need it.</summary>
    private bool IsStandbyTaken => _standby is not null && (_standby.Work is not null || _copy?.NextAsked <= CommitIndex);

    /// <summary>Whether a digest is due, and the standby only lacks the last entries to replace the state.</summary>
    private bool IsWaitingForStandby => _standby is { Work: not { IsLong: true } } && _copy?.NextAsked == LastApplied
        && (_standby.Work is not null || _standby.Applied < LastApplied);

    /// <summary>Creates the standby for a state that has become large, and removes it for one that has shrunk to half of that.</summary>
    private void KeepStandbyIfLarge()
    {
        if (_options.StandbyBytes == 0 || _stateBytes <= _options.StandbyBytes / 2)
        {
            _standby = null;
        }
        else if (_standby is null && _stateBytes >= _options.StandbyBytes && _hasHelpfulHost && !_state.IsFreezable && _state.Machine is IHasStandby origin)
        {
            _standby = new Standby(origin, _rules, _snapshot);
            BeginStandbyWork(job: null);
        }
    }

    private void LetStandbyCatchUp()
    {
        if (_standby is { Work: null } && _standby.Applied < LastApplied
            && (_standby.Backlog >= MaxStandbyBacklog || LastApplied - _standby.Applied >= MaxStandbyLag || IsWaitingForStandby))
        {
            BeginStandbyWork(job: null);
        }
    }

    /// <summary>Has the standby apply all that the node has, and then do a job.</summary>
    private void BeginStandbyWork(SnapshotWork? job) =>
        _snapshotWork.Add(_standby!.Begin(_log, job?.Snapshot ?? SnapshotAt(LastApplied, new SnapshotBytes()), job, _stateBytes, _now));

    /// <summary>Lets the standby serve from now on, while the instance that has served is hashed.</summary>
    private bool TryHashAsStandby(StateToHash work)
    {
        if (_standby is null)
        {
            return false;
        }

        _standby.WasCompared = _standby.Work is null && _standby.Applied == LastApplied;
        if (_standby.WasCompared)
        {
            _state.ExchangeMachines(_standby.State!);
            BeginStandbyWork(work);
        }

        return _standby.WasCompared;
    }

    /// <summary>Snapshots and digests also count if the node has removed their standby meanwhile.</summary>
    private void OnStandbyWorked(StandbyWork work)
    {
        work.Standby.End(_now);
        if (work.Failure is { } error)
        {
            OnStandbyFailed(work, error);
        }
        else if (work.Job is SnapshotToTake taken)
        {
            _restUntil = _now + ((_now - work.Began) * RestPerSnapshot);
            OnTaken(taken);
        }
        else if (work.Job is StateToHash hashed)
        {
            OnHashed(hashed, _now - work.Began);
        }
    }

    /// <summary>The serving state is intact. The node lends it for the next snapshot or digest, learns its size from that, and creates a new standby.</summary>
    private void OnStandbyFailed(StandbyWork work, Exception error)
    {
        if (work.Standby == _standby)
        {
            (_standby, _stateBytes) = (null, 0);
            Trace(TraceKind.SnapshotFailed, index: LastApplied, reason: $"its standby has failed, so calls wait for the next snapshot: {MachineFailures.Describe(error)}");
        }

        if (work.Job is SnapshotToTake)
        {
            (_taking, _isSnapshotWanted) = (null, true);
        }
    }
}
