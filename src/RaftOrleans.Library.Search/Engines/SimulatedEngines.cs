namespace RaftOrleans.Library.Search;

/// <summary>The part of a plan for runs whose silos can keep documents in stores. The limits are so small that short runs reach them.</summary>
/// <param name="LogBytes">See <see cref="IStateHome.LogBytes"/>.</param>
/// <param name="Share">How likely a process chooses the engine instead of the memory.</param>
internal sealed record EnginePlan(long LogBytes, double Share, TimeSpan SweepInterval)
{
    /// <summary>Whether a store of a group without silos is damaged.</summary>
    public bool HasDamage { get; init; }

    /// <summary>Gives some of the plans stores. It has random numbers of its own, so the others stay as they are.</summary>
    /// <param name="scale">How many times as large as usual the documents are.</param>
    public static ApplicationPlan AddTo(ApplicationPlan plan, double chance, int scale = 1)
    {
        DeterministicRandom random = new(DeterministicRandom.Derive((ulong)plan.Seed, (ulong)RandomPurpose.Engines));
        if (!random.Chance(chance))
        {
            return plan;
        }

        SearchPlan nodes = plan.Nodes;
        EnginePlan engines = new(
            scale * Pick(150, 400, 400, 1_500),
            Pick(5, 5, 8, 10) / 10.0,
            TimeSpan.FromMilliseconds(Pick(100, 300, 1_000)))
        {
            HasDamage = random.Chance(0.4) && nodes.Nodes >= 3,
        };
        RaftOptions options = nodes.Options with
        {
            SnapshotChunkBytes = scale * Pick(16, 16, 100),
            CompareInterval = random.Chance(0.5) ? 16 * nodes.Options.HeartbeatInterval : nodes.Options.CompareInterval,
        };

        // The damaged store must be the only disk that the group loses.
        return plan with
        {
            Engines = engines,
            Faults = engines.HasDamage ? plan.Faults & ~ApplicationFaults.LostHistory : plan.Faults,
            Nodes = nodes with { Options = options, Faults = engines.HasDamage ? nodes.Faults & ~ApplicationPlan.ChangesMembers : nodes.Faults },
        };

        int Pick(params ReadOnlySpan<int> choices) => choices[random.NextInt32(choices.Length)];
    }
}

/// <summary>All directories with stores in one run, and their faults.</summary>
internal sealed class SimulatedEngines(ApplicationWorld run, EnginePlan plan)
{
    /// <summary>A silo starts a node again so long after its store has failed.</summary>
    public static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(100);

    private readonly List<SimulatedStores> _directories = [];

    public EnginePlan Plan => plan;

    public DeterministicRandom Random { get; } = run.World.RandomFor(RandomPurpose.Engines);

    /// <summary>Whether a node with a damaged store has not been replaced yet.</summary>
    public bool HasDamage => Disks.Any(static disk => disk.HasDamage);

    private IEnumerable<EngineDisk> Disks => _directories.SelectMany(static directory => directory.Disks);

    public SimulatedStores NewDirectory()
    {
        _directories.Add(new SimulatedStores(run, plan, run.World.RandomFor(RandomPurpose.Engines, _directories.Count + 1)));
        return _directories[^1];
    }

    /// <summary>Draws a fault that passes.</summary>
    /// <returns>Its name, and what switches it on or off.</returns>
    public (string Name, Action<SimulatedStores, bool> Set) DrawFault()
    {
        (TimeSpan slowness, int steps) = (Random.NextTime(TimeSpan.Zero, TimeSpan.FromMilliseconds(Random.Chance(0.5) ? 10 : 100)), Random.NextInt32(6));
        return Random.NextInt32(5) switch
        {
            0 => ("full stores of", static (directory, isOn) => directory.Engine.IsFull = isOn),
            1 => ("slow stores of", (directory, isOn) => directory.Slowness = isOn ? slowness : TimeSpan.Zero),
            2 => ("quick restart of", static (directory, isOn) => (isOn ? directory : null)?.Restart()),
            _ => ("crash in the engine of", (directory, isOn) => directory.Engine.StepsLeft = isOn ? steps : null),
        };
    }

    /// <summary>Ends all faults that pass.</summary>
    public void Heal() =>
        _directories.ForEach(static directory => (directory.Engine.IsFull, directory.Engine.StepsLeft, directory.Slowness) = (false, null, TimeSpan.Zero));

    /// <summary>Makes the store of one node useless.</summary>
    /// <returns>False if no node has one.</returns>
    public bool TryHarm()
    {
        EngineDisk[] disks = [.. _directories.Where(static directory => directory.IsRunning).SelectMany(static directory => directory.Disks)
            .Where(static disk => disk is { IsSetAside: false, Store: not null })];
        (disks.Length > 0 ? disks[Random.NextInt32(disks.Length)] : null)?.Harm(Random);
        return disks.Length > 0;
    }

    /// <summary>The run is over.</summary>
    public void Finish() => _directories.FindAll(static directory => directory.IsRunning).ForEach(static directory => directory.RequireSwept());
}
