using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>
/// A founder's node. It runs before Orleans does, so it has no grain, and its messages go over <see cref="FounderLink"/>s. All
/// else is as for a node in a grain.
/// </summary>
/// <param name="log">Holds its disk; null for a single founder that may forget everything when it stops.</param>
/// <param name="linkTo">Returns what sends messages to another founder.</param>
internal sealed partial class FounderNode(
    FoundingMembers members, WriteAheadLog? log, Func<NodeId, Action<MessageEnvelope>> linkTo, ILogger logger)
    : IFounder, INodeReporter
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger = logger;
    private readonly NodeTurns _turns = new(error => LogTurnFailed(logger, error));
    private readonly NodeClock _clock = new(members.Time);
    private NodeEnvironment? _environment;
    private NodeProcess? _process;
    private ServerPresence[]? _peers;
    private Exception? _failure;
    private Task _storageIdle = Task.CompletedTask;

    /// <summary>Told when the node has stopped because its copy differs, and its evidence is kept.</summary>
    public Action<NodeId>? Differs { get; set; }

    /// <summary>Starts the node as this member, after it has ended the one that runs.</summary>
    /// <param name="first">With how many members the group began.</param>
    public async Task StartAsync(NodeId id, int first)
    {
        await _turns;
        End();
        ulong seed = (ulong)Random.Shared.NextInt64();
        _environment = new NodeEnvironment(
            id,
            new GroupSpecification
            {
                Name = FounderGroup.GroupName,
                Nodes = first,
                StateMachine = StateMachineRegistry.Documents,
                Options = members.Options,
            },
            new StateMachineRegistry(),
            seed,
            _clock,
            new LocalClock(() => _clock.Now),
            _turns,
            new PlainNodeTimer(_clock, _turns, () => _process?.OnTimer()),
            new NodeNetwork(id.WithoutIncarnation(), linkTo, seed),
            new NodeDisk(_clock),
            this,
            new StepTrace())
        {
            ChecksMemory = true,
        };
        await StartProcessAsync();
    }

    /// <summary>Ends the node. Completes when nothing of it is under way to the disk.</summary>
    public async Task StopAsync()
    {
        await _turns;
        End();
        await _storageIdle;
    }

    /// <summary>Ends the node, and deletes its disk.</summary>
    public async Task RemoveAsync(NodeId id)
    {
        await StopAsync();
        await DiskOf(FounderGroup.GroupName, id).ClearAsync();
    }

    public void Receive(Message[] messages) => _turns.Post(_ => _process?.Receive(messages), null);

    /// <summary>Lets the group sleep while its founders are connected. See <see cref="RaftNode.Watch"/>.</summary>
    public void WatchPeers(Func<ServerPresence[]> look) => _turns.Post(
        _ =>
        {
            _peers = look();
            _process?.WatchPeers(_peers);
        },
        null);

    public Task<FounderAnswer> AskAsync(FounderQuestion question, CancellationToken cancellation) =>
        AnswerInTurnAsync(question, cancellation).WaitAsync(cancellation);

    /// <param name="seats">It knows the silo of a member that has just taken a seat, which the keeper may not have noted yet.</param>
    public async Task<NodeReport?> ReportAsync(SeatTable seats)
    {
        await _turns;
        return _environment is null ? null : NodeReport.Of(FounderGroup.GroupName, Status(), seats.SiloOf);
    }

    void INodeReporter.Report(List<TraceEvent> trace, TimeSpan now)
    {
        foreach (TraceEvent step in trace)
        {
            if (step is { Kind: TraceKind.RoleChanged, Role: Role.Leader })
            {
                LogLeads(step.Node, step.Term);
            }

            _logger.LogStep(FounderGroup.GroupName, step);
        }
    }

    private async Task<FounderAnswer> AnswerInTurnAsync(FounderQuestion question, CancellationToken cancellation)
    {
        await _turns;
        cancellation.ThrowIfCancellationRequested();
        return await AnswerAsync(question);
    }

    private async Task<FounderAnswer> AnswerAsync(FounderQuestion question) => question switch
    {
        StatusQuestion => new FounderAnswer { Status = Status() },
        ReadQuestion read => new FounderAnswer
        {
            Read = _process is { } process
                ? await process.Read(new ReadRequest(read.Query, read.Consistency) { MaxAge = read.MaxAge, MinIndex = read.MinIndex })
                : ReadReply.Refused(NodeState.Starting),
        },
        ProbeQuestion => new FounderAnswer { View = _process?.View },
        _ when _process is null => new FounderAnswer { Proposals = [ProposalReply.Refused(NodeState.Crashed)] },
        CommandsQuestion batch => new FounderAnswer { Proposals = (await _process.Propose(batch.Commands, batch.Headers)).Replies },
        LeaderQuestion { Request: var request } => new FounderAnswer { Proposals = (await _process.Ask(request)).Replies },
        _ => throw new NotSupportedException($"a node has no answer to {question.GetType().Name}"),
    };

    private async Task StartProcessAsync()
    {
        NodeEnvironment environment = _environment!;
        _failure = null;
        _process = new NodeProcess(environment, DiskOf(FounderGroup.GroupName, environment.Id), OnFailed);
        await _process.StartAsync(_storageIdle);
        _process?.WatchPeers(_peers);
    }

    private INodeStorage DiskOf(string group, NodeId node) =>
        log is null ? new ForgetfulDisk() : new FileNodeStorage(log, GrainKeys.Of(group, node), node.Incarnation);

    private void End()
    {
        if (_process is { } process)
        {
            _process = null;
            process.End();
            _storageIdle = process.StorageIdle;
        }

        _environment?.Timer.Stop();
        _environment = null;
    }

    private void OnFailed(NodeProcess process, Exception error, bool isDisk)
    {
        if (process != _process || _environment is not { } environment)
        {
            return;
        }

        LogFailed(_logger, environment.Id, error);
        bool differs = NodeStatuses.StopOf(error) == NodeStop.CopyDiffers;
        Task<Snapshot?>? evidence = differs ? process.WriteLastStateAsync() : null;
        (_process, _failure) = (null, error);
        process.End();
        _storageIdle = evidence is null ? process.StorageIdle : HandOverAsync(environment, process.StorageIdle, evidence);

        // What is damaged, and a state machine that fails, would fail again.
        if (isDisk && error is not StorageDamagedException)
        {
            RetryAsync(environment).Ignore();
        }
    }

    private async Task HandOverAsync(NodeEnvironment environment, Task earlier, Task<Snapshot?> state)
    {
        try
        {
            await earlier;
            await Evidence.KeepAsync(FounderGroup.GroupName, await state, group => DiskOf(group, environment.Id));
            (string files, string kept) = Evidence.NamesOf(FounderGroup.GroupName);
            _logger.LogEvidenceKept(FounderGroup.GroupName, environment.Id, files, kept);
            Differs?.Invoke(environment.Id);
        }
        catch (Exception error)
        {
            // The leader stops the node again, which is the next attempt.
            _logger.LogNotReplaced(FounderGroup.GroupName, environment.Id, error.Message);
            RetryAsync(environment).Ignore();
        }
    }

    private async Task RetryAsync(NodeEnvironment environment)
    {
        await Task.Delay(RetryAfter, members.Time);
        if (_environment == environment && _process is null)
        {
            await StartProcessAsync();
        }
    }

    private NodeStatus Status()
    {
        NodeStatus status = new()
        {
            Id = _environment?.Id ?? new NodeId(members.Self),
            Health = _process?.Core is null ? NodeHealth.Crashed : NodeHealth.Running,
            LastSeen = _clock.Now,
            Failure = _failure?.Message,
            Stop = _failure is null ? NodeStop.None : _failure is StorageDamagedException { IsNewerFormat: false } ? NodeStop.DiskLost : NodeStatuses.StopOf(_failure),
        };
        return _process is { Core: { } core } process ? status.With(core, process.ElectionTime) with { SyncTime = process.SyncTime } : status;
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "The founding silo {Node} leads in term {Term}")]
    private partial void LogLeads(NodeId node, long term);

    [LoggerMessage(Level = LogLevel.Error, Message = "The node of the founding silo {Node} has failed")]
    private static partial void LogFailed(ILogger logger, NodeId node, Exception error);

    [LoggerMessage(Level = LogLevel.Error, Message = "The node of this founding silo has failed")]
    private static partial void LogTurnFailed(ILogger logger, Exception error);

    /// <summary>A disk that keeps nothing.</summary>
    private sealed class ForgetfulDisk : INodeStorage
    {
        public long Incarnation => 1;

        public Task<PersistentState> OpenAsync() => Task.FromResult(PersistentState.Empty);

        public Task WriteAsync(StorageBatch batch) => Task.CompletedTask;

        public Task<(HardState HardState, long LastIndex)> PeekAsync() => Task.FromResult<(HardState, long)>(default);

        public Task<PersistentState> ReadAsync() => OpenAsync();

        public Task ClearAsync() => Task.CompletedTask;
    }
}
