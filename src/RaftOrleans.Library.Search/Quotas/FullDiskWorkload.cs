namespace RaftOrleans.Library.Search;

/// <summary>Callers write large commands while one follower's disk is full. The leader must not keep sending it what it cannot store.</summary>
internal sealed class FullDiskWorkload : ApplicationWorkload
{
    private const long MaxBytesPerSecond = 512 << 10;

    /// <summary>A silo starts a node again this long after its disk has failed.</summary>
    private static readonly TimeSpan RestartAfter = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan Watched = TimeSpan.FromSeconds(10);

    public override string Name => "full-disk";

    public override int Weight => 1;

    public override IReadOnlyList<LibraryBug> Bugs { get; } =
    [
        new("floods-followers", "a leader repeats its entries at every heartbeat to a follower that cannot write", "no flood", new FloodsFollowers()),
    ];

    public override ApplicationPlan Adapt(ApplicationPlan plan, DeterministicRandom random) => OverloadWorkload.Calm(plan);

    public override async Task RunAsync(ApplicationWorld world)
    {
        world.Start(static () => new OverloadWorkload.Sink());
        await world.HealedAsync();
        GroupClient client = world.NewClient(world.Processes[0]);
        await client.SendAsync(new byte[1], CancellationToken.None);
        SimulatedGroup group = world.Group!;
        SimulatedNode full = group.Nodes.First(node => node != group.Leader);
        full.SetDiskTrouble(new DiskTrouble(IsFull: true));

        // In place of the injector's handler, which restarts a node at once.
        group.ProcessStopped = (_, _) => world.World.After(RestartAfter, full.Start);
        byte[] command = new byte[10_000 + world.Random.NextInt32(50_000)];
        await Task.WhenAll(Enumerable.Range(0, 10 + world.Random.NextInt32(30)).Select(_ => client.SendAsync(command, CancellationToken.None)));
        await world.DelayAsync(Watched / 2);

        long sent = 0;
        group.Stepped = (_, output) => sent += output.Messages.Where(message => message.To == full.Id).Sum(MessageCodec.EstimateSize);
        await world.DelayAsync(Watched);
        world.Require(sent <= MaxBytesPerSecond * Watched.TotalSeconds, "no flood", () => $"{full.Id} cannot write and was sent {sent} bytes in {Watched.TotalSeconds} s");

        full.SetDiskTrouble(DiskTrouble.None);
        for (TimeSpan end = world.Now + (Watched * 2); full.Core?.LastApplied != group.CommittedIndex; await world.DelayAsync(RestartAfter))
        {
            world.Require(world.Now < end, "progress", () => $"{full.Id} has room again and does not catch up");
        }
    }
}
