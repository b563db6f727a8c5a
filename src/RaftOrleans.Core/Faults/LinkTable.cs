namespace RaftOrleans.Core;

/// <summary>The links of a group at one moment. They belong to servers, whichever incarnation of a node runs there.</summary>
internal sealed class LinkTable(IEnumerable<NodeId> nodes, IEnumerable<LinkStatus> links)
{
    private readonly SortedDictionary<(int From, int To), LinkStatus> _links =
        new(links.ToDictionary(static link => (link.From.Number, link.To.Number)));

    public IReadOnlyList<NodeId> Servers { get; } = [.. nodes.Select(static node => node.WithoutIncarnation())];

    /// <summary>Both directions of every link, in order of their ends.</summary>
    public IEnumerable<LinkStatus> All => Servers.SelectMany(from => Servers.Where(to => to != from).Select(to => this[from, to]));

    public IEnumerable<LinkStatus> Faulty => _links.Values.Where(static link => !link.IsSound);

    public LinkStatus this[NodeId from, NodeId to] =>
        _links.GetValueOrDefault((from.Number, to.Number)) ?? LinkStatus.Sound(from.WithoutIncarnation(), to.WithoutIncarnation());

    /// <summary>Whether entries get from a leader to a follower, and its replies back.</summary>
    public bool Replicates(NodeId leader, NodeId follower) => !this[leader, follower].Blocked.HasFlag(MessageTypes.Entries)
        && !this[follower, leader].Blocked.HasFlag(MessageTypes.AppendEntriesReply);

    public void Apply(NetworkFault fault)
    {
        foreach (LinkStatus link in fault.Change(this))
        {
            _links[(link.From.Number, link.To.Number)] = link;
        }
    }
}
