using System.Collections.Concurrent;
using System.Collections.Immutable;

namespace RaftOrleans.Grains;

/// <summary>The nodes on this silo, and which of their peers cannot be reached because the silo where they are at home is not there.</summary>
/// <param name="silos">The silos of the cluster.</param>
internal sealed class SiloNodes(ISiloStatusOracle silos, TimeProvider? time = null)
{
    /// <summary>A node may move to another silo, and this silo is not informed.</summary>
    private static readonly TimeSpan TryAgainAfter = TimeSpan.FromSeconds(5);

    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private readonly ConcurrentDictionary<string, RaftNodeGrain> _nodes = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, RaftNodeGrain> _oneOfGroup = new(StringComparer.Ordinal);
    private ImmutableDictionary<string, (string Home, long Since)> _away = ImmutableDictionary<string, (string, long)>.Empty;
    private long _lastStamp;

    public int Count => _nodes.Count;

    public IEnumerable<RaftNodeGrain> All => _nodes.Select(static node => node.Value);

    /// <summary>The groups of which a node of this silo leads.</summary>
    public IReadOnlyList<string> LedGroups => [.. All.Where(static node => node.IsLeader).Select(static node => node.Group).Distinct()];

    public void Add(RaftNodeGrain node) => _nodes[node.GetPrimaryKeyString()] = _oneOfGroup[node.Group] = node;

    public void Remove(RaftNodeGrain node)
    {
        _nodes.TryRemove(KeyValuePair.Create(node.GetPrimaryKeyString(), node));
        _oneOfGroup.TryRemove(KeyValuePair.Create(node.Group, node));
    }

    /// <summary>Whether a node of this silo knows that the silo of another node of its group is silent.</summary>
    public bool IsAbsent(string group, NodeId node) => _oneOfGroup.TryGetValue(group, out RaftNodeGrain? local) && local.Misses(node);

    /// <summary>See <see cref="Greeting.Stamp"/>.</summary>
    public long NextStamp() => Interlocked.Increment(ref _lastStamp);

    public RaftNodeGrain? Find(string key) => _nodes.GetValueOrDefault(key);

    public RaftNodeGrain? Find(string group, NodeId node) => _oneOfGroup.GetValueOrDefault(group)?.FindLocal(node);

    public (int All, int Asleep) CountLeaders() => All.Where(static node => node.IsLeader)
        .Aggregate((All: 0, Asleep: 0), static (count, node) => (count.All + 1, count.Asleep + (node.IsAsleep ? 1 : 0)));

    /// <param name="home">The silo where it is at home, which is not there.</param>
    public void IsAway(string group, NodeId node, string home)
    {
        (string Home, long Since) absence = (home, _time.GetTimestamp());
        ImmutableInterlocked.AddOrUpdate(ref _away, GrainKeys.Of(group, node), absence, (_, _) => absence);
    }

    /// <summary>Whether a message to a node is useless. Orleans would try to place it several times, and log each failure.</summary>
    public bool IsKnownToBeAway(string group, NodeId node)
    {
        // Asked for every message.
        if (_away.IsEmpty || !_away.TryGetValue(GrainKeys.Of(group, node), out (string Home, long Since) absence))
        {
            return false;
        }

        if (_time.GetElapsedTime(absence.Since) < TryAgainAfter && !IsThere(absence.Home))
        {
            return true;
        }

        ImmutableInterlocked.TryRemove(ref _away, GrainKeys.Of(group, node), out _);
        return false;
    }

    /// <summary>Whether a silo of this name is active.</summary>
    public bool IsThere(string name) => silos.GetActiveSilos().Any(silo => silos.TryGetSiloName(silo, out string? found) && found == name);
}
