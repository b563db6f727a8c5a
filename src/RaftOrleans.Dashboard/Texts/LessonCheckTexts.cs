using System.Text.RegularExpressions;

namespace RaftOrleans.Web.Dashboard;

/// <summary>What a step of a scenario did and what a check found, in plain words.</summary>
internal static partial class LessonCheckTexts
{
    private const int PatienceMs = 1_000;

    /// <param name="action">The action of the step, or null.</param>
    /// <param name="entry">With the names of the ring.</param>
    public static string Of(ScenarioAction? action, TimelineEntry entry) => entry switch
    {
        { Verdict: ScenarioVerdict.Broken } => $"Expected: {entry.What}. But {First(entry.Found)}.",
        { Verdict: null } => Done(action, entry.What.Split(TimelineEntry.BeforeCondition)[0]),
        _ => action switch
        {
            ScenarioAction.Expect expect => Prose.Sentence(Fact(expect.Fact, First(entry.Found))),
            ScenarioAction.Write => Write(First(entry.Found)),
            ScenarioAction.Read => Read(First(entry.Found)),
            ScenarioAction.Members => Answer(First(entry.Found), "The new membership is in force."),
            ScenarioAction.Transfer => Answer(First(entry.Found), "Leadership has been transferred."),
            ScenarioAction.ChangeOptions { IsRefused: false } => "The options are in force.",
            ScenarioAction.ChangeOptions => $"The options are refused, because {First(entry.Found)}.",
            _ => Prose.Sentence(First(entry.Found)),
        },
    };

    /// <summary>A change of the surroundings, which the steps of nodes do not tell.</summary>
    private static string Done(ScenarioAction? action, string what)
    {
        string rest = what[(what.IndexOf(' ', StringComparison.Ordinal) + 1)..];
        string[] sides = [.. what.Split('[').Skip(1).Select(static side => side.Split(']')[0])];
        return action switch
        {
            ScenarioAction.Partition when sides is [var here, var there] =>
                $"{here} {(here.Contains(',', StringComparison.Ordinal) ? "are" : "is")} cut off from {there}.",
            ScenarioAction.Partition => $"The network splits into parts: {string.Join("; ", sides)}.",
            ScenarioAction.Isolate => $"{rest} {(rest.Contains(',', StringComparison.Ordinal) ? "are" : "is")} cut off from all others.",
            ScenarioAction.Cut when rest.Split(' ', 3) is [_, _, var ends] => $"Messages {ends} are lost.",
            ScenarioAction.Heal => "All links work again.",
            _ => what.Length == 0 ? "" : $"{Words.Sentence(what)}.",
        };
    }

    private static string Fact(ScenarioFact fact, string found) => fact switch
    {
        ScenarioFact.Leader { State: LeaderState.None } => "no node leads",
        ScenarioFact.Leader => found.Split(';')[0],
        ScenarioFact.Measure { IsForEach: true, IsOfOne: false } => $"{fact.Statement}: {found}",
        ScenarioFact.Gap => Fraction().Replace(found.Split(',')[0], " ${unit}"),
        ScenarioFact.HasValue value => found.Replace("a read on ", $"a read of '{value.Key}' on ", StringComparison.Ordinal),
        _ => found,
    };

    private static string Write(string found) => found switch
    {
        _ when found.StartsWith("the write was applied", StringComparison.Ordinal) =>
            $"The client is told that its write was applied as entry {Number().Match(found).Value}.",
        _ when found.Contains("no answer in time", StringComparison.Ordinal) =>
            "The client gets no answer in time. It cannot know whether its write was applied.",
        _ => Prose.Sentence(found),
    };

    // A client only guesses why its read has timed out.
    private static string Read(string found) => found.Contains("could not confirm in time", StringComparison.Ordinal)
        ? "The read times out, so the client gets no value."
        : Prose.Sentence(found);

    private static string Answer(string found, string applied) => found == "the change was applied" ? applied : Prose.Sentence(found);

    private static string First(string? found) => found?.Split('\n')[0].TrimEnd('.', ':') ?? "";

    [GeneratedRegex(@"\d+", RegexOptions.None, PatienceMs)]
    private static partial Regex Number();

    /// <summary>Fractions of milliseconds, which say nothing to readers.</summary>
    [GeneratedRegex(@"(?<=\d)(\.\d+)?(?<unit>ms)\b", RegexOptions.ExplicitCapture, PatienceMs)]
    private static partial Regex Fraction();
}
