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

    private static NodeId[] IdsOf(IEnumerable<NodeStatus> nodes) => [.. nodes.Select(static node => node.Id)];
}
