using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <content>The activation, the life of the group, and the calls that the <see cref="GroupControl"/> answers.</content>
internal sealed partial class ControlGrain
{
    /// <summary>Longer than a reader of events waits for the next one.</summary>
    private static readonly TimeSpan WatchedFor = TimeSpan.FromSeconds(8);

    private readonly RaftGrainsOptions _options;
    private readonly StepTraces _traces;
    private readonly SiloControls _controls;
    private readonly ControlProcess _nodes;
    private readonly GroupClock _clock;
    private readonly string _name;
    private bool _isCreating;

    public ControlGrain(IServiceProvider services, IOptions<RaftGrainsOptions> options, StepTraces traces, SiloControls controls)
    {
        (_options, _traces, _controls, _name) = (options.Value, traces, controls, this.GetPrimaryKeyString());
        _clock = new GroupClock(new NodeClock(services.GetClock()));
        _nodes = new ControlProcess(_name, services, failed: Leave);
    }

    /// <summary>May be read from any thread.</summary>
    public GroupControl Control => _nodes.Control;

    private ControlState State => (ControlState)Control.Record;

    private IReadOnlyList<NodeId> Members => Control.Members;

    private StepRecorder? Steps => _traces.Of(_name).Recorder;

    private FaultPlan Plan => _areClocksHeld && !_clock.IsHeld
        ? State.Plan with { Nodes = [.. Members.Select(WithHeldClock)] }
        : State.Plan with { HeldAt = _clock.HeldAt };

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        await ServiceProvider.GetRequiredService<Admission>().Admitted.WaitAsync(cancellationToken);
        await _nodes.LoadAsync();
        await Control.ActivateAsync();
        WatchLease();
        _controls.Add(_name, this);
        if (State.IsHeld)
        {
            // The nodes may be waiting for this activation, so a call of its own ends the hold of the last one.
            this.AsReference<IControlGrain>().Steer(new HoldOrder(HoldVerb.Resume)).Ignore();
        }
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _controls.Remove(_name, this);
        Control.End();
        _onStop.Unregister();
        return Task.CompletedTask;
    }

    public async Task Create(GroupSpecification specification)
    {
        if (specification.Options.Variant is { } variant)
        {
            ServiceProvider.GetRequiredService<FaultGate>().Require($"run the variant '{variant}'");
            specification = specification with { QuorumsMark = MarkOf(variant) };
        }

        await WhileCreatingAsync(async () =>
        {
            await _nodes.Hosts.LearnAsync(specification.StateMachine);
            await (specification.ExactSeed is null ? Control.CreateAsync(specification) : CreateHeldAsync(specification));
        });
        WatchLease();
        _held = LabEvents.Group(_clock.Now, "Created", Plural.Of(specification.Nodes, "node"));
        _announced = ServiceProvider.GetRequiredService<SiloNodes>().AreMany ? Task.CompletedTask : ReportAsync();
        await _announced;

        // An early caller may have activated a node, which then has learned that its group does not exist, or is on the wrong silo.
        await Task.WhenAll(Members.Select(async node =>
        {
            // A node on a silo that is away starts when that returns.
            if (await Control.FindMissingHomeAsync(node) is null)
            {
                await _nodes.AskAsync(node, grain => GrainCall.InsistAsync(() => grain.Start(State.Identity), isRepeatable: true));
            }
        }));
    }

    public async Task Delete()
    {
        await ChangeAsync(state => state.Group is null ? throw NotFound() : state.IsDeleting ? state : state with { IsDeleting = true });
        await new GroupDeletion(_nodes, ServiceProvider).RunAsync();
        await ReportAsync(LabEvents.Group(_clock.Now, EventFeedGrain.Deleted, "the group is gone"));
        await GrainFactory.GetEventFeed(_name).Close();
        await ChangeAsync(static _ => new ControlState());
        Leave();
    }

    public async Task<NodeId> AddNode()
    {
        CheckExists();
        NodeId node = await Control.AddNodeAsync();
        await _nodes.AskAsync(node, grain => grain.Start());
        await ReportAsync(LabEvents.Process(_clock.Now, node, "Added"));
        return node;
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
            throw new LabException(LabFailure.Invalid, Diagnostic.All(refusals));
        }

        options = State.Group.Options.GoingOnWith(options);
        await ChangeAsync(state => state with { Group = state.Group! with { Options = options } });
        await Task.WhenAll(Members.Select(node => _nodes.AskAsync(node, grain => grain.ChangeOptions(options))));
    }

    public async Task<bool> Wake()
    {
        await _announced;
        return await Control.WakeAsync() && (_nodes.HasHomes || (!_clock.IsHeld && await SpreadAsync()));
    }

    public async Task StayAwake()
    {
        LeaveUnlessNeeded();
        await (_held is null ? Task.CompletedTask : ReportAsync());
        await _nodes.TellAllAsync(static grain => grain.StayAwake(WatchedFor));
    }

    public Task<GroupSpecification?> GetSpecification()
    {
        LeaveUnlessNeeded();
        return Task.FromResult(_nodes.Specification);
    }

    public async Task<(GroupSpecification? Group, NodePlaces Places)> Describe() =>
        (await GetSpecification(), _nodes.Places with { TakesFaultOrders = true });

    public async Task<NodeConfiguration?> GetConfiguration(NodeId node)
    {
        LeaveUnlessNeeded();
        await _announced;
        return await _nodes.ConfigureAsync(node) is { } stored ? stored with { Plan = Plan } : null;
    }

    public async Task<GroupStatus> GetStatus()
    {
        CheckExists();
        GroupSpecification group = State.Group!;
        IEnumerable<NodeStatus> nodes = (await Control.GetStatusAsync()).Nodes.Select(WithFaults);
        return new GroupStatus(_name, _clock.Now, [.. _areClocksHeld && !_clock.IsHeld ? nodes.Select(WithTimeLeft) : nodes])
        {
            IsHeld = _clock.IsHeld,
            IsOfScenario = group.IsTemporary,
            Life = State.History.Life,
            StateMachine = group.StateMachine,
            NumberedNodes = group.NumberedNodes,
            Variant = group.Options.Variant,
        };
    }

    public async Task<RepairOutcome> Repair(NodeRepair repair)
    {
        CheckExists();
        return _clock.IsHeld ? RepairOutcome.Refused : (RepairOutcome)await Control.RepairAsync(repair);
    }

    public Task Replace(NodeId node)
    {
        Check(node);
        return Control.MarkDifferingAsync(node);
    }

    public async Task<NodeId> WipeToReplace(NodeId node)
    {
        NodeId next = await WipeAsync(node, isReplaced: true);
        await SetConditionAsync(node, NodeCondition.Running, static grain => grain.Start());
        Control.ContinueRepair();
        return next;
    }

    public Task<GroupStanding?> GetStanding()
    {
        LeaveUnlessNeeded();
        return Task.FromResult(Control.Standing);
    }

    public async Task<RestoreMark> BeginRestore(RestoreOrder order)
    {
        // The restore would wait for steps, and the pending events belong to the data that it replaces.
        await EndHoldAsync();

        // The archive of a test must not bring its planted bug or its variant along. A group that exists keeps its own variant.
        RaftOptions options = order.Group.Options with { Variant = State.Group?.Options.Variant };
        GroupSpecification restored = order.Group with { Options = options, QuorumsMark = State.Group?.QuorumsMark };
        order = order with { Group = restored with { ExactSeed = null, BrokenRule = null, Logs = null } };
        RestoreMark? mark = null;
        await WhileCreatingAsync(async () => mark = await Control.BeginRestoreAsync(order));
        return mark!;
    }

    public Task<RestoreProgress> FollowRestore(long identity)
    {
        CheckExists();
        return Control.FollowRestoreAsync(identity);
    }

    public Task ReleaseEarlier(long identity)
    {
        CheckExists();
        return Control.ReleaseEarlierAsync(identity);
    }

    private Task ChangeAsync(Func<ControlState, ControlState> change) => Control.ChangeAsync(record => change((ControlState)record));

    private async Task WhileCreatingAsync(Func<Task> create)
    {
        _isCreating = true;
        try
        {
            await create();
        }
        finally
        {
            _isCreating = false;
        }
    }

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
        DeactivateOnIdle();
    }

    private void CheckExists()
    {
        LeaveUnlessNeeded();
        if (!State.Exists)
        {
            throw NotFound();
        }
    }

    private void Check(NodeId node)
    {
        CheckExists();
        if (!Members.Contains(node.WithoutIncarnation()))
        {
            throw new LabException(LabFailure.NotFound, $"group '{_name}' has no node {node}; it has {string.Join(", ", Members)}");
        }
    }

    private LabException NotFound() => new(LabFailure.NotFound, $"there is no group '{_name}'");

    /// <returns>Null for a variant that is not loaded, which the creation then refuses.</returns>
    private static ulong? MarkOf(string variant)
    {
        try
        {
            return KnownVariants.Find(variant)?.Mark();
        }
        catch (InvalidOperationException failure)
        {
            throw new LabException(LabFailure.Invalid, failure.Message, failure);
        }
    }
}
