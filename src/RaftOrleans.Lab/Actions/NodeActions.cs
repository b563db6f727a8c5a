namespace RaftOrleans.Lab;

/// <summary>The actions on processes and roles, for REST, dashboard, scenarios and tests. <see cref="ForcedLeader"/> makes a node lead.</summary>
internal static class NodeActions
{
    /// <summary>Whether a word such as <c>all</c> or <c>random</c> may mean this node.</summary>
    public static bool AppliesTo(this ProcessAction action, NodeStatus node) => action switch
    {
        ProcessAction.Crash => node.Health != NodeHealth.Crashed,
        ProcessAction.Restart => node.Health == NodeHealth.Crashed,
        ProcessAction.Pause => node.Health == NodeHealth.Running,
        _ => node.Health == NodeHealth.Paused,
    };

    /// <summary>Crashes, restarts, pauses or resumes a node. A restart crashes a running node first.</summary>
    public static Task ChangeProcessAsync(this ILabGroup group, ProcessAction action, NodeId node, CancellationToken cancellation) =>
        group.InjectAsync([action.On(node)], cancellation);

    /// <summary>Heals the network, restarts crashed nodes and resumes paused ones.</summary>
    public static async Task BringBackAsync(this ILabGroup group, CancellationToken cancellation = default)
    {
        if ((await group.GetNetworkAsync(cancellation)).Links.Count > 0)
        {
            await group.HealAsync(cancellation);
        }

        foreach (NodeStatus node in (await group.GetStatusAsync(cancellation)).Nodes)
        {
            switch (node.Health)
            {
                case NodeHealth.Crashed: await group.RestartAsync(node.Id, cancellation); break;
                case NodeHealth.Paused: await group.ResumeAsync(node.Id, cancellation); break;
            }
        }
    }

    /// <summary>Makes a node a candidate in a new term, without PreVote and although the others hear a leader. A leader steps down first.</summary>
    /// <exception cref="LabException">The node does not run or is not a voter.</exception>
    public static async Task ForceCandidateAsync(this ILabGroup group, NodeStatus node, CancellationToken cancellation = default)
    {
        RequireRunning(node, "start an election");
        if (node.Membership is { } members && !members.IsVoter(node.Id))
        {
            throw new LabException(
                LabFailure.Conflict,
                $"{node.Id} cannot start an election, "
                + $"because it is {(members.Contains(node.Id) ? "a learner" : "not a member")}, and only voters can");
        }

        if (node.Role == Role.Leader)
        {
            await group.StepDownAsync(node.Id, cancellation);
        }

        await group.CampaignAsync(node.Id, forced: true, cancellation);
    }

    /// <summary>Makes a leader a follower in its own term.</summary>
    /// <exception cref="LabException">The node does not run, or is a candidate.</exception>
    public static async Task ForceFollowerAsync(this ILabGroup group, NodeStatus node, CancellationToken cancellation = default)
    {
        RequireRunning(node, "step down");
        if (node.Role is Role.Candidate or Role.PreCandidate)
        {
            throw new LabException(
                LabFailure.Conflict, $"{node.Id} cannot step down, because it is a candidate until it hears from a leader");
        }

        await group.StepDownAsync(node.Id, cancellation);
    }

    /// <exception cref="LabException">The node does not run.</exception>
    public static void RequireRunning(NodeStatus node, string action)
    {
        if (node.Health != NodeHealth.Running)
        {
            throw new LabException(
                LabFailure.Unavailable, $"{node.Id} cannot {action}, because it is {node.Health.ToString().ToLowerInvariant()}");
        }
    }
}
