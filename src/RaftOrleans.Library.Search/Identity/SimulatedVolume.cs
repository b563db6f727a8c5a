using System.Text;

namespace RaftOrleans.Library.Search;

/// <summary>The data directory of a simulated silo, which an operator can give to any process.</summary>
/// <remarks>Its disks are with the nodes of the silo that has last run on it, until that silo gets another directory.</remarks>
internal sealed class SimulatedVolume(Guid log)
{
    private readonly List<StoredDisk> _idle = [];
    private KeptCluster? _cluster;

    public Guid Log => log;

    /// <summary>The silo that was last admitted with it.</summary>
    public IdentityRecord Identity { get; set; } = new();

    public KeptSilo? User { get; private set; }

    public IEnumerable<StoredDisk> Disks => _idle.Concat(_cluster?.Groups.SelectMany(group => group.DisksOn(User!)) ?? []);

    /// <summary>The disks of another cluster stay unused, as the notes of disks make sure in a real silo.</summary>
    public void Attach(KeptCluster cluster, KeptSilo silo)
    {
        Detach();
        (_cluster, User) = (cluster, silo);
        foreach (KeptGroup group in cluster.Groups)
        {
            group.Return(silo, _idle.FindAll(disk => disk.Group == group));
            _idle.RemoveAll(disk => disk.Group == group);
        }
    }

    /// <summary>Takes it from its silo, which is down.</summary>
    public void Detach()
    {
        foreach (KeptGroup group in _cluster?.Groups ?? [])
        {
            _idle.AddRange(group.DisksOn(User!));
            group.Restore(User!, []);
        }

        (_cluster, User) = (null, null);
    }

    public SimulatedVolume Copy()
    {
        SimulatedVolume copy = new(log) { Identity = Identity };
        copy._idle.AddRange(Disks);
        return copy;
    }

    public override string ToString() => $"directory {FounderDisk.NameOf(log)}";
}

/// <summary>The disk of a present or former member, as it is at one moment.</summary>
internal sealed record StoredDisk(KeptGroup Group, NodeId Member, PersistentState State)
{
    public bool HasData => State is { LastIndex: > 0 } or { Snapshot: not null };

    /// <summary>The names of the documents in it. Its group must be a document store.</summary>
    public IEnumerable<string> Writes =>
        ((DocumentStore)GroupImage.Of(State).Replay(new DocumentStore()).Machine).Documents.Select(static document => Encoding.UTF8.GetString(document.Key));
}
