namespace RaftOrleans.Lab;

/// <summary>Does the steps that begin or end a fault, and says which earlier faults each has ended.</summary>
internal sealed class FaultRunner(ScenarioRun run)
{
    /// <summary>On grains, the calls of a step alone can take this long.</summary>
    private static readonly TimeSpan Noticeable = TimeSpan.FromMilliseconds(5);

    private readonly NetworkRunner _network = new(run);
    private readonly Stack<FaultChange> _timed = [];

    /// <summary>Each with its depth among the timed faults, or 0 if it lasts until the last step.</summary>
    private readonly List<(int Depth, RandomFailures Failures)> _random = [];

    /// <exception cref="LabException">It cannot be done.</exception>
    public async Task<StepReport> DoAsync(ScenarioStep step)
    {
        string? overrun = step.Action is ScenarioAction.EndFault end ? await AwaitEndAsync(end.Duration) : null;
        FaultState before = await ReadStateAsync();
        StepReport report = step.Action is ScenarioAction.Process { IsRefused: true } restart
            ? await RestartInVainAsync(restart, before.Status)
            : new StepReport(await ChangeAsync(step, before));
        FaultChange change = new(report.What, before, await ReadStateAsync());
        run.Meter.NoteFaults(change.After);
        if (step.Action is ScenarioAction.Failures failures)
        {
            RandomFailures started = new(run, failures, async () => run.Meter.NoteFaults(await ReadStateAsync()));
            _random.Add((step.IsTimed ? _timed.Count + 1 : 0, started));
            started.Start(run.Roles.Resolve(failures.Nodes, before.Status, [], static _ => true));
        }

        if (step.IsTimed)
        {
            _timed.Push(change);
        }

        bool isSurprise = step.Adds is null && step.Action!.Faults.Any() && change.HasLiftedFault
            && step.Action is not (ScenarioAction.Partition or ScenarioAction.Shaped or ScenarioAction.Wipe or ScenarioAction.Process);
        return report with
        {
            Ended = change.DescribeEnded(),
            Hint = isSurprise ? "this step replaces earlier faults; to keep them, give it 'add: true'" : overrun ?? HealHint(step, change),
        };
    }

    /// <summary>Ends all random failures, so that the final expectations meet running nodes.</summary>
    public Task StopAsync() => Task.WhenAll(_random.Select(static one => one.Failures.StopAsync()));

    public void Cancel() => _random.ForEach(static one => one.Failures.Cancel());

    /// <summary>Users give links a delay to imitate regions, and heal a cut. Lessons remove delays on purpose.</summary>
    private string? HealHint(ScenarioStep step, FaultChange change) =>
        step.Action is ScenarioAction.Heal && !HeartbeatPhase.IsKept(run.Scenario)
        && change.Before.Links.Any(static link => link.Faults.Delay > TimeSpan.Zero)
            ? "heal also removes the delays of 'link' steps; distances that should stay belong under 'network', as regions"
            : null;

    /// <returns>A hint if the fault has lasted longer already.</returns>
    private async Task<string?> AwaitEndAsync(TimeSpan duration)
    {
        TimeSpan left = duration - Since(_timed.Peek());
        if (left > TimeSpan.Zero)
        {
            await run.Lab.DelayAsync(left, run.Cancellation);
        }

        RandomFailures? random = _random.Find(one => one.Depth == _timed.Count).Failures;
        await (random?.StopAsync() ?? Task.CompletedTask);
        _random.RemoveAll(one => one.Failures == random);
        return -left < Noticeable
            ? random?.Hint
            : $"the fault lasts longer than its {ScenarioDuration.Format(duration)}, because it waits for its steps";
    }

    private TimeSpan Since(FaultChange change) => run.Between(change.After.Time, run.Lab.Now);

    private async Task<FaultState> ReadStateAsync() =>
        new(run.Lab.Now, await run.Group.GetStatusAsync(run.Cancellation), await run.Group.GetNetworkAsync(run.Cancellation));

    private async Task<string> ChangeAsync(ScenarioStep step, FaultState state)
    {
        (ILabGroup group, CancellationToken cancellation) = (run.Group, run.Cancellation);
        bool adds = step.Adds == true;
        switch (step.Action)
        {
            case ScenarioAction.Process(var kind, var nodes, _):
                return $"{kind.ToString().ToLowerInvariant()} "
                    + await ForEachAsync(
                        nodes, node => group.ChangeProcessAsync(kind, node.Id, cancellation), node => kind.AppliesTo(node));
            case ScenarioAction.Disk(var nodes, var faults):
                string disks =
                    await ForEachAsync(nodes, node => group.SetDiskAsync(node.Id, adds ? Add(node.Disk, faults) : faults, cancellation));
                return $"the disk of {disks} {(faults == DiskFaults.None ? "works normally" : Prose.List(faults.Describe().Split(", ")))}";
            case ScenarioAction.Clock(var nodes, var faults):
                bool keepsDrift = adds && faults.Drift == 0;
                string clocks = await ForEachAsync(
                    nodes,
                    node => group.SetClockAsync(node.Id, keepsDrift ? faults with { Drift = node.Clock.Drift } : faults, cancellation));
                return $"the clock of {clocks} {InWords(faults, keepsDrift)}";
            case ScenarioAction.Slow(var nodes, var time):
                string slowed = await ForEachAsync(nodes, node => group.SlowAsync(node.Id, time, cancellation));
                return $"the process of {slowed} {(time == TimeSpan.Zero ? "runs at normal speed" : FaultsInForce.Speed(time))}";
            case ScenarioAction.Wipe wipe:
                NodeId lost = run.Roles.ResolveOne(wipe.Node, state.Status, static _ => true);
                string who = run.Roles.Describe(lost);
                NodeId next = run.Roles.Named(await group.WipeAsync(lost, cancellation), step.As);
                return $"wipe the disk of {who}, which {(next == lost ? "keeps its name" : $"returns as {run.Roles.Describe(next)}")}";
            case ScenarioAction.Failures(var nodes, var up, var down):
                string means = $"after {ScenarioDuration.Format(up)} and for {ScenarioDuration.Format(down)}";
                return $"let {nodes} fail at random, on average {means}";
            case ScenarioAction.EndFault:
                FaultChange fault = _timed.Pop();
                string lasted = ScenarioDuration.Format(Since(fault));
                await _network.SetAsync(state, fault.Undo);
                await UndoOnNodesAsync(fault, state.Status);
                return $"end '{fault.What}' after {lasted}";
            default:
                return await _network.ChangeAsync(step, state);
        }

        async Task<string> ForEachAsync(NodeSet set, Func<NodeStatus, Task> change, Func<NodeStatus, bool>? fits = null)
        {
            IReadOnlyList<NodeId> nodes = run.Roles.Resolve(set, state.Status, [], fits ?? (static _ => true));
            foreach (NodeId node in nodes)
            {
                await change(state.Status.Node(run.Roles.Named(node, step.As)));
            }

            return nodes.Count == 0 ? "no node" : run.Roles.List(nodes);
        }
    }

    private static string InWords(ClockFaults faults, bool keepsDrift)
    {
        string pace = keepsDrift ? "keeps its speed" : new ClockFaults(Drift: faults.Drift).DescribeChange();
        return faults.Offset > TimeSpan.Zero ? $"jumps forward by {ScenarioDuration.Format(faults.Offset)} and {pace}" : pace;
    }

    private static DiskFaults Add(DiskFaults old, DiskFaults added) => new(
        added.Stall > TimeSpan.Zero ? added.Stall : old.Stall,
        added.Latency > TimeSpan.Zero ? added.Latency : old.Latency,
        old.Fail || added.Fail,
        old.Full || added.Full,
        old.Lie || added.Lie,
        old.Corrupt || added.Corrupt,
        added.Unsynced != UnsyncedLoss.Drawn ? added.Unsynced : old.Unsynced);

    /// <summary>Gives each node that a fault has changed what it had before.</summary>
    private async Task UndoOnNodesAsync(FaultChange fault, GroupStatus status)
    {
        foreach ((NodeStatus before, NodeStatus after) in fault.Nodes)
        {
            NodeStatus now = status.Node(after.Id.WithoutIncarnation());
            if (!FaultChange.AreAlike(before.Disk, after.Disk))
            {
                await run.Group.SetDiskAsync(now.Id, before.Disk, run.Cancellation);
            }

            if (before.Clock.Drift != after.Clock.Drift)
            {
                await run.Group.SetClockAsync(now.Id, new ClockFaults(Drift: before.Clock.Drift), run.Cancellation);
            }

            if (before.StepTime != after.StepTime)
            {
                await run.Group.SlowAsync(now.Id, before.StepTime, run.Cancellation);
            }

            if (before.Health != after.Health && now.Health == after.Health
                && now is { Health: NodeHealth.Crashed or NodeHealth.Paused, Failure: null })
            {
                ProcessAction action = now.Health == NodeHealth.Crashed ? ProcessAction.Restart : ProcessAction.Resume;
                await run.Group.ChangeProcessAsync(action, now.Id, run.Cancellation);
            }
        }
    }

    /// <summary>Starts nodes that are expected not to start.</summary>
    private async Task<StepReport> RestartInVainAsync(ScenarioAction.Process restart, GroupStatus status)
    {
        IReadOnlyList<NodeId> nodes = run.Roles.Resolve(
            restart.Nodes, status, [], static node => node.Health is NodeHealth.Crashed or NodeHealth.Running);
        List<string> refusals = [];
        foreach (NodeId node in nodes)
        {
            try
            {
                await run.Group.RestartAsync(node, run.Cancellation);
            }
            catch (LabException e) when (e.Reason == LabFailure.Unavailable)
            {
                refusals.Add(e.Message);
            }
        }

        string what = $"restart {run.Roles.Describe(nodes)}";
        return new StepReport(
            what,
            $"'{what}' is refused",
            new Finding(refusals.Count == nodes.Count, refusals.Count == 0 ? "it has started" : string.Join("; ", refusals)));
    }
}
