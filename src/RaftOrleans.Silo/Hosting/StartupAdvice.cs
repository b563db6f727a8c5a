namespace RaftOrleans.Silo;

internal static class StartupAdvice
{
    /// <summary>Whether faults from before the start are to blame that a group has no leader. Only a user ends them.</summary>
    public static bool BlamesFaults(GroupStatus status, NetworkStatus network, bool hasWaited) =>
        KeptSettings.Faults(status, network).Any()
        && status.Nodes.All(static node => node.Health != NodeHealth.Unreachable)
        && (hasWaited || !GroupMembers.CanElect(status, network));

    /// <summary>Why a group has no leader, and what helps; without the full stop at the end.</summary>
    public static string Explain(GroupStatus status)
    {
        if (GroupMembers.WhyNoMajority(status) is not { } reason)
        {
            return $"a {QuorumLack.Noun(status.Variant)} runs; are the election timeouts long enough, and do the silos reach each other?";
        }

        Membership members = GroupMembers.Of(status.Nodes);
        IEnumerable<string> missing = status.Nodes
            .Where(node => members.IsVoter(node.Id) && node.Health != NodeHealth.Running)
            .Select(static node => $"{node.Id} ({Why(node)})");
        return $"{reason}. Missing: {string.Join(", ", missing)}";
    }

    private static string Why(NodeStatus node) => node switch
    {
        { Failure: { } failure } => failure,
        { Health: NodeHealth.Unreachable, Silo: { } silo } => $"silo '{silo}' does not answer",
        { Health: NodeHealth.Unreachable } => "does not answer",
        { Health: NodeHealth.Paused } => $"paused; raft resume {node.Id} resumes it",
        _ => $"crashed; raft restart {node.Id} starts it",
    };
}
