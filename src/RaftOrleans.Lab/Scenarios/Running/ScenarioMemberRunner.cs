namespace RaftOrleans.Lab;

/// <summary>Asks for what only a leader can do to its group: other members, another leader.</summary>
internal sealed class ScenarioMemberRunner(ScenarioRun run)
{
    public BegunCall Begin(ScenarioAction.Transfer transfer, NodeId target, NodeId? via)
    {
        string what = $"transfer leadership to {run.Roles.Describe(target)}";
        return new BegunCall(what, via, AskAsync(new TransferRequest(target), what, transfer.Call, via));
    }

    public BegunCall Begin(ScenarioAction.Members members, GroupStatus status, NodeId? via)
    {
        IReadOnlyList<NodeId> voters = Nodes(members.Voters, status);
        IReadOnlyList<NodeId> learners = Nodes(members.Learners, status);
        IReadOnlyList<NodeId> removed = Nodes(members.Removed, status);
        MembershipChange change = new()
        {
            Voters = [.. voters],
            Learners = [.. learners],
            Removed = [.. removed],
            AtOnce = members.IsAtOnce,
            Joint = members.IsJoint,
        };
        List<string> words = [];
        Add("add voter", voters);
        Add("add learner", learners);
        Add("remove member", removed);
        string how = (members.IsAtOnce ? " at once" : "") + (members.IsJoint ? " through a joint membership" : "");
        string what = Prose.List(words) + how;
        return new BegunCall(what, via, ChangeAsync(change, what, members, status, via));

        void Add(string verb, IReadOnlyList<NodeId> nodes)
        {
            if (nodes.Count > 0)
            {
                words.Add($"{verb}{(nodes.Count == 1 ? "" : "s")} {run.Roles.List(nodes)}");
            }
        }
    }

    private async Task<StepReport> ChangeAsync(
        MembershipChange change, string what, ScenarioAction.Members step, GroupStatus status, NodeId? via)
    {
        TimeSpan deadline = run.Lab.Now + step.Call.Timeout;
        string? gap = Effects.OfMembers(change, status, await run.Group.GetNetworkAsync(run.Cancellation));
        StepReport report = await AskAsync(new MembershipRequest(change), what, step.Call, via);
        GroupStatus after = await run.Group.GetStatusAsync(run.Cancellation);
        if (report.Outcome is StepOutcome.Changed)
        {
            Promotion promotion = new(change, status);

            // An open call and a run by hand leave the promotion to the following steps.
            bool waits = gap is null && step.OpenAs is null && !run.Scenario.IsByHand;
            if (waits && !promotion.IsDone(after) && deadline - run.Lab.Now is { Ticks: > 0 } left)
            {
                await run.UntilAsync(
                    new ScenarioFact.Voters(step.Voters!),
                    async () => promotion.IsDone(after = await run.Group.GetStatusAsync(run.Cancellation)),
                    left);
            }

            if (promotion.Pending(after) is { } pending)
            {
                report = report with { Finding = report.Finding with { Words = $"{report.Finding.Words} ({pending})" }, Outcome = null };
                gap ??= waits ? "a new voter must catch up first; raise this step's 'timeout' to wait for that" : null;
            }

            // Other members can give the leader a quorum that a fault had taken.
            NetworkStatus network = await run.Group.GetNetworkAsync(run.Cancellation);
            run.Meter.NoteFaults(new FaultState(run.Lab.Now, after, network));
        }

        Membership now = GroupMembers.Of(after.Nodes);
        IEnumerable<NodeId> staying = now.Voters.Concat(now.Learners).Concat(now.Joining).Intersect(after.Nodes.Select(node => node.Id));
        run.Members = [.. staying.Select(static node => node.WithoutIncarnation()).Order()];
        return report with { Hint = gap };
    }

    private IReadOnlyList<NodeId> Nodes(NodeSet? set, GroupStatus status) =>
        set is null ? [] : run.Roles.Resolve(set, status, [], static _ => true);

    private async Task<StepReport> AskAsync(LeaderRequest request, string what, ScenarioAction.ChangeCall call, NodeId? via)
    {
        (ChangeOutcome outcome, string reason) = (ChangeOutcome.Unknown, "");

        // A leader that has just been elected refuses changes for a moment.
        await run.Lab.WaitUntilAsync(
            async () =>
            {
                (outcome, reason) = await TryAsync(request, via, call.Timeout);
                return outcome != ChangeOutcome.Refused || call.Outcomes.Contains(outcome);
            },
            call.Timeout,
            run.Cancellation);
        string deed = $"a client asks {run.Roles.Asked(via)} to {what}";
        what += run.Roles.Via(via);
        string wanted = string.Join(" or ", call.Outcomes.Select(InWords));
        string found = outcome == ChangeOutcome.Unknown ? "the outcome of the change is unknown" : $"the change was {InWords(outcome)}";
        return new StepReport(what, $"'{what}' is {wanted}", new Finding(call.Outcomes.Contains(outcome), found + reason))
        {
            Deed = deed,
            Outcome = outcome == ChangeOutcome.Applied ? new StepOutcome.Changed() : null,
        };
    }

    private async Task<(ChangeOutcome Outcome, string Reason)> TryAsync(LeaderRequest request, NodeId? via, TimeSpan timeout)
    {
        try
        {
            ProposalAnswer answer = await run.Group.RequestAsync(request, via, timeout, run.Cancellation);
            ChangeOutcome outcome = answer.Outcome switch
            {
                ProposalOutcome.Applied => ChangeOutcome.Applied,
                ProposalOutcome.NotLeader => ChangeOutcome.NotLeader,
                ProposalOutcome.Refused or ProposalOutcome.Busy => ChangeOutcome.Refused,
                ProposalOutcome.Dropped => ChangeOutcome.Dropped,
                _ => ChangeOutcome.Unknown,
            };
            string? reason = answer is { Outcome: ProposalOutcome.Unknown, Reason: null }
                ? Diagnoses.WhyUnanswered(via ?? answer.Leader, await run.Group.GetStatusAsync(run.Cancellation))
                : answer.Reason;
            return (outcome, string.IsNullOrEmpty(reason) ? "" : $", because {reason}");
        }
        catch (LabException e) when (e.Reason is LabFailure.Unavailable or LabFailure.TimedOut)
        {
            return (ChangeOutcome.Unknown, $", because {e.Message}");
        }
    }

    private static string InWords(ChangeOutcome outcome) => outcome switch
    {
        ChangeOutcome.NotLeader => "refused by a node that does not lead",
        ChangeOutcome.Unknown => "of unknown outcome",
        _ => outcome.ToString().ToLowerInvariant(),
    };
}

internal sealed class ScenarioSessionRunner(ScenarioRun run)
{
    private readonly Dictionary<string, long> _sessions = new(StringComparer.Ordinal);

    public BegunCall Begin(ScenarioAction.OpenSession session, NodeId? via) =>
        new($"open the session '{session.Name}'", via, session.OpenAs is null && via is null ? OpenAsync(session) : TryAsync(session, via));

    /// <summary>A write's place in its session, or null where it has none.</summary>
    public SessionCommand? PlaceOf(ScenarioAction.Write write) =>
        write.Session is { } name ? new SessionCommand(NumberOf(name), write.Sequence, 1, default) : null;

    private async Task<StepReport> OpenAsync(ScenarioAction.OpenSession session)
    {
        long number = _sessions[session.Name] = await run.Group.OpenSessionAsync(session.Lifetime, within: null, run.Cancellation);
        return new StepReport($"open session '{session.Name}', which is assigned ID {number}")
        {
            Deed = $"a client opens the session '{session.Name}'",
        };
    }

    private async Task<StepReport> TryAsync(ScenarioAction.OpenSession session, NodeId? via)
    {
        string what = $"open the session '{session.Name}'";
        ProposalAnswer answer = await run.Group.RequestAsync(new OpenSessionRequest(session.Lifetime), via, null, run.Cancellation);
        bool isOpen = answer.Outcome == ProposalOutcome.Applied;
        if (isOpen)
        {
            _sessions[session.Name] = SessionOptions.NumberIn(answer);
        }

        return new StepReport(what, $"'{what}' is applied", new Finding(isOpen, isOpen ? "the session is open" : "the session is not open"))
        {
            Deed = $"a client asks {run.Roles.Asked(via)} to {what}",
        };
    }

    private long NumberOf(string name) => _sessions.TryGetValue(name, out long number)
        ? number
        : throw new LabException(LabFailure.Conflict, $"the session {name} is not open: its step has no answer, or was repeated 0 times");
}
