namespace RaftOrleans.Library.Search;

/// <summary>All workloads of the search over applications.</summary>
internal static class ApplicationCatalog
{
    public static IReadOnlyList<ApplicationWorkload> All { get; } =
    [
        new CommandsWorkload(),
        new DirectoryWorkload(),
        new DocumentsWorkload(),
        new OverloadWorkload(),
        new FullDiskWorkload(),
        new FoundingWorkload(),
        new LocksWorkload(),
        new RepairWorkload(),
        new QuotaWorkload(),
        new UpgradeWorkload(),
        new BackupWorkload(),
        new MixedWorkload(),
        new CallsWorkload(),
    ];

    /// <param name="workload">The workload, or null to draw one.</param>
    public static ApplicationPlan Draw(long seed, ApplicationWorkload? workload = null)
    {
        DeterministicRandom random = new(DeterministicRandom.Derive((ulong)seed, (ulong)RandomPurpose.Application));
        int lot = random.NextInt32(All.Sum(static one => one.Weight));
        workload ??= All.First(one => (lot -= one.Weight) < 0);

        // Each kind is in half of the runs, but most runs keep their history, in which more can be checked.
        ApplicationFaults faults = (ApplicationFaults)random.NextInt32((int)ApplicationFaults.All + 1);
        faults &= random.Chance(0.5) ? ApplicationFaults.All : ~ApplicationFaults.LostHistory;
        SearchPlan nodes = SearchPlan.Draw(seed);
        FaultKinds kinds = (nodes.Faults | (random.Chance(0.5) ? FaultKinds.Sleep : FaultKinds.None))
            & ~((faults & ApplicationFaults.LostHistory) == ApplicationFaults.None ? FaultKinds.None : ApplicationPlan.ChangesMembers);
        nodes = (nodes with { HasStuckDisk = false }).WithFaults(kinds);

        // Heartbeats that are a millisecond apart would fill a narrow link by themselves, which breaks Raft's timing requirement.
        faults &= random.Chance(0.3) && nodes.Options.HeartbeatInterval >= TimeSpan.FromMilliseconds(10)
            ? ApplicationFaults.All
            : ~ApplicationFaults.NarrowLinks;
        ApplicationPlan plan = workload.Adapt(new ApplicationPlan(workload, nodes, faults, 1 + random.NextInt32(3)), random);

        // The commands of most workloads are small, so the links and their windows are too.
        return plan.Has(ApplicationFaults.NarrowLinks) && plan.Nodes.World.NarrowLinks is null
            ? plan.WithLinks(new NarrowLinks(100_000 + random.NextInt32(400_000), Unit: 256))
            : plan;
    }
}
