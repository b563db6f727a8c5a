using System.Diagnostics.CodeAnalysis;
using RaftOrleans.Storage;

namespace RaftOrleans.Library.Search;

/// <summary>The stores of one data directory. Each process on it chooses an engine, and runs the library's <see cref="StateStores"/>.</summary>
[SuppressMessage("Design", "CA1001", Justification = "Files in memory need no end.")]
internal sealed class SimulatedStores : IStoreDirectory
{
    private static readonly TimeSpan UsualLatency = TimeSpan.FromMicroseconds(200);

    /// <summary>A silo ends the work of a restore whose caller is gone.</summary>
    private static readonly TimeSpan ScratchEndsAfter = TimeSpan.FromSeconds(20);

    private readonly ApplicationWorld _run;
    private readonly EnginePlan _plan;
    private readonly DeterministicRandom _random;
    private readonly List<StateHome> _scratch = [];
    private StateStores? _stores;
    private bool _usesEngine;
    private int _besides;

    public SimulatedStores(ApplicationWorld run, EnginePlan plan, DeterministicRandom random)
    {
        (_run, _plan, _random, Duties) = (run, plan, random, run.Duties(StorageDuties.Standard));
        _usesEngine = random.Chance(plan.Share);
        Engine = new SimulatedEngine(random, Duties)
        {
            Crashed = () => run.World.After(TimeSpan.Zero, () => Restart()),
            Blocks = Block,
            Deleting = name => run.Require(!NamedBy(Disks).Contains(name), StoreChecks.StoreKept, () => $"{name} is deleted, and a disk names it"),
            ReadAfterDamage = name => run.Fail(StoreChecks.TrueDamage, $"{name} is read after it has reported damage"),
        };
    }

    public SimulatedEngine Engine { get; }

    public StorageDuties Duties { get; }

    /// <summary>Those of nodes, and those that are set aside.</summary>
    public List<EngineDisk> Disks { get; } = [];

    public TimeSpan Clock { get; private set; }

    /// <summary>Added to the maximum time of a call of the engine.</summary>
    public TimeSpan Slowness { get; set; }

    public bool IsRunning => _stores is not null;

    /// <exception cref="IOException">No process runs.</exception>
    public StateStores Running => _stores ?? throw new IOException("the process has ended");

    public IStoreDisk AddDisk(SimulatedDisk disk, IStoreChecks checks)
    {
        EngineDisk added = new(this, disk, (StoreChecks)checks);
        Disks.Add(added);
        return added;
    }

    public void Follow(bool isUp)
    {
        if (isUp && _stores is null)
        {
            Start();
        }
        else if (!isUp)
        {
            _stores?.Dispose();
            _stores = null;
            _scratch.Clear();
        }
    }

    /// <summary>The process crashes with its nodes, and the next one starts at once.</summary>
    /// <param name="meanwhile">Changes the files.</param>
    public void Restart(Action? meanwhile = null)
    {
        bool wasRunning = IsRunning;
        Follow(isUp: false);
        Array.ForEach([.. Disks], static disk => disk.Fail(new IOException("the process has crashed")));
        meanwhile?.Invoke();
        Follow(wasRunning);
    }

    /// <returns>Null if the process has chosen the memory engine.</returns>
    public StateHome? NewHome(bool isScratch = false) => _usesEngine ? _stores?.NewHome(isScratch) : null;

    /// <inheritdoc cref="IBackupHost.OpenScratch"/>
    public StateHome? OpenScratch()
    {
        if (NewHome(isScratch: true) is not { IsOpen: true } home)
        {
            return null;
        }

        _scratch.Add(home);
        _run.World.After(ScratchEndsAfter, home.Dispose);
        return home;
    }

    public T Beside<T>(Func<T> work)
    {
        _besides++;
        try
        {
            return work();
        }
        finally
        {
            _besides--;
        }
    }

    public TimeSpan Beside(Action work)
    {
        TimeSpan began = Clock;
        return Beside(() =>
        {
            work();
            return Clock - began;
        });
    }

    public TimeSpan DrawWait() => _random.NextTime(TimeSpan.Zero, 8 * (UsualLatency + Slowness));

    /// <summary>Sweeps as if the process were idle for long. Only the stores that disks name may be left.</summary>
    public void RequireSwept()
    {
        _scratch.ForEach(static home => home.Dispose());
        for (int sweeps = 0; sweeps <= StateStores.IdleSweeps; sweeps++)
        {
            Sweep();
        }

        string? left = Engine.List().Except(NamedBy(Disks), StringComparer.Ordinal).FirstOrDefault();
        _run.Require(left is null, StoreChecks.Swept, () => $"{left} stays, and no disk names it");
    }

    private static SortedSet<string> NamedBy(IEnumerable<EngineDisk> disks) => new(disks.SelectMany(static disk => disk.Named), StringComparer.Ordinal);

    private void Start()
    {
        bool usedEngine = _usesEngine;
        _usesEngine = _random.Chance(_plan.Share);
        if (_usesEngine != usedEngine && _random.Chance(0.4))
        {
            // The process crashes while its nodes move their states.
            Engine.StepsLeft = _random.NextInt32(5);
            _run.World.After(TimeSpan.FromMilliseconds(100), () => Engine.StepsLeft = null);
        }

        _stores = new StateStores(_ => Engine) { FixedLogBytes = _plan.LogBytes, IsInUse = _usesEngine };
        Watch(_stores);
    }

    /// <summary>Verifies and sweeps the stores while a process lasts.</summary>
    private void Watch(StateStores stores) => _run.World.After(_plan.SweepInterval, () =>
    {
        if (_stores == stores)
        {
            StoreVerifier verifier = new(stores, _run.Note);
            _ = Beside(verifier.CheckFiles);
            _ = Beside(() => verifier.Recheck().Concat(_random.Chance(0.3) ? verifier.ReadAll(StorePlace.Start) : []).Count());
            Sweep();
            Watch(stores);
        }
    });

    private void Sweep() => Running.Sweep(() => NamedBy(Disks.Where(disk => !disk.IsSetAside || Duties.NamesStoresOfEarlierDisks())));

    private void Block()
    {
        _run.Require(_besides > 0, StoreChecks.OutsideTurns, static () => "a node waits for its store in a turn");
        Clock += _random.NextTime(TimeSpan.Zero, UsualLatency + Slowness);
    }
}
