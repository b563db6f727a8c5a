namespace RaftOrleans.Simulation;

/// <summary>The virtual time that the work on a node's state takes.</summary>
/// <param name="wholeState">The maximum for writing or reading the whole state; it takes at least half as long.</param>
/// <param name="handler">The maximum for a slow command or query; most take no time.</param>
internal sealed class StateWork(DeterministicRandom random, TimeSpan wholeState, TimeSpan handler)
{
    private const double SlowHandlers = 0.05;

    /// <summary>The time of all work so far.</summary>
    public TimeSpan Clock { get; private set; }

    public void SpendOnWholeState() => Clock += random.NextTime(wholeState / 2, wholeState);

    public void SpendOnHandler() => Clock += random.Chance(SlowHandlers) ? random.NextTime(TimeSpan.Zero, handler) : TimeSpan.Zero;
}

/// <summary>Makes a state machine take virtual time, as if its state were large. It fails if its node uses it during a loan.</summary>
internal class TimedMachine(IStateMachine inner, StateWork work) : ISessionStateMachine
{
    public IStateMachine Inner => inner;

    /// <summary>Whether the time of work on it is still passing. In a silo, another thread would be using the state.</summary>
    public bool IsLent { get; set; }

    protected StateWork Work => work;

    /// <param name="mayFreeze">False hides that the state machine can be frozen.</param>
    /// <param name="create">Creates its standby, unless it does that itself.</param>
    public static TimedMachine Of(IStateMachine inner, StateWork work, bool mayFreeze, Func<IStateMachine> create) =>
        mayFreeze && inner is IFreezableStateMachine freezable
            ? new Freezable(freezable, work)
            : new WithStandby(inner, work, inner is IHasStandby own ? own.CreateStandby : create);

    public ReadOnlyMemory<byte> Apply(long index, ReadOnlyMemory<byte> command) => ForHandler().Apply(index, command);

    public ReadOnlyMemory<byte> Apply(long index, long session, ReadOnlyMemory<byte> command) =>
        ForHandler() is ISessionStateMachine sessions ? sessions.Apply(index, session, command) : inner.Apply(index, command);

    public void EndSession(long session) => (Exclusive() as ISessionStateMachine)?.EndSession(session);

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => ForHandler().Query(query);

    public string Describe(ReadOnlyMemory<byte> command) => Exclusive().Describe(command);

    public void WriteSnapshot(Stream output) => ForWholeState().WriteSnapshot(output);

    public void ReadSnapshot(Stream input) => ForWholeState().ReadSnapshot(input);

    protected IStateMachine Exclusive() => IsLent ? throw new InvalidOperationException("the node uses a state that it has lent") : inner;

    private IStateMachine ForHandler()
    {
        work.SpendOnHandler();
        return Exclusive();
    }

    private IStateMachine ForWholeState()
    {
        work.SpendOnWholeState();
        return Exclusive();
    }

    private sealed class WithStandby(IStateMachine inner, StateWork work, Func<IStateMachine> create) : TimedMachine(inner, work), IHasStandby
    {
        public IStateMachine CreateStandby() => new WithStandby(create(), Work, create);
    }

    private sealed class Freezable(IFreezableStateMachine freezable, StateWork work) : TimedMachine(freezable, work), IFreezableStateMachine
    {
        public IStateView Freeze()
        {
            Exclusive();
            return new View(freezable.Freeze(), Work);
        }

        public IStateView Read(Stream input)
        {
            Work.SpendOnWholeState();
            return new View(freezable.Read(input), Work);
        }

        public void Use(IStateView state)
        {
            Exclusive();
            freezable.Use(((View)state).Inner);
        }
    }

    private sealed record View(IStateView Inner, StateWork Work) : IStateView
    {
        public long EstimatedBytes => Inner.EstimatedBytes;

        public void Write(Stream output)
        {
            Work.SpendOnWholeState();
            Inner.Write(output);
        }
    }
}
