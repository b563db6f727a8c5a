namespace RaftOrleans.Testing;

/// <summary>The faults of one group. Each has the meaning of the console's command, and is in force when its task completes.</summary>
/// <remarks>An impossible action, such as the crash of a crashed node, throws a <see cref="LabException"/>.</remarks>
public sealed class RaftTestControl
{
    private readonly RaftTestGroup _group;

    internal RaftTestControl(RaftTestGroup group) => _group = group;

    /// <summary>All other controls, such as lossy links, slow disks, wrong clocks, logs and options.</summary>
    public ILabGroup Group => _group.Lab.Group(_group.Name);

    /// <summary>Splits the network into sides, which replaces earlier cuts. The nodes that are not named form one more side.</summary>
    public Task PartitionAsync(params IEnumerable<NodeStatus>[] sides) => Group.PartitionAsync([.. sides.Select(IdsOf)]);

    /// <summary>Cuts all links of these nodes.</summary>
    public Task IsolateAsync(params IEnumerable<NodeStatus> nodes) => Group.IsolateAsync(IdsOf(nodes));

    /// <summary>Drops messages from one node to another, also those in flight. The other direction still works.</summary>
    public Task CutAsync(NodeStatus from, NodeStatus to, MessageTypes messages = MessageTypes.All) =>
        Group.InjectAsync([new LinkFault.Cut(new(from.Id, to.Id, OneWay: true, messages))]);

    /// <summary>Keeps further messages from one node to another back, until they are released.</summary>
    public Task ClogAsync(NodeStatus from, NodeStatus to, MessageTypes messages = MessageTypes.All) =>
        Group.InjectAsync([new LinkFault.Clog(new(from.Id, to.Id, OneWay: true, messages))]);

    /// <summary>Sends the messages that a clog has kept, and lets later ones pass.</summary>
    public Task ReleaseAsync(NodeStatus from, NodeStatus to, MessageTypes messages = MessageTypes.All) =>
        Group.InjectAsync([new LinkFault.Release(new(from.Id, to.Id, OneWay: true, messages))]);

    /// <summary>Frees messages from one node to another from all faults.</summary>
    public Task MendAsync(NodeStatus from, NodeStatus to, MessageTypes messages = MessageTypes.All) =>
        Group.InjectAsync([new LinkFault.Mend(new(from.Id, to.Id, OneWay: true, messages))]);

    /// <summary>Removes the faults of all links.</summary>
    public Task HealAsync() => Group.HealAsync();

    /// <summary>Crashes a node, which loses everything that is not on its disk.</summary>
    public Task CrashAsync(NodeStatus node) => Group.CrashAsync(node.Id);

    /// <summary>Starts a node from its disk. A running node is crashed first.</summary>
    public Task RestartAsync(NodeStatus node) => Group.RestartAsync(node.Id);

    /// <summary>Freezes a node, which keeps its memory.</summary>
    public Task PauseAsync(NodeStatus node) => Group.PauseAsync(node.Id);

    /// <summary>Lets a paused node continue.</summary>
    public Task ResumeAsync(NodeStatus node) => Group.ResumeAsync(node.Id);

    /// <summary>Makes a node start an election. A forced one skips PreVote, and is heard by nodes that have a leader.</summary>
    public Task CampaignAsync(NodeStatus node, bool forced = true) => Group.CampaignAsync(node.Id, forced);

    private static NodeId[] IdsOf(IEnumerable<NodeStatus> nodes) => [.. nodes.Select(static node => node.Id)];
}
