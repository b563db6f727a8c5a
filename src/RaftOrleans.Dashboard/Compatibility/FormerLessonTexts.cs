namespace RaftOrleans.Web.Dashboard;

// One step does not know the terms of its entries, and the name of a stop does not know its node.
public static partial class LessonTexts
{
    private const string UseLesson = "Use the lines of LessonNarrator.Tell, or the moments of a Lesson.";

    [Obsolete(UseLesson)]
    public static string Question(string stop) => stop switch
    {
        "crash" => "A node is about to crash. What will the others do?",
        "pause" => "A process is about to freeze without noticing. What will the others do?",
        "wipe" => "A node is about to lose its disk. What role can it still play in the group?",
        "network" => "The network is about to get a fault. Which nodes will still reach a majority?",
        "disk" => "A disk is about to get a fault. What can the node still promise the others?",
        "clock" => "A clock is about to go wrong. Which of the rules depend on time?",
        "members" => "The members of the group are about to change. Whose votes count during the change?",
        "election" => "A node is about to start an election. Who will vote for it?",
        "commit" => "The leader has new entries. How many nodes must hold one before it is committed?",
        "snapshot" => "A follower needs entries that the leader no longer has. What can the leader send?",
        "repair" => "A fault is about to be repaired. What does a returning node need to catch up on?",
        "conflict" => "Two logs differ. Whose entries will be replaced?",
        "violation" => "This bug is about to break one of Raft's guarantees. Which one?",
        _ => "Was any acknowledged write lost?",
    };

    [Obsolete(UseLesson)]
    public static string Entries(TraceMessage message, IReadOnlyList<NodeId> receivers) => message.Count == 1
        ? $"{message.From} sends entry {message.Previous + 1} to {Words.List(receivers)}."
        : $"{message.From} sends entries from {message.Previous + 1} on to {Words.List(receivers)}.";

    [Obsolete(UseLesson)]
    public static string Committed(TraceStep step) => Commit(CommitOf(step, asLeader: true), isBroken: false);

    [Obsolete(UseLesson)]
    public static string TakesAsCommitted(TraceStep step) => Commit(CommitOf(step, asLeader: true), isBroken: true);

    [Obsolete(UseLesson)]
    public static string LearnsCommit(TraceStep step) => Commit(CommitOf(step, asLeader: false), isBroken: false);

    [Obsolete(UseLesson)]
    public static string Truncated(TraceStep step) => $"{step.Node} removes its entries from index {step.Index} on, "
        + (step.Why is null ? "because they conflict with those of the leader." : $"although {step.Why}.");

    private static NodeFact.Commits CommitOf(TraceStep step, bool asLeader) => new(step, new(step.Index, step.Index, null), asLeader);
}
