namespace RaftOrleans.Library.Search;

/// <summary>Silos are upgraded and rolled back among the passing faults of <see cref="RepairWorkload"/>, while clients write and silos come and go.</summary>
internal sealed class UpgradeWorkload : ApplicationWorkload
{
    private static readonly TimeSpan MaxQuietTime = TimeSpan.FromMilliseconds(600);

    public override string Name => "upgrade";

    public override int Weight => 3;

    public override IReadOnlyList<LibraryBug> Bugs { get; } =
    [
        new("silent-silo-ignored", "the version rises although a silo does not answer", SimulatedVersions.KnownFormats, new IgnoresSilentSilo()),
        new("join-leaves-mark", "a silo joins without rewriting the mark of the cluster", SimulatedVersions.WayBack, new LeavesMark()),
        new("old-program-admitted", "a silo joins although its program is too old", SimulatedVersions.KnownFormats, new AdmitsOldProgram()),
        new("older-silo-ignored", "a starting silo raises the version beside an older one", SimulatedVersions.KnownFormats, new IgnoresOlderSilo()),
        new("version-used-early", "a silo uses the version of its program before it is active", SimulatedVersions.KnownFormats, new UsesOwnVersion()),
    ];

    public override ApplicationPlan Adapt(ApplicationPlan plan, DeterministicRandom random)
    {
        plan = new RepairWorkload().Adapt(plan, random);
        return plan with { Nodes = plan.Nodes with { FaultTime = plan.Nodes.FaultTime / 2 } };
    }

    public override async Task RunAsync(ApplicationWorld world)
    {
        KeptCluster cluster = new(world);
        TimeSpan upgradeAfter = world.Random.Chance(0.25) ? TimeSpan.Zero : world.Random.NextTime(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(3));
        SimulatedVersions versions = new(cluster, SimulatedVersions.First, upgradeAfter);

        // This operator restarts silos at any time, so no moment is safe for an older copy of a disk.
        RepairFaults faults = new(cluster, new RepairChecks(cluster), zones: 0) { RestoresOlderCopies = false };
        await RepairWorkload.FoundAsync(cluster, faults, maxGroups: world.Random.Chance(0.8) ? 1 : 2);
        cluster.Calls.Lateness = world.Random.Chance(0.5) ? 0.3 * world.Random.NextDouble() : 0;
        Task healed = faults.RunAsync();
        Task upgraded = new UpgradeOperator(cluster, versions).RunAsync(healed);
        world.Spawn(() => SendAsync(world, versions));
        world.Spawn(async () =>
        {
            while (true)
            {
                faults.Surveyed(await cluster.SurveyAsync());
                await world.DelayAsync(world.Random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(3)));
            }
        });
        await Task.WhenAll([healed, upgraded, .. cluster.Groups.Select(group => RepairWorkload.WriteAsync(world, group, upgraded))]);
    }

    /// <summary>Each silo sends and writes the newest formats that its gate allows.</summary>
    private static async Task SendAsync(ApplicationWorld world, SimulatedVersions versions)
    {
        while (true)
        {
            await world.DelayAsync(world.Random.NextTime(TimeSpan.Zero, MaxQuietTime));
            foreach (SimulatedGate process in versions.Admitted.Where(static process => process.Silo.Answers))
            {
                versions.Use(process, process.Gate.Active);
            }
        }
    }

    private sealed class IgnoresSilentSilo : GateRules
    {
        public override bool WaitsForSilentSilos => false;
    }

    private sealed class IgnoresOlderSilo : GateRules
    {
        public override bool YieldsToOlderSilos => false;
    }

    private sealed class LeavesMark : GateRules
    {
        public override bool RewritesMark => false;
    }

    private sealed class AdmitsOldProgram : GateRules
    {
        public override bool IsTooOld(VersionRange program, int version) => false;
    }

    private sealed class UsesOwnVersion : GateRules
    {
        public override int VersionToUse(VersionRange program, int active) => program.Max;
    }
}
