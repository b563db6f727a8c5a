namespace RaftOrleans.Lab;

/// <summary>The first lecture and the questions with which lists of scenarios begin, each with the scenario that answers it.</summary>
internal static class LearnerQuestions
{
    /// <summary>The guide's first lecture. These questions do not answer those that the lessons ask at their stops.</summary>
    public static IReadOnlyList<(string Question, string Scenario)> Lecture { get; } =
    [
        ("What happens when the leader crashes?", "leader-crash"),
        ("What happens when the network splits?", "split-leader-in-minority"),
        ("What becomes of logs that differ? (figure 7)", "figure-7"),
        ("When is an entry committed? (figure 8)", "figure-8"),
        ("What happens without the commit rule?", "figure-8-broken"),
    ];

    public static IReadOnlyList<(string Question, string Scenario)> All { get; } =
    [
        ("Why is an old entry on a majority not committed?", "figure-8"),
        ("How does a node return with a huge term?", "returning-follower-plain"),
        ("Can a deposed leader serve old data?", "isolated-leader-read"),
        ("Who answers the client after the leader dies?", "retried-write-once"),
        ("Does a half-replicated entry survive its leader?", "entry-on-two-of-five"),
        ("Why is commitIndex not stored?", "all-restart"),
        ("Why does a new leader append a no-op?", "leader-without-no-op"),
        ("When may a follower truncate?", "late-short-append"),
        ("How do replicated, committed and applied differ?", "one-write-slowly"),
        ("Which messages reset the election timer?", "timer-resets"),
        ("Why both nextIndex and matchIndex?", "next-and-match-index"),
        ("Must the number of nodes be odd?", "two-against-two"),
    ];

    /// <summary>The scenarios with their labels: the lecture, those that answer a question, then the others in their given order.</summary>
    public static IReadOnlyList<(string Label, Scenario Scenario, string? Question)> Arrange(IReadOnlyList<Scenario> scenarios) =>
    [
        .. ScenarioLibrary.Labels(scenarios).Zip(scenarios, static (label, scenario) => (Label: label, Scenario: scenario, Question: Of(scenario.Name)))
            .OrderBy(static row => Lecture.Concat(All).TakeWhile(asked => asked.Scenario != row.Scenario.Name).Count()),
    ];

    /// <summary>The question that a built-in scenario answers, or null.</summary>
    public static string? Of(string? scenario) => All.FirstOrDefault(asked => asked.Scenario == scenario).Question;

    /// <summary>The question of a scenario in the first lecture, or null.</summary>
    public static string? InLecture(string scenario) => Lecture.FirstOrDefault(asked => asked.Scenario == scenario).Question;
}
