using RaftOrleans.Storage;

namespace RaftOrleans.Library.Search;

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
    public bool HasDamage => !IsSetAside && _harmed is not null && Store == _harmed
        && (directory.Engine.IsDamaged(_harmed) || TryCopy(disk.Durable) is null);

    public PersistentState Durable
    {
        get
        {
            PersistentState content = disk.Durable;
            return TryCopy(content) ?? PersistentState.Empty with { HardState = content.HardState };
        }
    }

    /// <summary>Its content without the snapshot.</summary>
    public PersistentState Log => disk.Durable with { Snapshot = null };

    public PersistentState Open(Action<Exception>? failed) => directory.Beside(() =>
    {
        StateHome? home = directory.NewHome();
        Home = home;
        home?.Failed = error => checks.Run.World.After(TimeSpan.Zero, () => FailIfInUse(home, error));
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

    public StorageWrite WithFile(StorageWrite write)
    {
        if (write.Snapshot is not { } snapshot)
        {
            return write;
        }

        Snapshot? prepared = _saved.FindLast(one => one.Snapshot == snapshot).File;
        return write with { Snapshot = prepared ?? FileOf(snapshot) };
    }

    /// <summary>Reads it as the process does, without taking it.</summary>
    public PersistentState Read() => directory.Beside(() => directory.Running.Read(disk.Durable));

    /// <summary>Damages its store, removes it, or puts an older copy in its place.</summary>
    public void Harm(DeterministicRandom random)
    {
        string store = Store!;
        _harmed = store;
        switch (random.NextInt32(3))
        {
            case 0:
                checks.Run.Note($"fault: {store} is damaged");
                directory.Engine.Damage(store);
                break;
            case 1:
                checks.Run.Note($"fault: {store} loses its files");
                directory.Engine.Lose(store);
                break;
            default:
                checks.Run.Note($"fault: {store} is replaced by an older copy");
                directory.Restart(() => directory.Engine.RollBack(store));
                break;
        }
    }

    public void RequireCause(Exception error) => checks.Run.Require(
        error is IOException || _harmed is not null,
        StoreChecks.TrueDamage,
        () => $"a store that no fault has touched counts as damaged: {error.Message}");

    /// <summary>Carries out the write of a <see cref="StateRefill"/>.</summary>
    public void Refill(Snapshot state, StateHome? home)
    {
        Home = home;
        PersistentState log = Log;
        StorageWrite write = StateRefill.WriteFor(log, state);
        Snapshot file = directory.Beside(() => FileOf(state));
        directory.Engine.Step();
        DiskContent content = new(HostDuties.Standard);
        content.Hold(log);
        content.Apply(write with { Snapshot = file });
        disk.Load(content.State);
    }

    public void Delete() => directory.Disks.Remove(this);

    /// <summary>The store of an earlier life may fail after the node has restarted.</summary>
    private void FailIfInUse(StateHome home, Exception error)
    {
        if (Home == home)
        {
            Fail(error);
        }
    }

    private bool IsAhead(Snapshot file) => file.Last.Index > (disk.Snapshot?.Last.Index ?? 0);

    /// <returns>Null if the store is missing or too old.</returns>
    private PersistentState? TryCopy(PersistentState content)
    {
        try
        {
            if (StoreReference.NameIn(content.Snapshot) is not { } name)
            {
                return content;
            }

            SimulatedEngine copy = directory.Engine.CopyOf(name);
            return new StateStores(_ => copy).Read(content);
        }
        catch (StorageDamagedException)
        {
            return null;
        }
    }
}
