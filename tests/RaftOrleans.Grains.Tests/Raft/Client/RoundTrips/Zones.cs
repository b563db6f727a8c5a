using System.Runtime.CompilerServices;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Simulation;

namespace RaftOrleans.Grains.Tests;

/// <summary>What the silo of a caller has of the group.</summary>
public enum CallerSilo { Leader, Follower, WithoutNode }

/// <summary>A simulated group in which only messages and syncs take time, so the duration of a call tells how many it waits for.</summary>
internal sealed class Zones
{
    private static readonly TimeSpan OneWay = TimeSpan.FromMilliseconds(10);

    /// <summary>All syncs of a call together are shorter than one message.</summary>
    private static readonly TimeSpan Sync = TimeSpan.FromMilliseconds(1);

    private readonly SimulatedGroup _group;
    private readonly CallerSilo _silo;
    private bool _isWarm;

    private Zones(SimulatedGroup group, CallerSilo silo)
    {
        (_group, _silo) = (group, silo);
        NodeId home = silo switch
        {
            CallerSilo.Leader => group.Leader!.Id,
            CallerSilo.Follower => group.Nodes.First(node => node != group.Leader).Id,
            _ => NodeId.None,
        };
        Process = new SimulatedProcess(group.World, 1) { Home = home };
    }

    public SimulatedProcess Process { get; }

    public static void Run(int voters, CallerSilo silo, Func<IStateMachine> machine, Func<Zones, Task> script, RaftOptions? options = null)
    {
        // A process without a node has no links, so the world's latency delays its calls. That latency would also delay local calls.
        TimeSpan latency = silo == CallerSilo.WithoutNode ? OneWay : TimeSpan.Zero;
        World world = new(seed: 1, new WorldOptions { LatencyMin = latency, LatencyMax = latency, SyncMin = Sync, SyncMax = Sync });
        SimulatedGroup group = world.CreateGroup(new SimulatedGroupSettings
        {
            Nodes = voters,
            StateMachine = machine,
            Options = options ?? RaftOptions.Default,
        });
        foreach (NodeId from in group.Members)
        {
            foreach (NodeId to in group.Members.Except([from]))
            {
                group.Link(from, to).Faults = new LinkFaults { Delay = OneWay - latency };
            }
        }

        world.RunUntil(TimeSpan.FromSeconds(5));
        new DrivenWorld(world, isClosed: true).Run(() => script(new Zones(group, silo)));
        Assert.Empty(group.Violations);
    }

    public GroupClient Connect(ClientOptions? options = null) =>
        new(_group.Settings.Name, new SimulatedTransport(Process, _group.Settings.Name, () => _group), Process, options ?? new());

    /// <summary>Makes the calls unchecked, so that clients find the leader and open sessions. Then it checks them several times.</summary>
    public async Task RepeatAsync(Func<Task> calls)
    {
        await calls();
        _isWarm = true;

        // The pauses move the calls against the heartbeats, which could hide a missing message.
        foreach (int pause in (int[])[0, 7, 33, 1_013])
        {
            await Process.DelayAsync(TimeSpan.FromMilliseconds(pause));
            await calls();
        }
    }

    /// <summary>Waits until the wall clock is so far into the next second.</summary>
    public Task UntilMillisecondAsync(int millisecond) =>
        Process.DelayAsync(TimeSpan.FromMilliseconds(1_000 + millisecond - Process.Time.GetUtcNow().Millisecond));

    public async Task LetSleepAsync()
    {
        await Process.DelayAsync(TimeSpan.FromSeconds(10));
        Assert.All(_group.Nodes, node => Assert.True(node.Core!.IsAsleep));
    }

    public async Task ExpectAsync(CallCost cost, Func<Task> call, [CallerArgumentExpression(nameof(call))] string name = "")
    {
        TimeSpan start = _group.World.Now;
        await call();
        (long messages, long rest) = Math.DivRem((_group.World.Now - start).Ticks, OneWay.Ticks);
        (double RoundTrips, double Syncs) counted = (messages / 2.0, (double)rest / Sync.Ticks);
        (double RoundTrips, double Syncs) expected = (cost.RoundTripsFrom(_silo), cost.Syncs);
        Assert.True(!_isWarm || counted == expected, $"{name} takes {counted} round trips and syncs instead of {expected}");
    }
}

/// <summary>The round trips of a call from each <see cref="CallerSilo"/>, and the syncs that it waits for one after the other.</summary>
internal sealed record CallCost(int Leader, int Follower, int WithoutNode, int Syncs)
{
    public static CallCost operator +(CallCost first, CallCost then) =>
        new(first.Leader + then.Leader, first.Follower + then.Follower, first.WithoutNode + then.WithoutNode, first.Syncs + then.Syncs);

    public int RoundTripsFrom(CallerSilo silo) => silo switch
    {
        CallerSilo.Leader => Leader,
        CallerSilo.Follower => Follower,
        _ => WithoutNode,
    };
}
