namespace RaftOrleans.Lab.Dashboard;

/// <param name="StepCount">How many steps of the trace have happened when its event is over.</param>
internal sealed record TimedFact(NodeFact Fact, int StepCount);

/// <param name="StepCount">How many steps of the trace must have happened before the answer can be shown.</param>
internal sealed record LessonQuestion(string Text, string Answer, int StepCount);

/// <summary>Asks about a fact before it happens, and takes the answer from the facts that follow.</summary>
/// <param name="facts">Those of the run up to its final checks.</param>
/// <param name="variant">The name of the group's variant, by whose quorums the answers count; or null.</param>
internal sealed class LessonQuestions(IReadOnlyList<TimedFact> facts, string? variant)
{
    private string Enough => $"a {QuorumLack.Noun(variant)}";

    /// <param name="moment">The moment that tells the fact.</param>
    public LessonQuestion About(TimedFact asked, LessonMoment moment)
    {
        NodeFact fact = asked.Fact;
        if (fact is NodeFact.Stands stands)
        {
            return AboutElection(stands, asked.StepCount);
        }

        NodeId node = fact.Node;
        (string text, string answer) = fact switch
        {
            NodeFact.Commits commit => (
                $"{node} is about to commit {commit.Entries.End}. How many nodes must hold that entry?",
                $"To be committed, the entry must be on the disks of {Quorum.ToCommit(fact.Members, variant).Needed}."),
            NodeFact.ChangesLog change => (
                $"The log of {node} differs from the leader's at index {change.Removed.First}. Whose entry stays?",
                $"The leader's entry stays, and {node} gives up its own."),
            _ => AboutEvent(fact, moment),
        };
        return new LessonQuestion(text, answer, moment.StepCount);
    }

    private static string Are(IReadOnlyList<NodeId> nodes, string singular, string plural) =>
        $"{(nodes.Count == 0 ? "No voter" : Words.List(nodes))} {(nodes.Count > 1 ? plural : singular)}";

    /// <summary>The trace has single links, and only the scenario's step names the fault.</summary>
    private static string Condition(LessonMoment moment) => moment.Deed is { } deed ? $" if {deed}" : "";

    private string Left(GroupSituation group) => $"{(Quorum.CanServe(group.Members, variant, group.Running) ? "Yes" : "No")}. "
        + $"{Are(group.Running, "is", "are")} left, and a leader needs {Quorum.ToElect(group.Members, variant).Needed}.";

    private string Reach(GroupSituation group)
    {
        IReadOnlyList<NodeId> apart = [.. group.Running.Except(group.Connected)];
        string others = apart.Count == 0 || group.Connected.Count == 0 ? "" : $", and {Are(apart, "does", "do")} not";
        string disturbed = group.HasDisturbedLinks ? " An open link may still lose or delay messages." : "";
        return $"{Are(group.Connected, "has", "have")} open links to {Quorum.ToElect(group.Members, variant).Needed}{others}.{disturbed}";
    }

    private (string Text, string Answer) AboutEvent(NodeFact fact, LessonMoment moment)
    {
        (NodeId node, TraceStep step, GroupSituation after) = (fact.Node, fact.Step, At(moment.StepCount));
        return step.Event switch
        {
            TraceEvents.Crash => ($"{node} is about to crash. Will enough nodes be left for a leader?", Left(after)),
            TraceEvents.Pause => ($"{node} is about to freeze without noticing. Will enough nodes be left for a leader?", Left(after)),
            TraceEvents.Wipe =>
                ($"{node} is about to lose its disk. What does it forget?", $"{node} forgets its term, its vote and its log."),
            TraceEvents.Network when step.IsFaulty == true =>
                ($"The network is about to get a fault. Which nodes will still reach {Enough}{Condition(moment)}?", Reach(after)),
            TraceEvents.Network => ($"The network is about to be repaired. Which nodes will then reach {Enough}?", Reach(after)),
            TraceEvents.Disk => (
                $"The disk of {node} is about to get a fault. What does {node} need its disk for?",
                $"{node} must store its term, its vote and its entries before it promises them to another node."),
            TraceEvents.Clock => (
                $"The clock of {node} is about to go wrong. Which of the rules depend on time?",
                "Timeouts and leases do. The rules for votes and commits do not."),
            TraceEvents.Restart => (
                $"{node} is about to restart. What does it still know?",
                $"{node} has what was on its disk: term {fact.Term}, and {LogOf(step.State)}."),
            TraceEvents.Resume =>
                ($"{node} is about to continue. What does it still know?", $"{node} knows all that it knew before the pause."),
            nameof(TraceKind.MembershipChanged) => (
                $"{node} is about to get a new membership. Whose votes count for it then?",
                $"With that membership, a leader needs {Quorum.ToElect(fact.Members, variant).Needed}."),
            nameof(TraceKind.SnapshotSent) => (
                $"{step.Peer} needs entries that {node} no longer has. What can {node} send?",
                $"{node} can send its snapshot, which stands for all entries up to {step.Index}."),
            _ => throw new ArgumentException($"no question is about {step.Event}", nameof(fact)),
        };

        static string LogOf(TraceState? state) =>
            state is { Length: > 0 } known ? $"a log that ends with entry {known.Length} of term {known.LastTerm}" : "an empty log";
    }

    /// <summary>An election lasts until its candidate wins or starts the next one.</summary>
    private LessonQuestion AboutElection(NodeFact.Stands start, int stepCount)
    {
        (NodeId candidate, NodeFact.Stands round) = (start.Node, start);
        string text = $"{candidate} is about to start an election. Who will vote for it?";
        SortedSet<NodeId> voters = [];
        int counted = 0;
        foreach ((NodeFact fact, int steps) in facts.SkipWhile(one => !ReferenceEquals(one.Fact, start)).Skip(1))
        {
            if (fact is NodeFact.Leads && fact.Node == candidate)
            {
                string votes = voters.Count == 0 ? "its own vote" : $"the votes of {Words.List([.. voters.Append(candidate).Order()])}";
                string early = counted < voters.Count ? $" It leads as soon as it has counted {counted + 1} of them." : "";
                return new LessonQuestion(text, $"{candidate} wins term {fact.Term} with {votes}.{early}", steps);
            }

            if (fact is NodeFact.CountsVote { Step.IsPreVote: false } && fact.Node == candidate)
            {
                counted++;
            }
            else if (fact is NodeFact.Stands next && fact.Node == candidate)
            {
                if (next.Cause != ElectionCause.PreVotes)
                {
                    break;
                }

                (round, stepCount) = (next, steps);
                voters.Clear();
            }
            else if (fact is NodeFact.Votes or NodeFact.RefusesVote && fact.Step.Peer == candidate
                && fact.Step.IsPreVote == round.IsPreVote)
            {
                stepCount = steps;
                if (fact is NodeFact.Votes && (round.IsPreVote || fact.Term == round.Term))
                {
                    voters.Add(fact.Node);
                }
            }
        }

        return new LessonQuestion(text, Lost(round, [.. voters], At(stepCount).Stopped), stepCount);
    }

    private string Lost(NodeFact.Stands round, IReadOnlyList<NodeId> voters, IReadOnlyList<NodeId> stopped)
    {
        Quorum quorum = Quorum.ToElect(round.Members, variant);
        (string one, string many) = round.IsPreVote ? ("would vote", "would vote") : ("votes", "vote");
        if (quorum.IsMetBy([round.Node, .. voters]))
        {
            return $"{Are([round.Node, .. voters], one, many)} for {round.Node}, but it does not get to count enough of the answers.";
        }

        string votes = voters.Count == 0 ? $"No other node {one}" : $"Of the others, only {Are(voters, one, many)}";
        string down = stopped.Count == 0 ? "" : $" {Are(stopped, "does", "do")} not run.";
        return $"{votes} for {round.Node}, so it does not win: it needs {quorum.Needed}.{down}";
    }

    private GroupSituation At(int stepCount) =>
        new(facts.TakeWhile(one => one.StepCount <= stepCount).Select(static one => one.Fact), variant);
}
