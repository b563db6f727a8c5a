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
    : IFounder, INodeReporter, INodeSurroundings<NodeId>
{
    /// <summary>Less than for other nodes, because no silo is declared dead until a lost leader is replaced.</summary>
    private const int MaxSlowdown = 8;

    private readonly ILogger _logger = logger;
    private readonly NodeTurns _turns = new(error => LogTurnFailed(logger, error));
    private readonly NodeClock _clock = new(members.Time);
    private NodeEnvironment? _environment;
    private NodeProcess? _process;
    private ServerPresence[]? _peers;
    private bool _hasToldDifference;

    /// <summary>Told when the node has stopped because its copy differs, and its evidence is kept.</summary>
    public Action<NodeId>? Differs { get; set; }

    public required Func<NodeId, StateDonors> Donors { get; init; }

    bool INodeSurroundings<NodeId>.IsHeld => false;

    private NodeId Id => _environment?.Id ?? new NodeId(members.Self);

    private NodeLifecycle<NodeId> Life => field ??= new("the node of this founding silo", this, LifecycleRules.Correct);

    private StateDonor Donor => field ??= new StateDonor(RefillSite.RunBesideAsync, After, RefillSite.PieceBytes);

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
            new GroupClock(_clock),
            new LocalClock(() => _clock.Now),
            _turns,
            new PlainNodeTimer(_clock, _turns, () => FollowLoad()?.OnTimer()),
            new NodeNetwork(id.WithoutIncarnation(), linkTo, seed),
            new NodeDisk(new GroupClock(_clock)),
            this,
            new StepTrace())
        {
            ChecksMemory = true,
        };
        await Life.TryConfigureAsync();
    }

    /// <summary>Ends the node. Completes when nothing of it is under way to the disk.</summary>
    public async Task StopAsync()
    {
        await _turns;
        End();
        await Life.DiskIdle;
    }

    /// <summary>Ends the node, and deletes its disk.</summary>
    public async Task RemoveAsync(NodeId id)
    {
        await StopAsync();
        await DropDisksAsync(id, lastMember: int.MaxValue);
    }

    /// <summary>Deletes the disks of members that a majority has replaced.</summary>
    public Task DropDisksAsync(NodeId id, int lastMember) => DiskOf(FounderGroup.GroupName, id) is FileNodeStorage disk
        ? disk.ClearAsync(lastMember, CopyHistory.AllOf(Coverage.FirstLife))
        : Task.CompletedTask;

    /// <summary>Compares a copy with the committed entries.</summary>
    /// <returns>Null until the node has caught up with the copy.</returns>
    public async Task<Cover?> CoversAsync(CopyMark copy)
    {
        await _turns;
        return _process?.Core is { } core && core.CommitIndex >= copy.Last.Index
            ? Coverage.ByContent(CopyHistory.Of(Coverage.FirstLife, core.Log), copy)
            : null;
    }

    public void Receive(Message[] messages) => _turns.Post(_ => FollowLoad()?.Receive(messages), null);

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

    public void After(TimeSpan time, Action work) => AfterAsync(time, work).Ignore();

    /// <summary>The founding has decided which member it is.</summary>
    Task<NodeId> INodeSurroundings<NodeId>.AskControlAsync() => Task.FromResult(_environment!.Id);

    NodeMember INodeSurroundings<NodeId>.Adopt(NodeId answer) => new(answer, Identity: 0);

    Task INodeSurroundings<NodeId>.OpenAsync(Task diskIdle)
    {
        _process = new NodeProcess(_environment!, DiskOf(FounderGroup.GroupName, _environment!.Id), OnProcessFailed);
        return _process.StartAsync(diskIdle);
    }

    Task INodeSurroundings<NodeId>.CloseAsync()
    {
        (NodeProcess? process, _process) = (_process, null);
        process?.End();
        return process?.StorageIdle ?? Task.CompletedTask;
    }

    Func<Task> INodeSurroundings<NodeId>.TakeEvidence()
    {
        (NodeId stopped, Task<Snapshot?> state, _hasToldDifference) = (Id, _process!.WriteLastStateAsync(), false);
        return async () =>
        {
            await Evidence.KeepAsync(FounderGroup.GroupName, await state, group => DiskOf(group, stopped));
            (string files, string kept) = Evidence.NamesOf(FounderGroup.GroupName);
            _logger.LogEvidenceKept(FounderGroup.GroupName, stopped, files, kept);
        };
    }

    /// <summary>The founding tries until it succeeds, so it is told once.</summary>
    Task INodeSurroundings<NodeId>.RequestReplacementAsync()
    {
        if (!_hasToldDifference)
        {
            _hasToldDifference = true;
            Differs?.Invoke(Id);
        }

        return Task.CompletedTask;
    }

    IRefillSite? INodeSurroundings<NodeId>.NewRefillSite() =>
        DiskOf(FounderGroup.GroupName, Id) is FileNodeStorage disk && Donors(Id) is { Peers.Length: > 0 } donors
            ? new RefillSite(_environment!, donors, disk, _logger)
            : null;

    Task INodeSurroundings<NodeId>.OnReadyAsync()
    {
        _process?.WatchPeers(_peers);
        return Task.CompletedTask;
    }

    void INodeSurroundings<NodeId>.OnFailed(NodeFailure failure) => LogFailed(_logger, Id, failure.Error);

    void INodeSurroundings<NodeId>.OnDelayed(NodePhase phase, Exception error) =>
        _logger.LogNotReplaced(FounderGroup.GroupName, Id, error.Message);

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
        OfferQuestion or PieceQuestion => new FounderAnswer { State = (await GiveStateAsync(question))?.ToArray() },
        _ when _process is null => new FounderAnswer { Proposals = [ProposalReply.Refused(NodeState.Crashed)] },
        CommandsQuestion batch => new FounderAnswer { Proposals = (await _process.Propose(batch.Commands, batch.Headers)).Replies },
        LeaderQuestion { Request: var request } => new FounderAnswer { Proposals = (await _process.Ask(request)).Replies },
        _ => throw new NotSupportedException($"a node has no answer to {question.GetType().Name}"),
    };

    /// <returns>Null if the node cannot give it.</returns>
    private async Task<ReadOnlyMemory<byte>?> GiveStateAsync(FounderQuestion question)
    {
        try
        {
            return (question, _process) switch
            {
                (OfferQuestion offer, { Core: { } core } process) => await Donor.OfferAsync(
                    offer.Asker, new LogPosition(offer.Index, offer.Term), core, input => process.Input("snapshot", input)),
                (PieceQuestion piece, _) => await Donor.ReadAsync(piece.Asker, piece.Index, piece.Offset),
                _ => default(ReadOnlyMemory<byte>?),
            };
        }
        catch (LabException)
        {
            return null;
        }
    }

    private INodeStorage DiskOf(string group, NodeId node) => log is null
        ? new ForgetfulDisk()
        : new FileNodeStorage(log, GrainKeys.Of(group, node), node.Incarnation)
        {
            Life = Coverage.FirstLife,
            Kept = disk => FileDisks.LogKept(_logger, disk, log.Path),
        };

    /// <summary>Every start of a node needs the founders, so the load of many starts must not depose their leader.</summary>
    private NodeProcess? FollowLoad()
    {
        _process?.Core?.Slowdown = Math.Min(members.Load?.OfCluster ?? 1, MaxSlowdown);
        return _process;
    }

    private void End()
    {
        Life.Retire();
        _environment?.Timer.Stop();
        _environment = null;
    }

    private void OnProcessFailed(NodeProcess process, Exception error, bool isDisk)
    {
        if (process == _process)
        {
            Life.Fail(error, isDisk ? FailureSource.Surroundings : FailureSource.Code);
        }
    }

    private async Task AfterAsync(TimeSpan time, Action work)
    {
        await Task.Delay(time, members.Time);
        work();
    }

    private NodeStatus Status()
    {
        NodeStatus status = new()
        {
            Id = Id,
            Health = _process?.Core is null ? NodeHealth.Crashed : NodeHealth.Running,
            LastSeen = _clock.Now,
            Failure = Life.Failure?.Error.Message,
            Stop = Life.Failure?.Stop ?? NodeStop.None,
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
