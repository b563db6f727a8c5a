namespace RaftOrleans.Consensus;

/// <summary>A state machine that lives in memory only, so that a node may keep two instances of it.</summary>
internal interface IHasStandby : IStateMachine
{
    /// <summary>Creates an empty instance. Any thread may call it while this one is in use.</summary>
    IStateMachine CreateStandby();
}

/// <summary>A second instance of a node's state, which follows the log in the background.</summary>
/// <param name="start">The snapshot that it starts from; null for the empty state.</param>
internal sealed class Standby(IHasStandby origin, SafetyRules rules, Snapshot? start)
{
    private Snapshot? _start = start;

    /// <summary>Null until its first work has run. It belongs to <see cref="Work"/> while there is any.</summary>
    public ReplicatedState? State { get; private set; }

    /// <summary>The last entry that it has applied when <see cref="Work"/> is done.</summary>
    public long Applied { get; private set; } = start?.Last.Index ?? 0;

    /// <summary>The work in flight, or null.</summary>
    public StandbyWork? Work { get; private set; }

    /// <summary>How long the serving state took for the entries after <see cref="Applied"/>.</summary>
    public TimeSpan Backlog { get; set; }

    /// <summary>When it has had time to catch up after its last long work; the end of time during such work.</summary>
    public TimeSpan ReadyAt { get; private set; }

    /// <summary>Whether the node's last digest is of this instance.</summary>
    public bool WasCompared { get; set; }

    /// <summary>Returns the work that applies the entries up to an index, and then does a job.</summary>
    /// <param name="reached">The state after that entry; only its position is used.</param>
    /// <param name="stateBytes">About how large the state is.</param>
    public StandbyWork Begin(RaftLog log, Snapshot reached, SnapshotWork? job, long stateBytes, TimeSpan now)
    {
        IReadOnlyList<ReadOnlyMemory<LogEntry>> entries = log.Slices(Applied + 1, reached.Last.Index);
        Applied = Math.Max(Applied, reached.Last.Index);
        bool isLong = job is not null || State is null;
        (Backlog, ReadyAt) = (TimeSpan.Zero, isLong ? TimeSpan.MaxValue : ReadyAt);
        return Work = new StandbyWork(this, reached, entries, job) { IsLong = isLong, StateBytes = stateBytes, Began = now };
    }

    public void End(TimeSpan now)
    {
        ReadyAt = Work!.IsLong ? now + (now - Work.Began) : ReadyAt;
        Work = null;
    }

    /// <summary>Only its work may call this.</summary>
    public ReplicatedState Open()
    {
        if (State is null)
        {
            (State, _start) = (new ReplicatedState(origin.CreateStandby(), rules, _start), null);
        }

        return State;
    }
}

/// <summary>Applies entries to a standby, and then may write or hash it.</summary>
internal sealed class StandbyWork(Standby standby, Snapshot reached, IReadOnlyList<ReadOnlyMemory<LogEntry>> entries, SnapshotWork? job)
    : SnapshotWork(reached)
{
    public Standby Standby => standby;

    public SnapshotWork? Job => job;

    /// <summary>Whether it reads, writes or hashes the whole state.</summary>
    public bool IsLong { get; init; }

    public long StateBytes { get; init; }

    public TimeSpan Began { get; init; }

    /// <summary>What the state machine threw before the job, which has not run then; or null.</summary>
    public Exception? Failure { get; private set; }

    public override bool WillBeWritten => false;

    internal override long EstimatedBytes => IsLong ? StateBytes : 0;

    public override void Run()
    {
        try
        {
            ReplicatedState state = standby.Open();
            foreach (ReadOnlyMemory<LogEntry> slice in entries)
            {
                foreach (LogEntry entry in slice.Span)
                {
                    _ = state.Apply(entry);
                }
            }
        }
        catch (Exception error)
        {
            Failure = error;
            return;
        }

        job?.Run();
    }
}
