namespace RaftOrleans.Lab.Dashboard;

/// <summary>Does what the first screen proposes, slowly where the world can be slowed.</summary>
internal sealed class StartActions(DashboardState state, GroupActions actions, RunVisit visit)
{
    public Task DoAsync(StartStep step, StartGroup group)
    {
        SlowMotion? slow = state.Lab.Capabilities.VirtualTime ? new SlowMotion(state.Lab, state.Group, state.Left, StartWorld.Speed) : null;
        Func<Task> cause = () => CauseAsync(step, group);
        return slow is null ? cause() : step switch
        {
            StartStep.Resume => cause(),
            StartStep.Crash or StartStep.Cut => slow.ShowElectionAsync(cause),
            StartStep.Write or StartStep.WriteOnBothSides => slow.ShowWriteAsync(cause),
            _ => slow.ShowCatchingUpAsync(cause),
        };
    }

    private Task CauseAsync(StartStep step, StartGroup group)
    {
        switch (step)
        {
            case StartStep.Resume:
                return ResumeAsync();
            case StartStep.Crash when group.Leader is { } leader:
                return state.Group.CrashAsync(leader.Id);
            case StartStep.Cut when group.Split() is { } sides:
                return CutAsync(group, [sides.Small, sides.Large]);
            case StartStep.Restart:
                return actions.BringBackAsync();
            case StartStep.Heal:
                return state.Group.HealAsync();
            default:
                Write(group.LeaderOfFew);
                Write(group.LeaderOfMost);
                return Task.CompletedTask;
        }
    }

    private async Task CutAsync(StartGroup group, IReadOnlyList<IReadOnlyList<NodeId>> sides)
    {
        await state.Group.PartitionAsync(sides);
        Write(group.WritesAtSplit ? group.Leader : null);
    }

    /// <summary>Lets time run. The copy of a run belongs to this page alone, so its time may be slow from the beginning.</summary>
    private async Task ResumeAsync()
    {
        if (visit.World is not null && (await state.Lab.Clock.GetStatusAsync()).Speed == 1)
        {
            await state.Lab.Clock.SetSpeedAsync(StartWorld.Speed);
        }

        await state.Lab.ClockOf(state.GroupName).ResumeAsync();
    }

    /// <summary>Writes and does not wait for the answer: on the small side of a split none comes, and the logs show the outcome.</summary>
    private void Write(NodeStatus? leader)
    {
        if (leader is not null)
        {
            _ = IgnoreAsync(actions.ProposeTo(leader.Id));
        }
    }

    private static async Task IgnoreAsync(Task<ProposalAnswer> answer)
    {
        try
        {
            await answer;
        }
        catch (Exception ended) when (ended is LabException or OperationCanceledException)
        {
            // A leader that is cut off cannot answer, and the user may leave first.
        }
    }
}
