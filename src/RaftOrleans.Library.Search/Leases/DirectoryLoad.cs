namespace RaftOrleans.Library.Search;

/// <summary>
/// A healthy cluster with the default lease. Slow or stalled disks and a burst of activations must cost no silo its lease. On a slow network
/// the leases must come back and stay. Afterwards a killed silo must be replaced in about the configured time,
/// and an election must end no activation.
/// </summary>
internal sealed class DirectoryLoad(ApplicationWorld world)
{
    public const string ReplacedInTime = "replaced in time";

    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(1.5);

    private readonly SimulatedCluster _cluster = new(world, Lease);
    private readonly DeterministicRandom _random = world.Random;

    private SimulatedGroup Group => world.Group!;

    /// <summary>The directory's own election timeouts, or long ones for a network on which a read takes longer than the lease.</summary>
    public static ApplicationPlan Adapt(ApplicationPlan plan, DeterministicRandom random)
    {
        TimeSpan timeout = TimeSpan.FromMilliseconds(random.Chance(0.7) ? 250 : 4_000);
        RaftOptions options = new() { ElectionTimeoutMin = timeout, ElectionTimeoutMax = timeout * 2, HeartbeatInterval = timeout / 5 };
        return plan with
        {
            Faults = ApplicationFaults.None,
            Processes = 2 + random.NextInt32(2),
            Nodes = plan.Nodes with { Nodes = 3, Faults = FaultKinds.None, FaultTime = TimeSpan.Zero, Options = options },
        };
    }

    public async Task RunAsync()
    {
        await world.HealedAsync();
        List<SimulatedSilo> silos = [.. world.Processes.Select(process => _cluster.Start(process, process.Number))];
        await AllAnswerAsync("first");
        await LoadAsync(silos[0]);
        await SlowNetworkAsync();
        await ReplaceAsync(silos[0], silos[1]);
        await ElectAsync();
    }

    private async Task LoadAsync(SimulatedSilo busy)
    {
        TimeSpan sync = TimeSpan.FromMilliseconds(Math.Pow(2_000, _random.NextDouble()));
        TimeSpan stall = _random.Chance(0.3) ? _random.NextTime(TimeSpan.FromMilliseconds(1), Lease * 3) : TimeSpan.Zero;
        TimeSpan delay = _random.NextTime(TimeSpan.Zero, TimeSpan.FromMilliseconds(80));
        int burst = _random.Chance(0.01) ? 10_000 : _random.Chance(0.2) ? 3_000 : _random.NextInt32(100);
        DelayLinks(delay);
        foreach (SimulatedNode node in Group.Nodes)
        {
            node.DelayDisk(sync);
            if (stall > TimeSpan.Zero)
            {
                node.StallDisk(stall);
            }
        }

        long term = Term();
        Task calls = Task.WhenAll(Enumerable.Range(0, burst).Select(number => busy.CallAsync($"cold {number}", TimeSpan.Zero)));
        for (TimeSpan end = world.Now + stall + (Lease * 2); world.Now < end || !calls.IsCompleted;)
        {
            await world.DelayAsync(Lease / 5);
            world.Require(_cluster.FirstLoss is null || Term() != term, DirectoryWorkload.HasLease, () =>
                $"{_cluster.FirstLoss}; {burst} activations, syncs of {sync.TotalMilliseconds:0} ms, a stall of {stall.TotalMilliseconds:0} ms, links of {delay.TotalMilliseconds:0} ms");
        }

        await calls;
    }

    /// <summary>A round trip takes up to four fifths of the shortest election timeout, and the disks stay slow.</summary>
    private async Task SlowNetworkAsync()
    {
        TimeSpan delay = _random.NextTime(TimeSpan.Zero, world.Plan.Nodes.Options.ElectionTimeoutMin * 0.4);
        DelayLinks(delay);
        await world.DelayAsync(delay * 30);
        await AllAnswerAsync("slow");
        (int losses, long term) = (_cluster.Losses, Term());
        await world.DelayAsync(Lease + (delay * 8));
        world.Require(_cluster.Losses == losses || Term() != term, DirectoryWorkload.HasLease, () => $"leases keep ending with links of {delay.TotalMilliseconds:0} ms");
    }

    private async Task ReplaceAsync(SimulatedSilo lost, SimulatedSilo other)
    {
        DelayLinks(TimeSpan.Zero);
        foreach (SimulatedNode node in Group.Nodes)
        {
            node.DelayDisk(TimeSpan.Zero);
        }

        // The lease is back at its configured length after a few quick answers.
        await AllAnswerAsync("fast");
        await world.DelayAsync(Lease * 2);
        await DirectoryWorkload.UntilAnsweredAsync(_cluster, [lost], "moved");
        (TimeSpan killed, long term) = (world.Now, Term());
        lost.Process.Kill();
        await world.DelayAsync(_random.NextTime(TimeSpan.Zero, Lease));
        _cluster.DeclareDead(lost);
        await DirectoryWorkload.UntilAnsweredAsync(_cluster, [other], "moved");
        TimeSpan took = world.Now - killed;
        world.Require(took < Lease * 1.75 || Term() != term, ReplacedInTime, () => $"the grain of a killed silo answered after {took.TotalSeconds:0.##} s");
    }

    private async Task ElectAsync()
    {
        await AllAnswerAsync("before");
        int losses = _cluster.Losses;
        Group.Leader?.Crash();
        await AllAnswerAsync("after");
        world.Require(_cluster.Losses == losses, DirectoryWorkload.HasLease, () => "the crash of the leader has cost a silo its lease");
    }

    private async Task AllAnswerAsync(string grain)
    {
        foreach (SimulatedSilo silo in _cluster.Running)
        {
            await DirectoryWorkload.UntilAnsweredAsync(_cluster, [silo], $"{grain} on {silo.Self}");
        }
    }

    /// <summary>Changes with each election, and when the leader steps down.</summary>
    private long Term() => Group.Leader?.Core?.Term ?? -1;

    private void DelayLinks(TimeSpan delay)
    {
        foreach (SimulatedNode from in Group.Nodes)
        {
            foreach (SimulatedNode to in Group.Nodes.Where(to => to != from))
            {
                Group.Link(from.Id, to.Id).Faults = new LinkFaults { Delay = delay };
            }
        }
    }
}
