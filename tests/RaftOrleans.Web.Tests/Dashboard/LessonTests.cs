using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Verification;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>A run in words: all of it comes from the steps of its nodes.</summary>
[Tier(Tier.Gate)]
public sealed class LessonTests
{
    [Theory]
    [Tier(Tier.Gate)]
    [InlineData("leader-crash", 1)]
    [InlineData("leader-crash", 5)]
    [InlineData("figure-8", 1)]
    [InlineData("cloudflare-plain", 1)]
    [InlineData("slow-follower-needs-snapshot", 1)]
    public void Every_vote_and_every_leader_of_a_run_is_told_when_it_happens(string name, long seed)
    {
        (Lesson lesson, ScenarioResult result) = Make(name, seed);
        LessonNarrator narrator = new(isBusy: true);
        int told = 0;
        foreach (TraceStep[] atOnce in AtOnce(result))
        {
            LessonLine[] lines = [.. narrator.Tell(atOnce)];
            foreach (TraceStep step in atOnce)
            {
                string? expected = step.Event switch
                {
                    TraceEvents.Leader => $"{step.Node} leads term {step.State?.Term} because {step.Why}.",
                    nameof(TraceKind.VoteGranted) when step.Why is null =>
                        $"{step.Node} gives {step.Peer} its vote in term {step.State?.Term} because ",
                    nameof(TraceKind.LogTruncated) => $"{step.Node} replaces entr",
                    nameof(TraceKind.SnapshotInstalled) => $"{step.Node} has installed {step.Peer}'s snapshot",
                    _ => null,
                };
                if (expected is not null)
                {
                    told++;
                    Assert.Contains(lines, line => line.Words.StartsWith(expected, StringComparison.Ordinal));
                }
            }
        }

        Assert.True(told > 3);
        Assert.Equal(lesson.Moments.Select(static moment => moment.Time).Order(), lesson.Moments.Select(static moment => moment.Time));
    }

    [Fact]
    public void The_end_of_a_timed_fault_is_told_after_the_election_that_the_fault_has_caused()
    {
        Scenario scenario = ScenarioFile.Parse("{ group: { nodes: 3 }, steps: [when: { leader: agreed }, { isolate: leader, for: 1s }] }", "timed.yaml");
        ScenarioResult result = ScenarioRunner.RunSimulated(scenario, new ScenarioRunOptions { Seed = 1, RecordsAll = true });

        List<string> lines = [.. Lesson.Of(scenario, result).Moments.SelectMany(static moment => moment.Lines).Select(static line => line.Words)];

        int elected = lines.FindIndex(static line => line.Contains("leads term 2", StringComparison.Ordinal));
        Assert.InRange(elected, 0, lines.FindIndex(static line => line.Contains("ends after 1s", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_vote_is_explained_by_the_two_logs()
    {
        LessonNarrator narrator = new(isBusy: false);
        Assert.Contains(AtOnce(Make("figure-8", 1).Result).SelectMany(narrator.Tell), static line => line.Section == "paper 5.4.1"
            && line.Words == "n3 gives n5 its vote in term 4 because n5's log ends with entry 3 of term 2, "
                + "while n3's log ends with entry 3 of term 1.");
    }

    [Fact]
    public void A_stop_before_a_fault_does_not_say_that_it_has_happened()
    {
        Scenario scenario = ScenarioFile.Parse(
            "model: { partition: covered }\nsteps: [{ when: { leader: agreed } }, { wait: 100ms }, { isolate: leader }, { wait: 1s }]",
            "own.yaml");
        Lesson lesson = Lesson.Of(scenario, ScenarioRunner.RunSimulated(scenario, new ScenarioRunOptions { RecordsAll = true }));

        string? question = lesson.Moments[lesson.PlaceOf("network")!.Value].Question;

        Assert.StartsWith("The network is about to get a fault.", question, StringComparison.Ordinal);
    }

    [Fact]
    public void Figure_8_has_the_stops_of_the_paper_and_asks_before_it_answers()
    {
        (Lesson lesson, _) = Make("figure-8", 1);
        Assert.Equal(["a", "b", "c", "d", "e"], lesson.Stops.Select(static stop => stop.Name));
        int place = lesson.PlaceOf("c")!.Value;
        LessonMoment question = lesson.Moments[place];
        LessonMoment answer = lesson.Moments[place + 1];
        Assert.Equal("(c) \"tea\" is on n1, n2 and n3, a majority, and n1 knows it. Is \"tea\" committed?", question.Question);
        Assert.StartsWith("No. The \"tea\" entry is from term 1, and n1 leads term 3.", answer.Sayings[0], StringComparison.Ordinal);
        Assert.Equal(question.Point, answer.Point);
        Assert.Contains("section 5.4.2", question.Notes, StringComparison.Ordinal);

        // What follows takes no virtual time, and has a state of its own all the same.
        LessonMoment next = lesson.Moments[place + 2];
        Assert.Equal("n1 and n2 crash, and n5 restarts. Its last entry is from term 2.", next.Sayings[0]);
        Assert.Equal(answer.Time, next.Time);
        Assert.True(answer.Point.IsBefore(next.Point));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void Nodes_that_begin_with_logs_are_not_said_to_be_empty()
    {
        string first = Make("figure-7", 1).Lesson.Moments[0].Lines[0].Words;
        Assert.Contains("with the logs that are on their disks", first, StringComparison.Ordinal);
        Assert.DoesNotContain("followers with empty disks", first, StringComparison.Ordinal);
        Assert.Contains("followers with empty disks", Make("leader-crash", 1).Lesson.Moments[0].Lines[0].Words, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("the previous entry does not match", "n1 has to retry with earlier entries.")]
    [InlineData("the sender's term 1 is over; this node is in term 2", "When n1 hears of the newer term, it stops leading.")]
    [InlineData("its term 1 is over, this node is in 2", "When n1 hears of the newer term, it stops leading.")]
    [InlineData("it conflicts with a committed entry", "n2 refuses entries from n1 because it conflicts with a committed entry.")]
    public void Only_a_log_that_does_not_match_makes_a_leader_go_back(string why, string expected) =>
        Assert.EndsWith(
            expected,
            LessonTexts.AppendRefused(new TraceStep { Time = TimeSpan.Zero, Node = NodeId.Of(2), Peer = NodeId.Of(1), Event = nameof(TraceKind.AppendRefused), Why = why }),
            StringComparison.Ordinal);

    [Fact]
    [Tier(Tier.Gate)]
    public void Nothing_is_shown_of_what_comes_later()
    {
        (Lesson lesson, _) = Make("leader-crash", 1);
        LessonMoment asked = lesson.Moments.First(static moment =>
            moment.Lines.Any(static line => line.Words.Contains("election timer runs out", StringComparison.Ordinal)));
        SpaceTimeWindow window = lesson.Show(TimeSpan.Zero, asked);
        Assert.Equal(4, window.Flights.Count(flight => flight is { Message.Type: "PV", Ended: null }));
        Assert.All(window.Flights, flight => Assert.True(flight.Sent <= asked.Time && (flight.Ended ?? asked.Time) <= asked.Time));
        Assert.All(window.Spans, span => Assert.True((span.To ?? asked.Time) <= asked.Time));
    }

    /// <summary>The steps of each event and each command.</summary>
    private static IEnumerable<TraceStep[]> AtOnce(ScenarioResult result) =>
        result.Trace.Zip(result.Points).GroupBy(static one => one.Second).Select(static same => same.Select(static one => one.First).ToArray());

    private static (Lesson Lesson, ScenarioResult Result) Make(string name, long seed)
    {
        Scenario scenario = ScenarioLibrary.Shipped.Load(name);
        ScenarioResult result = ScenarioRunner.RunSimulated(scenario, new ScenarioRunOptions { Seed = seed, RecordsAll = true });
        return (Lesson.Of(scenario, result), result);
    }
}
