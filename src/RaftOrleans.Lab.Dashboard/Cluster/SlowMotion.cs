namespace RaftOrleans.Lab.Dashboard;

/// <summary>
/// Slows virtual time so that users can follow what they cause: a little while election timers run down, and far more while votes or entries
/// are on their way, which takes a hundredth of a second in a fast network. All groups share that time, so it is slow only while there is
/// something to wait for.
/// </summary>
/// <param name="left">Cancelled when the browser leaves, for which time is slow.</param>
/// <param name="waiting">The speed while timers run down, with the default timeouts.</param>
internal sealed class SlowMotion(ILab lab, ILabGroup group, CancellationToken left, double waiting = 0.1)
{
    private const double WhileMoving = 0.003;

    private const double MaxWhileWaiting = 0.5;

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(40);

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(40);

    private long _lastEvent;

    /// <summary>
    /// Does something that causes an election. Completes when a node leads in a higher term, when no node can be elected, when a user does
    /// something else to the group or to time, or after 40 seconds.
    /// </summary>
    public async Task ShowElectionAsync(Func<Task> cause)
    {
        long term = (await group.GetStatusAsync()).Nodes.Max(static node => node.Term);
        await ShowAsync(cause, [MessageKind.Vote, MessageKind.VoteReply], (status, network) =>
            (!status.Leader.IsNone && status.Node(status.Leader).Term > term) || !GroupMembers.CanElect(status, network), startsSlowest: true);
    }

    /// <summary>Writes, and completes when every running node that the leader reaches has its log.</summary>
    public Task ShowWriteAsync(Func<Task> cause) => ShowAsync(cause, [MessageKind.Append, MessageKind.AppendReply], IsReplicated);

    /// <summary>Restarts nodes or mends links, and completes like a write. Heartbeats are answered too, so answers are not followed.</summary>
    public Task ShowCatchingUpAsync(Func<Task> cause) => ShowAsync(cause, [MessageKind.Append], IsReplicated);

    /// <param name="followed">The messages for which time is slowest.</param>
    /// <param name="startsSlowest">A forced candidate asks for votes at once, and would win before the first look.</param>
    private async Task ShowAsync(Func<Task> cause, MessageKind[] followed, Func<GroupStatus, NetworkStatus, bool> isOver, bool startsSlowest = false)
    {
        ClockStatus before = await lab.Clock.GetStatusAsync();
        if (before.IsPaused || before.Speed <= WhileMoving)
        {
            await cause();
            return;
        }

        SlowedTime time = SlowedTime.Of(lab.Clock);

        // Timers that are long enough to watch need less slowing.
        double stretch = Math.Max(1, (await group.GetOptionsAsync()).ElectionTimeoutMin / RaftOptions.Default.ElectionTimeoutMin);
        double slow = Math.Min(Math.Min(waiting * stretch, MaxWhileWaiting), before.Speed);
        await time.SlowAsync(this, startsSlowest ? WhileMoving : slow);
        try
        {
            await cause();
            await IsSomethingDoneAsync();
            long deadline = Environment.TickCount64 + (long)Patience.TotalMilliseconds;
            while (Environment.TickCount64 < deadline && !left.IsCancellationRequested)
            {
                GroupStatus status = await group.GetStatusAsync();
                if (isOver(status, await group.GetNetworkAsync()) || await IsSomethingDoneAsync()
                    || !await time.SlowAsync(this, await IsMovingAsync(status, followed) ? WhileMoving : slow))
                {
                    return;
                }

                await Task.Delay(Look);
            }
        }
        finally
        {
            await time.EndAsync(this);
        }
    }

    /// <summary>Whether such a message is on its way or waits for a disk, or an election timer runs out before the next two looks.</summary>
    private async Task<bool> IsMovingAsync(GroupStatus status, MessageKind[] followed) =>
        GroupMembers.RunningVoters(status).Any(node => node.ElectionAt - status.Time < Look * 2 * waiting)
        || (await lab.Stepping.GetPendingAsync()).Any(step => step.Group == group.Name && !step.IsLost
            && (step.Kind == "disk_sync" || (step.From.IsMember && step.Message is { } kind && followed.Contains(kind))));

    private static bool IsReplicated(GroupStatus status, NetworkStatus network)
    {
        if (status.Leader.IsNone)
        {
            return true;
        }

        NodeStatus leader = status.Node(status.Leader);
        IReadOnlyList<NodeId> side = FaultsInForce.Sides(status, network).First(side => side.Contains(leader.Id));
        return leader.CommitIndex == leader.LastIndex && leader.Peers.All(peer =>
            peer.MatchIndex == leader.LastIndex || !side.Contains(peer.Id) || status.Node(peer.Id).Health != NodeHealth.Running);
    }

    /// <summary>Whether nodes or links were broken or mended, or the world was rewound, since the last call.</summary>
    private async Task<bool> IsSomethingDoneAsync()
    {
        bool isDone = false;
        await foreach (LabEvent happened in group.EventsAsync(_lastEvent, follow: false))
        {
            _lastEvent = happened.Number;
            isDone |= happened.Kind is LabEventKind.Process or LabEventKind.Network or LabEventKind.Group;
        }

        return isDone;
    }
}
