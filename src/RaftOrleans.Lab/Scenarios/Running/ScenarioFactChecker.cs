namespace RaftOrleans.Lab;

/// <summary>Finds out whether facts hold. It uses only the public view of the lab.</summary>
internal sealed class ScenarioFactChecker(ScenarioRun run)
{
    private readonly ScenarioLogComparer _logs = new(run);

    public async Task<Finding> CheckAsync(ScenarioFact fact)
    {
        // The history is known here; the group need not be asked.
        if (fact is ScenarioFact.Measure { Quantity: ScenarioQuantity.Acknowledged } acknowledged)
        {
            return CheckCount(acknowledged);
        }

        GroupStatus status = await run.Events.CatchUpAsync(run.Cancellation);
        try
        {
            return fact switch
            {
                ScenarioFact.Leader leader => Check(leader, status),
                ScenarioFact.HasRole role => Check(role, status),
                ScenarioFact.HasHealth health => Check(health, status),
                ScenarioFact.Voters voters => Check(voters, status),
                ScenarioFact.HasVoted vote => new NodeFactChecker(run.Roles, status).Check(vote),
                ScenarioFact.HasMembership members => new NodeFactChecker(run.Roles, status).Check(members),
                ScenarioFact.Measure measure => Check(measure, status),
                ScenarioFact.Traffic traffic => Check(traffic),
                ScenarioFact.Gap gap => Check(gap),
                ScenarioFact.Copies copies => await _logs.CheckAsync(copies, status),
                ScenarioFact.SettledMembership => new NodeFactChecker(run.Roles, status).CheckSettled(),
                ScenarioFact.EqualLogs { Of: { } some } => await _logs.CheckEqualAsync(some, status),
                ScenarioFact.EqualLogs => await _logs.CheckEqualAsync(status),
                ScenarioFact.HasValue value => await CheckAsync(value, status),
                ScenarioFact.WritesAreKept => await _logs.CheckWritesAsync(status),
                ScenarioFact.IsLinearizable => await CheckHistoryAsync(),
                ScenarioFact.IsViolated violated => CheckViolated(violated),
                ScenarioFact.IsSafe => await CheckSafetyAsync(status),
                _ => throw new ArgumentException($"{fact.GetType().Name} is not supported", nameof(fact)),
            };
        }
        catch (LabException e) when (e.Reason is LabFailure.Unavailable or LabFailure.Conflict or LabFailure.TimedOut)
        {
            // The node that the fact is about is not there just now.
            return new Finding(false, e.Message);
        }
    }

    /// <returns>Negative below the range, positive above it, and zero within it.</returns>
    private static int Compare<T>(T value, T? least, T? most)
        where T : struct, IComparable<T> =>
        least is { } from && value.CompareTo(from) < 0 ? -1
        : most is { } to && value.CompareTo(to) > 0 ? 1
        : 0;

    private Finding Check(ScenarioFact.Leader fact, GroupStatus status)
    {
        NodeId leader = status.Leader;
        string words = leader.IsNone
            ? NodeSelector.Describe(status, run.Roles.Describe)
            : $"{run.Roles.Describe(leader)} leads in term {status.Node(leader).Term}";
        switch (fact.State)
        {
            case LeaderState.Any:
                return new Finding(!leader.IsNone, words);
            case LeaderState.None:
                return new Finding(leader.IsNone, words);
            case LeaderState.Agreed:
                return leader.IsNone ? new Finding(false, words) : CheckAgreed(status, leader, words);
            case LeaderState.Is:
                return new Finding(leader == Named(), words);
            default:
                return new Finding(!leader.IsNone && leader != Named(), words);
        }

        NodeId Named() => run.Roles.ResolveOne(fact.Node!, status, static _ => true);
    }

    private Finding CheckAgreed(GroupStatus status, NodeId leader, string words)
    {
        long term = status.Node(leader).Term;
        string[] astray =
        [
            .. status.Nodes
                .Where(node => node.Health == NodeHealth.Running && (node.Leader != leader || node.Term != term))
                .Select(node => $"{run.Roles.Describe(node.Id)} follows {(node.Leader.IsNone ? "no leader" : node.Leader)} in term {node.Term}"),
        ];
        NodeId[] down = [.. status.Nodes.Where(static node => node.Health != NodeHealth.Running).Select(static node => node.Id)];
        string skipped = down.Length == 0 ? "" : $"; {run.Roles.List(down)} {(down.Length == 1 ? "is" : "are")} not running";
        string strangers = Effects.Strangers(status).Except(down).Any() ? "; 'agreed' also counts nodes that are not members" : "";
        return astray.Length == 0
            ? new Finding(true, words + skipped) { Outcome = new StepOutcome.Leads(leader, term) }
            : new Finding(false, $"{words}, but {Prose.List(astray)}{strangers}");
    }

    private Finding Check(ScenarioFact.HasRole fact, GroupStatus status)
    {
        List<NodeStatus> nodes = [.. Nodes(fact.Of, status)];
        bool holds = nodes.TrueForAll(node => node.Health == NodeHealth.Running && node.Role == fact.Role);
        return new Finding(holds, Roles(nodes) + (nodes is [{ Health: NodeHealth.Running } one] ? $" in term {one.Term}" : ""));
    }

    private Finding Check(ScenarioFact.HasHealth fact, GroupStatus status)
    {
        List<NodeStatus> nodes = [.. Nodes(fact.Of, status)];
        return new Finding(nodes.TrueForAll(node => node.Health == fact.Health), string.Join(", ", nodes.Select(node =>
            $"{run.Roles.Describe(node.Id)} {(node.Health == NodeHealth.Crashed ? "has" : "is")} "
            + ScenarioGrammar.Camel(node.Health.ToString())
            + (node.Failure is null ? "" : $", because {node.Failure}"))));
    }

    private Finding Check(ScenarioFact.Voters fact, GroupStatus status)
    {
        if (status.Leader.IsNone || status.Node(status.Leader) is not { Membership: { } membership } leader)
        {
            return new Finding(false, "there is no leader to ask");
        }

        bool isSettled = !membership.IsJoint && leader.MembershipIndex <= leader.CommitIndex;
        IReadOnlyList<NodeId> wanted = run.Roles.Resolve(fact.Nodes, status, [], static _ => true);
        string voters = $"the voter{(membership.Voters.Length == 1 ? " is" : "s are")} {run.Roles.List(membership.Voters)}";
        NodeId[] learners = [.. membership.Learners.Union(membership.Joining)];
        string others = learners.Length == 0 ? "" : $", and {run.Roles.List(learners)} cannot vote";
        string changing = isSettled ? "" : ", but the membership is still changing";
        return new Finding(
            isSettled && membership.Voters.SequenceEqual(wanted.Order()),
            $"{run.Roles.Describe(leader.Id)} reports that {voters}{others}{changing}");
    }

    private Finding Check(ScenarioFact.Measure fact, GroupStatus status)
    {
        if (fact.Quantity == ScenarioQuantity.Elections)
        {
            return CheckCount(fact);
        }

        NodeStatus[] nodes = [.. NodesOf(fact, status)];
        if (fact is { IsForEach: true, IsOfOne: false })
        {
            return CheckEach(fact, nodes, status);
        }

        Finding highest = CheckHighest(fact, nodes, status);
        if (highest.Holds && fact is { Of: not null, AtLeast: not null } && nodes.Length > 1
            && CheckEach(fact, nodes, status) is { Holds: false } each)
        {
            string hint = $"'of' checks only the highest value, and {each.Words}; to check every node, write 'each' instead";
            return highest with { Hint = hint };
        }

        return highest;
    }

    private Finding CheckHighest(ScenarioFact.Measure fact, NodeStatus[] nodes, GroupStatus status)
    {
        (long value, NodeId highest) = Highest(fact, nodes, status);
        if (fact.Since is null)
        {
            string relation = fact.Quantity == ScenarioQuantity.Inflight ? "from" : "of";
            return Judge(fact, value, $"the {fact.Noun} {relation} {run.Roles.Describe(highest)} is {value}");
        }

        GroupStatus before = run.Moment(fact.Since).Status;
        long start = Highest(fact, NodesOf(fact, before), before).Value;
        string subject = fact.IsOfOne ? $"the {fact.Noun} of {run.Roles.Describe(highest)}" : $"the highest {fact.Noun}";
        return Judge(fact, value - start, value == start ? $"{subject} is still {value}" : $"{subject} went from {start} to {value}");
    }

    private Finding CheckEach(ScenarioFact.Measure fact, NodeStatus[] nodes, GroupStatus status)
    {
        GroupStatus? before = fact.Since is null ? null : run.Moment(fact.Since).Status;
        List<Finding> findings = [];

        // A leader has no nextIndex or matchIndex for itself.
        foreach (NodeStatus node in nodes.Where(node => !fact.CanFall || node.Id != status.Leader))
        {
            long value = ValueOf(fact, node, status);
            long start = before?.Nodes.FirstOrDefault(old => old.Id == node.Id) is { } earlier ? ValueOf(fact, earlier, before) : 0;
            string found = before is null ? $"{value}" : $"from {start} to {value}";
            string health = node.Health == NodeHealth.Crashed ? " (crashed)" : "";
            findings.Add(Judge(fact, value - start, $"{found} for {run.Roles.Describe(node.Id)}{health}"));
        }

        // A follower's log can shrink, so one value that is too high is worth waiting for.
        bool isFinal = fact.Quantity != ScenarioQuantity.Log && findings.Exists(static one => one.IsFinal);
        string words = $"the {fact.Noun} {(before is null ? "is" : "went")} {Prose.List(findings.Select(static one => one.Words))}";
        return new Finding(findings.TrueForAll(static one => one.Holds), words, isFinal);
    }

    /// <summary>How often something has happened; it only becomes more.</summary>
    private Finding CheckCount(ScenarioFact.Measure fact)
    {
        bool isElections = fact.Quantity == ScenarioQuantity.Elections;
        long now = isElections ? run.Events.Elections : run.Operations.AcknowledgedCount;
        Moment? before = fact.Since is null ? null : run.Moment(fact.Since);
        long count = now - (before is null ? 0 : isElections ? before.Elections : before.Acknowledged);
        (string noun, string verb) = fact.Counted;
        return Judge(fact, count, $"{(count == 0 ? "no" : count)} {noun}{(count <= 1 ? " was" : "s were")} {verb}");
    }

    private static Finding Judge(ScenarioFact.Measure fact, long number, string words)
    {
        int excess = Compare(number, fact.AtLeast, fact.AtMost);
        return new Finding(excess == 0, words, excess > 0 && !fact.CanFall);
    }

    private IEnumerable<NodeStatus> NodesOf(ScenarioFact.Measure fact, GroupStatus status) =>
        fact.Of is null ? status.Nodes : Nodes(fact.Of, status);

    private static (long Value, NodeId Node) Highest(ScenarioFact.Measure fact, IEnumerable<NodeStatus> nodes, GroupStatus status) =>
        nodes.Select(node => (Value: ValueOf(fact, node, status), node.Id)).MaxBy(pair => pair.Value);

    private static long ValueOf(ScenarioFact.Measure fact, NodeStatus node, GroupStatus status)
    {
        PeerStatus? AtLeader() => status.Leader.IsNone ? null : status.Node(status.Leader).Peers.FirstOrDefault(peer => peer.Id == node.Id);

        return fact.Quantity switch
        {
            ScenarioQuantity.Term => node.Term,
            ScenarioQuantity.Commit => node.CommitIndex,
            ScenarioQuantity.Applied => node.LastApplied,
            ScenarioQuantity.NextIndex => AtLeader()?.NextIndex ?? 0,
            ScenarioQuantity.MatchIndex => AtLeader()?.MatchIndex ?? 0,
            ScenarioQuantity.Snapshot => node.SnapshotIndex,
            ScenarioQuantity.Inflight => node.Health == NodeHealth.Running && node.Role == Role.Leader
                ? node.Peers.Select(peer => peer.Inflight).DefaultIfEmpty().Max() : 0,
            _ => node.LastIndex,
        };
    }

    private Finding Check(ScenarioFact.Traffic fact)
    {
        GroupCosts before = fact.Since is null ? default : run.Moment(fact.Since).Costs;
        long sent = fact.IsBytes ? run.Costs.Bytes - before.Bytes : run.Costs.Messages - before.Messages;
        int excess = Compare(sent, fact.AtLeast, fact.AtMost);
        return new Finding(excess == 0, $"the nodes sent {Plural.Grouped(sent, fact.Unit)}", excess > 0);
    }

    private Finding Check(ScenarioFact.Gap fact)
    {
        TimeSpan last = fact.Since is null ? run.Begin : run.Moment(fact.Since).Time;
        TimeSpan longest = TimeSpan.Zero;
        TimeSpan from = last;
        foreach (AcknowledgedWrite write in run.Operations.Acknowledged.Where(write => write.Time > last))
        {
            Consider(write.Time);
        }

        Consider(run.Lab.Now);
        int excess = Compare(longest, fact.AtLeast, fact.AtMost);
        string words = $"the longest pause in writes lasted {ScenarioDuration.Format(longest)}, starting at {run.Describe(from)}";
        return new Finding(excess == 0, words, excess > 0) { Outcome = new StepOutcome.LongestPause(longest) };

        void Consider(TimeSpan next)
        {
            // Waits only shorten a gap, so most gaps need no look at them.
            if (next - last > longest && run.Between(last, next) > longest)
            {
                longest = run.Between(last, next);
                from = last;
            }

            last = next;
        }
    }

    private async Task<Finding> CheckAsync(ScenarioFact.HasValue fact, GroupStatus status)
    {
        IReadOnlyList<NodeId> nodes = fact.Of is null ? [] : run.Roles.Resolve(fact.Of, status, []);
        List<(string Where, ReadResult Result)> results = [];
        if (fact.Of is null)
        {
            results.Add(("the leader", await run.Operations.ReadAsync(
                ScenarioRun.StepClient, fact.Key, ReadConsistency.Linearizable, null, TimeSpan.FromSeconds(1), run.Cancellation)));
        }

        foreach (NodeId node in nodes)
        {
            results.Add((run.Roles.Describe(node), await run.Operations.ReadAsync(
                ScenarioRun.StepClient, fact.Key, ReadConsistency.Stale, node, TimeSpan.FromSeconds(1), run.Cancellation)));
        }

        bool holds = results.TrueForAll(result => result.Result.Answered is not null && AreEqual(result.Result.Json, fact.Json));
        (string Where, string Result)[] alike =
            [.. results.GroupBy(one => InWords(one.Result), static one => one.Where).Select(static same => (Prose.List(same), same.Key))];
        return new Finding(holds, string.Join("; ", alike.Select(read => $"a read of '{fact.Key}' on {read.Where} {read.Result}")))
        {
            Outcome = new StepOutcome.Values(fact.Key, alike),
        };

        static string InWords(ReadResult read) => read switch
        {
            { Answered: null } => $"gets no value ({read.Words})",
            { Json: null } => "finds no such key",
            _ => $"returns {read.Json}",
        };
    }

    private async Task<Finding> CheckHistoryAsync()
    {
        // The final content of the store belongs to the history: without it a lost write that no client read would go unnoticed.
        // In a run by hand those reads would let time pass, so the file has to make them.
        string[] keys = run.Scenario.IsByHand
            ? []
            : [.. run.Operations.Operations.Select(operation => operation.Key).Distinct().Order(StringComparer.Ordinal)];
        await Task.WhenAll(keys.Select(key => run.Operations.ReadAsync(
            ScenarioRun.StepClient, key, ReadConsistency.Linearizable, null, TimeSpan.FromSeconds(5), run.Cancellation)));
        IReadOnlyList<Operation> operations = run.Operations.Operations;
        int answered = operations.Count(static operation => operation.Outcome != OperationOutcome.Info);
        LinearizabilityResult result = LinearizabilityChecker.Check(
            RunHistory.Since(run.Begin, RunHistory.WithInitialWrites(run, operations)),
            new LinearizabilityOptions { MaxSteps = ScenarioRun.MaxCheckSteps });
        return result.Verdict switch
        {
            LinearizabilityVerdict.Linearizable =>
                new Finding(
                    true, $"the answers to {Plural.Of(answered, "operation")} are consistent with a single copy of the data"),
            LinearizabilityVerdict.NotLinearizable => Finding.Violation(result.Violation!.ToString()),
            _ => new Finding(false, $"that is not known, because {result.UnknownReason}"),
        };
    }

    private Finding CheckViolated(ScenarioFact.IsViolated fact)
    {
        IReadOnlyList<(string Property, string Words)> seen = run.Events.Violations;
        return seen.FirstOrDefault(violation => violation.Property == fact.Property.ToString()) is { Words: { } words }
            ? new Finding(true, words)
            : new Finding(false, seen.Count == 0 ? "no property is violated" : $"only {string.Join(", ", seen.Select(violation => violation.Property))}");
    }

    private async Task<Finding> CheckSafetyAsync(GroupStatus status)
    {
        if (run.Events.Violations is [(_, var violation), ..])
        {
            return Finding.Violation(violation);
        }

        if (run.Events.SplitTerms is [var split, ..])
        {
            return Finding.Violation(split);
        }

        if (await _logs.FindConflictAsync(status) is { } conflict)
        {
            return Finding.Violation(conflict);
        }

        return run.Events.Lost is { } lost
            ? new Finding(false, $"that is not known, because {lost}")
            : new Finding(true, "no term had two leaders, "
                + $"and the nodes agree on the committed entries up to index {status.Nodes.Max(node => node.CommitIndex)}");
    }

    private IEnumerable<NodeStatus> Nodes(NodeSet of, GroupStatus status) =>
        run.Roles.Resolve(of, status, [], static _ => true).Select(status.Node);

    private string Roles(IEnumerable<NodeStatus> nodes) => NodeSelector.Describe(nodes, run.Roles.Describe);

    private static bool AreEqual(string? json, string? other) =>
        json is null || other is null ? json == other : CanonicalJson.Canonicalize(json) == CanonicalJson.Canonicalize(other);
}
