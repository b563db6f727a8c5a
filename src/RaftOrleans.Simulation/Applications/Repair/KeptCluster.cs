namespace RaftOrleans.Simulation;

/// <summary>The silos and groups of one run of <see cref="RepairWorkload"/>, with the keeper and the surveys of the library.</summary>
internal sealed class KeptCluster(ApplicationWorld run, KeeperOptions options)
{
    /// <summary>The longest time that a call between silos takes.</summary>
    public static readonly TimeSpan MaxLatency = TimeSpan.FromMilliseconds(400);

    /// <summary>How long a silo waits for a shared record. A late call can take effect afterwards.</summary>
    public static readonly TimeSpan SharedTimeout = MaxLatency * 0.9;

    private readonly SortedSet<(int, int)> _cuts = [];
    private readonly List<NodeRepair> _running = [];
    private int _keepers;

    /// <summary>Called before a fault or its end reaches the nodes.</summary>
    public Action? Applying { get; set; }

    /// <summary>The programs and version gates of the silos; null in a run without them.</summary>
    public SimulatedVersions? Versions { get; set; }

    public ApplicationWorld Run => run;

    public KeeperOptions Options => options;

    public KeeperRules Rules { get; } = run.Duties(KeeperRules.Correct);

    public List<KeptSilo> Silos { get; } = [];

    public List<KeptGroup> Groups { get; } = [];

    public Roster Roster { get; set; } = new();

    /// <summary>The faults of all links that are not cut.</summary>
    public LinkFaults Noise { get; set; } = LinkFaults.None;

    /// <summary>The share of calls between silos that are late or lost.</summary>
    public double Lateness { get; set; }

    /// <summary>The latest plan of the keeper; null after a survey that it could not use.</summary>
    public KeeperPlan? Plan { get; private set; }

    public bool IsIdle => Plan is { IsCalm: true, Repairs.Count: 0 } && _running.Count == 0 && Groups.TrueForAll(static group => group.Replacement is null);

    /// <summary>The silos that run and take nodes.</summary>
    public IEnumerable<KeptSilo> Hosts => Silos.Where(silo => silo.IsUp && !Roster.Marks.ContainsKey(silo.Name));

    public KeptSilo AddSilo(string? zone)
    {
        Silos.Add(new KeptSilo(Silos.Count + 1, zone));
        run.Note($"{Silos[^1]} starts in zone {zone}");
        Versions?.Follow();
        return Silos[^1];
    }

    public bool IsCut(KeptSilo one, KeptSilo other) => _cuts.Contains((one.Number, other.Number)) || _cuts.Contains((other.Number, one.Number));

    public void SetCut(KeptSilo one, KeptSilo other, bool isCut)
    {
        _ = isCut ? _cuts.Add((one.Number, other.Number)) : _cuts.Remove((one.Number, other.Number));
        Apply();
    }

    /// <summary>Makes the nodes and links follow the state of their silos.</summary>
    public void Apply()
    {
        Applying?.Invoke();
        Versions?.Follow();
        Groups.ForEach(static group => group.Apply());
    }

    /// <summary>Waits as long as a call between silos takes.</summary>
    /// <returns>False if the call is lost.</returns>
    public async Task<bool> TravelAsync()
    {
        bool isLate = run.Random.Chance(Lateness);
        await run.DelayAsync(run.Random.NextTime(TimeSpan.Zero, isLate ? MaxLatency : TimeSpan.FromMilliseconds(3)));
        return !isLate || run.Random.Chance(0.8);
    }

    /// <summary>Uses a record that all silos share. It is in reach of a silo that reaches a majority of them.</summary>
    /// <exception cref="IOException">It does not answer in time.</exception>
    public Task<T> AskSharedAsync<T>(KeptSilo from, SimulatedProcess process, Func<T> effect)
    {
        TaskCompletionSource<T> answer = new();
        process.After(SharedTimeout, () => answer.TrySetException(new IOException("the shared record does not answer")));
        run.Spawn(async () =>
        {
            if (await TravelAsync() && 2 * Silos.Count(other => IsCut(from, other)) < Silos.Count)
            {
                T result = effect();
                if (await TravelAsync())
                {
                    process.After(TimeSpan.Zero, () => answer.TrySetResult(result));
                }
            }
        });
        return answer.Task;
    }

    /// <summary>Asks each silo, at a moment of its own.</summary>
    /// <param name="from">The silo that asks, which may be cut off from others; null for a caller that reaches all.</param>
    public async Task<ClusterView> SurveyAsync(KeptSilo? from = null)
    {
        KeeperReport keeper = new(Roster) { Repairs = [.. _running] };
        SiloReport?[] reports = await Task.WhenAll(Silos.Where(silo => silo.IsUp && (from is null || !IsCut(from, silo))).ToArray().Select(ReportAsync));
        string[] active = [.. Silos.Where(silo => silo.IsActive(run.Now)).Select(static silo => silo.Name)];
        return new ClusterView([.. Groups.Select(static group => group.Name)], active, reports.OfType<SiloReport>(), keeper, Rules);
    }

    /// <summary>Starts a keeper that knows nothing. The repairs that the one before has handed out continue.</summary>
    public void StartKeeper()
    {
        _running.Clear();
        int number = ++_keepers;
        run.Spawn(async () =>
        {
            Keeper keeper = new(options);
            while (number == _keepers)
            {
                ClusterView view = await SurveyAsync();
                Plan = view.Keeper.Roster == Roster ? keeper.Plan(view, run.Now) : null;
                Roster = Plan is null ? Roster : Roster.After(view);
                foreach (NodeRepair repair in Plan?.Repairs ?? [])
                {
                    run.Spawn(() => RepairAsync(repair));
                }

                await run.DelayAsync(run.Random.NextTime(TimeSpan.FromMilliseconds(300), TimeSpan.FromSeconds(1.5)));
            }
        });
    }

    public void StopKeeper() => _keepers++;

    private async Task RepairAsync(NodeRepair repair)
    {
        _running.Add(repair);
        if (await TravelAsync() && Groups.Find(group => group.Name == repair.Group) is { } repaired)
        {
            await Task.WhenAny(repaired.RepairAsync(repair), run.DelayAsync(TimeSpan.FromSeconds(10)));
        }

        _running.Remove(repair);
    }

    private async Task<SiloReport?> ReportAsync(KeptSilo silo)
    {
        if (!await TravelAsync() || !silo.Answers)
        {
            return null;
        }

        SiloReport report = new(new SiloTraits(silo.Name, silo.Zone), [.. Groups.SelectMany(group => group.ReportsOf(silo))])
        {
            Unheard = [.. Silos.Where(other => IsCut(silo, other)).Select(static other => other.Name)],
        };
        return Versions?.Describe(silo, report) ?? report;
    }
}

/// <summary>A simulated silo. All its nodes share its fate.</summary>
internal sealed class KeptSilo(int number, string? zone)
{
    /// <summary>Orleans counts a silo as active for so long after its end.</summary>
    private static readonly TimeSpan LostAfter = TimeSpan.FromSeconds(1.5);

    public int Number => number;

    public string Name { get; } = FormattableString.Invariant($"silo-{number}");

    public string? Zone => zone;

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

    /// <summary>Whether its nodes wait for the version gate.</summary>
    public bool IsJoining { get; set; }

    public bool IsFrozen { get; set; }

    public bool IsDiskStalled { get; set; }

    public bool IsUp => DownSince is null;

    public bool Answers => IsUp && !IsFrozen;

    public bool IsActive(TimeSpan now) => IsUp || now - DownSince < LostAfter;

    public override string ToString() => Name;
}
