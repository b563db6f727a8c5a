namespace RaftOrleans.Library.Search;

/// <summary>A simulated silo. All its nodes and activations share its fate.</summary>
internal sealed class KeptSilo(ApplicationWorld run, int number, string? zone)
{
    /// <summary>Keeps the random numbers of these processes apart from those of clients and gates.</summary>
    private const int FirstNumber = 3_000;

    /// <summary>Orleans counts a silo as active for so long after its end.</summary>
    private static readonly TimeSpan LostAfter = TimeSpan.FromSeconds(1.5);

    private readonly List<SimulatedSiloProcess> _parts = [];
    private SimulatedSiloProcess? _process;

    public int Number => number;

    public string Name { get; } = FormattableString.Invariant($"silo-{number}");

    public string? Zone => zone;

    /// <summary>Null in a run without stores.</summary>
    public SimulatedStores? Stores { get; } = run.Engines?.NewDirectory();

    /// <summary>When its process ended; null while it runs.</summary>
    public TimeSpan? DownSince
    {
        get;
        set => (Stops, field) = (Stops + (field is null && value is not null ? 1 : 0), value);
    }

    /// <summary>How often its process has ended.</summary>
    public int Stops { get; private set; }

    /// <summary>Whether it never starts again.</summary>
    public bool IsGone { get; set; }

    /// <summary>Whether the operator keeps it down, also beyond the end of a crash.</summary>
    public bool IsHeld { get; set; }

    /// <summary>Whether its nodes wait for the version gate, or for the check of its identity.</summary>
    public bool IsJoining { get; set; }

    /// <summary>Whether it has begun an orderly stop.</summary>
    public bool IsStopping { get; set; }

    public bool IsFrozen { get; set; }

    public bool IsDiskStalled { get; set; }

    public Mismatch Mismatch { get; set; }

    /// <summary>Whether its application lacks <see cref="KeptCluster.OwnMachine"/>.</summary>
    public bool LacksMachine { get; set; }

    /// <inheritdoc cref="SiloTraits.KeepsSpread"/>
    public bool KeepsSpread { get; init; }

    /// <summary>What becomes of the new member of a move on it.</summary>
    public Reception Reception { get; set; }

    public SiloTraits Traits => new(Name, Zone)
    {
        Stop = IsStopping ? StopStage.Begun : StopStage.Running,
        Machines = LacksMachine ? [] : [KeptCluster.OwnMachine],
        KeepsSpread = KeepsSpread,
    };

    public bool IsUp => DownSince is null;

    public bool Answers => IsUp && !IsFrozen;

    /// <summary>Whether its grains run.</summary>
    public bool HasJoined => IsUp && !IsJoining;

    public bool IsActive => IsUp || run.Now - DownSince < LostAfter;

    /// <summary>The process that takes the calls to its nodes; a dead one while it is down.</summary>
    public SimulatedSiloProcess Process => _process is null || (_process.IsDead && IsUp) ? _process = NewPart() : _process;

    public bool CanRun(KeptGroup group) => !LacksMachine || group.Stored.Group!.StateMachine != KeptCluster.OwnMachine;

    /// <summary>Starts something that stops and freezes with the silo, and can also end alone.</summary>
    public SimulatedSiloProcess NewPart()
    {
        SimulatedSiloProcess part = new(this, new SimulatedProcess(run.World, FirstNumber + number));
        _parts.Add(part);
        Follow();
        return part;
    }

    /// <summary>Makes its processes follow its state.</summary>
    public void Follow()
    {
        _parts.ForEach(IsUp ? part => part.Process.Follow(IsFrozen) : static part => part.Kill());
        _parts.RemoveAll(static part => part.IsDead);
        Stores?.Follow(IsUp);
    }

    public override string ToString() => Name;
}

internal enum Reception
{
    Starts,

    /// <summary>As on a full disk.</summary>
    Fails,

    /// <summary>As on a disk that does not answer.</summary>
    Hangs,
}

/// <summary>A caller or callee in a <see cref="KeptCluster"/>.</summary>
/// <param name="silo">Null for a caller outside, which reaches all silos.</param>
internal sealed class SimulatedSiloProcess(KeptSilo? silo, SimulatedProcess process)
{
    private readonly TaskCompletionSource _ended = new();

    public KeptSilo? Silo => silo;

    public SimulatedProcess Process => process;

    public bool IsDead => process.IsDead;

    public Task Ended => _ended.Task;

    public void Kill()
    {
        process.Kill();
        _ended.TrySetResult();
    }
}
