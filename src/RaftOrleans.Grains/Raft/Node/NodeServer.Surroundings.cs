using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains;

/// <content>What its <see cref="NodeLifecycle{TAnswer}"/> gets from the silo.</content>
internal sealed partial class NodeServer : INodeSurroundings<NodeConfiguration?>
{
    public bool IsHeld => _condition == NodeCondition.Crashed;

    public void After(TimeSpan time, Action work)
    {
        if (_isOn)
        {
            _grain.After(time, work);
        }
    }

    public async Task<NodeConfiguration?> AskControlAsync()
    {
        _newestOptions = null;
        await _services.GetRequiredService<StartStages>().Admitted.Task;
        return await _records.GetConfigurationAsync(_group, _server);
    }

    public NodeMember? Adopt(NodeConfiguration? answer)
    {
        if (answer is null)
        {
            _life.Retire();
            _grain.Leave();
            return null;
        }

        if (answer.Home is { } home && home != _silo.Name)
        {
            // The runtime activates a node wherever a message arrives. Its sender did not know that the node has moved or lost its silo.
            if (_neighbours.IsThere(home))
            {
                Move();
            }
            else
            {
                _grain.Leave();
            }

            return null;
        }

        SetPlaces(answer.Places);
        (_id, _identity) = (new NodeId(_server.Number, answer.Incarnation), answer.Identity);
        _environment = NewEnvironment(answer);

        // A user's command since then is newer than the control grain's answer.
        _condition ??= answer.Condition;
        return new NodeMember(_id, _identity);
    }

    public Task OpenAsync(Task diskIdle)
    {
        if (!_machines.Names.Contains(_environment!.Group.StateMachine))
        {
            throw new MissingMachineException(_environment.Group.StateMachine);
        }

        NodeProcess process = _process = new(_environment, NewStorage(_environment.Disk.IsCorrupt), OnProcessFailed)
        {
            InitialState = _hasOpened || _environment.Group.ExactSeed is null
                ? null
                : InitialLogs.Of(_environment.Group).GetValueOrDefault(_id),
        };
        _hasOpened = true;
        if (_condition == NodeCondition.Paused)
        {
            process.Pause();
        }

        return process.StartAsync(diskIdle);
    }

    public Task CloseAsync()
    {
        (NodeProcess? process, _process) = (_process, null);
        bool didRun = process?.Core is not null;
        if (_isOn)
        {
            TakeLeave();
        }

        // Of a process that never came to run there is nothing to be known.
        _lastStatus = process is not null && (didRun || _lastStatus is null) ? StatusOf(process) : _lastStatus;
        EndFirstActivation();
        process?.End();
        if (didRun && _isOn)
        {
            _trace.Recorder?.Done(Now, _id, TraceEvents.Crash);
        }

        if (_life.Member is null && _environment is not null)
        {
            _leftAt = _environment.Clock.HeldAt;
            (_environment, _lastStatus, _condition, _donor) = (null, null, null, null);
        }

        return process?.StorageIdle ?? Task.CompletedTask;
    }

    public Func<Task> TakeEvidence()
    {
        (NodeId stopped, Task<Snapshot?> state, _hasEvidence) = (_id, _process!.WriteLastStateAsync(), true);
        return async () =>
        {
            await Evidence.KeepAsync(_group, await state, PlainDiskOf);
            _logger.LogEvidenceKept(_group, stopped, Evidence.NamesOf(_group).Files, Evidence.NamesOf(_group).State);
        };
    }

    public Task RequestReplacementAsync() => _grains.GetControl(_group).Replace(_id);

    public IRefillSite? NewRefillSite()
    {
        NodeId[] peers = [.. Enumerable.Range(1, _peers.Length).Select(NodeId.Of).Where(peer => FindPeer(peer) is not null)];
        if (peers.Length == 0 || _services.GetService<FileDisks>() is not { } files)
        {
            return null;
        }

        FileNodeStorage disk = files.Plain(
            GrainKeys.Of(_group, _server), _id.Incarnation, files.NewHome(_group, _environment!.Group.StateMachine), GroupLife);
        long identity = _identity;
        StateDonors donors = new(
            peers,
            (peer, needed) => _grains.GetNode(_group, peer).OfferState(identity, _server.Number, needed.Index, needed.Term),
            (peer, index, offset) => _grains.GetNode(_group, peer).ReadOfferedState(_server.Number, index, offset));
        return new RefillSite(_environment, donors, disk, _logger);
    }

    public async Task OnReadyAsync()
    {
        if (_process is not { Core: { } core } process)
        {
            _lastStatus ??= await PeekAsync();
            return;
        }

        if (_isWithoutDisk)
        {
            _isWithoutDisk = false;
            LogHasDisk(_group, _id);
        }

        Arrive();
        await _reporter.ReportStartAsync(
            _id, process.Incarnation - 1, $"on silo '{_silo.Name}' with {Plural.Of(core.Log.LastIndex, "entry")} in its log");
    }

    public void OnFailed(NodeFailure failure)
    {
        _reporter.ReportProcessAsync("Failed", _id, failure.Reason).Ignore();
        switch (failure)
        {
            case { Verdict: NodeVerdict.Leave }:
                // The other activation is the node now, or messages make a new one when this one is gone.
                _grain.Leave();
                break;
            case { Error: NoTurnsException }:
                break;
            case { Error: MissingMachineException }:
                if (_neighbours.NoteMissingMachine(_group))
                {
                    LogWithoutMachine(_group, _environment!.Group.StateMachine);
                }

                break;
            case { Stop: NodeStop.DiskLost } when HasHome:
                LogDiskLost(_group, _id, failure.Error.Message);
                break;
            case { Verdict: NodeVerdict.Refill, Stop: NodeStop.None }:
                _services.GetService<ClusterMetrics>()?.CountDamagedFile(isRepaired: true);
                LogStateDamaged(_group, _id, failure.Error.Message);
                break;
            case { Error: not IOException }:
                LogFailed(_group, _id, failure.Error);
                break;
            case not null when !_isWithoutDisk:
                _isWithoutDisk = true;
                LogWithoutDisk(_group, _id, failure.Error.Message);
                break;
        }
    }

    public void OnDelayed(NodePhase phase, Exception error)
    {
        if (phase == NodePhase.Asking)
        {
            LogNotConfigured(_group, _id, error);
        }
        else if (_life.Failure?.Verdict == NodeVerdict.Refill)
        {
            LogNotRefilled(_group, _id, error.Message);
        }
        else
        {
            _logger.LogNotReplaced(_group, _id, error.Message);
        }
    }

    private NodeEnvironment NewEnvironment(NodeConfiguration configuration)
    {
        ulong seed = configuration.Group.ExactSeed is { } exact
            ? ExactSchedule.SeedOfNode(exact, _id)
            : DeterministicRandom.Derive(_options.SeedOrRandom, NameHash.Of(_group), (ulong)_id.Number);
        NodeNetwork network = new(
            _server, peer => envelope => PeerOf(peer.Number).Send(envelope.Messages, _identity), ExactSchedule.SeedOfLinks(seed));
        GroupSpecification group = configuration.Group with { Options = _newestOptions ?? configuration.Group.Options };
        Func<string, long, string?>? findLack = FileDisks.IsOfStorage(_group) ? _services.GetService<FileDisks>()?.FindLack : null;
        FaultPlan plan = _newestPlan.Version > configuration.Plan.Version ? _newestPlan : configuration.Plan;
        GroupClock clock = new(_clock, plan.HeldAt);
        LocalClock localClock = new(() => clock.Steady);
        NodeEnvironment environment = new(
            _id, group, _machines, seed, clock, localClock, _turns, _timer, network, new NodeDisk(clock), _reporter, _trace)
        {
            Probe = ProbeAsync,
            Witness = group.ExactSeed is null ? null : Held.Witness,
            ChecksMemory = HasHome,
            MaxSnapshotBytes = QuotaPolicy.MaxSnapshotBytesOf(_options.MemoryBytes),
            FindLack = findLack is null ? null : bytes => findLack(_group, bytes),
        };
        network.Beneath = NodeUplink.Of(group.Network, group.Layout);
        network.Delayed = new DeliveryTimer(network, clock, _turns, _timer).Set;
        network.Disturbed = (message, happened, why) => _trace.Recorder?.Disturbed(Now, _id, _process?.Core, happened, message, why);
        environment.Apply(plan);
        return environment;
    }

    private void OnProcessFailed(NodeProcess process, Exception error, bool isDisk)
    {
        if (process == _double?.First)
        {
            OnFirstFailed(_double, error);
        }
        else if (process == _process && DoubleActivation.IsFence(error))
        {
            LogFenced(_group, _id, process.Incarnation);
            _life.Fail(error, FailureSource.Successor);
        }
        else if (process == _process)
        {
            _life.Fail(error, error switch
            {
                DiskFaultException => FailureSource.Laboratory,
                StorageDamagedException when _environment!.Disk.IsCorrupt => FailureSource.Laboratory,
                _ => isDisk || error is NoTurnsException ? FailureSource.Surroundings : FailureSource.Code,
            });
        }
    }
}
