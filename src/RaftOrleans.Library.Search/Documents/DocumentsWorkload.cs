namespace RaftOrleans.Library.Search;

/// <summary>Processes read and replace one document, as grains do with their state. Its versions are their ETags. Half of the runs also clear states.</summary>
internal sealed class DocumentsWorkload : ApplicationWorkload
{
    private const string Document = "state";

    public override string Name => "documents";

    public override int Weight => 5;

    public override IReadOnlyList<LibraryBug> Bugs { get; } =
    [
        new("versions-by-index", "an ETag is a log index, which a restored or recreated group uses again", "versions rise", new WithoutFloor()),
        new("collected-without-fence", "a collected state no longer fences an activation that has not seen it", ClearedStatesRun.Fenced, new WithoutFence()),
        new("claims-renewed-blindly", "a process renews the claim on a state that another writer has cleared", ClearedStatesRun.Fenced, new RenewsAll()),
        new("claims-never-renewed", "a collection fences an activation that has only been idle", ClearedStatesRun.IdleWrites, new NeverRenews()),
        .. EngineBugs.OfNodes,
    ];

    public override ApplicationPlan Adapt(ApplicationPlan plan, DeterministicRandom random)
    {
        plan = EnginePlan.AddTo(plan, chance: 0.4);
        if (CatchUpRun.IsOf(plan))
        {
            return CatchUpRun.Adapt(plan);
        }

        // Only nodes with stores write the pieces of a snapshot in the background.
        bool holdsWork = plan.Engines is not null && plan.Seed % 3 == 2;
        return holdsWork ? plan with { Nodes = plan.Nodes with { Moves = SearchMoves.HeldWork } } : plan;
    }

    public override async Task RunAsync(ApplicationWorld world)
    {
        world.Start(static () => new DocumentStore());
        (long Version, int Epoch) highest = default;
        SortedSet<(int Epoch, long Version)> replaced = [];
        await Task.WhenAll(world.Processes.Select(WriteAsync).Append(RunBesideAsync(world)));
        await world.HealedAsync();
        Document last = await new DocumentClient(world.NewClient(world.Processes[0])).FindAsync(Document);
        world.Require(highest.Epoch != world.Epoch || last.Version >= highest.Version, "acknowledged", () => $"version {highest.Version} is lost");

        async Task WriteAsync(SimulatedProcess process)
        {
            DocumentClient documents = new(world.NewClient(process));
            long seen = 0;
            while (world.HasFaults)
            {
                await process.DelayAsync(world.Random.NextTime(TimeSpan.Zero, world.Plan.Nodes.FaultTime / 10));
                try
                {
                    long expected = (await documents.FindAsync(Document)).Version;
                    ((long Version, int Epoch) before, int epoch) = (highest, world.Epoch);
                    DocumentOutcome written = await documents.PutAsync(Document, expected, new byte[8]);
                    if (!written.IsDone || epoch != world.Epoch)
                    {
                        continue;
                    }

                    // A version from a lost history that this process has not seen is covered by its clock alone.
                    long floor = before.Epoch == epoch || !world.Plan.Has(ApplicationFaults.ClockJumps) ? Math.Max(seen, before.Version) : seen;
                    world.Require(written.Version > floor, "versions rise", () => $"a write got version {written.Version} after version {floor}");
                    world.Require(replaced.Add((epoch, expected)), "one writer", () => $"two writes have replaced version {expected}");
                    seen = written.Version;
                    highest = highest.Epoch == epoch && highest.Version > seen ? highest : (seen, epoch);
                }
                catch (Exception failure) when (failure is TimeoutException or OutcomeUnknownException)
                {
                    world.Note("a write has an unknown outcome");
                }
            }
        }
    }

    private static Task RunBesideAsync(ApplicationWorld world) =>
        world.Plan.Seed % 2 == 0 ? new ClearedStatesRun(world).RunAsync()
        : world.Engines is null ? Task.CompletedTask
        : CatchUpRun.IsOf(world.Plan) ? new CatchUpRun(world).RunAsync()
        : new ManyDocumentsRun(world, world.Processes[0], new DocumentClient(world.NewClient(world.Processes[0])), () => world.Epoch)
            .RunAsync(world.Plan.Nodes.FaultTime / 10, () => world.HasFaults);

    private sealed class WithoutFloor : ClientDuties
    {
        public override bool RaisesVersions() => false;
    }

    private sealed class WithoutFence : QuotaDuties
    {
        public override bool FencesAtHorizon() => false;
    }

    private sealed class RenewsAll : QuotaDuties
    {
        public override bool ComparesClaims() => false;
    }

    private sealed class NeverRenews : QuotaDuties
    {
        public override bool RenewsClaims() => false;
    }
}
