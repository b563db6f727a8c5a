using System.Text.Json.Serialization;

namespace RaftOrleans.Grains;

internal sealed class ControlState
{
    public GroupSpecification? Group { get; set; }

    /// <summary>A random number that tells the group from an earlier one with its name; 0 if an earlier version has created it.</summary>
    public long Identity { get; set; }

    public int AddedNodes { get; set; }

    /// <summary>How often nodes have lost their disks, by the number of the node; 0 where one is not named.</summary>
    public SortedDictionary<int, int> Incarnations { get; set; } = [];

    /// <summary>Names of the silos where nodes are at home, by the number of the node; empty where nodes are spread.</summary>
    public SortedDictionary<int, string> Homes { get; set; } = [];

    /// <summary>Stored by earlier versions in place of <see cref="Replacement"/>: the numbers of the nodes that got another home.</summary>
    public SortedSet<int> Moved { get; set; } = [];

    /// <summary>The numbers whose nodes have moved away. The next move uses one of them again, with its next incarnation.</summary>
    public SortedSet<int> Vacant { get; set; } = [];

    /// <summary>The replacement in progress, or null.</summary>
    public Replacement? Replacement { get; set; }

    /// <summary>Former members whose disks may still be on their silos.</summary>
    public List<FormerMember> Leftovers { get; set; } = [];

    /// <summary>The incarnations that have stopped because their copies differ and are being replaced, by the number of the node.</summary>
    public SortedDictionary<int, int> Differing { get; set; } = [];

    /// <summary>The latest restore, or null. Only <see cref="ClusterVersions.Backup"/> and later versions write it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RestoreMark? Restore { get; set; }

    public bool IsDeleting { get; set; }

    /// <summary>The processes that users have crashed or paused, by the number of the node.</summary>
    public SortedDictionary<int, NodeCondition> Conditions { get; set; } = [];

    /// <summary>Version of the faults of network, disks and clocks.</summary>
    public long PlanVersion { get; set; }

    /// <summary>The faults of disks and clocks, by the number of the node; nodes without faults are left out.</summary>
    public SortedDictionary<int, NodeFaults> Faults { get; set; } = [];

    /// <summary>Every directed link that is cut or has faults.</summary>
    public List<LinkStatus> Links { get; set; } = [];
}

internal sealed record FormerMember(NodeId Node, string Silo);

/// <summary>The links of a group that are not well, and what a person can do to links.</summary>
internal sealed class LinkTable(IReadOnlyList<NodeId> members, IEnumerable<LinkStatus> links)
{
    private readonly SortedDictionary<(NodeId From, NodeId To), LinkStatus> _links =
        new(links.ToDictionary(link => (link.From, link.To)));

    /// <summary>The links that are not well, in order of their ends.</summary>
    public List<LinkStatus> Links => [.. _links.Values];

    /// <summary>Cuts all links between different sides and restores those within a side; who is not named is on one more side.</summary>
    public void Partition(IReadOnlyList<IReadOnlyList<NodeId>> sides)
    {
        foreach (NodeId from in members)
        {
            foreach (NodeId to in members)
            {
                if (from != to)
                {
                    Change(from, to, link => link with { IsCut = SideOf(from) != SideOf(to) });
                }
            }
        }

        int SideOf(NodeId node)
        {
            int side = 0;
            while (side < sides.Count && !sides[side].Contains(node))
            {
                side++;
            }

            return side;
        }
    }

    /// <summary>Cuts the links between these pairs, in both directions, and restores all others.</summary>
    public void Cut(IReadOnlyList<(NodeId One, NodeId Other)> pairs)
    {
        foreach (NodeId from in members)
        {
            foreach (NodeId to in members.Where(to => to != from))
            {
                Change(from, to, link => link with { IsCut = pairs.Contains((from, to)) || pairs.Contains((to, from)) });
            }
        }
    }

    public void Clog(NodeId from, NodeId to, bool isClogged) => Change(from, to, link => link with { IsClogged = isClogged });

    public void Cut(NodeId from, NodeId to) => Change(from, to, static link => link with { IsCut = true });

    public void Mend(NodeId from, NodeId to) => _links.Remove((from, to));

    public void SetFaults(NodeId from, NodeId to, LinkFaults faults) => Change(from, to, link => link with { Faults = faults });

    private void Change(NodeId from, NodeId to, Func<LinkStatus, LinkStatus> change)
    {
        LinkStatus link = change(_links.GetValueOrDefault((from, to)) ?? new LinkStatus(from, to, false, LinkFaults.None));
        if (link.IsCut || link.IsClogged || link.Faults != LinkFaults.None)
        {
            _links[(from, to)] = link;
        }
        else
        {
            _links.Remove((from, to));
        }
    }
}
