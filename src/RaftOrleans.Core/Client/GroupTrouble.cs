namespace RaftOrleans.Core;

/// <summary>Explains why a group does not answer, for timeouts and health checks.</summary>
internal static class GroupTrouble
{
    public const string Missing =
        "it does not exist; the silos create it at startup, once enough of them are running and have its state machine";

    /// <param name="withLeader">What to say after the leader's name if the group has a leader and a majority.</param>
    public static string Explain(GroupStatus status, string withLeader) => string.Join(
        "; ",
        status.Nodes.Where(static node => node.Failure is not null).Select(Describe).Prepend(status.HoldNotice ?? WhyNoMajority(status)
            ?? (AwaitsRestore(status) ? "its nodes wait for a restore; repeat that if it was interrupted"
                : status.Leader.IsNone ? "its nodes are electing a leader"
                : $"{status.Leader} leads, {withLeader}")));

    public static string Describe(NodeStatus node) =>
        $"{node.Id}{(node.Silo is { } silo ? $" on silo '{silo}'" : "")} is {node.Health.ToString().ToLowerInvariant()}"
        + (node.Failure is { } failure ? $" ({failure})" : "");

    private static bool AwaitsRestore(GroupStatus status) =>
        status.Nodes.Where(static node => node.Health == NodeHealth.Running)
            .All(static node => node is { Id.Incarnation: > 0, Membership.IsEmpty: true });

    /// <summary>A node that has not answered may run all the same.</summary>
    private static string? WhyNoMajority(GroupStatus status) => QuorumLack.ForCalls(status) is not { } why ? null
        : status.Nodes.Where(static node => node.Health == NodeHealth.Unreachable).Select(static node => node.Id).ToList() is [_, ..] silent
            ? $"{why}, as far as this process can tell without an answer from {string.Join(", ", silent)}"
            : why;
}
