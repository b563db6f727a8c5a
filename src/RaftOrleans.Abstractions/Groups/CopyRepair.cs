namespace RaftOrleans.Lab;

/// <summary>Decides how a node that has stopped for its copy is replaced. Both worlds carry out the steps.</summary>
internal static class CopyRepair
{
    /// <summary>The next step, from the status of the group.</summary>
    /// <param name="stopped">The node as it was called when it stopped.</param>
    public static RepairStep Next(GroupStatus status, NodeId stopped)
    {
        NodeStatus node = status.Node(stopped.WithoutIncarnation());
        Membership members = GroupMembers.Of(status.Nodes);
        bool isWiped = node.Id != stopped;
        if (!members.All.Any(member => member.Number == stopped.Number) || (isWiped && !status.Leader.IsNone && members.Contains(node.Id)))
        {
            return RepairStep.Done;
        }

        if (node.Health == NodeHealth.Unreachable)
        {
            return RepairStep.Wait;
        }

        if (!isWiped && node.Stop != NodeStop.CopyDiffers)
        {
            // It was restarted meanwhile. The leader stops it again if that is still right.
            return RepairStep.Done;
        }

        IEnumerable<NodeId> others = GroupMembers.RunningVoters(status).Select(static voter => voter.Id).Where(voter => voter.Number != stopped.Number);
        return GroupMembers.IsMajority(members, others) ? RepairStep.Replace : isWiped ? RepairStep.Wait : RepairStep.Restart;
    }
}

/// <summary>What to do about a node that has stopped for its copy.</summary>
internal enum RepairStep
{
    /// <summary>Nothing is left to do: a new member catches up by itself.</summary>
    Done,

    /// <summary>Decide again later.</summary>
    Wait,

    /// <summary>Start it from its disk, because the group has lost another node and needs this one for a majority.</summary>
    Restart,

    /// <summary>Let its next incarnation, with an empty disk, take its place.</summary>
    Replace,
}
