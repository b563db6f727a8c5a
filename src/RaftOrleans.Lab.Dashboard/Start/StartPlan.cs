namespace RaftOrleans.Lab.Dashboard;

/// <summary>Proposes what to do next on the first screen.</summary>
/// <param name="Done">The chapters that the user has seen to their end.</param>
/// <param name="IsWriting">Whether the latest write is on its way.</param>
/// <param name="IsWrittenInSplit">Whether the larger side of the present split has a write of its own.</param>
internal sealed record StartPlan(IReadOnlySet<StartChapter> Done, bool IsWriting, bool IsWrittenInSplit)
{
    /// <summary>The next step, or all that can be done again once the story is told; none while something happens by itself.</summary>
    public IReadOnlyList<StartStep> Next(StartGroup group)
    {
        bool isBroken = group.Sample.Network.Links.Count > 0;
        if (group.Sample.Speed == 0)
        {
            return [StartStep.Resume];
        }

        if (group.LargeSide is null || (group.LeaderOfMost is null && !group.CanElect))
        {
            return [isBroken ? StartStep.Heal : StartStep.Restart];
        }

        if (group.LeaderOfMost is not { } leader || IsWriting)
        {
            // An election or a write may take for ever if messages are lost.
            return isBroken && !group.IsSplit ? [StartStep.Heal] : [];
        }

        bool canWrite = group.Sample.Status.StateMachine == StateMachineRegistry.KeyValue;
        if (group.IsSplit)
        {
            return [IsWrittenInSplit || !canWrite ? StartStep.Heal : group.LeaderOfFew is null ? StartStep.Write : StartStep.WriteOnBothSides];
        }

        return !Done.Contains(StartChapter.Election) && group.CanLose(leader.Id) ? [StartStep.Crash]
            : !Done.Contains(StartChapter.Write) && canWrite ? [StartStep.Write]
            : group.Crashed.Count > 0 ? [StartStep.Restart]
            : !Done.Contains(StartChapter.Split) && group.Split() is not null ? [StartStep.Cut]
            : Again(group, leader, canWrite);
    }

    private static StartStep[] Again(StartGroup group, NodeStatus leader, bool canWrite) =>
    [
        .. group.CanLose(leader.Id) ? [StartStep.Crash] : Array.Empty<StartStep>(),
        .. canWrite ? [StartStep.Write] : Array.Empty<StartStep>(),
        .. group.Split() is not null ? [StartStep.Cut] : Array.Empty<StartStep>(),
    ];
}
