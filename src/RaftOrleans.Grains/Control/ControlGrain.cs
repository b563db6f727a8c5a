namespace RaftOrleans.Grains;

/// <summary>The control of one group. It injects partitions and crashes, and runs the <see cref="GroupControl"/> that places, repairs and restores the nodes.</summary>
/// <remarks>
/// It stores a fault, and then tells the nodes: <see cref="NodeNetwork"/> drops the messages of cut links, and <see cref="RaftNodeGrain"/> ends its process. A node
/// that cannot be told asks when it is activated, so a fault holds even if its silo was gone.
/// </remarks>
[KeepAlive]
[GrainType("raft.control")]
internal sealed partial class ControlGrain : Grain, IControlGrain
{
    public Task Crash(NodeId node)
    {
        Require(node, ConditionOf(node) != NodeCondition.Crashed, "crashed", "it has crashed already");
        return SetConditionAsync(node, NodeCondition.Crashed, grain => grain.Crash());
    }

    public Task Partition(IReadOnlyList<IReadOnlyList<NodeId>> sides)
    {
        NodeId[][] servers = ServersOf(sides);
        return ChangeLinksAsync("Partitioned", ShapeNames.Describe(sides), links => links.Partition(servers));
    }

    public async Task Heal()
    {
        CheckExists();
        TraceLinks("heal", State.Links, []);
        await PutIntoForceAsync(
            static state => state with { Links = [] }, LabEvents.Network(_clock.Now, "Healed", "all links are restored"));
    }

    public Task Restart(NodeId node)
    {
        Check(node);
        return SetConditionAsync(node, NodeCondition.Running, grain => grain.Restart());
    }

    public Task Pause(NodeId node)
    {
        Require(node, ConditionOf(node) == NodeCondition.Running, "paused", "it does not run");
        return SetConditionAsync(node, NodeCondition.Paused, grain => grain.Pause());
    }

    public Task Resume(NodeId node)
    {
        Require(node, ConditionOf(node) == NodeCondition.Paused, "resumed", "it is not paused");
        return SetConditionAsync(node, NodeCondition.Running, grain => grain.Resume());
    }

    public Task<NodeId> Wipe(NodeId node) => WipeAsync(node, isReplaced: false);

    private async Task SetConditionAsync(NodeId node, NodeCondition condition, Func<IRaftNodeGrain, Task> command)
    {
        await ChangeAsync(state => state.With(node, condition));
        await _nodes.AskAsync(node, command);
    }

    private Task ChangeLinksAsync(string what, string details, Action<LinkTable> change) => PutIntoForceAsync(
        state =>
        {
            LinkTable links = new(Members, state.Links);
            change(links);
            TraceLinks($"{what}: {details}", state.Links, links.Links);
            return state with { Links = [.. links.Links] };
        },
        LabEvents.Network(_clock.Now, what, details));

    /// <summary>Completes when all nodes that can be reached know the faults; the others ask when they wake.</summary>
    /// <param name="events">Their time is taken before the nodes hear of the change, so that they precede its effects.</param>
    private async Task PutIntoForceAsync(Func<ControlState, ControlState> change, params LabEvent[] events)
    {
        await ChangeAsync(state => change(state) with { PlanVersion = state.PlanVersion + 1 });
        FaultPlan plan = Plan;
        Task told = Task.WhenAll(Members.Select(node => GrainFactory.GetNode(_name, node).Apply(plan)));
        await told.WaitAsync(_options.StatusTimeout, _clock.Provider).ConfigureAwait(
            ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        await (events.Length == 0 ? Task.CompletedTask : ReportAsync(events));
    }

    /// <param name="isReplaced">Whether the next incarnation becomes a member in the place of this one.</param>
    private async Task<NodeId> WipeAsync(NodeId node, bool isReplaced)
    {
        Check(node);

        // The node stays crashed until its disk is cleared. The new disk is well; the clock and the speed are the same.
        NodeFaults kept = new(node.Number) { Ahead = State.FaultsOf(node).Ahead, Drift = State.FaultsOf(node).Drift, Step = State.FaultsOf(node).Step };
        (NodeId old, string? home) = (State.Current(node.Number), State.Homes.GetValueOrDefault(node.Number));
        (NodeId next, bool isMoved) = await Control.RenewAsync(node, isReplaced, record =>
            ((ControlState)record).With(node, NodeCondition.Crashed).With(kept) with { PlanVersion = State.PlanVersion + 1 });
        if (isMoved)
        {
            await _nodes.RetireAsync(old, home!);
        }

        await _nodes.AskAsync(node, grain => grain.Wipe(), LongTimeout.Time);
        if (isMoved)
        {
            await _nodes.AskAsync(node, grain => grain.Move());
        }

        await ReportAsync(LabEvents.Process(_clock.Now, next, "Wiped"));
        return next;
    }

    private NodeId[][] ServersOf(IReadOnlyList<IReadOnlyList<NodeId>> sides)
    {
        CheckExists();
        HashSet<NodeId> named = [];
        foreach (NodeId node in sides.SelectMany(side => side))
        {
            Check(node);
            if (!named.Add(node.WithoutIncarnation()))
            {
                throw new LabException(LabFailure.Invalid, $"node {node} is on more than one side");
            }
        }

        return [.. sides.Select(static side => side.Select(static node => node.WithoutIncarnation()).ToArray())];
    }

    private void Require(NodeId node, bool isAllowed, string what, string whyNot)
    {
        Check(node);
        if (!isAllowed)
        {
            throw new LabException(LabFailure.Conflict, $"{node} cannot be {what}, because {whyNot}");
        }
    }

    private NodeCondition ConditionOf(NodeId node) => State.Conditions.GetValueOrDefault(node.Number);
}
