using System.Text.RegularExpressions;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>A scenario in the list.</summary>
public sealed partial record ScenarioEntry
{
    internal ScenarioEntry(string number, Scenario scenario) => (Number, Scenario, Lesson) = (number, scenario, Paragraphs(scenario));

    /// <summary>Its number in the list, as in <c>raft menu</c>.</summary>
    public string Number { get; }

    internal Scenario Scenario { get; }

    /// <summary>The paragraphs of the lesson, without the line ends of the file.</summary>
    public IReadOnlyList<string> Lesson { get; }

    /// <summary>The learner's question that it answers, or null.</summary>
    internal string? Question { get; init; }

    /// <summary>Its name in lists. A title often tells the outcome, so the question comes first.</summary>
    internal string Heading => Question ?? Scenario.Title;

    /// <summary>The heading of its part of the list.</summary>
    internal string Part => LearnerQuestions.InLecture(Scenario.Name) is not null ? ScenarioTexts.Lecture
        : Question is not null ? ScenarioTexts.Questions
        : ScenarioTexts.Others;

    /// <summary>Sections of the paper and the dissertation in the lesson.</summary>
    public IReadOnlyList<string> Sections =>
    [
        .. Lesson.SelectMany(static paragraph => References().Matches(paragraph))
            .SelectMany(static reference => reference.Groups["section"].Captures.Select(section => $"{reference.Groups["work"]} {section.Value}"))
            .Distinct(),
    ];

    /// <summary>Whether it contains all words; a number means its own or that of a section.</summary>
    public bool Matches(string words)
    {
        string[] wanted = words.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return wanted is [var number] && char.IsAsciiDigit(number[0])
            ? Number == number || Number.TrimEnd('a', 'b', 'c', 'd') == number || Sections.Any(section => section.EndsWith($" {number}", StringComparison.Ordinal))
            : Array.TrueForAll(wanted, Holds);
    }

    /// <summary>Why it cannot run in a world, or null.</summary>
    /// <param name="world"><c>simulated</c> or <c>orleans</c>.</param>
    public string? WhyNot(string world, string host) => Scenario.Worlds.Contains(world)
        ? world == ScenarioPlays.Simulated || host == world ? null : ScenarioTexts.NoSilo
        : world == ScenarioPlays.Simulated ? ScenarioTexts.NeedsSilo
        : Scenario.Group.BeyondGrains is null ? ScenarioTexts.NeedsSimulation : ScenarioTexts.NeedsBrokenRule;

    internal static IReadOnlyList<string> Paragraphs(Scenario scenario) =>
        [.. scenario.Lesson.ReplaceLineEndings("\n").Trim().Split("\n\n").Select(static paragraph => Gaps().Replace(paragraph, " "))];

    private bool Holds(string word) =>
        $"{Number} {Question} {Scenario.Name} {Scenario.Title} {string.Join(' ', Scenario.Worlds)} {string.Join(' ', Scenario.Model.Keys)} {string.Join(' ', Lesson)}"
            .Contains(word, StringComparison.OrdinalIgnoreCase);

    [GeneratedRegex(@"\s+", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Gaps();

    [GeneratedRegex(
        @"(?<work>paper|dissertation),\s([^;)]*,\s)?sections?\s(?<section>\d+(\.\d+)*)(\sand\s(?<section>\d+(\.\d+)*))?",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite)]
    private static partial Regex References();
}

/// <summary>All scenarios that come with the program, read once.</summary>
internal static class ScenarioBook
{
    private static readonly Lazy<Task<IReadOnlyList<ScenarioEntry>>> Read = new(static () => Task.Run(ReadAll));

    /// <summary>The first lecture, those that answer a learner's question, then the others in the order of their numbers.</summary>
    /// <exception cref="ScenarioFormatException">A file is no valid scenario.</exception>
    public static Task<IReadOnlyList<ScenarioEntry>> ReadAsync() => Read.Value;

    private static IReadOnlyList<ScenarioEntry> ReadAll() =>
    [
        .. LearnerQuestions.Arrange(ScenarioLibrary.Shipped.LoadAll()).Select(static row =>
            new ScenarioEntry(row.Label, row.Scenario) { Question = LearnerQuestions.InLecture(row.Scenario.Name) ?? row.Question }),
    ];
}
