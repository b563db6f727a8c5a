namespace RaftOrleans.Library.Search;

/// <summary>One process of a silo. It gathers the facts for the library's <see cref="IdentityJudge"/>, and runs its application once it is admitted.</summary>
/// <param name="home">The cluster that its application belongs to; null if that is not simulated.</param>
internal sealed class SimulatedStart(DataCenter center, KeptCluster? home, JoinSettings settings, string name, string address, SimulatedVolume directory)
{
    /// <summary>A tenth of the times of a real silo.</summary>
    private static readonly TimeSpan KeepAlivePeriod = TimeSpan.FromSeconds(0.5), EndsAfter = 3 * KeepAlivePeriod, EndsWithOpenPortAfter = 5 * EndsAfter;

    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(200);

    private readonly ApplicationWorld _run = center.Run;
    private readonly Dictionary<SimulatedStart, (TimeSpan SilentSince, SiloSigns Signs)> _seen = [];

    public SharedData Shared => settings.Shared;

    public SimulatedVolume Directory => directory;

    /// <summary>The silo whose nodes it runs; null for a process that the operator has started beside the clusters.</summary>
    public KeptSilo? Silo { get; init; }

    /// <summary>Whether it can ask the former seats of its directory for their logs.</summary>
    public bool ReachesFormerSeats { get; init; }

    public bool IsAdmitted { get; private set; }

    public bool HasEnded { get; private set; }

    public bool Answers => !HasEnded && Silo is not { IsFrozen: true };

    private IdentityRecord Own { get; } =
        new() { Service = settings.Service, ClusterId = settings.ClusterId, Silo = name, Address = address, Log = directory.Log, Places = [settings.Shared.Place] };

    public void End() => HasEnded = true;

    /// <returns>The refusal; null if the silo is admitted, or has ended first.</returns>
    public async Task<string?> JoinAsync()
    {
        await _run.DelayAsync(_run.Random.NextTime(TimeSpan.Zero, TimeSpan.FromMilliseconds(50)));
        for (; !HasEnded; await _run.DelayAsync(LookAgainAfter))
        {
            IdentityVerdict verdict = IdentityJudge.Judge(GatherFacts(), _run.Duties(IdentityRules.Correct));
            if (verdict.Refusal is { } refusal)
            {
                _run.Note($"{this} is refused: {refusal}");
                End();
                return refusal;
            }

            if (verdict.Wait is null)
            {
                Enter();
                break;
            }
        }

        return null;
    }

    public override string ToString() => $"{name} at {address} with {directory}, {settings}";

    private IdentityFacts GatherFacts() => new(Own, directory.Identity)
    {
        Directory = $"{directory}",
        HasDisks = directory.Disks.Any(),
        IsBoundToCluster = true,
        AllowsFounding = settings.AllowsFounding,
        LacksSeat = Silo is not { Number: <= 3 },
        OriginalAt = ReachesFormerSeats ? Shared.Listed.Find(other => other.Answers && other.Own.Log == Own.Log)?.Own.Address : null,
        Shared = Shared.Record,
        NameOfLog = Shared.Logs.FindLast(one => one.Log == Own.Log).Name,
        LogOfName = Shared.Logs.FindLast(one => one.Name == name).Log,
        Listed = [.. Shared.Listed.Select(other => new ListedSilo(other.Own.Silo!, other.Own.Address!, other.Own.ClusterId!, IsActive: true) { Signs = Watch(other) })],
    };

    /// <summary>A silo writes its keep-alives into its own list, and not into a copy of it.</summary>
    private SiloSigns Watch(SimulatedStart other)
    {
        (TimeSpan since, SiloSigns signs) = _seen.GetValueOrDefault(other, (_run.Now, default));
        bool writes = other.Answers && other.Shared == Shared && _run.Now - since >= KeepAlivePeriod;
        since = writes ? _run.Now : since;
        signs = new SiloSigns(
            IsOpen: !other.HasEnded,
            HasWritten: signs.HasWritten || writes,
            HasEnded: signs.HasEnded || other.Own.Address == address || _run.Now - since >= (other.HasEnded ? EndsAfter : EndsWithOpenPortAfter));
        _seen[other] = (since, signs);
        return signs;
    }

    private void Enter()
    {
        _run.Note($"{this} is admitted");
        bool isFirst = Shared.Record.Cluster == Guid.Empty;
        Shared.Record = directory.Identity = Own with { Cluster = isFirst ? center.NewId() : Shared.Record.Cluster };
        Shared.Listed.RemoveAll(other => _seen[other].Signs.HasEnded);
        Shared.Listed.Add(this);
        Shared.Logs.Add((name, directory.Log));
        IsAdmitted = true;
        center.Checks.Started(this);
        _run.Spawn(() => RunApplicationAsync(isFirst));
    }

    private async Task RunApplicationAsync(bool isFirst)
    {
        if (isFirst && Shared.Cluster is null)
        {
            Shared.Cluster = new KeptCluster(_run) { KeepsSpread = false };
            Shared.Cluster.AddSilo(zone: null);
            await center.CreateGroupsAsync(Shared.Cluster);
        }

        for (; !HasEnded; await _run.DelayAsync(_run.Random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(Silo is null ? 1 : 12))))
        {
            // Orleans sends calls to all silos of the list, also to those that a copy has taken over from its original.
            if ((Shared.Listed.Find(other => !other.HasEnded && other.Shared != Shared)?.Shared ?? Shared).Cluster is { Groups: [_, ..] groups })
            {
                await center.WriteAsync(groups[_run.Random.NextInt32(groups.Count)], home, $"{this}");
            }
        }
    }
}
