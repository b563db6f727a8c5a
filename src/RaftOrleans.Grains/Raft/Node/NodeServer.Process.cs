using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains;

/// <content>The commands that start and end the node's process, and its status.</content>
internal sealed partial class NodeServer
{
    /// <summary>Why the node has stopped, or what it reports while it runs. May be asked from any thread.</summary>
    public (NodeId Node, NodeStop Stop, string? Reason) Trouble => _life.Failure is { } failure
        ? (_id, failure.Stop, failure is { Stop: NodeStop.None, Verdict: not NodeVerdict.Refill } ? null : failure.Reason)
        : (_id, NodeStop.None, _process?.Core is { } core ? core.CopyDifference ?? core.SnapshotFailure : null);

    /// <summary>The phase of its lifecycle as callers see it.</summary>
    private NodeState State => _life switch
    {
        { Failure: not null } => NodeState.Failed,
        { Phase: NodePhase.Absent } => NodeState.Absent,
        { Phase: NodePhase.Held } => NodeState.Crashed,
        _ when _process is { IsPaused: true } => NodeState.Paused,
        { Phase: NodePhase.Running } => NodeState.Running,
        _ => _condition == NodeCondition.Crashed ? NodeState.Crashed : NodeState.Starting,
    };

    public async Task<NodeStatus> GetStatus()
    {
        if (_life.Phase == NodePhase.Asking)
        {
            await _life.SettleAsync();
        }

        if (State == NodeState.Absent)
        {
            throw NotRunning();
        }

        return _process is null || _life.Failure is not null ? LastStatus() : StatusOf(_process);
    }

    public async Task Crash()
    {
        _condition = NodeCondition.Crashed;
        await _life.RequireMemberAsync();
        bool didRun = _process is not null;
        _life.Hold();
        if (didRun)
        {
            await _reporter.ReportProcessAsync("Crashed", _id);
        }
    }

    public Task Start(long? identity)
    {
        if (identity is not null && _life.Member is { } member && member.Identity != identity)
        {
            // It has missed the deletion of an earlier group with this name.
            _life.Configure();
        }

        (_identity, _condition) = (identity ?? _identity, NodeCondition.Running);
        return _life.StartAsync(isRestart: false);
    }

    public Task Restart()
    {
        _condition = NodeCondition.Running;
        return _life.StartAsync(isRestart: true);
    }

    public async Task Pause()
    {
        _condition = NodeCondition.Paused;
        await _life.RequireMemberAsync();
        if (_process is { IsPaused: false } process)
        {
            process.Pause();
            TakeLeave();
            _trace.Recorder?.Done(Now, _id, TraceEvents.Pause);
            await _reporter.ReportProcessAsync("Paused", _id);
        }
    }

    public async Task Resume()
    {
        _condition = NodeCondition.Running;
        await _life.RequireMemberAsync();
        if (_process is null)
        {
            await _life.RestartAfterAsync(static () => Task.CompletedTask);
        }
        else if (_process is { IsPaused: true } process)
        {
            await _reporter.ReportProcessAsync("Resumed", _id);
            _trace.Recorder?.Done(Now, _id, TraceEvents.Resume);
            process.Resume();
            Arrive();
        }
    }

    /// <summary>It is a new member from now on, which the control grain names, even if the disk cannot be cleared.</summary>
    public Task Wipe()
    {
        _life.Retire();
        _condition = NodeCondition.Crashed;
        return _life.RestartAfterAsync(ClearAsync);
    }

    public void Move()
    {
        // Not a mere deactivation: the others' next message would make a new activation here, before the control's choice is asked for. Where
        // the runtime finds that the node belongs here after all, it stays, and starts again.
        _life.Postpone();
        _grain.Migrate();
    }

    public async Task Delete()
    {
        _life.Retire();
        await _life.UseDiskAsync(async () =>
        {
            await _reporter.StopAsync();
            await NewStorage().ClearAsync();
            await (_id.Incarnation > 0 || _hasEvidence ? Evidence.DeleteAsync(_group, PlainDiskOf) : Task.CompletedTask);
        });
        _grain.Leave();
    }

    public async Task LoseRecords()
    {
        await _life.RequireMemberAsync();
        await _life.RestartAfterAsync(async () =>
        {
            await NewStorage().ClearAsync();
            _lastStatus = null;
            await _reporter.ReportLostRecordsAsync(_id);
        });
    }

    public async Task<bool> Duplicate()
    {
        NodeProcess first = Process();
        if (first.Core is null || first.IsPaused || _double is not null)
        {
            throw new LabException(LabFailure.Conflict, $"node {_id} of group '{_group}' does not run, or runs twice already");
        }

        DoubleActivation both = new(first);
        _double = both;
        try
        {
            _process = await DoubleActivation.OpenSecondAsync(_environment!, () => NewStorage(), OnProcessFailed);
        }
        catch (LabException)
        {
            _double = null;
            throw;
        }

        Arrive();
        await _reporter.ReportProcessAsync(
            "Duplicated", _id, $"activation {_process.Incarnation} starts, and activation {first.Incarnation} keeps running");
        return await both.ProvokeFenceAsync(_clock.Provider);
    }

    private void OnFirstFailed(DoubleActivation both, Exception error)
    {
        EndFirstActivation();
        _reporter.ReportProcessAsync(
            "Fenced", _id, $"activation {both.First.Incarnation} can no longer write and stops: {error.Message}").Ignore();
        if (DoubleActivation.IsFence(error))
        {
            LogFenced(_group, _id, both.First.Incarnation);
            both.OnFenced();
        }
    }

    private void EndFirstActivation()
    {
        _double?.First.End();
        _double = null;
    }

    private async Task ClearAsync()
    {
        // A disk in the files of a silo stays until its control has it dropped.
        await (_services.GetService<FileDisks>() is null ? NewStorage().ClearAsync() : Task.CompletedTask);
        _trace.Recorder?.Done(Now, _server, TraceEvents.Wipe);
    }

    private NodeProcess Process() => _process ?? throw NotRunning();

    private LabException NotRunning() => new(
        State == NodeState.Absent ? LabFailure.NotFound : LabFailure.Unavailable,
        Diagnostic.Because($"node {_id} of group '{_group}' does not run", State switch
        {
            NodeState.Crashed => "it has crashed",
            _ => _life.Failure?.Reason ?? $"it is {State.ToString().ToLowerInvariant()}",
        }));

    private NodeStatus LastStatus()
    {
        NodeStatus last = (_lastStatus ?? new NodeStatus { Id = _id, Health = NodeHealth.Crashed }) with { Silo = _silo.Name };
        return State is NodeState.Crashed or NodeState.Failed
            ? last.AfterCrash() with { Failure = _life.Failure?.Reason, Stop = _life.Failure?.Stop ?? NodeStop.None }
            : last with { Health = NodeHealth.Unreachable };
    }

    private NodeStatus StatusOf(NodeProcess process)
    {
        NodeStatus status = new()
        {
            Id = _id,
            Health = process.IsPaused ? NodeHealth.Paused : NodeHealth.Running,
            LastSeen = process.IsPaused ? process.PausedAt : Now,
            Silo = _silo.Name,
        };
        return process.Core is { } core
            ? status.With(core, process.ElectionTime) with
            {
                Received = process.Messages.To(_id, Now),
                SyncTime = process.SyncTime,
            }
            : status;
    }
}
