namespace RaftOrleans.Lab;

internal sealed class ActionRunner(ScenarioRun run, FaultRunner faults)
{
    private readonly CallRunner _calls = new(run);
    private readonly HandRunner _hand = new(run);

    /// <exception cref="LabException">It cannot be done.</exception>
    public Task<StepReport> DoAsync(ScenarioStep step) =>
        run.Scenario.IsByHand && step.Action is not (null or ScenarioAction.Expect or ScenarioAction.Answer or ScenarioAction.Wait)
            ? _hand.WatchAsync(() => ActAsync(step), step)
            : ActAsync(step);

    private async Task<StepReport> ActAsync(ScenarioStep step)
    {
        switch (step.Action)
        {
            case ScenarioAction.Mark mark:
                return new StepReport(await MarkAsync(mark));
            case ScenarioAction.Pick pick:
                return new StepReport(await PickAsync(pick));
            case ScenarioAction.Write or ScenarioAction.Read or ScenarioAction.Transfer or ScenarioAction.Members or ScenarioAction.OpenSession:
                return await _calls.DoAsync(step);
            case ScenarioAction.Answer answer:
                return await _calls.AwaitAsync(answer);
            case { IsByHand: true }:
                return await _hand.DoAsync(step);
            case ScenarioAction.AddNode added:
                return await AddNodeAsync(step, added.Name);
            case ScenarioAction.ChangeOptions options:
                return await ChangeAsync(options);
            case ScenarioAction.Duplicate duplicate:
                return await DuplicateAsync(run.Roles.Named(run.Roles.ResolveOne(duplicate.Node, await StatusAsync()), step.As));
            case ScenarioAction.LoseRecords lose:
                NodeId forgetful = await NodeAsync(lose.Node, step.As);
                await run.Group.LoseRecordsAsync(forgetful, run.Cancellation);
                string owner = run.Roles.Describe(forgetful);
                return new StepReport($"lose the records of {owner}") { Deed = $"{owner} loses its records", Nodes = [forgetful] };
            case ScenarioAction.StepDown or ScenarioAction.Campaign or ScenarioAction.TakeSnapshot:
                return await CommandAsync(step.Action, step.As);
            case ScenarioAction.Wait wait:
                TimeSpan time = wait.Time + (wait.Spread * run.Chance.NextDouble());
                await run.Lab.DelayAsync(time, run.Cancellation);
                return new StepReport($"wait {ScenarioDuration.Format(time)}");
            case ScenarioAction.Measure:
                await run.Meter.StartAsync();
                return new StepReport("start the measurement") { Deed = "the measurement starts" };
            case ScenarioAction.Expect expect:
                Finding finding = await run.WaitForAsync(expect.Fact, step.Within);
                return new StepReport("", expect.Fact.Statement, finding) { Hint = finding.Hint };
            case null:
                return new StepReport("");
            default:
                return await faults.DoAsync(step);
        }
    }

    private async Task<StepReport> AddNodeAsync(ScenarioStep step, string name)
    {
        NodeId node = run.Roles.Named(await run.Group.AddNodeAsync(run.Cancellation), name);
        bool isCovered = run.Scenario.Steps.SkipWhile(one => !ReferenceEquals(one, step)).ElementAtOrDefault(1)?.Action
            is ScenarioAction.Link or ScenarioAction.Cut or ScenarioAction.Partition or ScenarioAction.Isolate;
        string? gap = isCovered ? null : Effects.OfNewNode(node, await run.Group.GetNetworkAsync(run.Cancellation));
        gap ??= faults.HasRandomFailures ? $"the random failures spare {node}; add it before they begin" : null;
        string who = run.Roles.Describe(node);
        return new StepReport($"start one more node, {who}") { Deed = $"a new node, {who}, starts", Nodes = [node], Hint = gap };
    }

    private async Task<string> MarkAsync(ScenarioAction.Mark mark)
    {
        Moment moment = await run.MarkAsync(mark.Name);
        GroupStatus status = moment.Status;
        string leader = status.Leader.IsNone
            ? "no node leads"
            : $"{run.Roles.Describe(status.Leader)} leads in term {status.Node(status.Leader).Term}";
        return $"mark this moment as '{mark.Name}' ({leader}, "
            + $"the highest commit index is {status.Nodes.Max(node => node.CommitIndex)}, "
            + $"and {Plural.Of(moment.Acknowledged, "write")} {(moment.Acknowledged == 1 ? "has" : "have")} been acknowledged)";
    }

    private async Task<string> PickAsync(ScenarioAction.Pick pick)
    {
        GroupStatus status = await StatusAsync();
        HashSet<NodeId> taken = [];
        List<string> picked = [];
        foreach ((string name, NodeSet set) in pick.Names)
        {
            IReadOnlyList<NodeId> nodes = run.Roles.Resolve(set, status, taken);
            run.Roles.Name(name, nodes);
            picked.Add($"'{name}' for {(nodes.Count == 0 ? "no node" : Prose.List(nodes.Select(static node => node.ToString())))}");
        }

        return $"use the name {Prose.List(picked)}";
    }

    private async Task<StepReport> DuplicateAsync(NodeId node)
    {
        bool isFenced = await run.Group.DuplicateAsync(node, run.Cancellation);
        string who = run.Roles.Describe(node);
        return new StepReport(
            $"activate {who} a second time",
            $"the first activation of {who} is fenced",
            new Finding(isFenced, $"the first activation {(isFenced ? "could not write and has stopped" : "keeps running")}"))
        {
            Deed = $"{who} is activated a second time",
        };
    }

    private async Task<StepReport> ChangeAsync(ScenarioAction.ChangeOptions change)
    {
        string what = $"change {Prose.List(change.Changes.Select(option => $"{option.Key} to {option.Value}"))}";
        string statement = $"'{what}' is {(change.IsRefused ? "refused" : "applied")}";
        string deed = $"the nodes are asked to {what}";
        try
        {
            await GroupOptions.ChangeAsync(run.Group, change.Changes, run.Cancellation);
            return new StepReport(what, statement, new Finding(!change.IsRefused, "the new options are in force")) { Deed = deed };
        }
        catch (LabException e) when (e.Reason == LabFailure.Invalid)
        {
            return new StepReport(what, statement, new Finding(change.IsRefused, e.Message)) { Deed = deed };
        }
    }

    private async Task<StepReport> CommandAsync(ScenarioAction action, string? name)
    {
        GroupStatus status = await StatusAsync();
        RaftOptions options = await run.Group.GetOptionsAsync(run.Cancellation);
        switch (action)
        {
            case ScenarioAction.StepDown stepDown:
                NodeId leader = run.Roles.Named(run.Roles.ResolveOne(stepDown.Node, status), name);
                await run.Group.StepDownAsync(leader, run.Cancellation);
                return new StepReport($"make {run.Roles.Describe(leader)} step down")
                {
                    Deed = $"{run.Roles.Describe(leader)} is told to step down",
                    Hint = Effects.OfStepDown(status.Node(leader)),
                };
            case ScenarioAction.Campaign campaign:
                NodeId candidate = run.Roles.Named(run.Roles.ResolveOne(campaign.Node, status), name);
                await run.Group.CampaignAsync(candidate, campaign.IsForced, run.Cancellation);
                return new StepReport($"{(campaign.IsForced ? "force" : "ask")} {run.Roles.Describe(candidate)} to start an election")
                {
                    Deed = $"{run.Roles.Describe(candidate)} is told to start an election",
                    Hint = Effects.OfCampaign(status.Node(candidate), await StatusAsync(), options, campaign.IsForced),
                };
            case ScenarioAction.TakeSnapshot snapshot:
                IReadOnlyList<NodeId> writers = run.Roles.Resolve(snapshot.Nodes, status, []);
                foreach (NodeId writer in writers)
                {
                    await run.Group.TakeSnapshotAsync(run.Roles.Named(writer, name), run.Cancellation);
                }

                string? gap = Effects.OfSnapshot(writers.Select(status.Node), options);
                return new StepReport($"take a snapshot on {run.Roles.List(writers)}")
                {
                    Deed = $"{run.Roles.Subject(writers, "is", "are")} told to take a snapshot",
                    Hint = gap,
                };
            default:
                throw new ArgumentException($"{action.GetType().Name} is not supported", nameof(action));
        }
    }

    /// <summary>The one node that a step is about, whatever its state.</summary>
    private async Task<NodeId> NodeAsync(NodeSet set, string? name) =>
        run.Roles.Named(run.Roles.ResolveOne(set, await StatusAsync(), static _ => true), name);

    private Task<GroupStatus> StatusAsync() => run.Group.GetStatusAsync(run.Cancellation);
}
