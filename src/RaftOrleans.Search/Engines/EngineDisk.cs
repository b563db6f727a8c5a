using RaftOrleans.Storage;

namespace RaftOrleans.Simulation;

/// <summary>Does for a simulated disk what <see cref="FileNodeStorage"/> does in a silo: the documents go to a store, and the disk only names that.</summary>
internal sealed class EngineDisk(SimulatedStores directory, SimulatedDisk disk, StoreChecks checks) : IStoreDisk
{
    /// <summary>The snapshots of this life that are saved, each with the content of its file.</summary>
    private readonly List<(Snapshot Snapshot, Snapshot File)> _saved = [];
    private Action<Exception>? _failed;
    private string? _harmed;

    public StateHome? Home { get; private set; }

    public bool IsSetAside { get; set; }

    /// <summary>The store that a restart opens; null if there is none.</summary>
    public string? Store => StoreReference.NameIn(disk.Snapshot);

    /// <summary>The stores that its files name, also those that the log does not have yet.</summary>
    public IEnumerable<string> Named => _saved.Select(static one => one.File).Where(IsAhead).Select(StoreReference.NameIn).Append(Store).OfType<string>();

    /// <summary>Whether its node depends on a store that a fault has made useless.</summary>
    public bool HasDamage => !IsSetAside && _harmed is not null && Store == _harmed && (directory.Engine.IsDamaged(_harmed) || TryCopy(disk.Durable) is null);

    public PersistentState Durable => disk.Durable is var content && TryCopy(content) is { } copy ? copy : PersistentState.Empty with { HardState = content.HardState };

    /// <summary>Its content without the snapshot.</summary>
    public PersistentState Log => disk.Durable with { Snapshot = null };

    public PersistentState Open(Action<Exception>? failed) => directory.Beside(() =>
    {
        StateHome? home = Home = directory.NewHome();
        home?.Failed = error => checks.Run.World.After(TimeSpan.Zero, () => (Home == home ? this : null)?.Fail(error));
        while (true)
        {
            PersistentState content = disk.Durable;
            (PersistentState state, StorageWrite? move) = directory.Duties.Open(directory.Running, content, home);
            checks.Opened(content, state);
            if (move is null)
            {
                checks.Compare(TryCopy(content)?.Snapshot);
                _failed = failed;
                return state;
            }

            checks.Run.Note($"a state moves to {(home is { IsOpen: true } ? "a store" : "the memory")}");
            Snapshot file = FileOf(move.Snapshot!);
            directory.Engine.Step();
            disk.Load(content with { HardState = move.HardState!.Value, Snapshot = file });
        }
    });

    public void Close()
    {
        _failed = null;
        _saved.Clear();
    }

    /// <summary>Ends the life of the node, if it runs.</summary>
    public void Fail(Exception error) => _failed?.Invoke(error);

    public Snapshot FileOf(Snapshot snapshot)
    {
        Snapshot file = Home is { IsOpen: true } home ? home.Save(snapshot, static reference => reference) : snapshot.With(snapshot.ToBytes());
        checks.Compare(TryCopy(PersistentState.Empty with { Snapshot = file })?.Snapshot);
        return file;
    }

    public void Prepare(Snapshot snapshot) => _saved.Add((snapshot, FileOf(snapshot)));

    public StorageWrite WithFile(StorageWrite write) =>
        write.Snapshot is null ? write : write with { Snapshot = _saved.FindLast(one => one.Snapshot == write.Snapshot).File ?? FileOf(write.Snapshot) };

    /// <summary>Reads it as the process does, without taking it.</summary>
    public PersistentState Read() => directory.Beside(() => directory.Running.Read(disk.Durable));

    /// <summary>Damages its store, removes it, or puts an older copy in its place.</summary>
    public void Harm(DeterministicRandom random)
    {
        (string store, int kind) = (_harmed = Store!, random.NextInt32(3));
        checks.Run.Note($"fault: {store} {kind switch { 0 => "is damaged", 1 => "loses its files", _ => "is replaced by an older copy" }}");
        if (kind == 2)
        {
            directory.Restart(() => directory.Engine.RollBack(store));
        }
        else
        {
            (kind == 0 ? (Action<string>)directory.Engine.Damage : directory.Engine.Lose)(store);
        }
    }

    public void RequireCause(Exception error) => checks.Run.Require(
        error is IOException || _harmed is not null,
        StoreChecks.TrueDamage,
        () => $"a store that no fault has touched counts as damaged: {error.Message}");

    /// <summary>Carries out the write of a <see cref="StateRefill"/>.</summary>
    public void Refill(Snapshot state, StateHome? home)
    {
        (Home, PersistentState log) = (home, Log);
        StorageWrite write = StateRefill.WriteFor(log, state);
        Snapshot file = directory.Beside(() => FileOf(state));
        directory.Engine.Step();
        DiskContent content = new(HostDuties.Standard);
        content.Hold(log);
        content.Apply(write with { Snapshot = file });
        disk.Load(content.State);
    }

    public void Delete() => directory.Disks.Remove(this);

    private bool IsAhead(Snapshot file) => file.Last.Index > (disk.Snapshot?.Last.Index ?? 0);

    /// <returns>Null if the store is missing or too old.</returns>
    private PersistentState? TryCopy(PersistentState content)
    {
        try
        {
            return StoreReference.NameIn(content.Snapshot) is { } name && directory.Engine.CopyOf(name) is var copy ? new StateStores(_ => copy).Read(content) : content;
        }
        catch (StorageDamagedException)
        {
            return null;
        }
    }
}
