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
        string? hint = step.Action is ScenarioAction.EndFault end ? await AwaitEndAsync(end.Duration) : null;
        FaultState before = await ReadStateAsync();
        IReadOnlyList<NodeFault> ending = step.Action is ScenarioAction.EndFault ? _timed.Peek().OfNodes : [];
        List<NodeFault> injected = [];
        StepReport report = step.Action is ScenarioAction.Process { IsRefused: true } restart
            ? await RestartInVainAsync(restart, before.Status)
            : await ChangeAsync(step, before, injected);
        FaultChange change = new(report.What, before, await ReadStateAsync()) { OfNodes = injected, Named = report.Nodes };
        run.Links = change.After.Table;
        run.Meter.NoteFaults(change.After);
        if (step.Action is ScenarioAction.Failures failures)
        {
            RandomFailures started = new(run, failures, async () => run.Meter.NoteFaults(await ReadStateAsync()));
            _random.Add((step.IsTimed ? _timed.Count + 1 : 0, started));
            started.Start(run.Roles.Resolve(failures.Nodes, before.Status, [], static _ => true));
            hint = step.IsTimed ? null : started.HintFor(TimeAfter(step));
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
            Hint = isSurprise
                ? "this step replaces earlier faults; to keep them, give it 'add: true'"
                : Effects.OfEnd(ending, change.After.Status) ?? hint ?? HealHint(step, change) ?? LinkHint(step.Action, change),
        };
    }

    /// <summary>Ends all random failures, so that the final expectations meet running nodes.</summary>
    public Task StopAsync() => Task.WhenAll(_random.Select(static one => one.Failures.StopAsync()));

    public bool HasRandomFailures => _random.Count > 0;

    public void Cancel() => _random.ForEach(static one => one.Failures.Cancel());

    private static string? LinkHint(ScenarioAction? action, FaultChange change) => action switch
    {
        ScenarioAction.Partition or ScenarioAction.Shaped or ScenarioAction.Isolate
            when !change.After.Links.Any(static link => link.IsCut) => Effects.OneSide,
        _ when change.HasChangedLinks => action is ScenarioAction.Shaped ? Effects.OfShape(change.Before.Status) : null,
        ScenarioAction.Reconnect => "this step restores no link; it leaves clogs, losses and the links to other isolated nodes",
        ScenarioAction.Clogging { IsRelease: true, Share: 1 } or ScenarioAction.Mend => Effects.NothingToEnd,
        _ => null,
    };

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

    /// <summary>How long the run may still last, with the waits for conditions.</summary>
    private TimeSpan TimeAfter(ScenarioStep step) => run.Scenario.Steps.SkipWhile(one => !ReferenceEquals(one, step)).Skip(1)
        .Where(static one => one.When is not null || one.Action is ScenarioAction.Expect)
        .Aggregate(run.Scenario.PlannedTime - run.Between(run.Begin, run.Lab.Now), static (time, one) => time + one.Within);

    private TimeSpan Since(FaultChange change) => run.Between(change.After.Time, run.Lab.Now);

    private async Task<FaultState> ReadStateAsync() =>
        new(run.Lab.Now, await run.Group.GetStatusAsync(run.Cancellation), await run.Group.GetNetworkAsync(run.Cancellation));

    private async Task<StepReport> ChangeAsync(ScenarioStep step, FaultState state, List<NodeFault> injected)
    {
        (ILabGroup group, CancellationToken cancellation) = (run.Group, run.Cancellation);
        bool adds = step.Adds == true;
        switch (step.Action)
        {
            case ScenarioAction.Process(ProcessAction.Crash, var nodes, _) when run.Roles.FindsNoRemoved(nodes, state.Status):
                return new("crash no node") { Deed = "no running node is removed, so none crashes" };
            case ScenarioAction.Process(var kind, var nodes, _):
                string processes = await ForEachAsync(nodes, node => kind.On(node.Id), node => kind.AppliesTo(node));
                NodeId[] hit = [.. injected.Select(static fault => fault.Node)];
                return new($"{kind.ToString().ToLowerInvariant()} {processes}") { Deed = DeedOf(kind, hit) };
            case { Machine: { } machine, Subject: { } nodes }:
                string changed = await ForEachAsync(nodes, node => (adds ? machine.AddedTo(node) : machine) with { Node = node.Id });
                string words = machine.Narrate(changed, adds);
                return new(words) { Deed = words, Nodes = [.. injected.Select(static fault => fault.Node)] };
            case ScenarioAction.Wipe wipe:
                NodeId lost = run.Roles.ResolveOne(wipe.Node, state.Status, static _ => true);
                string who = run.Roles.Describe(lost);
                NodeId next = run.Roles.Named(await group.WipeAsync(lost, cancellation), step.As);
                run.Members = next == lost ? run.Members : [.. run.Members.Except([lost.WithoutIncarnation()])];
                string successor = next == lost ? "keeps its name" : $"returns as {run.Roles.Describe(next)}";
                return new($"wipe the disk of {who}, which {successor}") { Deed = $"{who} loses its disk, and {successor}" };
            case ScenarioAction.Failures(var nodes, var up, var down):
                string means = $"after {ScenarioDuration.Format(up)} and for {ScenarioDuration.Format(down)}";
                return new($"let {nodes} fail at random, on average {means}")
                {
                    Deed = $"random crashes of {nodes.InWords} begin, on average {means}",
                };
            case ScenarioAction.EndFault:
                FaultChange fault = _timed.Pop();
                string lasted = ScenarioDuration.Format(Since(fault));
                await _network.SetAsync(state, fault.Undo);
                await group.InjectAsync(fault.UndoOnNodes(state.Status, Since(fault)), cancellation);
                return new($"end '{fault.What}' after {lasted}") { Deed = $"the fault '{fault.What}' ends after {lasted}", Nodes = fault.Named };
            default:
                return await _network.ChangeAsync(step, state);
        }

        async Task<string> ForEachAsync(NodeSet set, Func<NodeStatus, NodeFault> faultOf, Func<NodeStatus, bool>? fits = null)
        {
            IReadOnlyList<NodeId> nodes = run.Roles.Resolve(set, state.Status, [], fits ?? (static _ => true), NodeHealth.Running);
            injected.AddRange(nodes.Select(node => faultOf(state.Status.Node(run.Roles.Named(node, step.As)))));
            await group.InjectAsync(injected, cancellation);
            return nodes.Count == 0 ? "no node" : run.Roles.List(nodes);
        }
    }

    private string DeedOf(ProcessAction kind, IReadOnlyList<NodeId> nodes) => kind switch
    {
        ProcessAction.Crash => run.Roles.Subject(nodes, "crashes", "crash"),
        ProcessAction.Restart => run.Roles.Subject(nodes, "restarts", "restart"),
        ProcessAction.Pause => run.Roles.Subject(nodes, "is paused", "are paused"),
        _ => run.Roles.Subject(nodes, "resumes", "resume"),
    };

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
            new Finding(refusals.Count == nodes.Count, refusals.Count == 0 ? "it has started" : string.Join("; ", refusals)))
        {
            Deed = $"{run.Roles.Subject(nodes, "is", "are")} told to restart",
        };
    }
}
