using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Contract;

namespace RaftOrleans.Grains.Tests;

/// <summary>A silo whose grains' clock moves only when a test advances it. Tests can block its state machines and its grain storage.</summary>
public sealed class SiloWithManualTime : IAsyncLifetime, IIncomingGrainCallFilter
{
    /// <summary>The name of a state machine that cannot be frozen and has the <see cref="Faults"/>.</summary>
    public const string TallyName = "blocking-tally";

    /// <summary>Options with which a group stays awake, and elects only after many heartbeats.</summary>
    public static readonly RaftOptions Options = new()
    {
        ElectionTimeoutMin = TimeSpan.FromSeconds(10),
        ElectionTimeoutMax = TimeSpan.FromSeconds(20),
        SleepAfter = TimeSpan.FromMinutes(10),
        CompareInterval = TimeSpan.Zero,
        SnapshotTrailing = 0,
    };

    private const string Provider = "blocking";

    private readonly ConcurrentDictionary<string, int> _ticks = new();
    private RaftCluster _cluster = null!;

    /// <summary>The faults of the state machines that are created from now on.</summary>
    public TallyFaults Faults { get; set; } = new();

    /// <summary>Called on the caller's thread before the grain storage reads or writes a record, with "read" or "write" and the record's name.</summary>
    public Action<string, string>? Storing { get; set; }

    /// <summary>Whether a grain call filter rejects the ticks of nodes.</summary>
    public bool RejectsTicks { get; set; }

    internal ManualTime Time { get; } = new();

    public async Task InitializeAsync() => _cluster = await RaftCluster.StartAsync(
        1,
        static options => options.StorageProvider = Provider,
        silo => silo.Services
            .AddSingleton(new StateMachineRegistry().Register(TallyName, () => new Tally(Faults)).Register(TypedMachine.Define<BlockedCount>()))
            .AddSingleton<IIncomingGrainCallFilter>(this)
            .AddKeyedSingleton<TimeProvider>(Clock.Key, Time)
            .AddKeyedSingleton<IGrainStorage>(
                Provider, (services, _) => new WatchedStorage(this, services.GetRequiredKeyedService<IGrainStorage>(RaftGrainsOptions.MemoryProvider))));

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    Task IIncomingGrainCallFilter.Invoke(IIncomingGrainCallContext context)
    {
        if (context.Grain is RaftNodeGrain node && context.InterfaceName.Contains("GrainTimer", StringComparison.Ordinal))
        {
            bool rejects = RejectsTicks;
            _ticks.AddOrUpdate(GrainKeys.Parse(node.GetPrimaryKeyString()).Item1, 1, static (_, ticks) => ticks + 1);
            return rejects ? throw new UnauthorizedAccessException() : context.Invoke();
        }

        return context.Invoke();
    }

    /// <summary>Creates a group, and waits until its nodes run.</summary>
    internal async Task<Group> CreateAsync(RaftOptions options, string machine = StateMachineRegistry.KeyValue)
    {
        Group group = new(this, $"g{Guid.NewGuid():N}");
        await _cluster.Lab.CreateGroupAsync(new GroupSpecification { Name = group.Name, Options = options, StateMachine = machine });
        await group.UntilAsync(static nodes => nodes.All(static node => node.ElectionAt is not null), TimeSpan.Zero);
        return group;
    }

    /// <summary>Calls the grains of three nodes directly, because the lab's waits follow the grains' clock.</summary>
    internal sealed class Group(SiloWithManualTime silo, string name) : IAsyncDisposable
    {
        public string Name => name;

        /// <summary>How many ticks of grain timers Orleans has delivered to the nodes.</summary>
        public int Ticks => silo._ticks.GetValueOrDefault(name);

        public IRaftNodeGrain this[int number] => silo._cluster.Grains.GetNode(name, NodeId.Of(number));

        public Task<NodeStatus[]> StatusAsync() =>
            Task.WhenAll(this[1].GetStatus(), this[2].GetStatus(), this[3].GetStatus()).WaitAsync(TestGroup.Patience);

        /// <summary>Advances the clock by a step, again and again, until the nodes are as wanted.</summary>
        public async Task<NodeStatus[]> UntilAsync(Func<NodeStatus[], bool> condition, TimeSpan step)
        {
            for (Stopwatch waited = Stopwatch.StartNew(); ; await Task.Delay(1))
            {
                silo.Time.Advance(step);
                NodeStatus[] nodes = await StatusAsync();
                if (condition(nodes))
                {
                    return nodes;
                }

                Assert.True(waited.Elapsed < TestGroup.Patience, $"the nodes are still:\n{string.Join<NodeStatus>('\n', nodes)}");
            }
        }

        /// <summary>Makes n1 the leader.</summary>
        public async Task ElectAsync()
        {
            await this[1].Campaign(isForced: true);
            await UntilAsync(static nodes => nodes[0].LastApplied > 0 && nodes.All(static node => node.DurableIndex > 0), TimeSpan.Zero);
        }

        /// <summary>Waits until n1 has sent both followers some heartbeats in its first term.</summary>
        public async Task SeeHeartbeatsAsync()
        {
            NodeStatus[] nodes = await StatusAsync();
            for (int heartbeat = 0; heartbeat < 3; heartbeat++)
            {
                NodeStatus[] before = nodes;
                nodes = await UntilAsync(now => now[1].ElectionAt != before[1].ElectionAt && now[2].ElectionAt != before[2].ElectionAt, Options.HeartbeatInterval / 2);
            }

            Assert.All(nodes, static node => Assert.Equal((1, NodeId.Of(1)), (node.Term, node.Leader)));
        }

        public async ValueTask DisposeAsync() => await silo._cluster.Lab.DeleteGroupAsync(name);
    }

    private sealed class WatchedStorage(SiloWithManualTime silo, IGrainStorage inner) : IGrainStorage
    {
        public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
        {
            silo.Storing?.Invoke("read", stateName);
            return inner.ReadStateAsync(stateName, grainId, grainState);
        }

        public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
        {
            silo.Storing?.Invoke("write", stateName);
            return inner.WriteStateAsync(stateName, grainId, grainState);
        }

        public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) => inner.ClearStateAsync(stateName, grainId, grainState);
    }
}

[CollectionDefinition(nameof(SiloWithManualTime))]
public sealed class SiloWithManualTimeDefinition : ICollectionFixture<SiloWithManualTime>;
