namespace RaftOrleans.Lab;

/// <summary>A group that can cut all links of a node in one change. The groups of both worlds can.</summary>
internal interface IIsolatingGroup
{
    /// <summary>Cuts all links of a node. Unlike a partition, this restores no other link.</summary>
    Task CutAllLinksAsync(NodeId node, CancellationToken cancellation);
}
