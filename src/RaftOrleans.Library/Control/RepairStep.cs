namespace RaftOrleans.Library;

/// <summary>What the control of a group does next. <see cref="RepairRanking"/> chooses it.</summary>
internal abstract record RepairStep
{
    /// <summary>The group has no reason to change.</summary>
    public sealed record None : RepairStep;

    /// <summary>Decide again later.</summary>
    /// <param name="For">Follows the words "waits for" in the health of the cluster.</param>
    public sealed record Wait(string For) : RepairStep;

    /// <summary>Store that a majority has the restored state.</summary>
    public sealed record EndRestore : RepairStep;

    /// <summary>Start a node that has stopped for its copy from its disk, because the group needs it for a majority.</summary>
    public sealed record Restart(NodeId Node) : RepairStep;

    /// <summary>Forget that a node has stopped for its copy. If that is still right, the leader stops it again.</summary>
    public sealed record Unmark(int Number) : RepairStep;

    /// <summary>Store a replacement.</summary>
    public sealed record Begin(Replacement Replacement) : RepairStep;

    /// <summary>Start the new member with an empty disk, unless its server has that incarnation already.</summary>
    public sealed record Start(NodeId Node) : RepairStep;

    /// <summary>Send the leader a request. The next status shows what has become of it.</summary>
    public sealed record Ask(NodeId Leader, LeaderRequest Request) : RepairStep;

    /// <summary>Forget the replacement.</summary>
    /// <param name="Retired">The node that is no member for good, so that its disk is deleted and its number is free; or none.</param>
    public sealed record End(NodeId Retired) : RepairStep;
}
