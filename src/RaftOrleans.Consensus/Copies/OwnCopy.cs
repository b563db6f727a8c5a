namespace RaftOrleans.Consensus;

/// <summary>The digests of a node's own state: those that are asked for, the latest ones, and what they have cost.</summary>
internal sealed class OwnCopy(ReplicatedState state, long applied)
{
    /// <summary>From this size on, in bytes, the host hashes a frozen state on another thread.</summary>
    public const long LargeState = 256 << 10;

    /// <summary>Bytes of state that are hashed per second on average: about 1 % of what a processor writes as JSON.</summary>
    private const long BytesPerSecond = 256 << 10;

    /// <summary>The same for frozen states, which do not delay the node.</summary>
    private const long FrozenBytesPerSecond = 1 << 20;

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

    /// <summary>Whether the last digest was of a large state, and was taken in the node's turn.</summary>
    public bool HasStalled { get; private set; }

    /// <summary>Why the last digest could not be taken, or null.</summary>
    public string? Failure { get; private set; }

    public bool HasBudget(TimeSpan now) => PaidAt <= now + Burst;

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

    /// <summary>Takes a digest of the state as it is now.</summary>
    /// <param name="work">Receives the work for the host; null where the node must do it itself.</param>
    /// <returns>The digest; null if the host takes it.</returns>
    public CopyDigest? Take(LogPosition last, TimeSpan now, List<SnapshotWork>? work)
    {
        CopyDigest head = new(last.Index, _build, state.Answers is null ? -1 : _answersAfter, state.Answers?.Value ?? 0, []);
        state.Answers?.Clear();
        (_answersAfter, LastTaken, HasStalled) = (last.Index, last.Index, false);
        Forget(last.Index);
        try
        {
            IStateView? view = state.Machine is IFreezableStateMachine freezable and not IComparableStateMachine ? new SizedView(freezable.Freeze()) : null;
            if (view is { EstimatedBytes: >= LargeState } && work is not null)
            {
                Pay(TimeSpan.FromSeconds((double)view.EstimatedBytes / FrozenBytesPerSecond), now);
                work.Add(new StateToHash(Snapshot.Of(last, Membership.None, 0, view), head));
                _hashing = last.Index;
                return null;
            }

            HashedState hashed = state.Machine is IComparableStateMachine comparable
                ? StateDigests.Of(comparable)
                : StateDigests.Of(view is null ? state.Machine.WriteSnapshot : view.Write);
            Pay(TimeSpan.FromSeconds((double)hashed.Bytes / (view is null ? BytesPerSecond : FrozenBytesPerSecond)), now);
            HasStalled = hashed.Bytes >= LargeState;
            return Keep(head with { Parts = hashed.Parts }, null, now);
        }
        catch (Exception error)
        {
            return Keep(head, error, now);
        }
    }

    /// <summary>Keeps a digest that is complete, or has no parts because the state machine threw.</summary>
    public CopyDigest Keep(CopyDigest digest, Exception? failure, TimeSpan now)
    {
        Failure = failure is null ? null : $"its state cannot be written for the comparison of copies: {MachineFailures.Describe(failure)}";
        if (failure is not null)
        {
            Pay(FailureCost, now);
        }

        _hashing = digest.Index == _hashing ? -1 : _hashing;
        _latest.RemoveRange(0, _latest.Count < CopyDigest.MaxInFlight ? 0 : 1);
        _latest.Add(digest);
        return digest;
    }

    private void Pay(TimeSpan cost, TimeSpan now) => (LastCost, PaidAt) = (cost, (PaidAt > now ? PaidAt : now) + cost);

    private void Forget(long index)
    {
        _asked.RemoveAll(asked => asked <= index);
        NextAsked = _asked.Count > 0 ? _asked[0] : long.MaxValue;
    }
}
