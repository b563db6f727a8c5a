using System.Text.RegularExpressions;
using RaftOrleans.Simulation;
using RaftOrleans.Simulation.Tests;

namespace RaftOrleans.Lab.Tests;

/// <summary>What a failed course test tells must be true, and must show what it names.</summary>
public sealed class CourseFailureTests
{
    private static readonly Course Course = Course.All.Single(static course => course.Name == "mit-6.5840");

    [Fact]
    public void The_picture_shows_the_entries_that_the_failure_names()
    {
        CourseTestResult result = Run("TestBackup3B", "apply-skips");

        Assert.EndsWith("skips entry 5 and applies entry 6.", result.Failure, StringComparison.Ordinal);
        Assert.Equal([Enumerable.Range(2, 11)], Columns(Told(result)));
        Assert.Contains("... to entry 103", Told(result), StringComparison.Ordinal);
    }

    [Fact]
    public void Entries_that_lie_far_apart_get_a_block_each()
    {
        CourseRun run = new(new World(1, new WorldOptions()), Course.Tests[0], null, new CourseTampering(), null);
        run.ReplicateMany(40);

        string picture = string.Join('\n', LogRows.Of(run.Group, static id => $"{id}", [41, 1, 12, 20]));

        Assert.Equal([Enumerable.Range(1, 12), Enumerable.Range(17, 12), Enumerable.Range(30, 12)], Columns(picture));
    }

    [Fact]
    public void Commands_that_were_applied_twice_are_not_blamed_on_a_minority()
    {
        CourseTestResult result = RunAltered(Course.Select("TestLeaderFailure3B")[0], AppendAgain);

        Assert.Equal(
            "Expected that the nodes apply no more than the 3 commands that clients have sent, "
            + "but they have applied 6, beginning with 'a', 'a', 'b' and 'b'.",
            result.Failure);
    }

    [Fact]
    public void A_minority_that_commits_is_blamed() => Assert.Contains(
        "while no majority is connected", Run("TestFailNoAgree3B", "quorum-too-small").Failure, StringComparison.Ordinal);

    [Fact]
    public void A_leader_that_never_stepped_down_is_not_said_to_have_won_alone()
    {
        string?[] failures = [.. Enumerable.Range(1, 6).Select(seed => Run("TestReElection3A", seed, () => new Stubborn()).Failure)];

        Assert.Contains(failures, failure => failure?.EndsWith("as it did while both were connected.", StringComparison.Ordinal) == true);
        Assert.DoesNotContain(failures, failure => failure?.Contains("cannot win", StringComparison.Ordinal) == true);
    }

    [Fact]
    public void A_count_of_requests_names_its_span()
    {
        CourseTampering hasty = new(options => options with { HeartbeatInterval = TimeSpan.FromMilliseconds(1) });
        CourseTestResult result = CourseRunner.Run(Course.Select("TestCount3B")[0], 1, null, null, hasty);

        Assert.EndsWith($"from 0 s to {CourseWords.Time(result.Time)}, heartbeats included.", result.Failure, StringComparison.Ordinal);
    }

    [Fact]
    public void The_row_of_a_failed_node_is_explained()
    {
        CourseTestResult result = RunAltered(
            Course.Tests[0], static (_, output) => output.Commit > 0 ? output with { Commit = 9 } : output);

        Assert.Matches(@"(?s)but (n\d) was handling .*\1 has failed on its last input\. Its row shows what it had stored", Told(result));
        Assert.True(result.FailureTellsViolation);
    }

    [Fact]
    public void A_node_that_the_test_has_crashed_has_not_failed()
    {
        CourseRun run = new(new World(1, new WorldOptions()), Course.Tests[0], null, new CourseTampering(), null);
        CourseNode leader = run.ExpectLeader();

        run.Faults.Crash(leader);

        Assert.False(leader.IsRunning);
        Assert.False(leader.HasFailed);
    }

    [Fact]
    public void A_list_of_nodes_marks_its_leader() =>
        Assert.Matches(@"The test connects n\d \(leader\) and n\d, and cuts off", Told(Run("TestBackup3B", "apply-skips")));

    [Fact]
    public void A_missing_field_is_named()
    {
        CourseTest test = Course.Select("TestBasicAgree3B")[0];

        Assert.EndsWith(
            "had 'log' or 'commit'.", FailureWith(output => output with { Log = null, Commit = null }), StringComparison.Ordinal);
        Assert.EndsWith("had 'commit'.", FailureWith(output => output with { Commit = null }), StringComparison.Ordinal);
        Assert.EndsWith("applied nothing.", FailureWith(output => output with { Commit = 0 }), StringComparison.Ordinal);

        string? FailureWith(Func<GuestOutput, GuestOutput> alter) => RunAltered(test, (_, output) => alter(output)).Failure;
    }

    [Fact]
    public void A_single_attempt_is_not_counted()
    {
        CourseTest test = Course.Select("TestPersist13C")[0];

        // The leader resigns in the eyes of the test once it has a command, so the client finds no node for another offer.
        bool hasCommand = false;
        CourseTestResult result = RunAltered(test, (step, output) =>
        {
            hasCommand |= step.Input is GuestRequest;
            return output with { Commit = 0, Role = hasCommand ? "follower" : output.Role };
        });

        Assert.Matches(@"within 10 s, but n\d accepted 'a'", result.Failure);
    }

    [Fact]
    public void A_failure_does_not_quote_the_standard_error()
    {
        CourseTestResult result = RunAltered(
            Course.Tests[0], static (_, _) => throw new GuestFailedException("it exited; Error") { WithoutStandardError = "it exited" });

        Assert.EndsWith("when it failed: it exited.", result.Failure, StringComparison.Ordinal);
    }

    private static GuestOutput AppendAgain((IGuestNode Node, GuestInput Input) step, GuestOutput first)
    {
        if (step.Input is not GuestRequest request || first.Log is not { } log)
        {
            return first with { Reply = [] };
        }

        GuestOutput second = step.Node.Handle(request with { Id = request.Id + 1_000 });
        GuestLog both = new(log.From, [.. log.Entries, .. second.Log!.Entries]);
        return second with { Send = [.. first.Send, .. second.Send], Reply = [], Log = both };
    }

    private static CourseTestResult Run(string name, string broken) => CourseRunner.Run(Course.Select(name)[0], 1, BrokenRule.Find(broken));

    private static CourseTestResult Run(string name, long seed, Func<IGuestNode> guest) =>
        CourseRunner.Run(Course.Select(name)[0], seed, null, null, new CourseTampering(), _ => guest());

    private static CourseTestResult RunAltered(CourseTest test, Alteration alter) =>
        CourseRunner.Run(test, 1, null, null, new CourseTampering(), _ => new Altered(alter));

    private static string Told(CourseTestResult result) => string.Join('\n', result.Transcript);

    /// <summary>The indexes above each block of the picture.</summary>
    private static IEnumerable<int>[] Columns(string picture) =>
    [
        .. Regex.Matches(picture, @"  index((?: +\d+)+)")
            .Select(static header => header.Groups[1].Value.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse)),
    ];

    private delegate GuestOutput Alteration((IGuestNode Node, GuestInput Input) step, GuestOutput output);

    private sealed class Altered(Alteration alter) : IGuestNode
    {
        private readonly BuiltInNode _node = new();

        public GuestOutput Handle(GuestInput input) => alter((_node, input), _node.Handle(input));
    }

    /// <summary>Reports no further change once it has become the leader.</summary>
    private sealed class Stubborn : IGuestNode
    {
        private readonly BuiltInNode _node = new();
        private bool _hasLed;

        public GuestOutput Handle(GuestInput input)
        {
            GuestOutput output = _node.Handle(input);
            if (_hasLed)
            {
                return new GuestOutput { Send = output.Send, Wake = output.Wake };
            }

            _hasLed = output.Role == "leader";
            return output;
        }
    }
}
