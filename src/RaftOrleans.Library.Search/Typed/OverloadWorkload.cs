namespace RaftOrleans.Library.Search;

/// <summary>
/// First few and then many callers write to a healthy group with slow disks or a narrow network. More callers must not lower the rate, start an
/// election, or add entries. In the end the leader crashes, and another one must be elected on the same disks.
/// </summary>
internal sealed class OverloadWorkload : ApplicationWorkload
{
    public const double MinShareOfRate = 0.8;
    public const double MaxEntriesPerCommand = 1.05;

    private static readonly TimeSpan MaxElectionTime = TimeSpan.FromSeconds(90);

    public override string Name => "overload";

    /// <summary>A run sends many times as many commands as one of the other workloads.</summary>
    public override int Weight => 1;

    public override IReadOnlyList<LibraryBug> Bugs { get; } =
    [
        new("late-answer-dropped", "the client drops a slow attempt and sends the command again as a new entry", "overload", new DropsSlowAttempts()),
        new("calls-unlimited", "the client sends all calls at once, however many wait", "overload", new SendsAllAtOnce()),
        new("heartbeats-behind-data", "a link sends all data at once, and heartbeats wait behind it", "overload", new FillsLinks()),
        new("election-outruns-disks", "candidates give up before slow disks have stored the votes", "overload", new IgnoresSlowVotes()),
    ];

    public override ApplicationPlan Adapt(ApplicationPlan plan, DeterministicRandom random)
    {
        plan = Calm(plan);
        return random.Chance(0.3) ? plan.WithLinks(new NarrowLinks(500_000 + random.NextInt32(2_500_000))) : plan;
    }

    /// <summary>The defaults of an application, and no fault.</summary>
    public static ApplicationPlan Calm(ApplicationPlan plan) => plan with
    {
        Faults = ApplicationFaults.None,
        Nodes = plan.Nodes with
        {
            Nodes = 3,
            Faults = FaultKinds.None,
            FaultTime = TimeSpan.Zero,
            Options = LibraryDefaults.Options,
            World = plan.Nodes.World with { NarrowLinks = null },
        },
    };

    public override Task RunAsync(ApplicationWorld world)
    {
        DeterministicRandom random = world.Random;
        bool isNarrow = world.Plan.Has(ApplicationFaults.NarrowLinks);
        return RunAsync(
            world,
            TimeSpan.FromMilliseconds(Math.Pow(1_500, random.NextDouble())),
            isNarrow ? 100_000 : 20,
            [1 + random.NextInt32(8), isNarrow ? 24 << random.NextInt32(6) : random.Chance(0.01) ? 20_000 : 32 << random.NextInt32(7)]);
    }

    /// <param name="callers">The numbers of callers, in rising order.</param>
    /// <returns>The commands per second for each number of callers.</returns>
    public static async Task<double[]> RunAsync(ApplicationWorld world, TimeSpan sync, int commandBytes, int[] callers)
    {
        world.Start(static () => new Sink());
        await world.HealedAsync();
        GroupClient[] clients = [.. world.Processes.Select(process => world.NewClient(process))];
        await Task.WhenAll(clients.Select(static client => client.SendAsync(new byte[1], CancellationToken.None)));
        SimulatedGroup group = world.Group!;
        long bytesPerSecond = world.World.Options.NarrowLinks?.BytesPerSecond ?? 0;
        foreach (SimulatedNode node in group.Nodes)
        {
            node.DelayDisk(sync);
        }

        (long term, long entries) = (group.Leader!.Core!.Term, group.Leader.Core.Log.LastIndex);
        string load = $"with syncs of {sync.TotalMilliseconds:0} ms and {bytesPerSecond} bytes/s";
        byte[] command = new byte[commandBytes];
        List<double> rates = [];
        int answered = 0;
        int failed = 0;
        TimeSpan lastAnswer = default;
        foreach (int count in callers)
        {
            (TimeSpan begun, int before) = (world.Now, answered);
            await Task.WhenAll(Enumerable.Range(0, count).Select(caller => CallAsync(clients[caller % clients.Length], count < 100 ? 4 : 1)));
            rates.Add(answered == before ? 0 : (answered - before) / (lastAnswer - begun).TotalSeconds);
            Require(rates[^1] >= MinShareOfRate * rates.Max() && rates[^1] > 0, $"{count} callers got {rates[^1]:0.#} commands/s, and fewer got {rates.Max():0.#}");
        }

        long added = group.Nodes.Max(static node => node.Core!.Log.LastIndex) - entries;
        Require(failed == 0 || bytesPerSecond > 0, $"{failed} calls have timed out");
        Require(group.Nodes.All(node => node.Core!.Term == term), "an election has started");
        Require(added <= MaxEntriesPerCommand * (answered + failed), $"{answered + failed} commands took {added} entries");

        // Slow disks also delay an election, but must not prevent it.
        group.Leader?.Crash();
        (int earlier, TimeSpan crashed) = (answered, world.Now);
        while (answered == earlier && world.Violation is null)
        {
            Require(world.Now - crashed < MaxElectionTime, "no leader was elected after a crash");
            await CallAsync(clients[0], 1);
        }

        return [.. rates];

        void Require(bool holds, string what) => world.Require(holds, "overload", () => $"{what} {load}");

        async Task CallAsync(GroupClient client, int commands)
        {
            for (int i = 0; i < commands; i++)
            {
                try
                {
                    await client.SendAsync(command, CancellationToken.None);
                    (answered, lastAnswer) = (answered + 1, world.Now);
                }
                catch (TimeoutException)
                {
                    failed++;
                }
                catch (OutcomeUnknownException unknown)
                {
                    Require(false, unknown.Message);
                }
            }
        }
    }

    /// <summary>A state machine without a state.</summary>
    internal sealed class Sink : IWatchedMachine
    {
        public ReadOnlyMemory<byte> Apply(long index, ReadOnlyMemory<byte> command) => default;

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public string Describe(ReadOnlyMemory<byte> command) => $"{command.Length} bytes";

        public void WriteSnapshot(Stream output) => output.WriteByte(0);

        public void ReadSnapshot(Stream input) => input.ReadByte();
    }

    private sealed class DropsSlowAttempts : ClientDuties
    {
        public override bool KeepsWaiting() => false;

        /// <summary>A leader recognizes repetitions only in sessions with a key.</summary>
        public override bool UsesKeys() => false;
    }

    private sealed class IgnoresSlowVotes : SafetyRules
    {
        internal override bool WaitsForSlowVotes() => false;
    }

    private sealed class SendsAllAtOnce : ClientDuties
    {
        public override bool LimitsCalls() => false;
    }
}
