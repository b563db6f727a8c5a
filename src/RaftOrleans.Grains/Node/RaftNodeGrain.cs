using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Concurrency;
using Orleans.Placement;

namespace RaftOrleans.Grains;

/// <summary>
/// One node of a group. The grain is the machine, with address, network and disk; its <see cref="NodeProcess"/> runs on it.
/// </summary>
/// <remarks>
/// A crashed node is an activation without a process, because the next message would make a new activation anyway. The control grain
/// remembers which nodes are crashed. All methods interleave: a control must be heard while a proposal waits.
/// </remarks>
[Reentrant]
[KeepAlive]
[Immovable]
[NodePlacement]
[GrainType("raft.node")]
internal sealed partial class RaftNodeGrain : Grain, IRaftNodeGrain, IDisposable
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly StateMachineRegistry _machines;
    private readonly RaftGrainsOptions _options;
    private readonly ILocalSiloDetails _silo;
    private readonly SiloNodes _neighbours;
    private readonly SiloLinks _links;
    private readonly SiloControls _controls;
    private readonly ILogger _logger;
    private readonly string _group;
    private readonly NodeId _server;
    private NodeId _id;
    private NodeClock _clock = null!;
    private NodeTurns _turns = null!;
    private NodeTimer _timer = null!;
    private EventReporter _reporter = null!;
    private readonly StepTrace _trace;
    private NodeEnvironment? _environment;
    private NodeProcess? _process;
    private NodeStatus? _lastStatus;
    private string? _failure;
    private bool _isWithoutDisk;
    private NodeState _state = NodeState.Starting;
    private Task _storageIdle = Task.CompletedTask;
    private Task? _configuring;
    private IGrainTimer? _retry;
    private NodeCondition? _condition;
    private FaultPlan _newestPlan = FaultPlan.None;
    private RaftOptions? _newestOptions;
    private int _wipes;
    private Peer?[] _peers = [];
    private volatile Greeting _greeting;
    private int _watchedVersion;
    private TimeSpan? _awakeUntil;
    private Action<object>? _deliver;
    private Action<object>? _propose;

    public RaftNodeGrain(
        StateMachineRegistry machines,
        IOptions<RaftGrainsOptions> options,
        ILocalSiloDetails silo,
        SiloNodes neighbours,
        SiloLinks links,
        SiloControls controls,
        StepTraces traces,
        ILogger<RaftNodeGrain> logger)
    {
        _machines = machines;
        _options = options.Value;
        _silo = silo;
        _neighbours = neighbours;
        _links = links;
        _controls = controls;
        _logger = logger;
        (_group, _server) = GrainKeys.Parse(this.GetPrimaryKeyString());
        _id = _server;
        _trace = traces.Of(_group);
        _greeting = NewGreeting(isRunning: false);
    }

    /// <summary>Whether the node believes that it leads. May be asked from any thread.</summary>
    public bool IsLeader => _process is { IsPaused: false, Core.Role: Role.Leader };

    public string Group => _group;

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        _clock = new NodeClock(ServiceProvider.GetKeyedService<TimeProvider>(TimeProviderNames.Grains) ?? TimeProvider.System);
        _turns = new NodeTurns(TaskScheduler.Current);
        _timer = new NodeTimer(_clock, _turns, OnTimer);
        _reporter = new EventReporter(_group, GrainFactory, _clock, _timer, isHolding: _neighbours.AreMany)
        {
            Leads = (node, term) => LogLeads(_group, node, term),
        };
        _neighbours.Add(this);

        // Not awaited: the control may be asking this node something at the same time.
        ConfigureAsync().Ignore();
        return Task.CompletedTask;
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _neighbours.Remove(this);
        if (reason.ReasonCode != DeactivationReasonCode.ShuttingDown)
        {
            // Of a whole silo the others learn by themselves, and do not wake all groups at once.
            TakeLeave();
        }

        _process?.End();
        _timer.Stop();
        return Task.CompletedTask;
    }

    /// <summary>A silo that is stopped abruptly deactivates no grains, and would leave the timer running in its process.</summary>
    public void Dispose() => _timer?.Stop();

    public Task Deliver(MessageEnvelope envelope)
    {
        WatchSilos();
        bool isAdmitted = _environment is { } environment && environment.Network.Admits(envelope.From);
        if (_process is { } process && isAdmitted)
        {
            process.Receive(envelope.Messages);
        }
        else if (_trace.Recorder is { } steps)
        {
            foreach (Message message in envelope.Messages)
            {
                string why = isAdmitted ? "nobody is there" : "its link was cut meanwhile";
                steps.Disturbed(_clock.Now, _id, _process?.Core, TraceEvents.Drop, message, why);
            }
        }

        return Task.CompletedTask;
    }

    public Task<ProposalReplies> Propose(ProposalBatch batch)
    {
        ProposalCall call = new(batch.Commands);
        Propose(call);
        return batch.Parents is { } parents && _process is not null ? FollowAsync(call.Task, parents) : call.Task;
    }

    public Task<ReadReply> Read(ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan maxAge, long minIndex)
    {
        WatchSilos();
        return _process is { } process
            ? process.Read(new ReadRequest(query, consistency) { MaxAge = maxAge, MinIndex = minIndex })
            : Task.FromResult(ReadReply.Refused(_state));
    }

    public async Task<ProposalReply> Request(LeaderRequest request, string? parent = null)
    {
        WatchSilos();
        if (_process is not { } process)
        {
            return ProposalReply.Refused(_state);
        }

        Task<ProposalReplies> replies = process.Ask(request);
        return (await (parent is null ? replies : FollowAsync(replies, [parent]))).Replies[0];
    }

    public Task<ProposalReply> Relay(LeaderRequest request, NodeId leader) => GrainFactory.GetNode(_group, leader).Request(request);

    public Task TakeSnapshot()
    {
        Process().Input("snapshot", static (core, now) => core.TakeSnapshot(now));
        return Task.CompletedTask;
    }

    public Task ChangeOptions(RaftOptions options)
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
        return Task.CompletedTask;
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
            for (long index = Math.Max(from, core.Log.FirstIndex); index <= core.Log.LastIndex && lines.Count < count; index++)
            {
                lines.Add(LogLines.Of(core.Log[index], core.StateMachine, index <= core.CommitIndex));
            }
        }
        else if ((_state is NodeState.Crashed or NodeState.Failed) && _environment is { } environment)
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

    public Task<EventBatch> TakeEvents() => Task.FromResult(new EventBatch(_reporter.TakeHeld()));

    public Task StepDown()
    {
        Process().Input("step down", static (core, now) => core.StepDown(now));
        return Task.CompletedTask;
    }

    public Task Campaign(bool isForced)
    {
        Process().Input("campaign", (core, now) => core.Campaign(isForced, now));
        return Task.CompletedTask;
    }

    public Task Apply(FaultPlan plan)
    {
        _newestPlan = plan.Version > _newestPlan.Version ? plan : _newestPlan;
        PutIntoForce(plan);
        return Task.CompletedTask;
    }

    public async Task Wake(long planVersion)
    {
        await (_configuring ?? Task.CompletedTask);
        AskMissingPeers();
        if (_environment is { } environment && environment.Network.PlanVersion < planVersion
            && await GrainFactory.GetControl(_group).GetConfiguration(_server) is { } configuration)
        {
            PutIntoForce(configuration.Plan);
        }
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
            call.AnswerAll(ProposalReply.Refused(_state));
        }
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
        _outdated?.OnTimer();
        _reporter.OnTimer(now);
        if (_environment is { } environment)
        {
            environment.Network.DeliverDue(now);
            _timer.SetAtLatest(environment.Network.NextArrival);
        }

        if (now >= _awakeUntil)
        {
            _awakeUntil = null;
            WatchPeers();
        }

        _timer.SetAtLatest(_awakeUntil ?? TimeSpan.MaxValue);
    }

    /// <summary>Does something after a time, unless the runtime takes the grain away: it then gets neither calls nor ticks of its timers.</summary>
    private IGrainTimer After(TimeSpan time, Action work) => this.RegisterGrainTimer(
        () =>
        {
            work();
            return Task.CompletedTask;
        },
        new GrainTimerCreationOptions(time, Timeout.InfiniteTimeSpan) { Interleave = true });

    private async Task ProbeAsync()
    {
        TaskCompletionSource ticked = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using IGrainTimer timer = After(TimeSpan.Zero, ticked.SetResult);
        await ticked.Task;
    }
}
