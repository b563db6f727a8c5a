using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>The machine of one node, with address, network and disk. Its <see cref="NodeProcess"/> runs on it.</summary>
/// <remarks>
/// A crashed node is a server without a process, because the next message would make a new activation anyway. The control grain remembers which
/// nodes are crashed. Members run on <see cref="Turns"/> unless they say otherwise.
/// </remarks>
internal sealed partial class NodeServer
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly RaftNodeGrain _grain;
    private readonly IServiceProvider _services;
    private readonly IGrainFactory _grains;
    private readonly StateMachineRegistry _machines;
    private readonly RaftGrainsOptions _options;
    private readonly ILocalSiloDetails _silo;
    private readonly SiloNodes _neighbours;
    private readonly SiloLinks _links;
    private readonly IGroupRecords _records;
    private readonly LinkCalls _calls;
    private readonly ILogger _logger;
    private readonly string _group;
    private readonly NodeId _server;
    private readonly NodeClock _clock;
    private readonly NodeTurns _turns;
    private readonly NodeTimer _timer;
    private readonly EventReporter _reporter;
    private readonly StepTrace _trace;
    private readonly NodeLifecycle<NodeConfiguration?> _life;
    private NodeId _id;
    private long _identity; // of its group
    private NodeEnvironment? _environment;
    private NodeProcess? _process;
    private DoubleActivation? _double;
    private NodeStatus? _lastStatus;
    private StateDonor? _donor;
    private bool _hasEvidence;
    private bool _hasOpened;
    private bool _isWithoutDisk;
    private NodeCondition? _condition;
    private FaultPlan _newestPlan = FaultPlan.None;
    private RaftOptions? _newestOptions;
    private NodePlaces? _places;
    private Peer?[] _peers = [];
    private volatile Greeting _greeting;
    private volatile bool _isOn;
    private int _watchedVersion;
    private TimeSpan? _awakeUntil;
    private TimeSpan? _leftAt; // the time of its held group when a wipe took its environment
    private SendOrPostCallback? _deliver;
    private SendOrPostCallback? _propose;

    public NodeServer(RaftNodeGrain grain, string key, IServiceProvider services)
    {
        (_grain, Key, _services) = (grain, key, services);
        _grains = services.GetRequiredService<IGrainFactory>();
        _machines = services.GetRequiredService<StateMachineRegistry>();
        _options = services.GetRequiredService<IOptions<RaftGrainsOptions>>().Value;
        _silo = services.GetRequiredService<ILocalSiloDetails>();
        _neighbours = services.GetRequiredService<SiloNodes>();
        _links = services.GetRequiredService<SiloLinks>();
        _records = services.GetRequiredService<IGroupRecords>();
        _calls = services.GetRequiredService<LinkCalls>();
        _logger = new GuardedLogger(services.GetRequiredService<ILogger<RaftNodeGrain>>());
        (_group, _server) = GrainKeys.Parse(key);
        _id = _server;
        _life = new NodeLifecycle<NodeConfiguration?>($"node {_server} of group '{_group}'", this, LifecycleRules.Correct);
        _trace = services.GetRequiredService<StepTraces>().Of(_group);
        _greeting = NewGreeting(isRunning: false);
        _clock = new NodeClock(services.GetClock());
        _turns = new NodeTurns(error => LogFailed(_group, _id, error));
        _timer = new GrainNodeTimer(grain, _clock, _turns, OnTimer);
        _reporter = new EventReporter(_group, _grains, _clock, _timer, isHolding: _neighbours.AreMany)
        {
            HeldAt = () => HeldAt,
            Leads = (node, term) => LogLeads(_group, node, term),
            Warns = step => _logger.LogStep(_group, step),
        };
    }

    /// <summary>Whether the node believes that it leads. May be asked from any thread.</summary>
    public bool IsLeader => _process is { IsPaused: false, Core.Role: Role.Leader };

    public string Group => _group;

    /// <summary>The key of its grain.</summary>
    public string Key { get; }

    public NodeTurns Turns => _turns;

    public NodeTimer Timer => _timer;

    /// <summary>Its grain as an object. Any thread of this silo may call it, without the cost of a grain call.</summary>
    public IRaftNodeGrain Calls => _grain;

    /// <summary>Whether its grain is active. May be asked from any thread.</summary>
    public bool IsOn => _isOn;

    public HeldNode Held => field ??= new HeldNode(this, _reporter);

    /// <summary>Null while it is no member.</summary>
    public NodeEnvironment? Environment => _environment;

    /// <summary>Null while it has crashed.</summary>
    public NodeProcess? CurrentProcess => _process;

    /// <summary>The time of its group.</summary>
    private TimeSpan Now => HeldAt ?? _clock.Now;

    private TimeSpan? HeldAt => _environment is { } environment ? environment.Clock.HeldAt : _leftAt;

    public void SwitchOn()
    {
        _isOn = true;
        _neighbours.Add(this);

        // Not awaited: the control may be asking this node something at the same time.
        _life.Configure();
    }

    public void SwitchOff(bool isWithSilo)
    {
        _neighbours.Remove(this);
        _isOn = false;
        if (!isWithSilo)
        {
            // Of a whole silo the others learn by themselves, and do not wake all groups at once.
            TakeLeave();
        }

        _life.Stop();
        _timer.Stop();
    }

    public async Task<NodeLook> Steer(NodeOrder order)
    {
        await _life.SettleAsync();
        if (order.Plan.Version > _environment?.Network.PlanVersion)
        {
            Apply(order.Plan);
        }
        else if (order.Plan.Version == _environment?.Network.PlanVersion)
        {
            _environment.Clock.Follow(order.Plan.HeldAt);
        }

        return _environment is null ? throw NotRunning() : await Held.SteerAsync(order, _environment, _identity);
    }

    public void Deliver(MessageEnvelope envelope)
    {
        if (_environment is not null && envelope.Identity != _identity)
        {
            // It has waited in a link while its group was deleted and created again. Its entries would count as committed here.
            return;
        }

        WatchSilos();
        foreach (Message message in envelope.Messages)
        {
            bool isAdmitted = _environment?.Network.Admits(message) == true;
            if (_process is { Core: not null } process && isAdmitted)
            {
                process.Receive(message);
            }
            else
            {
                string why = isAdmitted ? "the receiver is down" : "its link was cut meanwhile";
                _trace.Recorder?.Disturbed(Now, _id, _process?.Core, TraceEvents.Drop, message, why);
            }
        }
    }

    /// <summary>Hands the node proposals. May be called from any thread.</summary>
    public Task<ProposalReplies> PostAsync(ProposalBatch batch)
    {
        ProposalCall call = new(batch.Commands, batch.Headers);
        if (batch.Parents is { } parents)
        {
            return ProposeAndFollowAsync(call, parents);
        }

        _turns.Run(_propose ??= posted => Propose((ProposalCall)posted!), call);
        return call.Task;
    }

    public Task<ReadReply> Read(ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan maxAge, long minIndex)
    {
        WatchSilos();
        return _process is { } process
            ? process.Read(new ReadRequest(query, consistency) { MaxAge = maxAge, MinIndex = minIndex })
            : Task.FromResult(ReadReply.Refused(State));
    }

    public async Task<ProposalReply> Request(LeaderRequest request, string? parent = null)
    {
        WatchSilos();
        if (_process is not { } process)
        {
            return ProposalReply.Refused(State);
        }

        Task<ProposalReplies> replies = process.Ask(request);
        return (await (parent is null ? replies : FollowAsync(replies, [parent]))).Replies[0];
    }

    public ProbeReply? Probe()
    {
        WatchSilos();
        return ProbeReply.From(_process?.View);
    }

    public void TakeSnapshot() => Process().Input("snapshot", static (core, now) => core.TakeSnapshot(now));

    public void ChangeOptions(RaftOptions options)
    {
        if (_environment is not null)
        {
            _environment = _environment with { Group = _environment.Group with { Options = options } };
        }
        else
        {
            // The control may have answered what this node is before it had changed them.
            _newestOptions = options;
        }

        _process?.ChangeOptions(options);
    }

    public async Task<MessageEnvelope?> SendRaw(MessageEnvelope message, TimeSpan within)
    {
        NodeProcess process = Process();
        NodeNetwork network = _environment!.Network;
        (NodeId address, Task<Message> reply) = network.OpenOutside();
        try
        {
            process.Receive([MessageKinds.WithSender(message.Messages[0], address)]);
            return new MessageEnvelope([await reply.WaitAsync(within, _clock.Provider)]);
        }
        catch (TimeoutException)
        {
            return null;
        }
        finally
        {
            network.CloseOutside(address);
        }
    }

    public async Task<IReadOnlyList<LogLine>> ReadLog(long from, int count)
    {
        List<LogLine> lines = [];
        if (_process is { } process)
        {
            RaftNode core = process.Core ?? throw NotRunning();
            IStateMachine machine = core.IsStateLent ? _machines.Create(_environment!.Group.StateMachine) : core.StateMachine;
            for (long index = Math.Max(from, core.Log.FirstIndex); index <= core.Log.LastIndex && lines.Count < count; index++)
            {
                lines.Add(LogLines.Of(core.Log[index], machine, index <= core.CommitIndex));
            }
        }
        else if ((State is NodeState.Crashed or NodeState.Failed) && _environment is { } environment)
        {
            IStateMachine machine = _machines.Create(environment.Group.StateMachine);
            foreach (LogEntry entry in (await NewStorage().ReadAsync()).Entries.Where(entry => entry.Index >= from).Take(count))
            {
                lines.Add(LogLines.Of(entry, machine, isCommitted: false));
            }
        }
        else
        {
            throw NotRunning();
        }

        return lines;
    }

    public EventBatch TakeEvents() => new(_reporter.TakeHeld());

    public void StepDown() => Process().Input("step down", static (core, now) => core.StepDown(now));

    public void Campaign(bool isForced) => Process().Input("campaign", (core, now) => core.Campaign(isForced, now));

    public void Apply(FaultPlan plan)
    {
        _newestPlan = plan.Version > _newestPlan.Version ? plan : _newestPlan;
        PutIntoForce(plan);
    }

    public async Task Wake(long planVersion, NodePlaces? places)
    {
        await _life.SettleAsync();
        SetPlaces(_environment is null ? null : places);
        AskMissingPeers();
        if (_environment is { } environment && environment.Network.PlanVersion < planVersion
            && await _grains.GetControl(_group).GetConfiguration(_server) is { } configuration)
        {
            PutIntoForce(configuration.Plan);
        }
    }

    public Task<ProposalReplies> Propose(ProposalBatch batch)
    {
        ProposalCall call = new(batch.Commands, batch.Headers);
        Propose(call);
        return call.Task;
    }

    private void Propose(ProposalCall call)
    {
        WatchSilos();
        if (_process is { } process)
        {
            process.Propose(call);
        }
        else
        {
            call.AnswerAll(ProposalReply.Refused(State));
        }
    }

    private async Task<ProposalReplies> ProposeAndFollowAsync(ProposalCall call, string?[] parents)
    {
        await _turns;
        Propose(call);
        return await (_process is null ? call.Task : FollowAsync(call.Task, parents));
    }

    private void PutIntoForce(FaultPlan plan)
    {
        if (_environment is { } environment)
        {
            environment.Apply(plan);
            WatchPeers();
            _process?.OnFaultsChanged();
        }
    }

    private async Task<ProposalReplies> FollowAsync(Task<ProposalReplies> call, string?[] parents)
    {
        Activity?[] activities = [.. parents.Select(parent => RaftActivities.StartCommit(_group, _id, parent))];
        ProposalReplies answer = await call;
        for (int i = 0; i < activities.Length; i++)
        {
            RaftActivities.End(activities[i], answer.Replies[i].Outcome, answer.Replies[i].Index);
        }

        return answer;
    }

    private void OnTimer()
    {
        TimeSpan now = _clock.Now;
        WatchSilos();
        _process?.OnTimer();
        _double?.First.OnTimer();
        _reporter.OnTimer(now);
        if (now >= _awakeUntil)
        {
            _awakeUntil = null;
            WatchPeers();
        }

        _timer.SetAtLatest(_awakeUntil ?? TimeSpan.MaxValue);
    }

    /// <summary>Completes at the next tick of a grain timer.</summary>
    public Task ProbeAsync()
    {
        TaskCompletionSource ticked = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _grain.After(TimeSpan.Zero, ticked.SetResult);
        return ticked.Task;
    }
}
