namespace RaftOrleans.Lab.Dashboard;

/// <summary>What buttons and keys do to a group, on every page.</summary>
internal sealed class GroupActions(DashboardState state, PageMessages messages)
{
    /// <summary>A message takes a hundredth of a second at most; so slowed down, users see it for two seconds.</summary>
    private const double WhileReplicating = 0.005;

    /// <summary>The key of all writes here. It is short, so that logs have room for the value.</summary>
    public const string Key = "x";

    private static readonly TimeSpan Within = LabGroupSessions.DefaultWithin;

    private long _written;

    private ILabGroup Group => state.Group;

    /// <summary>Crashes the selected node, else the leader. An election that follows is shown slowly.</summary>
    public async Task CrashAsync()
    {
        GroupStatus status = await Group.GetStatusAsync();
        NodeId node = Selected(status)?.Id ?? LeaderOf(status);
        await (node == status.Leader ? ShowElectionAsync(() => Group.CrashAsync(node)) : Group.CrashAsync(node));
    }

    /// <summary>Crashes the leader, and slows virtual time for the next election.</summary>
    public async Task CrashLeaderAsync()
    {
        NodeId leader = LeaderOf(await Group.GetStatusAsync());
        await ShowElectionAsync(() => Group.CrashAsync(leader));
    }

    /// <summary>Restarts the selected node, else the leader; it crashes a running node first.</summary>
    public async Task RestartAsync()
    {
        GroupStatus status = await Group.GetStatusAsync();
        await Group.RestartAsync(Selected(status)?.Id ?? LeaderOf(status));
    }

    /// <summary>Fires the election timer of the selected node, else the follower's timer that is due next.</summary>
    public async Task TimeOutAsync()
    {
        GroupStatus status = await Group.GetStatusAsync();
        NodeStatus? node = Selected(status)
            ?? GroupMembers.RunningVoters(status).Where(static node => node.ElectionAt is not null).MinBy(static node => node.ElectionAt);
        NodeStatus candidate = node ?? throw new LabException(LabFailure.Unavailable, ClusterTexts.NobodyWaits);
        await ShowElectionAsync(() => Group.ForceCandidateAsync(candidate));
    }

    /// <summary>Fires the election timers of all followers at the same moment, which splits the vote.</summary>
    public async Task TimeOutAllAsync()
    {
        NodeStatus[] waiting = [.. GroupMembers.RunningVoters(await Group.GetStatusAsync()).Where(static node => node.ElectionAt is not null)];
        await ShowElectionAsync(() => Task.WhenAll(waiting.Select(node => Group.ForceCandidateAsync(node))));
    }

    /// <summary>The next write, as <c>x = 1</c>.</summary>
    public string NextWrite => $"{Key} = {_written + 1}";

    /// <summary>Writes an entry to a node that leads, or believes so.</summary>
    public Task<ProposalAnswer> ProposeTo(NodeId leader) =>
        Group.ProposeAsync(KeyValueCommand.Set(Key, Words.Number(++_written)), leader, Within, state.Left);

    /// <summary>Writes an entry, and waits for its answer.</summary>
    public async Task WriteAsync()
    {
        NodeId leader = await FindLeaderAsync();
        if (await ProposeTo(leader) is { Outcome: not ProposalOutcome.Applied } answer)
        {
            throw new LabException(LabFailure.Unavailable, Diagnoses.Of(answer, Group.Name, new() { Via = leader, Within = Within }));
        }
    }

    /// <summary>
    /// Writes three entries and stops time before a follower has them. Time continues slowly enough to show their replication. In real time
    /// this only writes.
    /// </summary>
    public async Task ShowReplicationAsync()
    {
        // All groups share the world's time, so it must run on if there is no leader.
        await FindLeaderAsync();
        if (!state.Lab.Capabilities.VirtualTime)
        {
            await ProposeThriceAsync();
            return;
        }

        IWorldClock clock = state.Lab.Clock;
        ClockStatus before = await clock.GetStatusAsync();
        await clock.PauseAsync();
        await clock.SetSpeedAsync(WhileReplicating);
        try
        {
            await ProposeThriceAsync();
        }
        catch
        {
            // The leader was lost meanwhile.
            await clock.SetSpeedAsync(before.Speed);
            await (before.IsPaused ? Task.CompletedTask : clock.ResumeAsync());
            throw;
        }
    }

    /// <summary>Starts a node and makes it a member: it votes as soon as it has caught up.</summary>
    public Task AddNodeAsync() => ChangeMembersAsync((lab, group) => group.AddMemberAsync(lab, SelectIfShown, state.Left));

    /// <inheritdoc cref="MemberActions.MakeMemberAsync" path="/summary"/>
    public Task MakeMemberAsync(NodeId node) => ChangeMembersAsync((lab, group) => group.MakeMemberAsync(lab, node, state.Left));

    public Task RemoveAsync(NodeId member) => ChangeMembersAsync(
        (lab, group) => group.ChangeMembersAsync(lab, new() { Removed = [member] }, Within, MemberActions.PromotionWait, state.Left));

    /// <summary>Gives a node an empty disk and a new name, under which it stays selected.</summary>
    public async Task ReplaceAsync(NodeId node) =>
        SelectIfShown(await ActAsync((lab, group) => group.ReplaceMemberAsync(lab, node, state.Left)));

    public Task LeadAsync(NodeId node)
    {
        (ILab lab, ILabGroup group) = state.ForAction();
        return ForcedLeader.LeadAsync(lab, group, node, Within, state.Left);
    }

    /// <summary>Mends all links, restarts crashed nodes and resumes paused ones.</summary>
    public Task BringBackAsync() => Group.BringBackAsync();

    /// <inheritdoc cref="NetworkActions.MoveAsync"/>
    public Task MoveAsync(NodeId node, NodeId companion) => Group.MoveAsync(node, companion);

    /// <summary>Causes an election, and shows it slowly where time is virtual.</summary>
    private Task ShowElectionAsync(Func<Task> cause) =>
        state.Lab.Capabilities.VirtualTime ? new SlowMotion(state.Lab, Group, state.Left).ShowElectionAsync(cause) : cause();

    private Task<T> ActAsync<T>(Func<ILab, ILabGroup, Task<T>> action)
    {
        (ILab lab, ILabGroup group) = state.ForAction();
        return action(lab, group);
    }

    private async Task ChangeMembersAsync(Func<ILab, ILabGroup, Task<MemberResult>> change)
    {
        if (await ActAsync(change) is { Warning: not null } result)
        {
            messages.Warn(CommonTexts.DoneWithWarning, state.Names.In(Prose.Sentence(result.Message)));
        }
    }

    /// <summary>An action outlasts a reload, and the address of a page that has gone cannot be changed.</summary>
    private void SelectIfShown(NodeId node)
    {
        if (!state.Left.IsCancellationRequested)
        {
            state.Select(Selection.Of(node));
        }
    }

    private async Task ProposeThriceAsync()
    {
        for (int i = 0; i < 3; i++)
        {
            // The logs show what becomes of it.
            _ = ProposeTo(await FindLeaderAsync());
        }
    }

    /// <exception cref="LabException">There is no leader, or the group replicates something else than keys and values.</exception>
    private async Task<NodeId> FindLeaderAsync()
    {
        if (await Group.GetStateMachineAsync() != StateMachineRegistry.KeyValue)
        {
            throw new LabException(LabFailure.Unsupported, ClusterTexts.NoKeyValue);
        }

        return LeaderOf(await Group.GetStatusAsync());
    }

    private static NodeId LeaderOf(GroupStatus status) =>
        status.Leader.IsNone ? throw new LabException(LabFailure.Unavailable, ClusterTexts.NobodyLeads) : status.Leader;

    private NodeStatus? Selected(GroupStatus status) => state.Selection is { IsLink: false, Node: { IsNone: false } node }
        ? status.Nodes.FirstOrDefault(known => known.Id.Number == node.Number)
        : null;
}
