namespace RaftOrleans.Lab;

internal sealed class ActionRunner(ScenarioRun run, FaultRunner faults)
{
    private readonly ScenarioMemberRunner _members = new(run);
    private readonly ScenarioSessionRunner _sessions = new(run);

    /// <exception cref="LabException">It cannot be done.</exception>
    public async Task<StepReport> DoAsync(ScenarioStep step)
    {
        switch (step.Action)
        {
            case ScenarioAction.Mark mark:
                return new StepReport(await MarkAsync(mark));
            case ScenarioAction.Pick pick:
                return new StepReport(await PickAsync(pick));
            case ScenarioAction.Write write:
                return await WriteAsync(write);
            case ScenarioAction.Read read:
                return await ReadAsync(read);
            case ScenarioAction.Transfer transfer:
                NodeId target = await NodeAsync(transfer.Node, step.As);
                return await _members.TransferAsync(transfer, target, await ViaAsync(transfer.Call.Via));
            case ScenarioAction.Members members:
                return await _members.ChangeAsync(members, await StatusAsync(), await ViaAsync(members.Call.Via));
            case ScenarioAction.AddNode added:
                return await AddNodeAsync(step, added.Name);
            case ScenarioAction.OpenSession session:
                return new StepReport(await _sessions.OpenAsync(session)) { Deed = $"a client opens the session '{session.Name}'" };
            case ScenarioAction.ChangeOptions options:
                return await ChangeAsync(options);
            case ScenarioAction.Duplicate duplicate:
                return await DuplicateAsync(run.Roles.Named(run.Roles.ResolveOne(duplicate.Node, await StatusAsync()), step.As));
            case ScenarioAction.LoseRecords lose:
                NodeId forgetful = await NodeAsync(lose.Node, step.As);
                await run.Group.LoseRecordsAsync(forgetful, run.Cancellation);
                string owner = run.Roles.Describe(forgetful);
                return new StepReport($"lose the records of {owner}") { Deed = $"{owner} loses its records" };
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

    private static string Describe(ScenarioAction.Write write) => write.Function switch
    {
        OperationFunction.Write => $"set {write.Key} = {write.Value}",
        OperationFunction.Delete => $"delete {write.Key}",
        OperationFunction.Append => $"append {write.Value} to key '{write.Key}'",
        _ => $"set {write.Key} = {write.Value} if it {(write.From is null ? "is absent" : $"holds {write.From}")}",
    };

    /// <summary>The hint of an answer is meant for the client, not for the reader of a scenario.</summary>
    private static string Outcome(Diagnostic answer) => (answer with { Hint = null }).ToString();

    private static string InWords(WriteOutcome outcome) => outcome switch
    {
        WriteOutcome.NotLeader => "refused by a node that does not lead",
        WriteOutcome.Busy => "refused by a busy leader",
        WriteOutcome.Unknown => "of unknown outcome",
        WriteOutcome.SessionExpired => "refused because its session has expired",
        _ => outcome.ToString().ToLowerInvariant(),
    };

    private async Task<StepReport> AddNodeAsync(ScenarioStep step, string name)
    {
        NodeId node = run.Roles.Named(await run.Group.AddNodeAsync(run.Cancellation), name);
        bool isCovered = run.Scenario.Steps.SkipWhile(one => !ReferenceEquals(one, step)).ElementAtOrDefault(1)?.Action
            is ScenarioAction.Link or ScenarioAction.Cut or ScenarioAction.Partition or ScenarioAction.Isolate;
        string? gap = isCovered ? null : Effects.OfNewNode(node, await run.Group.GetNetworkAsync(run.Cancellation));
        gap ??= faults.HasRandomFailures ? $"the random failures spare {node}; add it before they begin" : null;
        string who = run.Roles.Describe(node);
        return new StepReport($"start one more node, {who}") { Deed = $"a new node, {who}, starts", Hint = gap };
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

    private async Task<StepReport> WriteAsync(ScenarioAction.Write write)
    {
        NodeId? via = await ViaAsync(write.Via);
        if (write.IsInBackground)
        {
            return Begin(write, via);
        }

        Operation call = OperationRecorder.Call(ScenarioRun.StepClient, write.Function, write.Key, write.Value, write.From);
        WriteResult result = await run.Operations.WriteAsync(call, OptionsOf(write, via), run.Cancellation);
        string place = write.Session is null ? "" : $" as command {write.Sequence} of session '{write.Session}'";
        string what = $"{Describe(write)}{place}{run.Roles.Via(via)}";
        string wanted = string.Join(" or ", write.Outcomes.Select(InWords));
        bool holds = write.Outcomes.Contains(result.Outcome);
        string words = Outcome(result.Words);
        if (write.Swapped is { } swapped && result.Outcome == WriteOutcome.Applied)
        {
            bool found = result.Answer!.IsDone;
            holds &= found == swapped;
            wanted += swapped ? " and finds its value" : " and does not find its value";
            words += found ? " and found its value" : "";
        }

        return new StepReport(what, $"'{what}' is {wanted}", new Finding(holds, words))
        {
            Deed = $"a client asks {run.Roles.Asked(via)} to {Describe(write)}{place}",
            Outcome = result.Answer?.Answer switch
            {
                { Outcome: ProposalOutcome.Applied, Index: var index } => new StepOutcome.Written(index),
                { Outcome: ProposalOutcome.Unknown, Reason: null } => new StepOutcome.WriteTimedOut(),
                _ => null,
            },
        };
    }

    private CommandOptions OptionsOf(ScenarioAction.Write write, NodeId? via) =>
        new() { Via = via, Within = write.Timeout, Session = _sessions.PlaceOf(write) };

    private StepReport Begin(ScenarioAction.Write write, NodeId? via)
    {
        // A client of its own: what one client asks is never under way twice.
        Operation call = OperationRecorder.Call(run.NewClient(), write.Function, write.Key, write.Value, write.From);
        run.Begun(run.Operations.WriteAsync(call, OptionsOf(write, via), run.Cancellation));
        return new StepReport($"{Describe(write)}{run.Roles.Via(via)}, without waiting for the answer")
        {
            Deed = $"a client asks {run.Roles.Asked(via)} to {Describe(write)}",
        };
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

    private async Task<StepReport> ReadAsync(ScenarioAction.Read read)
    {
        NodeId? via = await ViaAsync(read.Via);
        ReadResult result = await run.Operations.ReadAsync(
            ScenarioRun.StepClient, read.Key, read.Consistency, via, read.Timeout, run.Cancellation);
        string how = read.Consistency switch
        {
            ReadConsistency.Stale => " without asking others",
            ReadConsistency.Lease => " by lease",
            _ => "",
        };
        string what = $"'{read.Key}'{run.Roles.Via(via)}{how}";
        (string wanted, bool holds) = read.Wish switch
        {
            ReadWish.Unanswered => ("is not answered", result.Answered is null),
            ReadWish.Value => ($"is answered with {read.Value}", result.Answered is not null && result.Json is { } json
                && CanonicalJson.Canonicalize(json) == CanonicalJson.Canonicalize(read.Value!)),
            ReadWish.Absent => ("is answered with 'there is no such key'", result.Answered is not null && result.Json is null),
            ReadWish.Stale => ("is answered with a stale state", IsStale(result.Answered)),
            _ => ("is answered", result.Answered is not null),
        };
        string found = result.Json is null ? Outcome(result.Words) : $"the client reads {result.Json}";
        return new StepReport($"read {what}", $"the read of {what} {wanted}", new Finding(holds, found))
        {
            Deed = $"a client asks {run.Roles.Asked(via)} to read '{read.Key}'{how}",
            Outcome = result.Words.Code == FailureCode.ReadTimedOut ? new StepOutcome.ReadTimedOut() : null,
        };
    }

    /// <summary>Whether a read is one that no linearizable store could have answered so, given all that was acknowledged before.</summary>
    private bool IsStale(Operation? read)
    {
        if (read is null)
        {
            return false;
        }

        IEnumerable<Operation> others = run.Operations.Operations.Where(operation => operation.Key == read.Key);
        LinearizabilityResult result = LinearizabilityChecker.Check(
            new OperationHistory([.. others, read]), new LinearizabilityOptions { MaxSteps = ScenarioRun.MaxCheckSteps });
        return result.Verdict == LinearizabilityVerdict.NotLinearizable;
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

    private async Task<NodeId?> ViaAsync(NodeSet? via) => via is null ? null : run.Roles.ResolveOne(via, await StatusAsync(), static _ => true);

    private Task<GroupStatus> StatusAsync() => run.Group.GetStatusAsync(run.Cancellation);
}
