namespace RaftOrleans.Simulation;

/// <summary>Checks that the leader of a healed group keeps sending while it takes a snapshot of a large state.</summary>
internal static class HeartbeatCheck
{
    /// <summary>Has the leader take a snapshot, and watches it until that is done or it no longer has to send.</summary>
    /// <returns>What is wrong, or null.</returns>
    public static string? Run(World world, SimulatedGroup group)
    {
        if (group.Leader is not { Core: { } core } leader)
        {
            return null;
        }

        TimeSpan timeout = core.Options.ElectionTimeoutMax;
        TimeSpan lastSent = world.Now;
        bool isSilent = false;
        Action<RaftNode, NodeOutput>? observer = group.Stepped;
        group.Stepped += (node, output) =>
        {
            if (node == core && (output.Messages.Count > 0 || core.IsAsleep))
            {
                lastSent = world.Now;
            }
        };
        group.TakeSnapshot(leader.Id);
        world.RunUntil(
            () => group.Violations.Count > 0 || leader.Core != core
                || core.Role != Role.Leader || core.IsAsleep || !core.Followers.Any() || (isSilent = world.Now - lastSent > timeout),
            group.Settings.StateTime + timeout);
        group.Stepped = observer;
        return isSilent ? $"{leader.Id} has sent nothing for an election timeout while it took a snapshot" : null;
    }
}
