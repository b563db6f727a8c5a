namespace RaftOrleans.Lab;

/// <summary>Does the steps in which a client calls the group. It waits for the answer, or leaves the call open.</summary>
internal sealed class CallRunner(ScenarioRun run)
{
    private readonly ScenarioMemberRunner _members = new(run);
    private readonly ScenarioSessionRunner _sessions = new(run);
    private readonly Dictionary<string, Task<StepReport>> _open = new(StringComparer.Ordinal);

    /// <exception cref="LabException">It cannot be done.</exception>
    public async Task<StepReport> DoAsync(ScenarioStep step)
    {
        ScenarioAction call = step.Action!;
        string? name = call is ScenarioAction.Write { IsInBackground: true } ? call.OpenAs ?? "" : call.OpenAs;
        if (name is null)
        {
            return await (await BeginAsync(call, step.As, ScenarioRun.StepClient)).Answer;
        }

        // A client of its own: what one client asks is never under way twice.
        BegunCall begun = await BeginAsync(AsExpected(step), step.As, run.NewClient());

        // A write in the background of a released file takes its turn among the next steps. A text with facts tells of its effect.
        bool waitsItsTurn = call is ScenarioAction.Write && name.Length == 0 && !run.Scenario.PicksEvents && step.SaysIf is not [_, ..];
        if (run.Lab is ExactLab exact && !waitsItsTurn)
        {
            await exact.FlushCallsAsync();
        }

        await (begun.Answer.IsFaulted ? begun.Answer : Task.CompletedTask);
        run.Begun(_open[name] = begun.Answer);
        return new StepReport($"{begun.Words}{run.Roles.Via(begun.Via)}, without waiting for the answer")
        {
            Deed = $"a client asks {run.Roles.Asked(begun.Via)} to {begun.Words}",
        };
    }

    /// <exception cref="LabException">The call was never made.</exception>
    public async Task<StepReport> AwaitAsync(ScenarioAction.Answer answer)
    {
        string name = answer.Call.OpenAs!;
        StepReport report = await (_open.GetValueOrDefault(name)
            ?? throw new LabException(LabFailure.Invalid, $"the step that opens the call '{name}' was skipped, or repeated 0 times"));
        return report with { What = $"wait for the call '{name}'", Deed = $"the call '{name}' ends", Outcome = null };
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

    /// <summary>
    /// An open call with the outcome that its next 'answer' expects. Without one it is made once, and may end in any way.
    /// </summary>
    private ScenarioAction AsExpected(ScenarioStep step)
    {
        ChangeOutcome[] any = Enum.GetValues<ChangeOutcome>();
        ScenarioAction.Answer? answer = run.Scenario.Steps.SkipWhile(one => !ReferenceEquals(one, step))
            .Select(static one => one.Action).OfType<ScenarioAction.Answer>().FirstOrDefault(one => one.Call.OpenAs == step.Action!.OpenAs);
        return answer?.Call ?? step.Action switch
        {
            ScenarioAction.Members change => change with { Call = change.Call with { Outcomes = any } },
            ScenarioAction.Transfer transfer => transfer with { Call = transfer.Call with { Outcomes = any } },
            var other => other!,
        };
    }

    /// <param name="name">The name that the step gives its node, or null.</param>
    private async Task<BegunCall> BeginAsync(ScenarioAction call, string? name, long client) => call switch
    {
        ScenarioAction.Write write => Begin(write, await ViaAsync(write.Via), client),
        ScenarioAction.Read read => Begin(read, await ViaAsync(read.Via), client),
        ScenarioAction.OpenSession session => _sessions.Begin(session, await ViaAsync(session.Via)),
        ScenarioAction.Members members => _members.Begin(members, await StatusAsync(), await ViaAsync(members.Call.Via)),
        ScenarioAction.Transfer transfer =>
            _members.Begin(transfer, run.Roles.Named(await NodeAsync(transfer.Node), name), await ViaAsync(transfer.Call.Via)),
        _ => throw new ArgumentException($"{call.GetType().Name} is no call", nameof(call)),
    };

    private BegunCall Begin(ScenarioAction.Write write, NodeId? via, long client)
    {
        Operation call = OperationRecorder.Call(client, write.Function, write.Key, write.Value, write.From);
        CommandOptions options = new() { Via = via, Within = write.Timeout, Session = _sessions.PlaceOf(write) };
        return new BegunCall(Describe(write), via, JudgeAsync(write, via, run.Operations.WriteAsync(call, options, run.Cancellation)));
    }

    private BegunCall Begin(ScenarioAction.Read read, NodeId? via, long client)
    {
        string how = read.Consistency switch
        {
            ReadConsistency.Stale => " without asking others",
            ReadConsistency.Lease => " by lease",
            _ => "",
        };
        Task<ReadResult> reading = run.Operations.ReadAsync(client, read.Key, read.Consistency, via, read.Timeout, run.Cancellation);
        return new BegunCall($"read '{read.Key}'{how}", via, JudgeAsync(read, via, how, reading));
    }

    private async Task<StepReport> JudgeAsync(ScenarioAction.Write write, NodeId? via, Task<WriteResult> writing)
    {
        WriteResult result = await writing;
        string place = write.Session is null ? "" : $" as command {write.Sequence} of session '{write.Session}'";
        string what = $"{Describe(write)}{place}{run.Roles.Via(via)}";
        string wanted = string.Join(" or ", write.Outcomes.Select(InWords));
        bool holds = write.Outcomes.Contains(result.Outcome);
        (Diagnostic answer, string? lack) = await ExplainAsync(write, result.Words, via ?? result.Answer?.Answer.Leader);
        string words = Outcome(answer);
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
            Hint = holds ? null : lack,
            Outcome = result.Answer?.Answer switch
            {
                { Outcome: ProposalOutcome.Applied, Index: var index } => new StepOutcome.Written(index),
                { Outcome: ProposalOutcome.Unknown, Reason: null } => new StepOutcome.WriteUnanswered(),
                _ => null,
            },
        };
    }

    private async Task<StepReport> JudgeAsync(ScenarioAction.Read read, NodeId? via, string how, Task<ReadResult> reading)
    {
        ReadResult result = await reading;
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
        (Diagnostic answer, string? lack) = await ExplainAsync(read, result.Words, via);
        string found = result.Json is null ? Outcome(answer) : $"the client reads {result.Json}";
        return new StepReport($"read {what}", $"the read of {what} {wanted}", new Finding(holds, found))
        {
            Deed = $"a client asks {run.Roles.Asked(via)} to read '{read.Key}'{how}",
            Hint = holds ? null : lack,
            Outcome = answer == result.Words && answer.Code == FailureCode.ReadTimedOut ? new StepOutcome.ReadTimedOut() : null,
        };
    }

    /// <summary>Looks at the group as soon as a call has ended without an answer, because a crashed node may restart.</summary>
    /// <returns>The words of the answer, and the quorum of a variant that is missing.</returns>
    private async Task<(Diagnostic Answer, string? Lack)> ExplainAsync(ScenarioAction call, Diagnostic answer, NodeId? asked)
    {
        bool isNeverTold = call is { OpenAs: "" } or ScenarioAction.Write { IsInBackground: true, OpenAs: null };
        if (isNeverTold || !Diagnoses.IsUnanswered(answer))
        {
            return (answer, null);
        }

        GroupStatus status = await StatusAsync();
        string? lack = status.Variant is null
            ? null
            : QuorumLack.ForCalls(status, (await run.Group.GetNetworkAsync(run.Cancellation)).Replicates);
        return (Diagnoses.WithCrash(answer, asked ?? NodeId.None, status), lack);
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
            new OperationHistory(RunHistory.WithInitialWrites(run, [.. others, read])),
            new LinearizabilityOptions { MaxSteps = ScenarioRun.MaxCheckSteps });
        return result.Verdict == LinearizabilityVerdict.NotLinearizable;
    }

    private async Task<NodeId> NodeAsync(NodeSet set) => run.Roles.ResolveOne(set, await StatusAsync(), static _ => true);

    private async Task<NodeId?> ViaAsync(NodeSet? via) => via is null ? null : await NodeAsync(via);

    private Task<GroupStatus> StatusAsync() => run.Group.GetStatusAsync(run.Cancellation);
}

/// <param name="Words">What the client asks for, as an order.</param>
/// <param name="Via">The node that it asks; null for the leader.</param>
/// <param name="Answer">Completes with the call, and says whether its outcome is the expected one.</param>
internal sealed record BegunCall(string Words, NodeId? Via, Task<StepReport> Answer);
