using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>
/// The machine of one node. It starts and ends its <see cref="NodeProcess"/> as its lifecycle decides, and holds its parts.
/// </summary>
/// <remarks>
/// A crashed node is a server without a process, because the next message would make a new activation anyway. The control grain remembers
/// which nodes are crashed. Its members, and those of its parts, run on <see cref="Turns"/> unless they say otherwise.
/// </remarks>
internal sealed class NodeServer : INodeSurroundings<NodeConfiguration?>
{
    private readonly NodeTroubleLog _log;
    private DoubleActivation? _double;
    private bool _hasOpened;
    private volatile bool _isOn;

    public NodeServer(RaftNodeGrain grain, string key, IServiceProvider services)
    {
        (Grain, Key, Services) = (grain, key, services);
        Grains = services.GetRequiredService<IGrainFactory>();
        Machines = services.GetRequiredService<StateMachineRegistry>();
        Options = services.GetRequiredService<IOptions<RaftGrainsOptions>>().Value;
        Silo = services.GetRequiredService<ILocalSiloDetails>();
        Neighbours = services.GetRequiredService<SiloNodes>();
        (Group, Address) = GrainKeys.Parse(key);
        Id = Address;
        ILogger logger = new GuardedLogger(services.GetRequiredService<ILogger<RaftNodeGrain>>());
        _log = new NodeTroubleLog(this, logger);
        Life = new NodeLifecycle<NodeConfiguration?>($"node {Address} of group '{Group}'", this, LifecycleRules.Correct);
        Trace = services.GetRequiredService<StepTraces>().Of(Group);
        Clock = new NodeClock(services.GetClock());
        Turns = new NodeTurns(error => _log.LogFailed(Group, Id, error));
        Timer = new GrainNodeTimer(grain, Clock, Turns, OnTimer);
        Setup = new NodeSetup(this);
        Reporter = new EventReporter(Group, Grains, Clock, Timer, isHolding: Neighbours.AreMany)
        {
            HeldAt = () => Setup.HeldAt,
            Leads = (node, term) => _log.LogLeads(Group, node, term),
            Warns = step => logger.LogStep(Group, step),
        };
        Commands = new NodeControls(this);
        Inbox = new NodeInbox(this);
        Peers = new NodePeers(this);
        Disks = new NodeDisks(this, logger);
        Copy = new NodeCopy(this);
        Status = new NodeStatusSource(this);
    }

    // ---- From the silo ----------------------------------------------------------------------------------------------
    /// <summary>Any thread of this silo may call it as an object, without the cost of a grain call.</summary>
    public RaftNodeGrain Grain { get; }
    public string Key { get; }
    public IServiceProvider Services { get; }
    public IGrainFactory Grains { get; }
    public StateMachineRegistry Machines { get; }
    public RaftGrainsOptions Options { get; }
    public ILocalSiloDetails Silo { get; }
    public SiloNodes Neighbours { get; }

    // ---- Its parts --------------------------------------------------------------------------------------------------
    public NodeLifecycle<NodeConfiguration?> Life { get; }
    public NodeClock Clock { get; }
    public NodeTurns Turns { get; }
    public NodeTimer Timer { get; }
    public EventReporter Reporter { get; }
    public StepTrace Trace { get; }
    public NodeSetup Setup { get; }
    public NodeControls Commands { get; }
    public NodeInbox Inbox { get; }
    public NodePeers Peers { get; }
    public NodeDisks Disks { get; }
    public NodeCopy Copy { get; }
    public NodeStatusSource Status { get; }
    public HeldNode Held => field ??= new HeldNode(this, Reporter);

    // ---- Its node ---------------------------------------------------------------------------------------------------
    public string Group { get; }

    /// <summary>The node's number, without an incarnation.</summary>
    public NodeId Address { get; }

    public NodeId Id { get; private set; }

    /// <summary>Of its group.</summary>
    public long Identity { get; set; }

    /// <summary>What a user or the control grain wants it to be; null until one of them has said so.</summary>
    public NodeCondition? Condition { get; set; }

    /// <summary>Null while it has crashed.</summary>
    public NodeProcess? CurrentProcess { get; private set; }

    /// <inheritdoc cref="NodeSetup.Environment"/>
    public NodeEnvironment? Environment => Setup.Environment;

    /// <summary>The node while it runs. Other threads may read only single fields of it.</summary>
    public RaftNode? Core => CurrentProcess?.Core;

    /// <summary>Whether the node believes that it leads. May be asked from any thread.</summary>
    public bool IsLeader => CurrentProcess is { IsPaused: false, Core.Role: Role.Leader };

    /// <summary>Whether its grain is active. May be asked from any thread.</summary>
    public bool IsOn => _isOn;

    public bool IsHeld => Condition == NodeCondition.Crashed;

    public bool HasHome => Options.Placement == NodePlacement.Home;

    public long GroupLife => Life.Member is { } member ? Coverage.LifeOf(member.Identity) : Coverage.UnknownLife;

    /// <summary>The time of its group.</summary>
    public TimeSpan Now => Setup.HeldAt ?? Clock.Now;

    public NodeProcess RequireProcess() => CurrentProcess ?? throw Status.NotRunning();

    public void SwitchOn()
    {
        _isOn = true;
        Neighbours.Add(this);

        // Not awaited: the control may be asking this node something at the same time.
        Life.Configure();
    }

    public void SwitchOff(bool isWithSilo)
    {
        Neighbours.Remove(this);
        _isOn = false;
        if (!isWithSilo)
        {
            // Of a whole silo the others learn by themselves, and do not wake all groups at once.
            Peers.TakeLeave();
        }

        Life.Stop();
        Timer.Stop();
    }

    public EventBatch TakeEvents() => new(Reporter.TakeHeld());

    public async Task<bool> Duplicate()
    {
        NodeProcess first = RequireProcess();
        if (first.Core is null || first.IsPaused || _double is not null)
        {
            throw new LabException(LabFailure.Conflict, $"node {Id} of group '{Group}' does not run, or runs twice already");
        }

        DoubleActivation both = new(first);
        _double = both;
        try
        {
            CurrentProcess = await DoubleActivation.OpenSecondAsync(Environment!, () => Disks.Open(), OnProcessFailed);
        }
        catch (LabException)
        {
            _double = null;
            throw;
        }

        Peers.Arrive();
        await Reporter.ReportProcessAsync(
            "Duplicated", Id, $"activation {CurrentProcess.Incarnation} starts, and activation {first.Incarnation} keeps running");
        return await both.ProvokeFenceAsync(Clock.Provider);
    }

    public void After(TimeSpan time, Action work)
    {
        if (_isOn)
        {
            Grain.After(time, work);
        }
    }

    public async Task<NodeConfiguration?> AskControlAsync()
    {
        Setup.NoteAsking();
        await Services.GetRequiredService<StartStages>().Admitted.Task;
        return await Services.GetRequiredService<IGroupRecords>().GetConfigurationAsync(Group, Address);
    }

    public NodeMember? Adopt(NodeConfiguration? answer)
    {
        if (answer is null)
        {
            Life.Retire();
            Grain.Leave();
            return null;
        }

        if (answer.Home is { } home && home != Silo.Name)
        {
            // The runtime activates a node wherever a message arrives. Its sender did not know that the node has moved or lost its silo.
            if (Neighbours.IsThere(home))
            {
                Commands.Move();
            }
            else
            {
                Grain.Leave();
            }

            return null;
        }

        Peers.SetPlaces(answer.Places);
        (Id, Identity) = (new NodeId(Address.Number, answer.Incarnation), answer.Identity);
        Setup.Join(answer);

        // A user's command since then is newer than the control grain's answer.
        Condition ??= answer.Condition;
        return new NodeMember(Id, Identity);
    }

    public Task OpenAsync(Task diskIdle)
    {
        if (!Machines.Names.Contains(Environment!.Group.StateMachine))
        {
            throw new MissingMachineException(Environment.Group.StateMachine);
        }

        NodeProcess process = CurrentProcess = new(Environment, Disks.Open(Environment.Disk.IsCorrupt), OnProcessFailed)
        {
            InitialState = _hasOpened || Environment.Group.ExactSeed is null
                ? null
                : InitialLogs.Of(Environment.Group).GetValueOrDefault(Id),
        };
        _hasOpened = true;
        if (Condition == NodeCondition.Paused)
        {
            process.Pause();
        }

        return process.StartAsync(diskIdle);
    }

    public Task CloseAsync()
    {
        (NodeProcess? process, CurrentProcess) = (CurrentProcess, null);
        bool didRun = process?.Core is not null;
        if (_isOn)
        {
            Peers.TakeLeave();
        }

        if (process is not null)
        {
            Status.NoteEnding(process);
        }

        EndFirstActivation();
        process?.End();
        if (didRun && _isOn)
        {
            Trace.Recorder?.Done(Now, Id, TraceEvents.Crash);
        }

        if (Life.Member is null && Environment is not null)
        {
            Setup.Leave();
            Condition = null;
            Status.Forget();
            Copy.ForgetOffers();
        }

        return process?.StorageIdle ?? Task.CompletedTask;
    }

    public Task RequestReplacementAsync() => Grains.GetControl(Group).Replace(Id);

    public Func<Task> TakeEvidence() => Disks.TakeEvidence();

    public IRefillSite? NewRefillSite() => Disks.NewRefillSite();

    public async Task OnReadyAsync()
    {
        if (CurrentProcess is not { Core: { } core } process)
        {
            await Status.NoteCrashedAsync();
            return;
        }

        _log.NoteRunning();
        Peers.Arrive();
        await Reporter.ReportStartAsync(
            Id, process.Incarnation - 1, $"on silo '{Silo.Name}' with {Plural.Of(core.Log.LastIndex, "entry")} in its log");
    }

    public void OnFailed(NodeFailure failure)
    {
        Reporter.ReportProcessAsync("Failed", Id, failure.Reason).Ignore();
        if (failure.Verdict == NodeVerdict.Leave)
        {
            // The other activation is the node now, or messages make a new one when this one is gone.
            Grain.Leave();
        }
        else
        {
            _log.NoteFailed(failure);
        }
    }

    public void OnDelayed(NodePhase phase, Exception error) => _log.NoteDelayed(phase, error);

    /// <summary>Completes at the next tick of a grain timer.</summary>
    public Task ProbeAsync()
    {
        TaskCompletionSource ticked = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Grain.After(TimeSpan.Zero, ticked.SetResult);
        return ticked.Task;
    }

    private void OnTimer()
    {
        TimeSpan now = Clock.Now;
        Peers.WatchSilos();
        CurrentProcess?.OnTimer();
        _double?.First.OnTimer();
        Reporter.OnTimer(now);
        Peers.OnTimer(now);
    }

    private void OnProcessFailed(NodeProcess process, Exception error, bool isDisk)
    {
        if (process == _double?.First)
        {
            OnFirstFailed(_double, error);
        }
        else if (process == CurrentProcess && DoubleActivation.IsFence(error))
        {
            _log.LogFenced(Group, Id, process.Incarnation);
            Life.Fail(error, FailureSource.Successor);
        }
        else if (process == CurrentProcess)
        {
            Life.Fail(error, error switch
            {
                DiskFaultException => FailureSource.Laboratory,
                StorageDamagedException when Environment!.Disk.IsCorrupt => FailureSource.Laboratory,
                _ => isDisk || error is NoTurnsException ? FailureSource.Surroundings : FailureSource.Code,
            });
        }
    }

    private void OnFirstFailed(DoubleActivation both, Exception error)
    {
        EndFirstActivation();
        Reporter.ReportProcessAsync(
            "Fenced", Id, $"activation {both.First.Incarnation} can no longer write and stops: {error.Message}").Ignore();
        if (DoubleActivation.IsFence(error))
        {
            _log.LogFenced(Group, Id, both.First.Incarnation);
            both.OnFenced();
        }
    }

    private void EndFirstActivation()
    {
        _double?.First.End();
        _double = null;
    }
}
