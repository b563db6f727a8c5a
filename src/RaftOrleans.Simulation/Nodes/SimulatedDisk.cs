using System.Buffers;
using RaftOrleans.Storage;

namespace RaftOrleans.Simulation;

/// <summary>
/// A disk that syncs writes in order, all that wait at once. A crash may keep any prefix of the unsynced writes, and any prefix of the
/// parts of the next one.
/// </summary>
/// <remarks>
/// A lying disk keeps acknowledged writes in its cache, where a crash finds them. A torn record is the last one and was never acknowledged,
/// so the next start cuts it. A corrupt record may have been acknowledged, so the node must not start.
/// With a log, all of that is up to the code that silos write with, and what it finds after a crash must be what was written.
/// </remarks>
internal sealed class SimulatedDisk(
    World world,
    DeterministicRandom random,
    DeterministicRandom rot,
    long generation,
    HostDuties host,
    ISiloDisk? log = null,
    Func<StorageWrite, TimeSpan>? syncTime = null)
{
    private readonly DiskContent _content = new(host);
    private readonly Queue<StorageWrite> _waiting = new();
    private readonly Queue<StorageWrite> _cache = new();

    /// <summary>A write of an earlier life that nobody keeps from the disk.</summary>
    private HardState? _unfenced;
    private int _inSync;
    private double _rotPlace;
    private DiskTrouble _trouble = DiskTrouble.None;

    /// <summary>Rises with each crash, and when a stall ends early, so that a sync of before does not count.</summary>
    public long Generation { get; private set; } = generation;

    /// <summary>How many times as long as usual a sync takes.</summary>
    public int Slowness { get; set; } = 1;

    public TimeSpan Latency { get; set; }

    /// <summary>Until when no sync ends.</summary>
    public TimeSpan StalledUntil { get; set; }

    /// <summary>Whether it behaves like the disk of a grain: a crash loses all that is not synced, and only a sync ends a lie.</summary>
    public bool IsExact { get; init; }

    /// <summary>Whether it has acknowledged writes that it has not synced.</summary>
    public bool HasLied => _cache.Count > 0;

    /// <summary>Whether a sync is done but for the stall, and waits for its end.</summary>
    public bool IsHeld { get; set; }

    /// <summary>Its faults other than delays.</summary>
    public DiskTrouble Trouble
    {
        get => _trouble;
        set
        {
            _rotPlace = value.IsRotten && !_trouble.IsRotten ? rot.NextDouble() : _rotPlace;
            _trouble = value;
            if (!IsExact)
            {
                EndLie();
            }
        }
    }

    /// <summary>Whether the last crash left a record half written, which the next start cuts.</summary>
    public bool IsTorn { get; private set; }

    /// <summary>Why the sync under way cannot end well; null where it can.</summary>
    public string? WriteFailure => Trouble.Fails ? "its disk failed a write"
        : Trouble.IsFull && _waiting.Take(_inSync).Any(write => PartsThatFit(write) < DiskContent.PartsOf(write)) ? "its disk is full"
        : null;

    /// <summary>The state that a restart reads back.</summary>
    public PersistentState Durable => _content.State;

    /// <summary>The snapshot that a restart reads back.</summary>
    public Snapshot? Snapshot => _content.Snapshot;

    /// <summary>The last entry that was removed at the front of the log.</summary>
    public LogPosition LogBase => _content.Base;

    /// <summary>The term and vote that survive a crash.</summary>
    public HardState HardState => _content.HardState;

    /// <summary>Whether an entry, or a snapshot that stands for it, would survive a crash.</summary>
    public bool Holds(LogPosition position) => _content.Holds(position);

    /// <summary>Whether it is a write-ahead log.</summary>
    public bool IsLog => log is not null;

    /// <summary>How the log differs from what was written to it; null where it does not.</summary>
    public string? Mistake { get; private set; }

    /// <summary>Replaces its content. A write-ahead log must still be empty.</summary>
    public void Load(PersistentState state)
    {
        log?.Write(Together([new StorageWrite(1, state.HardState, state.Snapshot, new LogStart(state.LogBase, IsReset: true), 0, [state.Entries.ToArray()])]));
        _content.Hold(state);
    }

    /// <summary>When long work beside the log is done that begins now.</summary>
    public TimeSpan WorkEnd() => EndOf(random.NextTime(world.Options.SyncMin, world.Options.SyncMax));

    /// <summary>Has a snapshot before a write contains it.</summary>
    public void Prepare(Snapshot snapshot) => log?.Prepare(snapshot);

    /// <summary>Takes a write into its cache.</summary>
    public void Write(StorageWrite write) => _waiting.Enqueue(write);

    /// <summary>Begins to sync all that waits.</summary>
    /// <returns>When it will be done.</returns>
    public TimeSpan Sync()
    {
        _inSync = _waiting.Count;
        TimeSpan usual = syncTime is null ? random.NextTime(world.Options.SyncMin, world.Options.SyncMax) : _waiting.Max(syncTime);
        return EndOf(usual);
    }

    private TimeSpan EndOf(TimeSpan usual) => world.Now + (usual * Slowness) + Latency;

    /// <summary>The sync under way is done.</summary>
    public void Synced()
    {
        if (log is not null && _inSync > 0)
        {
            log.Write(Together(_waiting.Take(_inSync)));
            if (_waiting.Count == _inSync)
            {
                log.Rest();
            }
        }

        EndLie();
        _content.WriteLateHardState();
        for (; _inSync > 0; _inSync--)
        {
            StorageWrite write = _waiting.Dequeue();
            if (Trouble.Lies && log is null)
            {
                _cache.Enqueue(write);
            }
            else
            {
                _content.Apply(write);
            }
        }

        _content.HardState = _unfenced ?? _content.HardState;
        _unfenced = null;
    }

    /// <summary>The sync under way has failed, and its data is lost.</summary>
    public void Forget()
    {
        for (; _inSync > 0; _inSync--)
        {
            _waiting.Dequeue();
        }
    }

    public void Crash()
    {
        if (log is not null)
        {
            CrashLog(log);
        }
        else
        {
            LoseUnsynced();
        }

        _waiting.Clear();
        _cache.Clear();
        _content.LoseLateHardState();
        _inSync = 0;
        IsHeld = false;
        Generation++;
    }

    /// <summary>Only the sync under way can have left anything, either all of it or nothing.</summary>
    private void CrashLog(ISiloDisk log)
    {
        StorageWrite[] underWay = [.. _waiting.Take(Trouble.Unsynced == UnsyncedLoss.Everything ? 0 : _inSync)];
        PersistentState before = Durable;
        foreach (StorageWrite write in underWay)
        {
            _content.Apply(write);
        }

        PersistentState after = Durable;
        PersistentState found;
        try
        {
            log.Crash(underWay.Length == 0 ? null : Together(underWay), Trouble.Unsynced == UnsyncedLoss.Nothing, random);
            found = log.Read();
        }
        catch (StorageDamagedException damage)
        {
            Mistake = $"a crash has damaged its log: {damage.Message}";
            return;
        }

        Mistake = IsSame(found, before) || IsSame(found, after) ? null
            : $"its log held {Describe(before)}, {Describe(after)} were on their way, and it came back with {Describe(found)}";
        _content.Hold(found);
    }

    private static StorageBatch Together(IEnumerable<StorageWrite> writes)
    {
        StorageBatch batch = new();
        foreach (StorageWrite write in writes)
        {
            batch.Add(write);
        }

        return batch;
    }

    private static bool IsSame(PersistentState one, PersistentState other) =>
        one.HardState == other.HardState && one.LogBase == other.LogBase && one.Snapshot?.Last == other.Snapshot?.Last
        && one.Entries.Select(static entry => (entry.Position, Checksum.Compute(entry.Command.Span)))
            .SequenceEqual(other.Entries.Select(static entry => (entry.Position, Checksum.Compute(entry.Command.Span))));

    private static string Describe(PersistentState state) => FormattableString.Invariant(
        $"term {state.HardState.Term} with a snapshot to {state.Snapshot?.Last.Index ?? 0} and entries {state.LogBase.Index + 1} to {state.LastIndex}");

    private void EndLie()
    {
        while (!Trouble.Lies && _cache.TryDequeue(out StorageWrite? write))
        {
            _content.Apply(write);
        }
    }

    private void LoseUnsynced()
    {
        UnsyncedLoss loss = IsExact && Trouble.Unsynced == UnsyncedLoss.Drawn ? UnsyncedLoss.Everything : Trouble.Unsynced;
        _unfenced = host.FencesEarlierLives() ? null : _waiting.FirstOrDefault(static write => write.HardState is not null)?.HardState;
        Queue<StorageWrite> unsynced = new(_cache.Concat(_waiting));
        int whole = loss switch
        {
            UnsyncedLoss.Everything => 0,
            UnsyncedLoss.Nothing => unsynced.Count,
            UnsyncedLoss.Torn => random.NextInt32(Math.Max(1, unsynced.Count)),
            _ => random.NextInt32(unsynced.Count + 1),
        };
        for (int i = 0; i < whole && PartsThatFit(unsynced.Peek()) == DiskContent.PartsOf(unsynced.Peek()); i++)
        {
            _content.Apply(unsynced.Dequeue());
        }

        IsTorn = false;
        if (loss != UnsyncedLoss.Everything && unsynced.TryDequeue(out StorageWrite? torn))
        {
            int choices = PartsThatFit(torn) + (loss == UnsyncedLoss.Torn ? 0 : 1);
            int parts = random.NextInt32(Math.Max(1, choices));
            IsTorn = parts < DiskContent.PartsOf(torn);
            _content.Apply(torn, parts);
        }
    }

    /// <summary>A process reads all records before it starts, and cuts a torn end off.</summary>
    /// <returns>Why it must not start; null where it may.</returns>
    public string? Recover()
    {
        IsTorn = false;
        if (!Trouble.IsRotten)
        {
            return null;
        }

        int place = (int)(_rotPlace * _content.Entries.Count);
        string name = _content.Entries.Count == 0 ? "of term and vote" : $"of entry {_content.Entries[place].Position}";
        ArrayBufferWriter<byte> record = new();
        if (_content.Entries.Count == 0)
        {
            record.Write(BitConverter.GetBytes(_content.HardState.Term));
        }
        else
        {
            EntryCodec.EncodeRun([_content.Entries[place]], record);
        }

        byte[] read = record.WrittenSpan.ToArray();
        int bit = (int)(_rotPlace * 8 * read.Length);
        read[bit / 8] ^= (byte)(1 << (bit % 8));
        if (Checksum.Compute(read) == Checksum.Compute(record.WrittenSpan))
        {
            return null;
        }

        if (host.RefusesDamagedLog())
        {
            return $"its disk is damaged: the record {name} does not match its checksum";
        }

        _content.Cut(place);
        return null;
    }

    /// <summary>How many of its parts a full disk still takes: those that add nothing, up to the first that does.</summary>
    private int PartsThatFit(StorageWrite write)
    {
        bool hasRoom = !Trouble.IsFull || (write.Snapshot is null && write.Entries.Count == 0);
        int before = write.HardState is null ? 0 : 1;
        return hasRoom ? DiskContent.PartsOf(write)
            : write.Snapshot is not null ? before
            : before + (write.LogStart is null ? 0 : 1) + (write.TruncateFrom == 0 ? 0 : 1);
    }
}

/// <summary>Faults of a disk other than delays.</summary>
/// <param name="Fails">Every write fails.</param>
/// <param name="IsFull">Writes that add an entry or a snapshot fail; others do not.</param>
/// <param name="Lies">Writes are acknowledged and not synced: a crash loses them as any that were not.</param>
/// <param name="IsRotten">At a restart one record reads back wrong.</param>
/// <param name="Unsynced">How much a crash leaves of unsynced writes.</param>
public sealed record DiskTrouble(
    bool Fails = false, bool IsFull = false, bool Lies = false, bool IsRotten = false, UnsyncedLoss Unsynced = UnsyncedLoss.Drawn)
{
    /// <summary>Nothing is wrong.</summary>
    public static DiskTrouble None { get; } = new();
}
