namespace RaftOrleans.Lab;

/// <summary>Every key of a scenario file. The reader checks files against it, and the JSON schema for editors is made from it.</summary>
internal static partial class ScenarioGrammar
{
    private const int MaxNamed = Scenario.MaxNodes;

    private static readonly YamlTextShape Millisecond = YamlTextShape.Duration(TimeSpan.FromMilliseconds(1));
    private static readonly YamlTextShape Seconds = YamlTextShape.Duration(TimeSpan.FromMilliseconds(1), TimeSpan.FromDays(1), "s");
    private static readonly YamlTextShape AnyTime = YamlTextShape.Duration(TimeSpan.Zero);
    private static readonly YamlTextShape RunTime = YamlTextShape.Duration(TimeSpan.Zero, TimeSpan.FromDays(7));
    private static readonly YamlTextShape MeanTime = YamlTextShape.Duration(TimeSpan.FromMilliseconds(1), TimeSpan.FromDays(36_500));
    private static readonly YamlTextShape FaultTime = YamlTextShape.Duration(TimeSpan.Zero, bareUnit: "ms");
    private static readonly YamlTextShape Count = YamlTextShape.Whole(0, long.MaxValue);

    public static readonly YamlTextShape Identifier = YamlTextShape.Matching(
        "^[A-Za-z][A-Za-z0-9_-]{0,31}$", "a name of 1 to 32 letters, digits, '-' or '_', a letter first");

    private static readonly YamlTextShape NodeWord = YamlTextShape.Any("a node such as n1 or leader");

    private static readonly YamlTextShape WholeNetwork = new(
        "empty, all or network ('reconnect' heals one node)",
        static text => ValueText.Word(text, ["", "all", "network", "true"]),
        static () => new() { ["enum"] = new System.Text.Json.Nodes.JsonArray(null, "all", "network", true) });

    private static readonly YamlEitherShape Nodes = new(NodeWord, new YamlListShape("nodes", NodeWord, MaxNamed));

    private static readonly YamlTextShape Key = YamlTextShape.Prose(KeyValueCommand.MaxKeyBytes);
    private static readonly YamlJsonShape Value = new();

    private static readonly YamlMapField[] Facts =
    [
        new("leader", new YamlEitherShape(
            YamlTextShape.Any("any, none, agreed, a node"),
            new YamlMapShape("notLeader", new YamlMapField("not", NodeWord, "The node that does not lead, while another does.", IsRequired: true))),
            "Who leads: 'any' node, 'none', 'agreed' (one leader, and all running nodes follow it), a node, or { not: <node> }."),
        new("role", new YamlMapShape("role",
            new YamlMapField("of", Nodes, "The nodes.", IsRequired: true) { Alias = "each" },
            new YamlMapField("is", YamlTextShape.Word("follower", "preCandidate", "candidate", "leader"), "The role that all of them have.", IsRequired: true)),
            "The role of nodes."),
        new("term", NodeMeasure, "The term."),
        new("commit", NodeMeasure, "The commit index.") { Alias = "commitIndex" },
        new("applied", NodeMeasure, "The last applied index.") { Alias = "lastApplied" },
        new("nextIndex", NodeMeasure, "The nextIndex that the leader has for these followers; 0 without a leader."),
        new("matchIndex", NodeMeasure, "The matchIndex that the leader has for these followers; 0 without a leader."),
        new("log", NodeMeasure, "The last index of the log."),
        new("snapshot", NodeMeasure, "The last index in a snapshot."),
        new("process", new YamlMapShape("process",
            new YamlMapField("of", Nodes, "The nodes.", IsRequired: true) { Alias = "each" },
            new YamlMapField("is", YamlTextShape.Word("running", "paused", "crashed"), "The state that all their processes have.", IsRequired: true)),
            "The state of processes."),
        new("inflight", Bounds("inflight", Count), "The largest number of unacknowledged messages with entries to one follower."),
        new("voters", Nodes, "The voters as the leader knows them, all of them: committed, and not on the way to others."),
        .. NodeFacts,
        new("elections", Measure("measure"), "How many elections were won; compare with a mark."),
        new("acknowledged", Measure("measure"), "How many writes of clients and steps were acknowledged."),
        new("messages", Measure("measure"), "How many messages the nodes have sent. Only the simulator counts them."),
        new("bytes", Measure("measure"), "How many bytes of commands and snapshots the nodes have sent. Only the simulator counts them."),
        new("gap", Bounds("gap", AnyTime, Since), "The longest time without an acknowledged write."),
        new("copies", Bounds("copies", Count,
            new YamlMapField("entry", YamlTextShape.Matching(
                "^(([A-Za-z][A-Za-z0-9_-]{0,31})\\+)?[1-9][0-9]{0,15}$",
                "an index, or mark+1, mark+2, ... for the n-th entry after the longest log at a mark"),
                "The entry: an index, or mark+1 for the first entry after the longest log at a mark.", IsRequired: true),
            new YamlMapField("term", YamlTextShape.Whole(1, long.MaxValue), "Its term; default the highest at this index.")),
            "How many logs hold an entry."),
        new("logs", new YamlEitherShape(
            YamlTextShape.Word("equal"),
            new YamlMapShape("equalLogs", new YamlMapField("equal", Nodes, "The nodes, which must all run.", IsRequired: true))),
            "The logs of all running nodes, or of some, are equal and committed."),
        new("value", new YamlMapShape("value",
            new YamlMapField("key", Key, "The key.", IsRequired: true),
            new YamlMapField("is", Value, "The value it holds."),
            new YamlMapField("absent", YamlTextShape.True(), "There is no such key."),
            new YamlMapField("of", Nodes, "The nodes whose own state is meant; default a linearizable read.") { Alias = "each" })
            { Choice = ["is", "absent"], IsChoiceRequired = true },
            "The value of a key."),
        new("writes", YamlTextShape.Word("kept"), "Every acknowledged write is in the log of every running node."),
        new("history", YamlTextShape.Word("linearizable"), "The history of all clients is linearizable."),
        new("safety", new YamlEitherShape(YamlTextShape.Word("holds"), new YamlMapShape("violatedSafety", new YamlMapField(
            "violated", WordOf<SafetyProperty>(), "The property.", IsRequired: true))),
            "No safety property of Raft is violated; or one is, because a rule is broken."),
    ];

    private static readonly YamlMapShape Fact = new("fact", Facts) { Choice = [.. Facts.Select(field => field.Name)], IsChoiceRequired = true };

    private static readonly YamlMapField Within =
        new("within", AnyTime, "How long a condition, an expectation or a message may take to come; default 10s.");

    /// <summary>What a step tells people who watch the run.</summary>
    private static readonly YamlMapField[] Telling =
    [
        new("say", YamlTextShape.Prose(1_000), "A comment for people who watch the run."),
        new("if", new YamlEitherShape(Fact, new YamlListShape("facts", Fact, MaxNamed)),
            "What the comment states. If that is not true after the step, the run says what it has found instead."),
        new("stop", YamlTextShape.Matching("^[a-z0-9][a-z0-9-]{0,23}$", "1 to 24 lowercase letters, digits or '-'"),
            "The name of this step as a stop of the lesson, to which people can jump."),
        new("ask", YamlTextShape.Prose(300), "A question that the lesson asks at this stop, before it tells the step."),
        new("notes", YamlTextShape.Prose(2_000), "Notes for the speaker, who sees them in a window of their own."),
    ];

    private static readonly YamlMapField[] Actions =
    [
        new("mark", Identifier, "Remember this moment under a name, to compare with later."),
        new("pick", new YamlTableShape(Identifier, Nodes, MaxNamed), "Give nodes names. No node is picked twice by leader, follower, random or others."),
        new("set", Write("set", KeyField, ValueField), "Set a key."),
        new("delete", Write("delete", KeyField), "Delete a key."),
        new("append", Write("append", KeyField, ValueField), "Append an element to the list at a key."),
        new("cas", Write("cas", KeyField, ValueField,
            new YamlMapField("from", Value, "The value the key must hold; without it the key must be absent."),
            new YamlMapField("swapped", YamlTextShape.Flag(), "Whether the key is expected to hold that value.")), "Set a key if it holds a certain value."),
        new("get", Get, "Read a key."),
        new("crash", Nodes, "Crash processes, which lose all data that is not on disk."),
        new("restart", new YamlEitherShape(
            NodeWord,
            new YamlListShape("nodes", NodeWord, MaxNamed),
            new YamlMapShape("restart",
                new YamlMapField("nodes", Nodes, "The nodes.", IsRequired: true),
                new YamlMapField("outcome", YamlTextShape.Word("started", "refused"), "The expected outcome; default started."))),
            "Start processes from their disks."),
        new("pause", Nodes, "Freeze processes."),
        new("resume", Nodes, "Let paused processes continue."),
        new("stepDown", NodeWord, "Make a leader a follower in its own term."),
        new("campaign", new YamlEitherShape(NodeWord, new YamlMapShape("campaign",
            new YamlMapField("node", NodeWord, "The node.", IsRequired: true),
            new YamlMapField("forced", YamlTextShape.Flag(), "Skip PreVote, and ask also nodes that hear from a leader."))),
            "Make a node start an election."),
        new("transfer", new YamlEitherShape(NodeWord, new YamlMapShape("transfer",
            [new YamlMapField("node", NodeWord, "The new leader.", IsRequired: true), .. Call])), "Transfer the leadership."),
        new("snapshot", Nodes, "Make nodes take snapshots and compact their logs."),
        new("wipe", NodeWord, "Crash a node and delete its disk. It restarts as a new member, which 'as' names."),
        new("loseRecords", NodeWord, "Take a node's records out of the grain storage, and start it under its old name. Only on Orleans."),
        new("addNode", Identifier, "Start one more node, which is not a member yet, and give it this name."),
        new("members", new YamlMapShape("members",
        [
            new YamlMapField("add", Nodes, "New voters; a new node first catches up as a learner."),
            new YamlMapField("learn", Nodes, "New learners, which get the log and do not vote."),
            new YamlMapField("remove", Nodes, "Nodes to remove."),
            new YamlMapField("atOnce", YamlTextShape.Flag(), "Let new voters vote before they have caught up."),
            new YamlMapField("joint", YamlTextShape.Flag(), "Go through a joint membership even for one voter."),
            .. Call,
        ]), "Change the membership."),
        new("partition", new YamlEitherShape(
            new YamlListShape("sides", Nodes, MaxNamed),
            new YamlMapShape("shape",
                new YamlMapField("shape", YamlTextShape.Word([.. ShapeNames.All]), "The shape.", IsRequired: true),
                new YamlMapField("around", NodeWord, "The node it is arranged around; default the leader."))),
            "Cut the network into sides, nodes of no side are one more; or in a shape that has a name."),
        new("isolate", Nodes, "Cut nodes off from all others and from each other."),
        new("reconnect", Nodes, "Restore the cut links of nodes, except those to other isolated nodes."),
        new("mend", new YamlMapShape("mend", From, To, OneWay, Messages), "Remove all faults of links."),
        new("cut", new YamlMapShape("cut", From, To, OneWay, Messages), "Cut links."),
        new("link", new YamlMapShape("link", From, To, OneWay, Messages,
            new YamlMapField("drop", YamlTextShape.Share(), "Share of messages that are lost.") { Alias = "loss" },
            new YamlMapField("duplicate", YamlTextShape.Share(), "Share of messages that come twice."),
            new YamlMapField("reorder", YamlTextShape.Share(), "Share of messages that are delayed, so that later ones overtake them."),
            new YamlMapField("delay", FaultTime, "Added to the time of every message."),
            new YamlMapField("jitter", FaultTime, "A random time is added as well: up to this, or with half of this as its mean."),
            new YamlMapField("distribution", WordOf<LatencyDistribution>(),
                "How the random time is spread, default uniform; the others have no upper limit.")),
            "Set the faults of links; faults that are not named end."),
        .. MachineSteps.Fields(Owners, FaultTime),
        .. HandSteps,
        new("clog", new YamlMapShape("clog", From, To, OneWay, Messages, Drawn),
            "Hold messages of links back until they are released; those in flight arrive."),
        new("release", new YamlMapShape("release", From, To, OneWay, Messages, Drawn), "Release links: messages that wait are delivered."),
        new("openSession", new YamlEitherShape(Identifier, new YamlMapShape("openSession",
            new YamlMapField("name", Identifier, "The name that writes refer to.", IsRequired: true),
            new YamlMapField("lifetime", Seconds, "How long it lives without an operation; default 10m."),
            Via,
            Background,
            Open)),
            "Open a client session, in which a write that is sent again is applied once."),
        new("options", new YamlMapShape("changedOptions",
            [.. ScenarioOptions.Fields, new("outcome", YamlTextShape.Word("applied", "refused"), "The expected outcome; default applied.")]),
            "Change the options of all nodes while they run."),
        new("heal", WholeNetwork, "Restore all links; disks and clocks keep their faults."),
        new("failures", new YamlMapShape("failures",
            new YamlMapField("nodes", Nodes, "The nodes; default all.") { Alias = "node" },
            new YamlMapField("mttf", MeanTime, "The mean time from a node's start to its crash.", IsRequired: true),
            new YamlMapField("mttr", MeanTime, "The mean time from its crash to its restart.", IsRequired: true)),
            "Let nodes crash and restart at random, for the time of 'for' or until the last step."),
        new("measure", YamlTextShape.Empty(), "Start the measurement; what came before is set-up."),
        new("wait", YamlTextShape.DurationRange(RunTime), "Let time pass; each run draws from a range."),
        new("expect", Fact, "Expect something, now or within the time of the step."),
    ];

    public static readonly IReadOnlyList<string> ActionNames = [.. Actions.Select(field => field.Name)];

    public static readonly IReadOnlyList<string> FactNames = [.. Facts.Select(field => field.Name)];

    private static readonly YamlMapShape Step = new("step",
    [
        new("at", RunTime, "Not before this time after the beginning."),
        new("when", Fact, "Wait until this holds."),
        Within,
        .. Telling,
        new("as", Identifier, "Give the one node that the action is done to a name."),
        new("add", YamlTextShape.Flag(), "Add this fault to those in force, instead of replacing them."),
        new("for", RunTime, "Undo this fault after this time. The next step waits for that.") { Alias = "duration" },
        new("repeat", YamlTextShape.Whole(0, Scenario.MaxRepeatedSteps), "How many times to do this step."),
        new("steps", new YamlNestedShape(static () => Steps), "The steps to repeat, or to do while the fault lasts."),
        .. Actions,
    ])
    { Choice = ActionNames };

    private static readonly YamlMapShape Expectation = new("expectation", [.. Facts, Within, .. Telling]) { Choice = FactNames, IsChoiceRequired = true };

    public static readonly YamlMapShape Group = new("group",
        new YamlMapField("nodes", YamlTextShape.Whole(1, Scenario.MaxNodes), "How many nodes: n1, n2, ...; default 3."),
        new YamlMapField("options", new YamlMapShape("options", ScenarioOptions.Fields), "Options of the nodes that differ from the defaults."),
        new YamlMapField(
            "logs",
            new YamlTableShape(
                YamlTextShape.Matching("^[nN]?[1-9][0-9]?$", "a node, n1, n2, ..."),
                new YamlListShape("terms", YamlTextShape.Whole(1, long.MaxValue), Scenario.MaxLogEntries) { Least = 0 },
                Scenario.MaxNodes),
            "The initial logs of nodes, as the term of each entry; default empty."),
        ScenarioVariant.NameField,
        ScenarioVariant.ParametersField(Identifier, MaxNamed),
        new YamlMapField(
            "preset", YamlTextShape.Word(PaperPreset.Name), "Plain Raft: turns off the five extensions of elections and reads."));

    private static readonly YamlTextShape BrokenName = YamlTextShape.Word([.. BrokenRule.All.Select(rule => rule.Name)]);

    public static readonly YamlMapShape Workload = new("workload",
        new YamlMapField("clients", YamlTextShape.Whole(1, ScenarioWorkload.MaxClients), "How many clients; default 2."),
        new YamlMapField("rate", YamlTextShape.Number(1, ScenarioWorkload.MaxRate), "Requests a second of all clients, answered or not."),
        new YamlMapField("deadline", Millisecond, "An answer within this time counts as available; by default it follows the network."),
        new YamlMapField("consistency", Consistency, "The consistency of reads; default linearizable."),
        new YamlMapField("size", YamlTextShape.Size(ScenarioWorkload.MaxSize), "The size of each value; default a few bytes."),
        new YamlMapField("region", new YamlEitherShape(Identifier, Regions), "The region of the clients, or of each in turn."),
        new YamlMapField("keys", YamlTextShape.Whole(1, 1_000), "How many keys they share; default 3."),
        new YamlMapField("think", AnyTime, "Mean time between an answer and the next operation; default 20ms."),
        new YamlMapField("reads", YamlTextShape.Share(), "Share of operations that read; default 0.3."),
        new YamlMapField(
            "via", YamlTextShape.Word("leader", "any", "nearest"), "The node they ask; default leader. Only reads go to the nearest."),
        new YamlMapField("sessions", YamlTextShape.Flag(), "Each client has a session, and sends a write of unknown outcome again until its timeout."),
        new YamlMapField("timeout", Millisecond, "How long a client waits for an answer; default 1s, or 5s with a rate."));

    public static readonly YamlMapShape Network = new("network",
        new YamlMapField("loss", YamlTextShape.Share(), "Share of messages that are lost.") { Alias = "drop" },
        new YamlMapField("delay", FaultTime, "The one-way latency.") { Alias = "latency" },
        new YamlMapField("jitter", FaultTime, "Each message takes up to this much longer."),
        new YamlMapField("bandwidth", YamlTextShape.Bandwidth(), "What each node can send in a second, to all others together."),
        new YamlMapField("regions", Regions, "The region of n1, n2, ...; the list repeats. In a step, a region stands for its nodes."),
        new YamlMapField(
            "delays",
            new YamlTableShape(Identifier, new YamlTableShape(Identifier, FaultTime, MaxNamed), MaxNamed),
            "The one-way latency for each pair of regions, as in { us: { eu: 40ms } }."));

    private static readonly YamlTextShape Single = YamlTextShape.Any("a single value");

    private static readonly YamlMapShape Study = new("study",
        new YamlMapField(
            "vary",
            new YamlTableShape(Single, new YamlListShape("values", Single, ScenarioStudy.MaxVariants), MaxNamed),
            "The values of each setting to vary, as with --vary."),
        new YamlMapField(
            "show",
            new YamlListShape("statistics", YamlTextShape.Word([.. StudyStatistic.Names]), MaxNamed),
            "Statistics to show beside the median, as with --show."),
        new YamlMapField("runs", YamlTextShape.Whole(1, ScenarioStudy.MaxRuns), "The runs of each variant, as with --runs."));

    public static readonly YamlMapShape Root = new("scenario",
        new YamlMapField(
            "name",
            YamlTextShape.Matching("^[a-z0-9][a-z0-9-]{0,47}$", "1 to 48 lowercase letters, digits or '-'"),
            "Its name; default that of its file."),
        new YamlMapField("number", YamlTextShape.Whole(1, 999), "Its number in the list of experiments; variants of one experiment share it."),
        new YamlMapField("title", YamlTextShape.Prose(100), "A summary in one line."),
        new YamlMapField("lesson", YamlTextShape.Prose(4_000), "What the scenario teaches."),
        new YamlMapField("narrated", YamlTextShape.Flag(), "The comments tell the whole run, so the console adds no sentences."),
        new YamlMapField(
            "model",
            new YamlTableShape(WordOf<ScenarioFault>(), YamlTextShape.Word("covered", "beyond"), Enum.GetNames<ScenarioFault>().Length),
            "Whether Raft's model covers a fault; by default derived from the steps."),
        new YamlMapField(
            "worlds",
            new YamlListShape("worlds", YamlTextShape.Word([.. Scenario.AllWorlds]), Scenario.AllWorlds.Count),
            "The worlds it can run in; by default derived from the steps."),
        new YamlMapField("exact", YamlTextShape.Flag(), "Run one event at a time, with the same events in both worlds."),
        new YamlMapField("byHand", YamlTextShape.Flag(), "An exact run in which time passes only while a step waits."),
        new YamlMapField("rules", new YamlMapShape("rules", new YamlMapField(
            "broken", BrokenName, "A known bug, by its name.", IsRequired: true)),
            "A known bug of the nodes."),
        new YamlMapField("off", new YamlMapShape("off",
            new YamlMapField("broken", BrokenName, "The rule that makes it hold, named by the bug that breaks it."),
            new YamlMapField("options", new YamlMapShape("options", ScenarioOptions.Fields), "The options that make it hold, with the values with which it does not."))
        { Choice = ["broken", "options"], IsChoiceRequired = true },
            "The rule or options without which the scenario does not hold."),
        new YamlMapField("group", Group, "The group; default three nodes with default options."),
        new YamlMapField("seed", YamlTextShape.Whole(long.MinValue, long.MaxValue), "The seed of all random numbers; default 1."),
        new YamlMapField("workload", Workload, "Clients that read and write from the first to the last step."),
        new YamlMapField("network", Network, "All links between nodes, for the whole run and beneath the faults of the steps."),
        new YamlMapField("parameters", new YamlTableShape(Identifier, Single, MaxNamed), "Values that the file uses as $name."),
        new YamlMapField("study", Study, "Makes the console run the scenario many times and measure it."),
        new YamlMapField("steps", Steps, "The steps in order.", IsRequired: true),
        new YamlMapField(
            "expect",
            new YamlListShape("expectations", Expectation, Scenario.MaxSteps),
            "The expectations after the last step, when the clients have stopped."));

    private static YamlListShape Steps => new("steps", Step, Scenario.MaxSteps);

    private static YamlListShape Regions => new("regions", Identifier, MaxNamed);

    private static YamlTextShape Consistency => YamlTextShape.Word("linearizable", "lease", "stale");

    private static YamlMapShape NodeMeasure => Measure(
        "nodeMeasure",
        new YamlMapField("each", Nodes, "The nodes, each of which must have such a value."),
        new YamlMapField("of", Nodes, "The nodes whose highest value is meant; default all."));

    private static YamlMapField Owners => new("node", Nodes, "The nodes.", IsRequired: true) { Alias = "nodes" };

    private static YamlMapField Since => new("since", Identifier, "A mark; the growth since then is meant.");

    private static YamlMapField[] Call => [Via, Timeout, Outcome<ChangeOutcome>("outcomes", 5), Background, Open];

    private static YamlMapField Via => new("via", NodeWord, "The node to ask; default the leader.");

    private static YamlMapField Timeout => new("timeout", Seconds, "How long to wait for the answer; default 5s.");

    private static YamlMapField KeyField => new("key", Key, "The key.", IsRequired: true);

    private static YamlMapField ValueField => new("value", Value, "Any value.", IsRequired: true);

    private static YamlMapField From => new("from", Nodes, "One end.", IsRequired: true);

    private static YamlMapField To => new("to", Nodes, "The other end.", IsRequired: true);

    private static YamlMapField Messages => new(
        "messages",
        new YamlEitherShape(MessageName, new YamlListShape("messages", MessageName, MaxNamed)),
        "Only these kinds of messages; default all.");

    private static YamlTextShape MessageName => new(
        MessageFilter.Allowed,
        static text => MessageFilter.TryParse(text)?.ToString(),
        static () => YamlTextShape.Word([.. MessageFilter.Names]).Schema([]));

    private static YamlMapField Drawn =>
        new("share", YamlTextShape.Share(), "Each of these links with this probability, in random order; default all.");

    private static YamlMapField OneWay =>
        new("oneWay", YamlTextShape.Flag(), "Only messages from the first to the second.") { Alias = "one-way" };

    private static YamlMapShape Get => new("get",
    [
        KeyField,
        new YamlMapField("consistency", Consistency, "The read's consistency; default linearizable."),
        Via,
        Timeout,
        .. ReadWishes,
        Background,
        Open,
    ])
    {
        Choice = [.. ReadWishes.Select(static wish => wish.Name)],
    };

    /// <summary>A name of the code as the files write it.</summary>
    public static string Camel(string name) => char.ToLowerInvariant(name[0]) + name[1..];

    private static YamlMapField Outcome<T>(string plural, int most)
        where T : struct, Enum
    {
        YamlTextShape outcome = WordOf<T>();
        return new("outcome", new YamlEitherShape(outcome, new YamlListShape(plural, outcome, most)), "The expected outcomes; default applied.");
    }

    public static YamlTextShape WordOf<T>()
        where T : struct, Enum => YamlTextShape.Word([.. Enum.GetNames<T>().Select(Camel)]);

    private static YamlMapShape Write(string name, params YamlMapField[] fields) => new(name,
    [
        .. fields,
        Via,
        Timeout,
        Outcome<WriteOutcome>("outcomes", 7),
        Background,
        Open,
        new("session", Identifier, "Its session; without 'via' the write is repeated there until its timeout."),
        new("sequence", YamlTextShape.Whole(1, long.MaxValue), "Its number in the session; a write with the same number is a repetition."),
    ]);

    private static YamlMapShape Measure(string name, params YamlMapField[] fields) => Bounds(name, Count, [.. fields, Since]);

    private static YamlMapShape Bounds(string name, YamlTextShape number, params YamlMapField[] fields) => new(name,
    [
        .. fields,
        new("atLeast", number, "The minimum."),
        new("atMost", number, "The maximum."),
        new("exactly", number, "The exact value."),
    ]);
}
