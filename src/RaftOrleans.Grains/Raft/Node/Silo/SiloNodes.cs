using System.Collections.Concurrent;

namespace RaftOrleans.Grains;

/// <summary>The nodes on this silo, and the names of the active silos.</summary>
internal sealed class SiloNodes(ISiloStatusOracle silos)
{
    public const int Many = SiloLoad.FewestNodes;

    private readonly ConcurrentDictionary<string, NodeServer> _nodes = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, NodeServer> _oneOfGroup = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _withoutMachine = new(StringComparer.Ordinal);
    private volatile NamedSilos _named = new([], []);
    private long _lastStamp;

    /// <summary>Counting a concurrent dictionary takes all of its locks.</summary>
    private int _count;

    public int Count => Volatile.Read(ref _count);

    /// <summary>Whether there are so many that further ones report no events until a user reads them.</summary>
    public bool AreMany => Count >= Many;

    public bool HaveBeenMany { get; private set; }

    public bool IsStopping => silos.CurrentStatus.IsTerminating();

    /// <summary>The names of the active silos, in order. Starting a group asks for them dozens of times.</summary>
    public IReadOnlyList<string> ActiveSilos
    {
        get
        {
            (SiloAddress[] active, NamedSilos known) = (silos.GetActiveSilos(), _named);
            bool isCurrent = known.Addresses == active && known.Names.Length == active.Length;
            return (isCurrent ? known : _named = new NamedSilos(active, NamesOf(active))).Names;
        }
    }

    public IEnumerable<NodeServer> All => _nodes.Select(static node => node.Value);

    /// <summary>The groups of which a node of this silo leads.</summary>
    public IReadOnlyList<string> LedGroups => [.. All.Where(static node => node.IsLeader).Select(static node => node.Group).Distinct()];

    public void Add(NodeServer node)
    {
        if (Interlocked.Increment(ref _count) >= Many)
        {
            HaveBeenMany = true;
        }

        _nodes[node.Key] = node;
        _oneOfGroup.TryAdd(node.Group, node);
    }

    /// <summary>A node that runs speaks for its group. The grain of a node that has moved away may be activated here for a moment.</summary>
    public void Prefer(NodeServer node)
    {
        if (node.IsOn)
        {
            _oneOfGroup[node.Group] = node;
        }
    }

    public void Remove(NodeServer node)
    {
        Interlocked.Decrement(ref _count);
        _nodes.TryRemove(KeyValuePair.Create(node.Key, node));
        if (!_oneOfGroup.TryRemove(KeyValuePair.Create(node.Group, node)))
        {
            return;
        }

        // A silo that was alone has several nodes of each group, and keeps one of them.
        NodeServer? other = Enumerable.Range(1, node.Peers.Shape?.Nodes ?? GroupSpecification.MaxNodes)
            .Select(number => Find(GrainKeys.Of(node.Group, NodeId.Of(number))))
            .OfType<NodeServer>()
            .MaxBy(static one => one.IsOn);
        if (other is not null && _oneOfGroup.TryAdd(node.Group, other) && Find(other.Key) != other)
        {
            _oneOfGroup.TryRemove(KeyValuePair.Create(node.Group, other));
        }
    }

    /// <summary>Whether a node of this silo knows that the silo of another node of its group is silent.</summary>
    public bool IsAbsent(string group, NodeId node) => _oneOfGroup.TryGetValue(group, out NodeServer? local) && local.Peers.Misses(node);

    /// <returns>Whether this is the first node of its group to miss the state machine.</returns>
    public bool NoteMissingMachine(string group) => _withoutMachine.TryAdd(group, true);

    /// <summary>See <see cref="Greeting.Stamp"/>.</summary>
    public long NextStamp() => Interlocked.Increment(ref _lastStamp);

    public NodeServer? FindAny(string group) => _oneOfGroup.GetValueOrDefault(group);

    public NodeServer? Find(string key) => _nodes.GetValueOrDefault(key);

    public NodeServer? Find(string group, NodeId node) => _oneOfGroup.GetValueOrDefault(group)?.Peers.FindLocal(node);

    /// <inheritdoc cref="ISiloPost.FindNodes" path="/returns"/>
    public HostedNodes? FindAll(string group)
    {
        if (FindAny(group)?.Peers.Shape is not { } shape)
        {
            return null;
        }

        int[] numbers = [.. Enumerable.Range(1, shape.Nodes).Where(number => Find(GrainKeys.Of(group, NodeId.Of(number))) is not null)];
        return new HostedNodes(numbers, shape.Nodes, shape.MaxCommandBytes, [.. shape.Vacant]);
    }

    /// <summary>The link to the silo of a node, if a node of this silo is its peer and knows where it runs.</summary>
    public SiloLink? FindLink(string group, NodeId node) => _oneOfGroup.GetValueOrDefault(group)?.Peers.FindLink(node);

    public (int All, int Asleep) CountLeaders() => All.Where(static node => node.IsLeader)
        .Aggregate((All: 0, Asleep: 0), static (count, node) => (count.All + 1, count.Asleep + (node.Peers.IsAsleep ? 1 : 0)));

    /// <summary>Whether a silo of this name is active.</summary>
    public bool IsThere(string name) => ActiveSilos.Contains(name);

    private string[] NamesOf(SiloAddress[] active) =>
        [.. active.Select(silo => silos.TryGetSiloName(silo, out string? name) ? name : null).OfType<string>().Order(StringComparer.Ordinal)];

    private sealed record NamedSilos(SiloAddress[] Addresses, string[] Names);
}
