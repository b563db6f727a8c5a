namespace RaftOrleans.Core;

/// <summary>A group that knows how its nodes are named without asking them for their status.</summary>
internal interface INodeNaming
{
    /// <summary>The group's <see cref="GroupSpecification.NumberedNodes"/>.</summary>
    /// <exception cref="LabException">There is no such group, or it cannot be reached.</exception>
    ValueTask<bool> HasNumberedNodesAsync(CancellationToken cancellationToken);
}
