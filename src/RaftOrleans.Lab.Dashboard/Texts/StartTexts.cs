namespace RaftOrleans.Lab.Dashboard;

/// <summary>Words of the first screen. Each sentence is read at once, in large type, by users who have never heard of Raft.</summary>
internal static class StartTexts
{
    public const string Title = "Start";
    public const string Purpose = "Raft keeps the same log on several servers, so that a service survives when some of them fail.";
    public const string Client = "client";
    public const string WhySteppedDown = "The CheckQuorum option makes a leader without a majority step down.";
    public const string TwoLeadersWorld = "See two leaders at once, with five nodes of your own";
    public const string Onward = "More";
    public const string Chapters = "What you have seen";
    public const string Seen = "seen";
    public const string OwnWorld = "Try it slowly, with five nodes of your own";
    public const string NobodyRuns = "No node is running.";
    public const string Figure8 = "Figure 8 of the paper";
    public const string Lessons = "All lessons";
    public const string Cluster = "Break anything";
    public const string Bugs = "Find bugs";

    public const string KeyFullScreen = "Fill the screen with this page";
    public const string Skip = "Back to now";
    public const string SeeSlowly = "See the election slowly";

    public static string Replay(TimeSpan took) => $"This is a slow-motion replay. It really took {took.TotalSeconds:0.00} s.";

    public static string Name(StartChapter chapter) => chapter switch
    {
        StartChapter.Election => "Who leads?",
        StartChapter.Write => "A write",
        _ => "The network splits",
    };

    public static string Leads(StartGroup group, NodeId leader) => group.Voters == 1
        ? $"{leader} is the only node that votes, so it leads."
        : $"{leader} leads the group. Its heartbeats restart the timers around the other nodes.";

    public static string TooFew(StartGroup group) =>
        $"Only {group.Running.Count} of {group.Voters} nodes {Verb(group.Running.Count, "is", "are")} running. "
        + $"A leader needs {group.Needed}.";

    public static string NoLargeSide(StartGroup group) =>
        $"No side of the network has {group.Needed} of {group.Voters} nodes, so none can decide.";

    public static string WhoIsFirst(NodeId crashed) =>
        (crashed.IsNone ? "No node leads." : $"{crashed} has crashed, so its heartbeats stop.")
        + " Whose timer runs out first? Click your guess.";

    public static string Guessed(NodeId node) => $"You picked {node}. The ring around each node is its timer.";

    /// <param name="candidates">The nodes that want to lead, the one with the most votes first.</param>
    public static string Candidates(StartGroup group, IReadOnlyList<NodeStatus> candidates, StartElection election)
    {
        NodeStatus first = candidates[0];
        string needed = $"{group.Needed} of {group.Voters}";
        string begins = first.Id == election.First ? $"{first.Id}'s timer ran out first. It" : $"{first.Id}";
        return first.Role == Role.PreCandidate ? $"{begins} asks whether it could win an election."
            : group.IsVoteSplit ? "The votes are split, so no node wins. The next timer starts another election."
            : candidates.Count > 1 ? $"{Words.List(candidates.Select(static node => node.Id).Order())} ask for votes. A leader needs {needed}."
            : first.Votes.Count > 1 ? $"{first.Id} has {Plural.Of(first.Votes.Count, "vote")}. It needs {needed}."
            : $"{begins} asks for votes and needs {needed}.";
    }

    public static string Elected(StartGroup group, NodeStatus leader, StartElection election)
    {
        string won = $"{leader.Id} leads term {leader.Term} after winning {group.Needed} of {group.Voters} votes.";
        (NodeId first, NodeId guess) = (election.First, election.Guess);
        return first.IsNone || guess.IsNone ? won
            : guess != first ? $"{won} You guessed {guess}, but {first}'s timer ran out first."
            : guess == leader.Id ? $"{won} You were right: its timer ran out first."
            : $"{won} {guess}'s timer ran out first, as you guessed, but it did not win.";
    }

    public static string Write(StartGroup group, StartEntry entry, NodeId leader)
    {
        int holders = group.Count(entry.Holders);

        // Logs are read one after the other. A committed entry is on a majority, even if not all of it was read yet.
        return entry.IsCommitted ? $"{entry.Words} is on {Math.Max(holders, group.Needed)} of {group.Voters} nodes, so it is committed."
            : holders >= group.Needed ? $"{entry.Words} is on {holders} of {group.Voters} nodes. {leader} waits for their answers."
            : holders == 1 ? $"{entry.Words} is only on {entry.Holders[0]}. It needs {group.Needed} of {group.Voters} nodes."
            : $"{entry.Words} is on {holders} of {group.Voters} nodes. It needs {group.Needed}.";
    }

    public static string Crashed(StartGroup group, IReadOnlyList<NodeId> nodes, NodeId leader) =>
        $"{Words.List(nodes)} {Verb(nodes.Count, "has", "have")} crashed. "
        + $"{group.Running.Count} of {group.Voters} nodes are running, so {leader} still leads.";

    public static string Returned(IReadOnlyList<NodeId> nodes, NodeId leader, bool hasAll) =>
        $"{Words.List(nodes)} {Verb(nodes.Count, "is", "are")} running again. {leader} {(hasAll ? "has sent" : "sends")} "
        + $"{Verb(nodes.Count, "it what it", "them what they")} missed.";

    public static string Cut(StartGroup group) =>
        $"The network is cut. {Words.List(LargeSide(group))} cannot hear a leader, so a timer will run out.";

    public static string LeadsOn(NodeId leader) => $"The network is cut. {leader} is on the side with the majority and still leads.";

    public static string TwoLeaders(StartGroup group, NodeStatus leader, NodeStatus old) =>
        $"{leader.Id} leads term {leader.Term} with {group.Needed} of {group.Voters} votes. "
        + $"{old.Id} does not know that, and still leads term {old.Term}.";

    public static string SteppedDown(StartGroup group, NodeStatus leader, NodeId old) =>
        $"{leader.Id} leads term {leader.Term}. {old} reached fewer than {group.Needed} nodes, so it stepped down.";

    /// <param name="rival">The write that the old leader took after the split, or null.</param>
    public static string SteppedDown(StartGroup group, NodeStatus leader, NodeId old, StartEntry? rival) =>
        SteppedDown(group, leader, old) + (rival is null ? "" : $" {rival.Words} is stuck in its log.");

    /// <summary>The text on the arrow of a request.</summary>
    public static string Label(ClientCall call) => call.Write is null ? "" : $"{call.Write} {(call.IsAnswered ? "ok" : "?")}";

    /// <summary>The client, for screen readers.</summary>
    public static string Describe(IReadOnlyList<ClientCall> calls) =>
        calls.Count == 0 ? "The client does not know of a leader." : string.Join(' ', calls.Select(
        static call => call.Write is null ? $"The client talks to {call.Node}."
            : $"The client sent {call.Write} to {call.Node} and {(call.IsAnswered ? "got its" : "has no")} answer."));

    public static string Rival(StartGroup group, StartEntry rival) =>
        $"{rival.Words} is on {group.Count(rival.Holders)} of {group.Voters} nodes. It cannot reach {group.Needed}, so it has to wait.";

    public static string Rivals(StartGroup group, StartEntry kept, StartEntry rival) => kept.IsCommitted
        ? $"{kept.Words} is on {Math.Max(group.Count(kept.Holders), group.Needed)} of {group.Voters} nodes, so it is committed. "
            + $"{rival.Words} cannot reach a majority."
        : $"Each side has a write: {rival.Words} and {kept.Words}. Which one can reach {group.Needed} of {group.Voters} nodes?";

    public static string Healed(NodeStatus leader, StartEntry rival) => rival.Holders.Count > 0
        ? $"The network works again. {leader.Id} has the highest term, so the others follow it."
        : $"{rival.Words} was never committed. {leader.Id}'s entries have replaced it.";

    public static string Healed(NodeId leader, bool isSame) => isSame
        ? "The network works again, and all nodes have the same log."
        : $"The network works again. {leader} sends the others what they missed.";

    public static string Guess(NodeId node) => $"The timer of {node} runs out first";

    /// <param name="write">The write that the button would do, as <c>x = 1</c>.</param>
    public static string Button(StartStep step, StartGroup group, string write) => step switch
    {
        StartStep.Resume => TimeTexts.Resume,
        StartStep.Crash => $"Crash {group.Leader?.Id}",
        StartStep.Write => $"Write {write}",
        StartStep.Restart => $"Restart {Words.List(group.Crashed)}",
        StartStep.Cut when group.WritesAtSplit => $"Cut the network, and write {write}",
        StartStep.Cut => "Cut the network",
        StartStep.WriteOnBothSides => "Write on both sides",
        _ => "Heal the network",
    };

    private static IEnumerable<NodeId> LargeSide(StartGroup group) =>
        group.Running.Select(static node => node.Id).Where(node => group.LargeSide?.Contains(node) == true);

    private static string Verb(int count, string one, string many) => count == 1 ? one : many;
}
