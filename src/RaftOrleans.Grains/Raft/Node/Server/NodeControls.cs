namespace RaftOrleans.Grains;

/// <summary>What users and the control grain do to a node: they crash, start, pause, wipe, move and delete it, or force its role.</summary>
internal sealed class NodeControls(NodeServer server)
{
    public async Task Crash()
    {
        server.Condition = NodeCondition.Crashed;
        await server.Life.RequireMemberAsync();
        bool didRun = server.CurrentProcess is not null;
        server.Life.Hold();
        if (didRun)
        {
            await server.Reporter.ReportProcessAsync("Crashed", server.Id);
        }
    }

    public Task Start(long? identity)
    {
        if (identity is not null && server.Life.Member is { } member && member.Identity != identity)
        {
            // It has missed the deletion of an earlier group with this name.
            server.Life.Configure();
        }

        (server.Identity, server.Condition) = (identity ?? server.Identity, NodeCondition.Running);
        return server.Life.StartAsync(isRestart: false);
    }

    public Task Restart()
    {
        server.Condition = NodeCondition.Running;
        return server.Life.StartAsync(isRestart: true);
    }

    public async Task Pause()
    {
        server.Condition = NodeCondition.Paused;
        await server.Life.RequireMemberAsync();
        if (server.CurrentProcess is { IsPaused: false } process)
        {
            process.Pause();
            server.Peers.TakeLeave();
            server.Trace.Recorder?.Done(server.Now, server.Id, TraceEvents.Pause);
            await server.Reporter.ReportProcessAsync("Paused", server.Id);
        }
    }

    public async Task Resume()
    {
        server.Condition = NodeCondition.Running;
        await server.Life.RequireMemberAsync();
        if (server.CurrentProcess is null)
        {
            await server.Life.RestartAfterAsync(static () => Task.CompletedTask);
        }
        else if (server.CurrentProcess is { IsPaused: true } process)
        {
            await server.Reporter.ReportProcessAsync("Resumed", server.Id);
            server.Trace.Recorder?.Done(server.Now, server.Id, TraceEvents.Resume);
            process.Resume();
            server.Peers.Arrive();
        }
    }

    /// <summary>It is a new member from now on, which the control grain names, even if the disk cannot be cleared.</summary>
    public Task Wipe()
    {
        server.Life.Retire();
        server.Condition = NodeCondition.Crashed;
        return server.Life.RestartAfterAsync(server.Disks.ClearAsync);
    }

    public void Move()
    {
        // Not a mere deactivation: the others' next message would make a new activation here, before the control's choice is asked for.
        // Where the runtime finds that the node belongs here after all, it stays, and starts again.
        server.Life.Postpone();
        server.Grain.Migrate();
    }

    public async Task Delete()
    {
        server.Life.Retire();
        await server.Life.UseDiskAsync(async () =>
        {
            await server.Reporter.StopAsync();
            await server.Disks.DeleteAsync();
        });
        server.Grain.Leave();
    }

    public async Task LoseRecords()
    {
        await server.Life.RequireMemberAsync();
        await server.Life.RestartAfterAsync(async () =>
        {
            await server.Disks.Open().ClearAsync();
            server.Status.Forget();
            await server.Reporter.ReportLostRecordsAsync(server.Id);
        });
    }

    /// <summary>
    /// See <see cref="IRaftNodeGrain.Renew"/>. A disk ignores what an earlier incarnation has stored, so nothing is cleared here.
    /// </summary>
    public Task Renew(int incarnation) => server.Life.RenewAsync(incarnation);

    /// <summary>Ends a node that is no member for good, unless a later incarnation has its number. May be called from any thread.</summary>
    public async Task RetireAsync(int incarnation)
    {
        await server.Turns;
        if (server.Life.Phase == NodePhase.Asking)
        {
            // The answer of the control that it is waiting for may be from before.
            server.Life.Configure();
        }
        else if (server.Life.Member?.Id.Incarnation <= incarnation)
        {
            server.Life.Retire();
            server.Grain.Leave();
            await (server.Disks.Files is null ? server.Life.UseDiskAsync(server.Disks.ClearAsync) : server.Life.DiskIdle);
        }
    }

    public void TakeSnapshot() => server.RequireProcess().Input("snapshot", static (core, now) => core.TakeSnapshot(now));

    public void StepDown() => server.RequireProcess().Input("step down", static (core, now) => core.StepDown(now));

    public void Campaign(bool isForced) => server.RequireProcess().Input("campaign", (core, now) => core.Campaign(isForced, now));
}
