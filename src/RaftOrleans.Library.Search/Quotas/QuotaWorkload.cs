namespace RaftOrleans.Library.Search;

/// <summary>Callers fill and empty a typed group or a store of documents, while silos with different memory set its quota.</summary>
internal sealed class QuotaWorkload : ApplicationWorkload
{
    private const int MaxValueBytes = 8 << 10;

    public override string Name => "quotas";

    public override int Weight => 2;

    public override IReadOnlyList<LibraryBug> Bugs { get; } =
    [
        new("quota-not-in-snapshot", "a node that starts from a snapshot has no quota, and applies what the others reject", "same decisions", new ForgetsQuota()),
        new("full-for-good", "a full typed state rejects every command, those that shrink it too", "deleting continues", new NeverTries()),
    ];

    /// <summary>Nothing here is promised across a lost history, and values of kilobytes would only wait in narrow links.</summary>
    public override ApplicationPlan Adapt(ApplicationPlan plan, DeterministicRandom random)
    {
        SearchPlan nodes = plan.Seed % 4 == 2 ? plan.Nodes.WithStandby() : plan.Nodes;
        plan = plan with
        {
            Faults = plan.Faults & ~(ApplicationFaults.LostHistory | ApplicationFaults.NarrowLinks),
            Nodes = nodes with { Options = nodes.Options with { SnapshotChunkBytes = Math.Max(nodes.Options.SnapshotChunkBytes, 2 * MaxValueBytes) } },
        };
        return IsTyped(plan) ? plan : EnginePlan.AddTo(plan, chance: 0.5, scale: 50);
    }

    public override Task RunAsync(ApplicationWorld world) => new Run(world, IsTyped(world.Plan)).RunAsync();

    private static bool IsTyped(ApplicationPlan plan) => plan.Seed % 3 != 0;

    internal sealed class Shelf : IApply<Store, bool>, IAnswer<ListKeys, int[]>
    {
        public SortedDictionary<int, string> Values { get; init; } = [];

        public bool Apply(Store command, long index) => command.Value is null ? Values.Remove(command.Key) : Values.TryAdd(command.Key, command.Value);

        public int[] Answer(ListKeys query) => [.. Values.Keys];
    }

    /// <summary>One type adds and removes, so the type does not tell what a command does.</summary>
    internal sealed record Store(int Key, string? Value) : ICommand<bool>;

    internal sealed record ListKeys : IQuery<int[]>;

    private sealed class Run(ApplicationWorld world, bool isTyped)
    {
        private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(300);

        private readonly List<int> _stored = [];
        private readonly List<int> _rejected = [];

        /// <summary>A fingerprint of the state after the entry with each index.</summary>
        private readonly SortedDictionary<long, long> _contents = [];

        /// <summary>The setting of the silo of each node, by its number modulo three; null for the default.</summary>
        private readonly long?[] _settings = new long?[3];
        private readonly long _budget = (QuotaPolicy.MinBytes + world.Random.NextInt32(30_000)) * QuotaPolicy.WeightOf(default, isTyped);
        private int _lastKey;

        public async Task RunAsync()
        {
            world.Start(() => isTyped ? new TypedMachine<Shelf>(new SizeGauge { CountsAllocations = false }) { Duties = world.Duties(QuotaDuties.Standard) } : new DocumentStore());
            world.Group!.Stepped += Compare;
            ChangeSettings();
            foreach (SimulatedProcess process in world.Processes)
            {
                world.Spawn(() => TendAsync(process));
            }

            await Task.WhenAll(world.Processes.SelectMany(process => Enumerable.Repeat(new Caller(world.NewClient(process), isTyped), 2).Select(caller => CallAsync(process, caller))));
            await world.HealedAsync();
            await CheckAsync(new Caller(world.NewClient(world.Processes[0]), isTyped));
        }

        private static IHasQuota MachineOf(RaftNode node) => (IHasQuota)((node.StateMachine as TimedMachine)?.Inner ?? node.StateMachine);

        private void ChangeSettings() => _settings[world.Random.NextInt32(3)] = world.Random.Chance(0.2) ? null : 10_000 + world.Random.NextInt32(30_000);

        private void Compare(RaftNode node, NodeOutput output)
        {
            if (output.Applied.Count == 0 || node.IsStateLent)
            {
                return;
            }

            long content = MachineOf(node) is TypedMachine<Shelf> typed ? typed.State.Values.Keys.Sum() : MachineOf(node).Use.Bytes;
            world.Require(
                _contents.TryAdd(node.LastApplied, content) || _contents[node.LastApplied] == content,
                "same decisions",
                () => $"{node.Id} has other keys after entry {node.LastApplied} than another node");
        }

        /// <summary>The processes share the work of the silos.</summary>
        private async Task TendAsync(SimulatedProcess process)
        {
            QuotaTender tender = new(world.NewClient(process, new ClientOptions { Timeout = TimeSpan.FromSeconds(4) }));
            while (true)
            {
                foreach (SimulatedNode node in world.Group!.Nodes.Where(node => world.Processes[node.Id.Number % world.Plan.Processes] == process).ToList())
                {
                    if (Look(node) is var (policy, group))
                    {
                        await tender.TendAsync(policy, group, CancellationToken.None);
                    }
                }

                await process.DelayAsync(Period);
            }
        }

        private (QuotaPolicy Policy, LocalGroup Group)? Look(SimulatedNode node)
        {
            // A silo tends a removed node until the group's control drops it, which faults may delay.
            if (node.Core is not { } core || (!world.HasFaults && RemovedNodeStopper.FindRemoved(world.Group!).Contains(core.Id)))
            {
                return null;
            }

            StateUse use = MachineOf(core).Use;
            LocalGroup group = new([core.Id], isTyped, use, _settings[core.Id.Number % 3])
            {
                IsAsleep = core.IsAsleep,
                IsReplaying = !core.HasCaughtUp,
                Members = core.Membership,
            };
            return (new QuotaPolicy(_budget, use.Bytes * group.Weight), group);
        }

        private async Task CallAsync(SimulatedProcess process, Caller caller)
        {
            while (world.HasFaults)
            {
                await process.DelayAsync(world.Random.NextTime(TimeSpan.Zero, world.Plan.Nodes.FaultTime / 20));
                if (world.Random.Chance(0.05))
                {
                    ChangeSettings();
                }

                try
                {
                    await (_stored.Count > 0 && world.Random.Chance(0.25) ? RemoveAsync(caller, _stored[0]) : AddAsync(caller, world.Random.NextInt32(MaxValueBytes)));
                }
                catch (Exception failure) when (failure is TimeoutException or OutcomeUnknownException)
                {
                    world.Note("a change has an unknown outcome");
                }
            }
        }

        /// <returns>Whether it was stored.</returns>
        private async Task<bool> AddAsync(Caller caller, int bytes)
        {
            int key = ++_lastKey;
            try
            {
                await caller.StoreAsync(key, bytes);
                _stored.Add(key);
                return true;
            }
            catch (RaftQuotaExceededException)
            {
                _rejected.Add(key);
                return false;
            }
        }

        private async Task RemoveAsync(Caller caller, int key)
        {
            _stored.Remove(key);
            try
            {
                await caller.StoreAsync(key, bytes: null);
            }
            catch (RaftQuotaExceededException full)
            {
                world.Fail("deleting continues", full.Message);
            }
        }

        private async Task CheckAsync(Caller caller)
        {
            int[] keys = await caller.ListAsync();
            world.Require(!_stored.Except(keys).Any(), "acknowledged", () => $"key {_stored.Except(keys).First()} is lost");
            world.Require(!_rejected.Intersect(keys).Any(), "true reason", () => $"key {_rejected.Intersect(keys).First()} was rejected, and is there");

            // The lowest setting must prevail, whichever silo has set the last quota.
            (_settings[0], _settings[1], _settings[2]) = (30_000, 40_000, 50_000);
            for (TimeSpan end = world.Now + TimeSpan.FromSeconds(60); !HasSettled(); await world.DelayAsync(Period))
            {
                world.Require(world.Now < end, "lowest quota", static () => "the silos do not settle on the lowest of their settings");
            }

            foreach (int key in keys)
            {
                await RemoveAsync(caller, key);
            }

            long bytes = 0;
            for (; await AddAsync(caller, MaxValueBytes); bytes += MaxValueBytes)
            {
                world.Require(bytes < 50_000 * 17 / 16, "quota holds", () => $"a state of {bytes} bytes still grows");
            }

            world.Require(bytes > 0, "room again", static () => "a state that was emptied rejects a value");
        }

        private bool HasSettled()
        {
            LocalGroup[] groups = [.. world.Group!.Nodes.Select(Look).Where(static seen => seen is not null).Select(static seen => seen!.Value.Group)];
            return groups.Length > 0 && Array.TrueForAll(groups, group => group.Use.Quota?.Bytes == groups.Min(static one => one.Setting));
        }
    }

    private sealed class Caller(GroupClient client, bool isTyped)
    {
        private readonly TypedGroup<Shelf> _shelf = new(client);
        private readonly DocumentClient _documents = new(client);

        /// <param name="bytes">Null to remove the key.</param>
        public Task StoreAsync(int key, int? bytes) => (isTyped, bytes) switch
        {
            (true, _) => _shelf.SendAsync(new Store(key, bytes is { } length ? new string('x', length) : null)),
            (false, { } length) => _documents.PutAsync(FormattableString.Invariant($"{key}"), DocumentCommand.AnyVersion, new byte[length]),
            _ => _documents.DeleteAsync(FormattableString.Invariant($"{key}"), DocumentCommand.AnyVersion),
        };

        public async Task<int[]> ListAsync()
        {
            List<int> keys = isTyped ? [.. await _shelf.AskAsync(new ListKeys())] : [];
            await foreach (Document document in isTyped ? AsyncEnumerable.Empty<Document>() : _documents.ListAsync())
            {
                keys.Add(int.Parse(document.Name, System.Globalization.CultureInfo.InvariantCulture));
            }

            return [.. keys];
        }
    }

    private sealed class ForgetsQuota : QuotaDuties
    {
        public override bool KeepsQuotaInSnapshots() => false;
    }

    private sealed class NeverTries : QuotaDuties
    {
        public override bool TriesCommands() => false;
    }
}
