namespace RaftOrleans.Library.Search;

/// <summary>Callers send numbered commands to a typed group, ask it and watch it.</summary>
/// <remarks>Of eight seeds, one is a <see cref="RefactoringRun"/> instead, and one a <see cref="HandlerRun"/>.</remarks>
internal sealed class CommandsWorkload : ApplicationWorkload
{
    private const int HandlerSeed = 3, RefactoringSeed = 7;

    public override string Name => "commands";

    public override IReadOnlyList<LibraryBug> Bugs { get; } =
    [
        new("session-by-index", "a session is named by its log index, which a restored or recreated group uses again", "own answer", new WithoutKeys()),
        new("repeats-in-new-session", "a command with an unknown outcome is sent again in the next session", "applied once", new ChangesSession()),
        new("watch-waits-for-index", "a watch waits for a higher index after its group was restored or recreated", "watch", new IgnoresNewHistory()),
        .. RefactoringRun.Bugs,
        .. HandlerRun.Bugs,
    ];

    /// <summary>In every fourth seed, the ledger counts as a large state. Others compare a replay first, as in an application.</summary>
    public override ApplicationPlan Adapt(ApplicationPlan plan, DeterministicRandom random) => (plan.Seed % 8) switch
    {
        RefactoringSeed => RefactoringRun.Adapt(plan, random),
        HandlerSeed => HandlerRun.Adapt(plan, random),
        2 or 6 => plan with { Nodes = plan.Nodes.WithStandby() },
        _ => plan with { Nodes = plan.Nodes with { Options = plan.Nodes.Options with { StopWhenCopiesDiffer = true } } },
    };

    public override Task RunAsync(ApplicationWorld world) => (world.Plan.Seed % 8) switch
    {
        RefactoringSeed => new RefactoringRun(world).RunAsync(),
        HandlerSeed => new HandlerRun(world).RunAsync(),
        _ => new Run(world).RunAsync(),
    };

    /// <summary>Remembers which commands it has applied.</summary>
    internal sealed class Ledger : IApply<Book, Receipt>, IAnswer<CountBooked, int>, IAnswer<ListBooked, int[]>
    {
        public List<int> Booked { get; set; } = [];

        public Receipt Apply(Book command, long index)
        {
            Booked.Add(command.Number);
            return new Receipt(command.Number, Booked.Count);
        }

        public int Answer(CountBooked query) => Booked.Count;

        public int[] Answer(ListBooked query) => [.. Booked];
    }

    internal sealed record Book(int Number) : ICommand<Receipt>;

    /// <param name="Place">How many commands the ledger has with this one.</param>
    internal sealed record Receipt(int Number, int Place);

    internal sealed record CountBooked : IQuery<int>;

    internal sealed record ListBooked : IQuery<int[]>;

    private sealed class Run(ApplicationWorld world)
    {
        private const int Burst = 40;

        /// <summary>The place of each command that was acknowledged in the present history.</summary>
        private readonly SortedDictionary<int, int> _acknowledged = [];
        private readonly List<int> _notApplied = [];
        private int _epoch;
        private int _lastNumber;

        /// <summary>The highest count that any caller was told in the present history.</summary>
        private int _known;

        public async Task RunAsync()
        {
            world.Start(static () => new TypedMachine<Ledger>());
            TimeSpan timeout = world.Random.Chance(0.5) ? TimeSpan.FromSeconds(30) : TimeSpan.FromMilliseconds(200 + world.Random.NextInt32(2_000));
            GroupClient[] clients = [.. world.Processes.Select(process => world.NewClient(process, new ClientOptions { Timeout = timeout }))];
            TypedGroup<Ledger>[] groups = [.. clients.Select(static client => new TypedGroup<Ledger>(client))];
            TypedGroup<Ledger> patient = new(world.NewClient(world.Processes[0]));
            int watched = -1;
            world.Spawn(async () =>
            {
                await foreach (int count in patient.WatchAsync(new CountBooked()))
                {
                    watched = count;
                }
            });
            await Task.WhenAll(Enumerable.Range(0, 2 * groups.Length).Select(caller => CallAsync(world.Processes[caller / 2], clients[caller / 2], groups[caller / 2])));
            await world.HealedAsync();

            // Once the group has answered a patient caller, its leader is stable.
            await patient.SendAsync(new Book(0));
            Check(await patient.AskAsync(new ListBooked()));
            for (TimeSpan end = world.Now + TimeSpan.FromSeconds(15); watched != await patient.AskAsync(new CountBooked());)
            {
                world.Require(world.Now < end, "watch", () => $"the watch stays at {watched}, which is not the present answer");
                await world.DelayAsync(TimeSpan.FromMilliseconds(200));
            }
        }

        private async Task CallAsync(SimulatedProcess process, GroupClient client, TypedGroup<Ledger> group)
        {
            while (world.HasFaults)
            {
                await process.DelayAsync(world.Random.NextTime(TimeSpan.Zero, world.Plan.Nodes.FaultTime / 6));
                if (world.Random.Chance(0.04))
                {
                    // The session ends under the calls of the other caller, as it would by expiring.
                    await client.CloseAsync();
                }

                int calls = world.Plan.Has(ApplicationFaults.Bursts) && world.Random.Chance(0.05) ? Burst : 1;
                await (world.Random.Chance(0.3) ? AskAsync(group) : Task.WhenAll(Enumerable.Range(0, calls).Select(_ => SendAsync(group, ++_lastNumber))));
            }
        }

        private async Task SendAsync(TypedGroup<Ledger> group, int number)
        {
            (int epoch, int before) = (FollowEpoch(), _known);
            try
            {
                Receipt receipt = await group.SendAsync(new Book(number));
                world.Require(receipt.Number == number, "own answer", () => $"command {number} got the answer to command {receipt.Number}");
                if (FollowEpoch() == epoch)
                {
                    world.Require(receipt.Place > before, "order", () => $"command {number} got place {receipt.Place} after a caller had seen {before}");
                    (_acknowledged[number], _known) = (receipt.Place, Math.Max(_known, receipt.Place));
                }
            }
            catch (TimeoutException late) when (late.IsNotApplied)
            {
                _notApplied.Add(number);
            }
            catch (Exception failure) when (failure is TimeoutException or OutcomeUnknownException)
            {
                world.Note($"command {number} has an unknown outcome");
            }
        }

        private async Task AskAsync(TypedGroup<Ledger> group)
        {
            (int epoch, int before) = (FollowEpoch(), _known);
            try
            {
                int count = await group.AskAsync(new CountBooked());
                if (FollowEpoch() == epoch)
                {
                    world.Require(count >= before, "order", () => $"a query counted {count} commands after a caller had seen {before}");
                    _known = Math.Max(_known, count);
                }
            }
            catch (TimeoutException)
            {
                world.Note("a query has timed out");
            }
        }

        private int FollowEpoch()
        {
            if (_epoch != world.Epoch)
            {
                (_epoch, _known) = (world.Epoch, 0);
                _acknowledged.Clear();
            }

            return _epoch;
        }

        private void Check(int[] booked)
        {
            FollowEpoch();
            foreach (IGrouping<int, int> twice in booked.GroupBy(static number => number).Where(static same => same.Count() > 1))
            {
                world.Fail("applied once", $"command {twice.Key} was applied {twice.Count()} times");
            }

            foreach ((int number, int place) in _acknowledged)
            {
                world.Require(booked.ElementAtOrDefault(place - 1) == number, "acknowledged", () => $"command {number} was acknowledged at place {place}, and is not there");
            }

            foreach (int number in _notApplied.Intersect(booked))
            {
                world.Fail("true reason", $"command {number} was applied, and its caller was told that it was not");
            }
        }
    }

    private sealed class WithoutKeys : ClientDuties
    {
        public override bool UsesKeys() => false;
    }

    private sealed class ChangesSession : ClientDuties
    {
        public override bool StaysInSession() => false;
    }

    private sealed class IgnoresNewHistory : ClientDuties
    {
        public override bool FollowsNewHistory() => false;
    }
}
