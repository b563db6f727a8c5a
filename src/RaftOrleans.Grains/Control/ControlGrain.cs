using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>The decisions about one group: its options, crashed and paused nodes, and the faults of network, disks and clocks.</summary>
/// <remarks>
/// It decides, stores that, and then tells the nodes. A node that cannot be told asks when it is activated, so decisions hold even if its
/// silo was gone. Changes are serialized; questions are answered in between.
/// </remarks>
[KeepAlive]
[GrainType("raft.control")]
internal sealed partial class ControlGrain : Grain, IControlGrain
{
    /// <summary>Longer than a reader of events waits for the next one.</summary>
    private static readonly TimeSpan WatchedFor = TimeSpan.FromSeconds(8);

    private readonly RaftGrainsOptions _options;
    private readonly StoredDocument<ControlState> _state;
    private readonly StepTraces _traces;
    private readonly FileDisks? _disks;
    private readonly SiloControls _controls;
    private readonly SiloNodes _nodes;
    private readonly SiloHosts _hosts;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly NodeClock _clock;
    private readonly string _name;
    private readonly Dictionary<NodeId, NodeStatus> _lastKnown = [];
    private Task<bool> _waking = Task.FromResult(true);
    private List<NodeId> _members = [];
    private bool _isCreating;
    private bool _hasLeft;

    public ControlGrain(IServiceProvider services, IOptions<RaftGrainsOptions> options, StepTraces traces, ILogger<ControlGrain> logger)
    {
        _disks = services.GetService<FileDisks>();
        _controls = services.GetRequiredService<SiloControls>();
        _nodes = services.GetRequiredService<SiloNodes>();
        _hosts = services.GetRequiredService<SiloHosts>();
        _logger = new GuardedLogger(logger);
        _time = services.GetClock();
        _clock = new NodeClock(_time);
        _options = options.Value;
        _traces = traces;
        _name = this.GetPrimaryKeyString();
        _state = new StoredDocument<ControlState>(
            services.GetRequiredKeyedService<IGrainStorage>(_options.StorageProvider),
            "raft-control",
            GrainKeys.RecordsOfControl(_name),
            Leave);
    }

    private StepRecorder? Steps => _traces.Of(_name).Recorder;

    private ControlState State => _state.Value;

    private bool Exists => State is { Group: not null, IsDeleting: false };

    private FaultPlan Plan => new(State.PlanVersion, [.. State.Links], [.. _areClocksHeld ? _members.Select(WithHeldClock) : State.Faults.Values]);

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        await ServiceProvider.GetRequiredService<Admission>().Admitted.WaitAsync(cancellationToken);
        await _state.LoadAsync();
        if (GiveHomes())
        {
            await _state.SaveAsync();
        }

        foreach (int number in State.Homes.Keys.ToList())
        {
            await FindHomeAsync(number, ActiveSilos());
        }

        ListMembers();
        ContinueEarlierMove();
        WatchLease();
        _controls.Add(_name, this);
        _waking = WakeNodesAsync();
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _controls.Remove(_name, this);
        _hasLeft = true;
        return Task.CompletedTask;
    }

    public async Task Create(GroupSpecification specification)
    {
        if (State.Group is not null)
        {
            throw new LabException(LabFailure.Conflict, $"there is a group '{_name}' already");
        }

        _isCreating = true;
        await _hosts.RefreshAsync();
        _isCreating = false;
        (State.Group, State.Identity) = (specification, Random.Shared.NextInt64(1, long.MaxValue));
        GiveHomes();
        await _state.SaveAsync();
        ListMembers();
        WatchLease();
        _held = LabEvents.Group(_clock.Now, "Created", $"{specification.Nodes} nodes");
        if (!_nodes.AreMany)
        {
            await ReportAsync();
        }

        // An early caller may have activated a node, which then has learned that its group does not exist, or is on the wrong silo.
        await Task.WhenAll(_members.Select(node => AskAsync(node, grain => GrainCall.InsistAsync(() => grain.Start(State.Identity), isRepeatable: true))));
    }

    public async Task Delete()
    {
        if (State.Group is null)
        {
            throw NotFound();
        }

        State.IsDeleting = true;
        await _state.SaveAsync();

        // All that ever existed, because an earlier deletion may have been interrupted and has left this activation without members.
        await Task.WhenAll(AllNodes().Select(node => AskAsync(node, grain => grain.Delete(), LongTimeout.Time)));
        await SweepAsync();
        await ReportAsync(LabEvents.Group(_clock.Now, EventFeedGrain.Deleted, "the group is gone"));
        await GrainFactory.GetEventFeed(_name).Close();
        await _state.ClearAsync();
        _members = [];
        Leave();
    }

    public async Task<bool> Wake()
    {
        // The call that activates the control finds it at work.
        bool haveAnswered = await (_waking.IsCompleted ? WakeNodesAsync() : _waking);
        if (Exists && AwaitsRestore)
        {
            // The caller of the restore may have ended after the seed.
            Self.FollowRestore(State.Identity).Ignore();
            return false;
        }

        if (Exists && (State.Replacement is not null || State.Differing.Count > 0))
        {
            (State.Replacement is null ? RepairCopiesAsync() : ContinueReplacementAsync()).Ignore();
            return false;
        }

        return await (HasHomes ? SweepAsync() : SpreadAsync()) && haveAnswered;
    }

    public async Task StayAwake()
    {
        LeaveUnlessNeeded();
        await (_held is null ? Task.CompletedTask : ReportAsync());
        await TellNodesAsync(static grain => grain.StayAwake(WatchedFor));
    }

    public Task<GroupSpecification?> GetSpecification()
    {
        LeaveUnlessNeeded();

        // While the group is being made it has no members yet, and callers could ask none.
        return Task.FromResult(Exists && _members.Count > 0 ? State.Group! with { Nodes = _members.Count } : null);
    }

    public async Task<(GroupSpecification? Group, NodePlaces Places)> Describe() => (await GetSpecification(), Places);

    public async Task<NodeConfiguration?> GetConfiguration(NodeId node)
    {
        LeaveUnlessNeeded();
        await FindHomeAsync(node.Number, ActiveSilos());
        await _storingRestore;
        string? home = HasHomes ? State.Homes.GetValueOrDefault(node.Number) : null;
        return Exists && _members.Contains(node.WithoutIncarnation())
            ? new NodeConfiguration(State.Group!, ConditionOf(node), Plan, State.Incarnations.GetValueOrDefault(node.Number), home, Places, State.Identity)
            : null;
    }

    public Task Crash(NodeId node)
    {
        Require(node, ConditionOf(node) != NodeCondition.Crashed, "crashed", "it has crashed already");
        return SetConditionAsync(node, NodeCondition.Crashed, grain => grain.Crash());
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

    public async Task<NodeId> AddNode()
    {
        CheckExists();
        if (HighestNumber >= GroupSpecification.MaxNodes)
        {
            throw new LabException(LabFailure.Conflict, $"a group may have {GroupSpecification.MaxNodes} nodes");
        }

        await _hosts.RefreshAsync();
        State.AddedNodes++;
        GiveHomes();
        await _state.SaveAsync();
        ListMembers();
        NodeId node = _members[^1];
        await AskAsync(node, grain => grain.Start());
        await ReportAsync(LabEvents.Process(_clock.Now, node, "Added"));
        return node;
    }

    public async Task<NodeId> Wipe(NodeId node)
    {
        Check(node);
        await _hosts.RefreshAsync();
        GiveWayTo(node);
        State.Conditions[node.Number] = NodeCondition.Crashed;
        State.Incarnations[node.Number] = State.Incarnations.GetValueOrDefault(node.Number) + 1;
        bool isMoved = HasHomes && GiveBetterHome(node.Number);

        // The new disk is well; the clock and the speed are the same.
        SetFaults(new NodeFaults(node.Number) { Ahead = FaultsOf(node).Ahead, Drift = FaultsOf(node).Drift, Step = FaultsOf(node).Step });
        State.PlanVersion++;
        await _state.SaveAsync();
        await AskAsync(node, grain => grain.Wipe(), LongTimeout.Time);
        if (isMoved)
        {
            await AskAsync(node, grain => grain.Move());
        }

        NodeId next = new(node.Number, State.Incarnations[node.Number]);
        await ReportAsync(LabEvents.Process(_clock.Now, next, "Wiped"));
        return next;
    }

    public async Task ChangeOptions(RaftOptions options, RaftOptions? expected)
    {
        CheckExists();
        if (expected is not null && expected != State.Group!.Options)
        {
            throw GroupOptions.OthersInForce();
        }

        if (State.Group!.Options.WhyNotChangeTo(options) is { Count: > 0 } refusals)
        {
            throw new LabException(LabFailure.Invalid, string.Join("; ", refusals));
        }

        options = State.Group.Options.GoingOnWith(options);
        State.Group = State.Group with { Options = options };
        await _state.SaveAsync();
        await Task.WhenAll(_members.Select(node => AskAsync(node, grain => grain.ChangeOptions(options))));
    }

    private async Task SetConditionAsync(NodeId node, NodeCondition condition, Func<IRaftNodeGrain, Task> command)
    {
        if (ConditionOf(node) != condition)
        {
            State.Conditions.Remove(node.Number);
            if (condition != NodeCondition.Running)
            {
                State.Conditions.Add(node.Number, condition);
            }

            await _state.SaveAsync();
        }

        await AskAsync(node, command);
    }

    private Task<bool> WakeNodesAsync() => TellNodesAsync(grain => grain.Wake(State.PlanVersion, HasHomes ? Places : null));

    /// <summary>Calls all nodes whose silos are there.</summary>
    /// <returns>Whether these have answered.</returns>
    private async Task<bool> TellNodesAsync(Func<IRaftNodeGrain, Task> call, TimeSpan? within = null)
    {
        Task told = Task.WhenAll(_members.Select(TellAsync)).WaitAsync(within ?? _options.NodeTimeout, _time);
        await told.ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        return told.IsCompletedSuccessfully;

        async Task TellAsync(NodeId node)
        {
            if (await FindMissingHomeAsync(node) is null)
            {
                await call(GrainFactory.GetNode(_name, node));
            }
        }
    }

    /// <summary>Asks a node for something, and gives up when it does not answer.</summary>
    /// <exception cref="LabException">The node cannot be reached.</exception>
    private async Task AskAsync(NodeId node, Func<IRaftNodeGrain, Task> command, TimeSpan? within = null)
    {
        try
        {
            await command(await ReachAsync(node)).WaitAsync(within ?? _options.NodeTimeout, _time);
        }
        catch (Exception error) when (error is TimeoutException or OrleansException)
        {
            throw new LabException(
                LabFailure.Unavailable,
                $"node {node} of group '{_name}' does not answer; what was asked of it holds as soon as it does: {error.Message}",
                error);
        }
    }

    private void ListMembers() => _members = Exists ? AllNodes() : [];

    private List<NodeId> AllNodes() => [.. Enumerable.Range(1, HighestNumber).Except(State.Vacant).Select(NodeId.Of)];

    /// <summary>Callers can ask for a group of any name, and a grain with KeepAlive would stay for ever.</summary>
    private void LeaveUnlessNeeded()
    {
        if (State.Group is null && !_isCreating)
        {
            Leave();
        }
    }

    /// <summary>Ends this activation. Questions wait for the next one from now on.</summary>
    private void Leave()
    {
        _controls.Remove(_name, this);
        _hasLeft = true;
        DeactivateOnIdle();
    }

    private void CheckExists()
    {
        LeaveUnlessNeeded();
        if (!Exists)
        {
            throw NotFound();
        }
    }

    private void Check(NodeId node)
    {
        CheckExists();
        if (!_members.Contains(node.WithoutIncarnation()))
        {
            throw new LabException(LabFailure.NotFound, $"group '{_name}' has no node {node}, it has {string.Join(", ", _members)}");
        }
    }

    private void Require(NodeId node, bool isAllowed, string what, string whyNot)
    {
        Check(node);
        if (!isAllowed)
        {
            throw new LabException(LabFailure.Conflict, $"{node} cannot be {what}: {whyNot}");
        }
    }

    private NodeCondition ConditionOf(NodeId node) => State.Conditions.GetValueOrDefault(node.Number);

    private LabException NotFound() => new(LabFailure.NotFound, $"there is no group '{_name}'");
}
