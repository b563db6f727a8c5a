using RaftOrleans.Lab;
using RaftOrleans.Simulation;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The lesson of each broken rule is compared with its run, sentence by sentence.</summary>
[Tier(Tier.Gate)]
public sealed class BrokenRuleTruthTests
{
    /// <summary>The step that leads to the violation, where the ordinary sentences would hide it.</summary>
    private static readonly Dictionary<int, string> Triggers = new()
    {
        [2] = "n3 commits entry 3, which is from an earlier term",
        [9] = "n1 treats entry 4 of term 2 as committed, although the message of n2 confirms",
        [10] = "n2 receives entries from n3 once more. n2 replaces entry 1 of term 1 with entry 1 of term 1",
        [14] = "from its state up to entry 0, although entry 35 was committed",
        [16] = "n1 serves a read in term 2",
        [28] = "n3 counts a reply that n1 sent in term 2",
        [29] = "although it does not lead",
        [32] = "n1 forgets that it has voted for n1",
        [33] = "n3 counts the vote of n1 once more",
        [35] = "no fault except one stalled disk",
    };

    public static TheoryData<int> Numbers => [.. BrokenRule.All.Select(static rule => rule.Number)];

    [Theory]
    [MemberData(nameof(Numbers))]
    public void Every_sentence_is_shown_by_the_run(int number)
    {
        SearchStory story = SearchStory.Of(KnownRuns.Find(BrokenRule.Find($"{number}")!)!);
        (RecordedSearchRun run, Lesson lesson) = (story.Recorded, Lesson.Of(story));
        Assert.Contains(run.Result.Violations, violation => violation.Property == run.Run.Violation?.Property);

        int from = 0;
        foreach (LessonMoment moment in lesson.Moments)
        {
            TraceFacts facts = new(run.Trace, from, moment.StepCount);
            Assert.All(moment.Lines.Where(static line => line.Holds is null), line => Assert.True(
                LessonRules.IsTrue(line.Words, facts) || IsOfClient(line.Words, moment.Time) || IsMishap(line.Words, moment.Time),
                $"{moment.Time.TotalSeconds} s: {line.Words}"));
            from = moment.StepCount;
        }

        string all = string.Join('\n', lesson.Moments.SelectMany(static moment => moment.Lines).Select(static line => line.Words));
        Assert.Contains(Triggers.GetValueOrDefault(number, " is violated: "), all, StringComparison.Ordinal);
        Assert.DoesNotMatch("probably|all faults were healed|uses it at once", all);

        Assert.Equal(number is 19 or 38, story.Mishaps.Count > 0);

        bool IsMishap(string words, TimeSpan time) => story.Mishaps.Contains(new CallMishap(time, words.TrimEnd('.')));

        bool IsOfClient(string words, TimeSpan time) => run.Result.History.Any(operation =>
            ((operation.Return ?? operation.Call) == time.Ticks && words == LessonTexts.Conflicting(operation))
            || (operation.Call == time.Ticks && words == LessonTexts.Called(operation)));
    }

    [Theory]
    [InlineData("always-truncate", "It takes 3 nodes, 1 client and 1 network fault.")]
    [InlineData("quorum-too-small", "It takes 2 nodes, 1 client and no fault.")]
    public void The_summary_counts_the_faults_that_happen(string rule, string summary)
    {
        SearchFinding finding = SearchFinding.Of(KnownRuns.Find(BrokenRule.Find(rule)!)!, new SavedRuns(), new KeptFiles())!;

        Assert.Equal(summary, SearchTexts.Size(finding));
        Assert.DoesNotContain(finding.Lesson.Stops, static stop => stop.Name == "conflict");
    }
}
