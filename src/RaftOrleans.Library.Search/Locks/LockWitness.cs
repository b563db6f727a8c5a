namespace RaftOrleans.Library.Search;

/// <summary>Sees every holder and every leader service of a run, and checks what the manual promises of them.</summary>
internal sealed class LockWitness(ApplicationWorld world, TimeSpan sessionTimeout)
{
    public const string OneHolder = "one holder";
    public const string KeepsLock = "keeps its lock";
    public const string TokensRise = "tokens rise";

    /// <summary>How often holders and the witness look. It is longer than a process needs to run its timers after a freeze.</summary>
    public static readonly TimeSpan Step = TimeSpan.FromMilliseconds(20);

    private readonly List<Holding> _holdings = [];
    private readonly List<Service> _services = [];
    private readonly SortedDictionary<string, (long Token, int Epoch)> _highest = new(StringComparer.Ordinal);
    private readonly SortedDictionary<int, long> _highestOfProcess = [];
    private int _epoch;
    private TimeSpan? _historyLostAt;

    public bool RunsService => _services.Exists(static service => !service.Process.IsDead);

    /// <summary>With a planted bug only its own check counts, which proves that this check can fail.</summary>
    public void Require(bool holds, string check, Func<string> what) => world.Require(holds || (world.Bug is { } bug && bug.Check != check), check, what);

    /// <summary>Notes what has happened to the world. To be called at every step.</summary>
    public void Look()
    {
        if (_epoch != world.Epoch)
        {
            (_epoch, _historyLostAt) = (world.Epoch, world.Now);
        }

        _services.ForEach(static service => service.WasFrozen |= service.Process.IsFrozen);
    }

    /// <summary>Notes the beginning of a call for a lock.</summary>
    public Call Calls(SimulatedProcess process) => new(process, world.Epoch, _highestOfProcess.GetValueOrDefault(process.Number));

    public Holding Acquired(Call call, IRaftLockHandle handle)
    {
        world.Note($"process {call.Process.Number} holds '{handle.Name}' with token {handle.Token}");
        Require(handle.Token > call.Seen, TokensRise, () => $"process {call.Process.Number} got token {handle.Token} after its token {call.Seen}");
        _highestOfProcess[call.Process.Number] = Math.Max(_highestOfProcess.GetValueOrDefault(call.Process.Number), handle.Token);

        // For one lease, an answer may still come from the history that was lost.
        if (call.Epoch == world.Epoch || IsLongAfterLoss(sessionTimeout / 2))
        {
            (long token, int epoch) = _highest.GetValueOrDefault(handle.Name);
            bool isCovered = epoch == world.Epoch || !world.Plan.Has(ApplicationFaults.ClockJumps);
            Require(handle.Token > token || !isCovered, TokensRise, () => $"'{handle.Name}' got token {handle.Token} after token {token}");
            _highest[handle.Name] = (handle.Token, world.Epoch);
            foreach (Holding earlier in _holdings.Where(earlier => earlier.Handle.Name == handle.Name))
            {
                earlier.OvertakenAt ??= world.Now;
            }
        }

        _holdings.Add(new Holding(call.Process, handle));
        return _holdings[^1];
    }

    /// <summary>Holds a lock for one step.</summary>
    public async Task HoldAsync(Holding holding)
    {
        (TimeSpan before, bool mustKnow) = (world.Now, holding.OvertakenAt is not null && IsLongAfterLoss(sessionTimeout / 2));
        await holding.Process.DelayAsync(Step);
        bool wasFrozen = world.Now - before > Step;
        Require(
            !mustKnow || wasFrozen || holding.Handle.Lost.IsCancellationRequested,
            OneHolder,
            () => $"process {holding.Process.Number} still relies on '{holding.Handle.Name}', which another holder got at {holding.OvertakenAt}");
    }

    public void Releases(Holding holding) => _holdings.Remove(holding);

    public Service Starts(SimulatedProcess process)
    {
        world.Note($"process {process.Number} runs the service");
        foreach (Service other in _services.Where(static other => !other.Process.IsDead && !other.Process.IsFrozen && !other.WasFrozen))
        {
            Require(!IsLongAfterLoss(sessionTimeout), "one service", () => $"process {process.Number} starts the service while process {other.Process.Number} runs it");
        }

        _services.Add(new Service(process));
        return _services[^1];
    }

    public void Stops(Service service) => _services.Remove(service);

    /// <summary>Whether the group has kept its history for this long.</summary>
    public bool IsLongAfterLoss(TimeSpan time)
    {
        Look();
        return !(world.Now - _historyLostAt <= time);
    }

    /// <param name="Seen">The highest token that the process had before the call.</param>
    internal sealed record Call(SimulatedProcess Process, int Epoch, long Seen);

    internal sealed class Holding(SimulatedProcess process, IRaftLockHandle handle)
    {
        public SimulatedProcess Process => process;

        public IRaftLockHandle Handle => handle;

        public TimeSpan? OvertakenAt { get; set; }
    }

    internal sealed class Service(SimulatedProcess process)
    {
        public SimulatedProcess Process => process;

        public bool WasFrozen { get; set; }
    }
}
