namespace RaftOrleans.Consensus;

/// <summary>The digests of a node's own state: those that are asked for, the latest ones, and what they have cost.</summary>
internal sealed class OwnCopy(ReplicatedState state, long applied)
{
    /// <summary>From this size on, in bytes, the host hashes the frozen state of a built-in store on another thread.</summary>
    public const long LargeState = 256 << 10;

    /// <summary>Bytes of state that are hashed per second on average: about 1 % of what a processor writes as JSON.</summary>
    private const long BytesPerSecond = 256 << 10;

    /// <summary>The same for frozen states, which do not delay the node.</summary>
    private const long FrozenBytesPerSecond = 1 << 20;

    /// <summary>Calls wait while a state is lent for a digest, so it costs at least this many times as long as it took.</summary>
    private const int CostPerLoan = 10;

    /// <summary>How far ahead of that rate a node may be. It lets small states be compared at once.</summary>
    private static readonly TimeSpan Burst = TimeSpan.FromSeconds(4);

    /// <summary>The cost of an attempt that failed after an unknown number of bytes.</summary>
    private static readonly TimeSpan FailureCost = TimeSpan.FromSeconds(30);

    private readonly ulong _build = StateDigests.BuildOf(state);
    private readonly List<long> _asked = [];
    private readonly List<CopyDigest> _latest = [];
    private long _answersAfter = applied;
    private long _hashing = -1;

    public ulong Build => _build;

    /// <summary>The next entry after which a digest is wanted.</summary>
    public long NextAsked { get; private set; } = long.MaxValue;

    /// <summary>The last entry after which a digest was taken; -1 for none.</summary>
    public long LastTaken { get; private set; } = -1;

    /// <summary>When the digests so far are paid for, at the allowed rate.</summary>
    public TimeSpan PaidAt { get; private set; }

    /// <summary>How long the last digest takes to pay for.</summary>
    public TimeSpan LastCost { get; private set; }

    /// <summary>Why the last digest could not be taken, or null.</summary>
    public string? Failure { get; private set; }

    /// <summary>Whether another digest may be asked for. Those that are not taken yet are expected to cost as much as the last.</summary>
    public bool HasBudget(TimeSpan now) => (PaidAt > now ? PaidAt : now) + (LastCost * (_asked.Count + (_hashing < 0 ? 0 : 1))) <= now + Burst;

    /// <summary>Notes that a digest is wanted.</summary>
    /// <returns>The digest if it exists or is missed; null if it comes later.</returns>
    public CopyDigest? Ask(long index, long applied)
    {
        CopyDigest? known = _latest.Find(digest => digest.Index == index);
        if (known is not null || index == _hashing)
        {
            return known;
        }

        if (index < applied)
        {
            return CopyDigest.Missed(index);
        }

        if (_asked.Count < CopyDigest.MaxInFlight && _asked.BinarySearch(index) is < 0 and var place)
        {
            _asked.Insert(~place, index);
            NextAsked = _asked[0];
        }

        return null;
    }

    /// <summary>A snapshot has replaced the state, so the node has skipped entries and their answers.</summary>
    public void Skipped(long index)
    {
        state.Answers?.Clear();
        _answersAfter = index;

        // The leader asks again for a digest of this very entry. One that stayed here would hold up all later ones.
        Forget(index);
    }

    /// <summary>Begins a digest of the state as it is now. Unless the work has a frozen state, the state must not change until it has run.</summary>
    public StateToHash Take(LogPosition last, TimeSpan now)
    {
        CopyDigest head = new(last.Index, _build, state.Answers is null ? -1 : _answersAfter, state.Answers?.Value ?? 0, []);
        state.Answers?.Clear();
        (_answersAfter, LastTaken, _hashing) = (last.Index, last.Index, last.Index);
        Forget(last.Index);

        // The node may serve from another instance by the time that the work runs.
        IStateMachine machine = state.Machine;
        if (machine is IComparableStateMachine comparable)
        {
            return OfUnfrozen(() => StateDigests.Of(comparable));
        }

        if (machine is not IFreezableStateMachine freezable)
        {
            return OfUnfrozen(() => StateDigests.Of(machine.WriteSnapshot));
        }

        try
        {
            SizedView view = new(freezable.Freeze());
            PayFor(view.EstimatedBytes, now);
            return new StateToHash(Snapshot.Of(last, Membership.None, 0, view), head, () => StateDigests.Of(view.Write)) { IsFrozen = true };
        }
        catch (Exception error)
        {
            return OfUnfrozen(() => default).Failed(error);
        }

        StateToHash OfUnfrozen(Func<HashedState> hash) => new(Snapshot.Of(last, Membership.None, 0, state.Unfrozen()), head, hash);
    }

    /// <summary>Keeps a digest that is complete, or has no parts because the state machine threw.</summary>
    /// <param name="took">How long the work has had the state.</param>
    public CopyDigest Keep(StateToHash work, TimeSpan took, TimeSpan now)
    {
        CopyDigest digest = work.Digest;
        Failure = work.Failure is null ? null : $"its state cannot be written for the comparison of copies: {MachineFailures.Describe(work.Failure)}";
        if (work.Failure is not null)
        {
            Pay(FailureCost, now);
        }
        else if (!work.IsFrozen)
        {
            Pay(TimeSpan.FromSeconds(Math.Max((double)work.Bytes / BytesPerSecond, took.TotalSeconds * CostPerLoan)), now);
        }

        _hashing = digest.Index == _hashing ? -1 : _hashing;
        _latest.RemoveRange(0, _latest.Count < CopyDigest.MaxInFlight ? 0 : 1);
        _latest.Add(digest);
        return digest;
    }

    /// <summary>Counts the cost of one digest of a frozen state.</summary>
    public void PayFor(long bytes, TimeSpan now) => Pay(TimeSpan.FromSeconds((double)bytes / FrozenBytesPerSecond), now);

    private void Pay(TimeSpan cost, TimeSpan now) => (LastCost, PaidAt) = (cost, (PaidAt > now ? PaidAt : now) + cost);

    private void Forget(long index)
    {
        _asked.RemoveAll(asked => asked <= index);
        NextAsked = _asked.Count > 0 ? _asked[0] : long.MaxValue;
    }
}
