namespace RaftOrleans.Library.Search;

/// <summary>
/// Silos activate grains through the library's directory. Most runs kill, freeze and cut off silos, and declare living ones dead. The others
/// have a healthy cluster under load; see <see cref="DirectoryLoad"/>.
/// </summary>
internal sealed class DirectoryWorkload : ApplicationWorkload
{
    public const string OneActivation = "one activation";

    /// <summary>A healthy silo keeps its lease, and a lost one comes back.</summary>
    public const string HasLease = "has lease";

    private static readonly string[] Grains = ["a", "b", "c"];

    public override string Name => "directory";

    public override int Weight => 3;

    public override IReadOnlyList<LibraryBug> Bugs { get; } =
    [
        new("renewal-queues", "the renewals of a silo's lease queue behind its registrations", HasLease, new SharesClient()),
        new("renewal-given-up", "a renewal is given up after a fifth of the lease", HasLease, new GivesUp()),
        new("lease-not-awaited", "silos replace the activations of a dead silo before its lease is over", OneActivation, new DoesNotWait()),
        new("lease-never-longer", "a silo keeps the configured lease although the group answers more slowly", HasLease, new IgnoresLatency()),
        new("election-ends-lease", "silos end their activations when the election of the directory's leader outlasts their lease", HasLease, new NeverPauses()),
    ];

    public override ApplicationPlan Adapt(ApplicationPlan plan, DeterministicRandom random)
    {
        if (random.Chance(0.25))
        {
            return DirectoryLoad.Adapt(plan, random);
        }

        // While nodes fail, silos often have no lease that could be wrong.
        SearchPlan nodes = random.Chance(0.5) ? plan.Nodes : plan.Nodes.WithFaults(FaultKinds.None);
        return plan with { Processes = plan.Processes + 1, Nodes = nodes with { FaultTime = nodes.FaultTime * 2 } };
    }

    public override async Task RunAsync(ApplicationWorld world)
    {
        world.Start(static () => new DocumentStore());
        if (world.Plan.Nodes.FaultTime == TimeSpan.Zero)
        {
            await new DirectoryLoad(world).RunAsync();
            return;
        }

        DeterministicRandom random = world.Random;
        SimulatedCluster cluster = new(world, TimeSpan.FromMilliseconds(500 + random.NextInt32(1_000)))
        {
            NewsTime = TimeSpan.FromMilliseconds(Math.Pow(500, random.NextDouble())),
        };
        foreach (SimulatedProcess process in world.Processes)
        {
            Use(cluster, cluster.Start(process, process.Number));
        }

        while (world.HasFaults)
        {
            await world.DelayAsync(random.NextTime(TimeSpan.Zero, world.Plan.Nodes.FaultTime / 2));
            if (world.HasFaults && cluster.Running is { Count: > 0 } running)
            {
                Strike(cluster, running[random.NextInt32(running.Count)]);
            }
        }

        await world.HealedAsync();
        await world.DelayAsync(cluster.Lease * 3);
        foreach (SimulatedSilo silo in cluster.Running.Where(cluster.IsDeclaredDead))
        {
            Restart(cluster, silo);
        }

        // Restarts that were planned before are done by now.
        await world.DelayAsync(cluster.Lease);
        foreach (SimulatedSilo silo in cluster.Running)
        {
            await UntilAnsweredAsync(cluster, [silo], $"new on {silo.Self}");
        }

        foreach (string grain in Grains)
        {
            await UntilAnsweredAsync(cluster, cluster.Running, grain);
        }
    }

    /// <summary>Calls a grain on some silos until one answers.</summary>
    public static async Task UntilAnsweredAsync(SimulatedCluster cluster, List<SimulatedSilo> silos, string grain)
    {
        ApplicationWorld world = cluster.World;
        bool isAnswered = false;
        world.World.After(TimeSpan.FromMinutes(2), () => world.Require(isAnswered, HasLease, () => $"grain '{grain}' has not answered for 2 minutes"));
        for (int turn = 0; !await silos[turn % silos.Count].CallAsync(grain, TimeSpan.Zero); turn++)
        {
            await world.DelayAsync(cluster.Lease / 10);
        }

        isAnswered = true;
    }

    /// <summary>Calls the shared grains on a silo as long as it runs.</summary>
    private static void Use(SimulatedCluster cluster, SimulatedSilo silo) => cluster.World.Spawn(async () =>
    {
        (ApplicationWorld world, DeterministicRandom random) = (cluster.World, silo.Process.Random);
        while (world.Violation is null)
        {
            await silo.Process.DelayAsync(random.NextTime(TimeSpan.Zero, cluster.Lease / 5));
            string grain = Grains[random.NextInt32(Grains.Length)];
            world.Spawn(() => world.HasFaults && random.Chance(0.03) ? silo.CollectAsync(grain) : silo.CallAsync(grain, random.NextTime(TimeSpan.Zero, cluster.Lease / 3)));
            for (int cold = world.HasFaults && world.Plan.Has(ApplicationFaults.Bursts) && random.Chance(0.005) ? random.NextInt32(300) : 0; cold > 0; cold--)
            {
                world.Spawn(() => silo.CallAsync($"cold {random.NextInt32(10_000)}", TimeSpan.Zero));
            }
        }
    });

    private static void Strike(SimulatedCluster cluster, SimulatedSilo silo)
    {
        (ApplicationWorld world, SimulatedProcess process, DeterministicRandom random) = (cluster.World, silo.Process, cluster.World.Random);
        TimeSpan time = random.NextTime(TimeSpan.Zero, cluster.Lease * 2.5);
        switch (random.NextInt32(4))
        {
            case 0:
                world.Note($"silo {silo.Self} is killed");
                process.Kill();
                world.World.After(time, () => Restart(cluster, silo));
                break;
            case 1:
                world.Note($"silo {silo.Self} is frozen");
                process.Freeze();
                world.World.After(time, process.Thaw);
                break;
            case 2:
                world.Note($"silo {silo.Self} is cut off");
                process.Loss = 1;
                world.World.After(time, () => process.Loss = 0);
                break;
            default:
                cluster.DeclareDead(silo);
                break;
        }

        if (random.Chance(0.5))
        {
            world.World.After(time * Math.Pow(random.NextDouble(), 3), () => cluster.DeclareDead(silo));
        }
    }

    /// <summary>Starts another process at the silo's address, or at a new one, which knows nothing of the old process.</summary>
    private static void Restart(SimulatedCluster cluster, SimulatedSilo silo)
    {
        silo.Process.Kill();
        cluster.DeclareDead(silo);
        SimulatedProcess process = cluster.World.NewProcess();
        Use(cluster, cluster.Start(process, cluster.World.Random.Chance(0.5) ? silo.Address : process.Number));
    }

    private sealed class SharesClient : LeaseDuties
    {
        public override bool HasOwnClient() => false;
    }

    private sealed class NeverPauses : LeaseDuties
    {
        public override bool PausesForElections() => false;
    }

    private sealed class GivesUp : LeaseDuties
    {
        public override bool KeepsWaiting() => false;
    }

    private sealed class DoesNotWait : LeaseDuties
    {
        public override bool WaitsForLease() => false;
    }

    private sealed class IgnoresLatency : LeaseDuties
    {
        public override bool FollowsLatency() => false;
    }
}
