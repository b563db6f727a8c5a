namespace RaftOrleans.Lab;

/// <content>The keys that let a file say what a test of a held group can.</content>
internal static partial class ScenarioGrammar
{
    private static YamlMapField[] HandSteps =>
    [
        new("deliver", Message("message"), "Deliver one message now."),
        new("drop", Message("message"), "Lose one message."),
        new("delay", Message("delayedMessage", DelayedBy), "Let one message arrive later; others overtake it."),
        new("duplicate", new YamlEitherShape(NodeWord, Message("message")),
            "Let one message come twice. With a node instead, only on Orleans: a second activation opens its disk during an election."),
        new("fire", NodeWord, "Fire the timer of a node now. Only its own clock jumps ahead."),
        new("sync", NodeWord, "Complete the write that the disk of a node is busy with."),
        new("answer", new YamlEitherShape(Identifier, Answer), "Wait for the end of an open call, and expect its outcome."),
    ];

    private static YamlMapField[] NodeFacts =>
    [
        new("vote", new YamlMapShape("vote",
            Believers,
            new YamlMapField("is", YamlTextShape.Any("none or a node"), "The candidate, or none.", IsRequired: true) { Alias = "for" }),
            "The vote of nodes in their current term."),
        new("membership", new YamlEitherShape(YamlTextShape.Word("settled"), new YamlMapShape("membership",
            Believers,
            new YamlMapField("voters", Nodes, "All voters; in a joint membership the new ones.", IsRequired: true),
            new YamlMapField("learners", Nodes, "All members without a vote; default any."),
            new YamlMapField("joint", YamlTextShape.Flag(), "Whether it is joint; default either."))),
            "The latest membership in the log of nodes, committed or not. With 'settled', the leader has finished every change."),
    ];

    private static YamlMapField Believers => new("of", Nodes, "The nodes.", IsRequired: true) { Alias = "each" };

    private static YamlMapField Background => new("background", YamlTextShape.Flag(), "Do not wait for the outcome.");

    private static YamlMapField Open => new("open", Identifier, "Leave the call open under this name, for a later 'answer'.");

    private static YamlMapField DelayedBy =>
        new("by", YamlTextShape.Duration(TimeSpan.FromMilliseconds(1), IWorldStepping.LongestHold), "How much later; default 1h.");

    private static YamlMapField[] ReadWishes =>
    [
        new("value", Value, "The expected value."),
        new("absent", YamlTextShape.True(), "The key is expected to be absent."),
        new("unanswered", YamlTextShape.True(), "No answer is expected in time."),
        new("stale", YamlTextShape.True(), "The answer is expected to miss an acknowledged write."),
    ];

    private static YamlTextShape AnyOutcome =>
        YamlTextShape.Word([.. Enum.GetNames<WriteOutcome>().Union(Enum.GetNames<ChangeOutcome>()).Select(Camel)]);

    private static YamlMapShape Answer => new("answer",
    [
        new("of", Identifier, "The name of the call.", IsRequired: true),
        new("outcome", new YamlEitherShape(AnyOutcome, new YamlListShape("outcomes", AnyOutcome, 8)),
            "The expected outcomes; default applied."),
        new("swapped", YamlTextShape.Flag(), "Whether a cas is expected to find its value."),
        .. ReadWishes,
    ])
    {
        Choice = [.. ReadWishes.Select(static wish => wish.Name)],
    };

    private static YamlMapShape Message(string name, params YamlMapField[] more) => new(name,
    [
        new("from", NodeWord, "The sender; default any."),
        new("to", NodeWord, "The receiver; default any."),
        new("kind", Messages.Shape, "The kind of the message; default any.") { Alias = "messages" },
        new("which", new YamlEitherShape(YamlTextShape.Whole(1, Scenario.MaxRepeatedSteps), YamlTextShape.Word("first", "last")),
            "Which of several, in the order in which they would arrive."),
        .. more,
    ]);
}
