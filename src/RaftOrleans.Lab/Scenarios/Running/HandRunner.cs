namespace RaftOrleans.Lab;

/// <summary>Does the steps that pick one event of an exact run. A step whose event never comes is skipped, with a hint.</summary>
internal sealed class HandRunner(ScenarioRun run)
{
    /// <summary>A message waits for the write that is under way, and for the one with all that has come meanwhile.</summary>
    private const int WritesBeforeMessage = 2;

    /// <summary>The messages that steps have delayed. A wait for a message passes them over, and a delivery prefers them.</summary>
    private readonly HashSet<long> _delayed = [];

    private ExactLab Lab => run.Lab as ExactLab ?? throw new LabException(LabFailure.Unsupported, "this world cannot pick single events");

    /// <summary>Does any step of a run by hand, and adds what it has changed in the nodes.</summary>
    public async Task<StepReport> WatchAsync(Func<Task<StepReport>> act, ScenarioStep step)
    {
        // A fault with 'for' is two steps, and neither can go alone.
        bool maySkip = !step.IsTimed && step.Action is not ScenarioAction.EndFault;
        await SettledFactsAsync();
        try
        {
            StepReport report = await act();
            return report with { Effect = FactClauses.Of(await SettledFactsAsync(), hasBug: run.Scenario.Group.BrokenRule is not null) };
        }
        catch (LabException refusal) when (maySkip && refusal.Reason is LabFailure.Conflict or LabFailure.Unavailable)
        {
            return Skipped((Diagnostic.Of(refusal) with { Hint = null }).ToString());
        }
    }

    /// <exception cref="LabException">A node cannot be found, or its timer cannot fire.</exception>
    public async Task<StepReport> DoAsync(ScenarioStep step)
    {
        await Lab.FlushCallsAsync();
        GroupStatus status = await StatusAsync();
        if (step.Action is ScenarioAction.OnMessage message)
        {
            return await PickAsync(message, new MessagePattern(Resolve(message.From), Resolve(message.To), message.Messages), step.Within);
        }

        NodeId node = run.Roles.Named(run.Roles.ResolveOne(step.Action!.Subject!, status, static _ => true), step.As);
        string who = run.Roles.Describe(node);
        if (step.Action is ScenarioAction.Fire)
        {
            await Lab.FireAsync(node);
            return new StepReport($"fire the timer of {who}") { Deed = $"the timer of {who} fires" };
        }

        return await SyncAsync(await WaitAsync(() => FindWriteAsync(node), step.Within))
            ? new StepReport($"complete the write of {who}") { Deed = $"{who} finishes a write" }
            : Skipped($"the disk of {who} has nothing to write");

        IReadOnlyList<NodeId>? Resolve(NodeSet? nodes) => nodes is null ? null : run.Roles.Resolve(nodes, status, [], static _ => true);
    }

    private static StepReport Skipped(string why) =>
        new("skip this step") { Hint = $"this step was skipped, because {why}", IsSkipped = true };

    private async Task<StepReport> PickAsync(ScenarioAction.OnMessage action, MessagePattern pattern, TimeSpan within)
    {
        PendingStep? found = await WaitAsync(() => FindAsync(action, pattern), within);
        int writes = 0;
        while (found is null && run.Scenario.IsByHand && writes < WritesBeforeMessage && pattern.From is [var sender]
            && await SyncAsync(await FindWriteAsync(sender)))
        {
            (found, writes) = (await FindAsync(action, pattern), writes + 1);
        }

        string written = writes == 0 ? "" : $"{run.Roles.Describe(pattern.From![0])} finishes a write";
        if (found is not { Id: var id } message)
        {
            string time = run.Scenario.IsByHand ? "is in flight" : $"was in flight within {ScenarioDuration.Format(within)}";
            bool mayWait = run.Scenario.IsByHand && pattern.From is not [_]
                && (await Lab.GetPendingAsync()).Any(static step => step.IsWrite);
            string advice = mayWait ? "; if it waits for a write, name its sender with 'from', or use 'sync'" : "";
            string missing = $"no {pattern.Describe(action.Which, run.Roles.List)} {time}{advice}";
            return Skipped(missing) with { Deed = writes == 0 ? null : written };
        }

        PendingStep result = await Lab.PickAsync(world => action.Verb switch
        {
            MessageVerb.Deliver => world.DeliverAsync(id),
            MessageVerb.Drop => world.DropAsync(id),
            MessageVerb.Delay => world.HoldAsync(id, action.By),
            _ => world.DuplicateAsync(id),
        });
        _delayed.UnionWith(action.Verb == MessageVerb.Delay ? [result.Id] : []);
        string words = message.Fields is { } fields ? MessageWords.Of(fields) : "a message";
        string travelling = $"{words} from {run.Roles.Describe(message.From)} to {run.Roles.Describe(message.Node)}";
        string deed = action.Verb switch
        {
            MessageVerb.Deliver when !message.IsLost =>
                $"{run.Roles.Describe(message.Node)} gets {words} from {run.Roles.Describe(message.From)}",
            MessageVerb.Deliver => $"{travelling} is lost, because its link was cut or its receiver is down",
            MessageVerb.Drop => $"{travelling} is lost",
            MessageVerb.Delay => $"{travelling} is delayed by {ScenarioDuration.Format(action.By)}",
            _ => $"{travelling} will come twice",
        };
        return new StepReport($"{SavedYaml.Word(action.Verb)} {travelling}") { Deed = writes == 0 ? deed : $"{written}, and {deed}" };
    }

    private async Task<PendingStep?> FindAsync(ScenarioAction.OnMessage action, MessagePattern pattern)
    {
        IEnumerable<PendingStep> messages = (await Lab.GetPendingAsync()).Where(pattern.Fits);
        return action switch
        {
            { Which: ScenarioAction.OnMessage.Last } => messages.LastOrDefault(),
            { Which: { } place } => messages.ElementAtOrDefault(place - 1),
            { Verb: MessageVerb.Deliver or MessageVerb.Duplicate } => messages.OrderBy(one => !_delayed.Contains(one.Id)).FirstOrDefault(),
            _ => messages.FirstOrDefault(one => !_delayed.Contains(one.Id)),
        };
    }

    private async Task<PendingStep?> FindWriteAsync(NodeId node) =>
        (await Lab.GetPendingAsync()).FirstOrDefault(step => step.IsWrite && step.Node.Number == node.Number);

    private async Task<bool> SyncAsync(PendingStep? write) =>
        write is not null && await Lab.PickAsync(world => world.DeliverAsync(write.Id)) is not null;

    /// <summary>Steps the group until an event is pending. In a run by hand it only looks.</summary>
    private async Task<PendingStep?> WaitAsync(Func<Task<PendingStep?>> find, TimeSpan within)
    {
        PendingStep? found = await find();
        if (found is null && !run.Scenario.IsByHand)
        {
            await Lab.WatchUntilAsync(async () => (found = await find()) is not null, within);
        }

        return found;
    }

    /// <summary>A held group answers for its status only when its nodes have finished their turns.</summary>
    private async Task<IReadOnlyList<NodeFact>> SettledFactsAsync()
    {
        await StatusAsync();
        return await run.Facts.TakeAsync();
    }

    private Task<GroupStatus> StatusAsync() => run.Group.GetStatusAsync(run.Cancellation);

    /// <param name="From">Null for any sender.</param>
    /// <param name="To">Null for any receiver.</param>
    private sealed record MessagePattern(IReadOnlyList<NodeId>? From, IReadOnlyList<NodeId>? To, MessageTypes Kinds)
    {
        public bool Fits(PendingStep step) => (step.Type & Kinds) != MessageTypes.None && Has(From, step.From) && Has(To, step.Node);

        public string Describe(int? which, Func<IEnumerable<NodeId>, string> list) =>
            (Kinds == MessageTypes.All ? "message" : $"{Kinds}") + (which > 1 ? $" number {which}" : "")
            + (From is null ? "" : $" from {list(From)}") + (To is null ? "" : $" to {list(To)}");

        private static bool Has(IReadOnlyList<NodeId>? nodes, NodeId node) => nodes?.Any(one => one.Number == node.Number) ?? true;
    }
}
