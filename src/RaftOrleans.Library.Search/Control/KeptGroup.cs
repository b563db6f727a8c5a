using RaftOrleans.Storage;

namespace RaftOrleans.Library.Search;

/// <summary>A group of a <see cref="KeptCluster"/>: its control, its nodes, and the checks of what the control stores.</summary>
internal sealed class KeptGroup
{
    private readonly KeptCluster _cluster;
    private readonly ApplicationWorld _run;
    private readonly List<KeptNode> _nodes = [];

    /// <summary>The disks of former members. The checks read the content, and silos the files if there are any.</summary>
    private readonly List<(FormerMember Former, PersistentState Disk, EngineDisk? Files)> _earlier = [];

    /// <summary>The earliest first. A restore begins another, and the one before lasts until all its nodes have heard of that.</summary>
    private readonly List<GroupHistory> _histories = [];

    private readonly Dictionary<NodeId, long> _lives = [];

    public KeptGroup(KeptCluster cluster, string name)
    {
        (_cluster, _run, Name) = (cluster, cluster.Run, name);
        Control = SimulatedControl.Of(cluster, this);
        Control.Written = Follow;
    }

    public string Name { get; }

    public KeptCluster Cluster => _cluster;

    public SimulatedGrain<GroupRecord, GroupControl> Control { get; }

    public GroupRecord Stored => Control.Stored;

    /// <summary>The history that clients reach.</summary>
    public GroupHistory History => _histories[0];

    public SimulatedGroup Group => History.Group;

    /// <summary>Whether it has only members that a restore has given it.</summary>
    public bool IsRenewed => Stored.Restore is not null && _histories.Count == 1;

    /// <summary>The member whose copy differs from the others; null in a run whose state machines have no such flaw.</summary>
    public NodeId? Flawed { get; set; }

    /// <summary>Called when a node has stopped for its copy.</summary>
    public Action<KeptNode>? Differed { get; set; }

    /// <summary>Called when its control has stored a new replacement.</summary>
    public Action<Replacement>? Replacing { get; set; }

    /// <summary>Called when a silo has deleted or overwritten the disk of a former member.</summary>
    public Action<StoredDisk>? Deleted { get; set; }

    /// <summary>The member whose state machine the world is creating.</summary>
    public NodeId Starting { get; set; }

    public KeptNode Node(NodeId node) => _nodes[node.Number - 1];

    /// <summary>The silo of a node; null if its number is vacant.</summary>
    public KeptSilo? HomeOf(NodeId node) => Node(node).Home;

    public bool HasMajorityOn(Func<KeptSilo, bool> counts) =>
        GroupMembers.IsMajority(History.Committed, History.Committed.All.Where(member => HomeOf(member) is { } home && counts(home)));

    /// <summary>The life that the disk of a member says.</summary>
    public long LifeOf(NodeId member) => _lives.GetValueOrDefault(member);

    /// <returns>Null if a restore has ended it.</returns>
    public GroupHistory? FindHistory(long identity) => _histories.Find(history => history.Identity == identity);

    /// <summary>Makes the nodes and links follow the state of their silos.</summary>
    public void Apply()
    {
        _nodes.ForEach(static node => node.Apply());
        while (_histories.Count > 1 && !_nodes.Exists(node => node.History == History && node.IsConfigured))
        {
            _run.Note($"group '{Name}' has no old members any more");
            _run.World.RemoveGroup(Group);
            _histories.RemoveAt(0);
        }

        foreach (SimulatedLink link in _histories.SelectMany(static history => history.Group.Links))
        {
            link.Faults = _cluster.Noise;
            (HomeOf(link.From) is { } from && HomeOf(link.To) is { } to && _cluster.IsCut(from, to) ? (Action)link.Cut : link.Restore)();
        }
    }

    /// <summary>What a copy of a silo's files holds of this group.</summary>
    public List<(NodeId Node, PersistentState State)> CopyOf(KeptSilo silo) =>
        [.. NodesOn(silo).Where(static node => !node.IsDiskLost).Select(static node => (node.Server.Id, node.Server.Durable))];

    /// <summary>Gives a silo that is down other files. A node that they do not have has lost its disk.</summary>
    public void Restore(KeptSilo silo, List<(NodeId Node, PersistentState State)> copy)
    {
        _earlier.FindAll(one => one.Former.Silo == silo.Name).ForEach(static one => one.Files?.Delete());
        _earlier.RemoveAll(one => one.Former.Silo == silo.Name);
        foreach (KeptNode node in NodesOn(silo))
        {
            node.Restore(copy.Find(one => one.Node == node.Server.Id).State);
        }
    }

    /// <summary>All disks that a silo has of this group, with those that are set aside.</summary>
    public IEnumerable<StoredDisk> DisksOn(KeptSilo silo) => CopyOf(silo).Select(one => new StoredDisk(this, one.Node, one.State))
        .Concat(_earlier.Where(one => one.Former.Silo == silo.Name).Select(one => new StoredDisk(this, one.Former.Node, one.Disk)));

    /// <summary>Gives a silo the disks back that were taken from it. Their members may have been replaced meanwhile.</summary>
    public void Return(KeptSilo silo, IEnumerable<StoredDisk> disks)
    {
        foreach (StoredDisk disk in disks.OrderBy(static disk => disk.Member.Incarnation))
        {
            if (Node(disk.Member) is var node && node.Home == silo && node.Server.Id == disk.Member)
            {
                node.RegainDisk();
            }
            else if (disk.HasData)
            {
                SetAside(new FormerMember(disk.Member, silo.Name), disk.State);
            }
        }
    }

    public IEnumerable<NodeReport> ReportsOf(KeptSilo silo) =>
        NodesOn(silo).Where(static node => node.IsConfigured)
            .Select(node => NodeReport.Of(Name, node.Activation!.Status, peer => HomeOf(peer)?.Name) with
            {
                Machine = Stored.Group?.StateMachine,
                GroupSize = Stored.Homes.Count,
            });

    /// <summary>Keeps the disk of a member that gives way, in the places that the files of a silo have.</summary>
    /// <remarks>A disk that loses its place is out of reach for the cluster, so it counts as deleted.</remarks>
    public void SetAside(FormerMember former, PersistentState disk, EngineDisk? files = null)
    {
        int[] taken = [.. _earlier.Index().Where(one => IsOfNode(one.Item.Former, former)).Select(static one => one.Index)];
        int place = _run.Duties(StorageDuties.Standard).PlaceAmong(
            [.. Enumerable.Range(0, FormerDisks.MaxPerNode).Select(place => place < taken.Length ? _earlier[taken[place]].Former.Node.Incarnation : (int?)null)]);
        _earlier.Add((former, disk, files));
        files?.IsSetAside = true;
        if (place < taken.Length)
        {
            Delete(_earlier[taken[place]]);
        }
    }

    /// <summary>The disk of a present or former member on a silo; empty if there is none.</summary>
    public PersistentState DiskOf(NodeId member, KeptSilo silo) => CopyOf(silo).Find(one => one.Node == member).State
        ?? _earlier.Find(one => one.Former == new FormerMember(member, silo.Name)).Disk ?? PersistentState.Empty;

    /// <summary>The same as the silo reads it, with the documents from its own store.</summary>
    public PersistentState ReadDisk(NodeId member, KeptSilo silo) =>
        (NodesOn(silo).FirstOrDefault(node => !node.IsDiskLost && node.Server.Id == member)?.Server.Stored as EngineDisk
            ?? _earlier.Find(one => one.Former == new FormerMember(member, silo.Name)).Files)?.Read() ?? DiskOf(member, silo);

    /// <summary>A silo deletes the disk of a former member.</summary>
    public Task DropAsync(FormerMember former)
    {
        _run.Require(
            Stored.Vacant.Contains(former.Node.Number) || Stored.Current(former.Node.Number).Incarnation > former.Node.Incarnation,
            RepairChecks.MemberKept,
            () => $"the disk of {former.Node} of group '{Name}' is deleted, although the stored record has that node");
        _earlier.FindAll(one => IsOfNode(one.Former, former) && one.Former.Node.Incarnation <= former.Node.Incarnation)
            .FindAll(one => Coverage.Of(Stored.History, new CopyMark(LifeOf(one.Former.Node))) == Cover.Yes).ForEach(Delete);
        return Task.CompletedTask;
    }

    private static bool IsOfNode(FormerMember one, FormerMember other) => (one.Silo, one.Node.Number) == (other.Silo, other.Node.Number);

    private void Delete((FormerMember Former, PersistentState Disk, EngineDisk? Files) earlier)
    {
        _earlier.Remove(earlier);
        earlier.Files?.Delete();
        _run.Note($"{earlier.Former.Silo} deletes the disk of {earlier.Former.Node} of group '{Name}'");
        Deleted?.Invoke(new StoredDisk(this, earlier.Former.Node, earlier.Disk));
    }

    private IEnumerable<KeptNode> NodesOn(KeptSilo silo) => _nodes.Where(node => node.Home == silo);

    /// <summary>Checks a new record, and places the nodes as it says.</summary>
    private void Follow(GroupRecord before)
    {
        if (Stored.Identity != before.Identity)
        {
            _run.Note($"group '{Name}' is {(Stored.Restore is null ? "created" : "emptied for a restore")}");
            if (_histories.Count == 0)
            {
                _cluster.Groups.Add(this);
            }

            _histories.Add(new GroupHistory(_run, this, Stored));
        }
        else
        {
            Check(before);
        }

        while (_nodes.Count < Stored.HighestNumber)
        {
            _histories[^1].Grow(_nodes.Count + 1);
            _nodes.Add(new KeptNode(_cluster, this, _histories[^1], _nodes.Count + 1));
        }

        foreach ((int place, KeptNode node) in _nodes.Index())
        {
            _lives.TryAdd(Stored.Current(place + 1), Stored.History.Life);
            node.Place(Stored.Homes.TryGetValue(place + 1, out string? home) ? _cluster.Find(home) : null, _histories[^1], Stored.Current(place + 1));
        }

        Apply();
    }

    private void Check(GroupRecord before)
    {
        if (Stored.Replacement is { Repair: var repair } replacement && replacement != before.Replacement)
        {
            _run.Note($"group '{Name}' replaces {repair.Node} on {repair.From} by {replacement.New} on {repair.To}: {replacement.Cause ?? $"{repair.Reason}"}");
            _run.Require(
                repair.Reason != RepairReason.Forgot || Node(repair.Node).MayHaveForgotten, RepairChecks.Proof, () => $"{repair.Node} of group '{Name}' has forgotten nothing");
            _run.Require(
                repair.Reason != RepairReason.DiskLost || replacement.Cause is not null
                    || Node(repair.Node) is { HasMetDamage: true } or { Home: null or { Mismatch: Mismatch.None } },
                RepairChecks.OwnDisk,
                () => $"{repair.Node} of group '{Name}' is replaced for a disk that is sound");
            Replacing?.Invoke(replacement);
        }

        Membership committed = _histories[^1].Committed;
        foreach (int number in Stored.Vacant.Except(before.Vacant))
        {
            _run.Require(
                !committed.All.Any(member => member.Number == number),
                RepairChecks.MemberKept,
                () => $"the disk of {Stored.Current(number)} of group '{Name}' is deleted, and the committed members are {committed}");
        }
    }
}
