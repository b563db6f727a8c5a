using RaftOrleans.Consensus;
using RaftOrleans.Simulation;
using RaftOrleans.Verification;

namespace RaftOrleans.Lab.Tests;

/// <summary>The last steps of the file of a stuck or costly run ask nothing that a correct node cannot do.</summary>
[Tier(Tier.Gate)]
public sealed class EndingTests
{
    private static readonly SketchTarget Stuck = new(SafetyProperty.Liveness, null) { PlainOptions = PaperPreset.PlainElections };
    private static readonly Sketch Empty = new(3, RaftOptions.Default, []);

    public static TheoryData<int> Tasks => [.. Enum.GetValues<CalmTask>().Select(static task => (int)task)];

    /// <summary>The shrinking of a failure of the built-in node has no other node that could object.</summary>
    [Fact]
    public void The_real_node_passes_the_ending_after_any_part_of_a_run() =>
        Assert.InRange(Enumerable.Range(1, 150).Select(static seed => PartOfRun(PlanOf(seed))).Count(HasFileThatHolds), 100, 150);

    /// <summary>Removed nodes disturb such a group, and it may shrink to one member.</summary>
    [Fact]
    public void It_passes_after_any_changes_of_members_in_plain_Raft() =>
        Assert.InRange(Enumerable.Range(1, 100).Select(PartOfChanges).Count(HasFileThatHolds), 80, 100);

    [Fact]
    [Tier(Tier.Long)]
    public void It_passes_after_further_moves() => Assert.InRange(
        LongTests.Seeds(1_500, 15_000).SelectMany(static seed => new[] { PartOfRun(PlanOf(seed)), PartOfChanges(seed) })
            .Count(HasFileThatHolds),
        2_000,
        30_000);

    [Fact]
    public void A_removed_node_is_stopped_only_if_the_options_do_not_protect_the_leader()
    {
        Sketch sketch = Empty with { Moves = [new Move.Members(1, new MembershipChange { Removed = [NodeId.Of(2)] })] };

        Assert.DoesNotContain("removed", string.Concat(EndingSteps.Of(new SketchEnding(sketch), null)), StringComparison.Ordinal);
        Assert.Contains(
            "crash: removed",
            string.Concat(EndingSteps.Of(new SketchEnding(sketch with { Options = PaperPreset.PlainElections }), null)),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Crashed")]
    [InlineData("Isolated")]
    [InlineData("Deaf")]
    [InlineData("Stalled")]
    public void A_minority_may_stay_away_and_a_majority_may_not(string how)
    {
        Absence absence = Enum.Parse<Absence>(how);
        Sketch sketch = Empty with { Moves = [new Move.Fire(1), new Move.StayAway(1, absence)] };
        SketchEnding ending = new(sketch);

        Assert.True(ending.IsFair);
        Assert.Null(new SketchRun(sketch, null, null).FindViolation(SafetyProperty.Liveness));
        Assert.True(Run(new FoundFile(Stuck, 3, sketch.Options, []) { Ending = EndingSteps.Of(ending, null) }).Held);
        Assert.False(new SketchEnding(sketch with { Nodes = 2 }).IsFair);
    }

    [Theory]
    [MemberData(nameof(Tasks))]
    public void The_steps_of_a_task_hold_with_its_bound_and_fail_with_less(int number)
    {
        CalmTask task = (CalmTask)number;
        CostBounds bounds = new(Empty.Options, ExactSchedule.Latency(TimeSpan.Zero), ExactSchedule.WriteTime, peers: 2);
        int size = KeyValueCommand.Set(CalmCheck.Key, "1").Length;
        CostBound bound = task switch
        {
            CalmTask.Rest => bounds.Rest(),
            CalmTask.Read => bounds.Read(),
            CalmTask.FollowerRead => bounds.FollowerRead(),
            CalmTask.Writes => bounds.Writes(5, size),
            CalmTask.Transfer => bounds.Transfer(),
            CalmTask.Failover => bounds.Failover(SketchEnding.Elections),
            _ => bounds.Repair(6, size, 0),
        };

        Assert.True(RunWith(bound).Held, RunWith(bound).ToJson());
        Assert.Contains(RunWith(bound with { Messages = 1 }).Expectations, static one => one.Verdict == ScenarioVerdict.Broken);
        Assert.Equal(task == CalmTask.Rest, RunWith(bound with { Time = TimeSpan.Zero }).Held);

        ScenarioResult RunWith(CostBound limit) => Run(new FoundFile(Stuck, 3, Empty.Options, [])
        {
            Ending = EndingSteps.Of(new SketchEnding(Empty), new MeasuredTask(task, 5, limit)),
        });
    }

    [Fact]
    public void An_impossible_step_is_no_sign_of_a_stuck_group()
    {
        FoundFile file = new(Stuck, 3, Empty.Options, []) { Ending = ["crash: leader\n    for: 1s"] };

        Assert.False(Run(file).Held);
        Assert.Equal(FileObstacle.NotShown, file.Try(out _));
    }

    [Fact]
    public void A_file_that_a_correct_node_fails_too_is_rejected()
    {
        FoundFile file =
            new(Stuck with { Bug = BrokenRule.Find("30") }, 3, Empty.Options, []) { Ending = ["expect: { term: { atLeast: 9 } }"] };

        Assert.Equal(FileObstacle.FailsWithCorrectNode, file.Try(out _));
        Assert.Equal(FileObstacle.TooLong, (file with { Steps = [.. Enumerable.Repeat("fire: n1", Scenario.MaxSteps)] }).Try(out _));
    }

    [Fact]
    public void Only_the_simulator_counts_messages_and_bytes()
    {
        // The command has 9 bytes, and two followers get and acknowledge it.
        const string text = """
            exact: true
            steps:
              - when: { leader: agreed }
              - wait: 10ms
              - mark: before
              - set: { key: x, value: 1 }
              - wait: 5ms
            expect:
              - messages: { since: before, exactly: 4 }
              - bytes: { since: before, exactly: 18 }
            """;
        Scenario scenario = ScenarioFile.Parse(text, "costs");

        Assert.Equal(["simulated"], scenario.Worlds);
        Assert.Equal(
            ["the nodes sent 4 messages", "the nodes sent 18 bytes"],
            ScenarioRunner.RunSimulated(scenario).Expectations.Skip(1).Select(static one => one.Found));
    }

    private static ScenarioResult Run(FoundFile file) => ScenarioRunner.RunSimulated(ScenarioFile.Parse(file.Write(null, []), "found"));

    /// <returns>False if the sketch gets no file, because it promises no progress or is <see cref="FileObstacle.TooLong"/>.</returns>
    private static bool HasFileThatHolds(Sketch sketch)
    {
        SketchRun run = new(sketch, null, null);
        SafetyProperty? violated = run.FindViolation(SafetyProperty.Cost);
        FoundFile file = new(Stuck, sketch.Nodes, sketch.Options, MoveSteps.Of(run.Steps));
        Assert.True(violated is null, $"{violated}\n{file.Write(null, [])}");
        if (run.Ending is not { } ending)
        {
            return false;
        }

        // The sketches take turns with the tasks.
        MeasuredTask? task = ending.Tasks is [] ? null : ending.Tasks[sketch.Moves.Count % ending.Tasks.Count];
        FoundFile[] files =
        [
            .. new[] { null, task }.Distinct().Select(one => file with { Ending = EndingSteps.Of(ending, one) })
                .Where(static ended => !ended.IsTooLong),
        ];
        foreach (FoundFile ended in files)
        {
            if (Run(ended) is { Held: false } result)
            {
                Assert.Fail($"{result.Stopped} {result.Expectations.FirstOrDefault(IsBroken)}\n{ended.Write(null, [])}");
            }
        }

        return files is not [];

        static bool IsBroken(ExpectationResult one) => one.Verdict == ScenarioVerdict.Broken;
    }

    private static SearchPlan PlanOf(int seed) => new SwarmSearchOptions().PlanOf(seed) with { FaultTime = TimeSpan.FromMilliseconds(600) };

    private static Sketch PartOfChanges(int seed)
    {
        SearchPlan plan = PlanOf(seed).WithFaults(FaultKinds.MembershipChanges | FaultKinds.Crashes);
        RaftOptions options = PaperPreset.PlainElections with { SnapshotEntries = plan.Options.SnapshotEntries, SnapshotTrailing = 0 };
        return PartOfRun(plan with
        {
            Options = options,
            Moves = SearchMoves.AnyMembers,
            LeaseReads = 0,
            Clients = 0,
            FaultInterval = TimeSpan.FromMilliseconds(5),
        });
    }

    private static Sketch PartOfRun(SearchPlan plan)
    {
        MoveRecorder? recorder = null;
        SearchRun.Execute(plan, null, new SearchObserver { AtBegin = group => group.Inputs = recorder = new MoveRecorder(group) });
        DeterministicRandom random = new((ulong)plan.Seed);
        IEnumerable<Move> moves = recorder!.Moves.Where(move => move is not Move.Clock && random.Chance(0.9));
        Move[] part = [.. moves.Take(random.NextInt32(300))];
        Move.StayAway away = new(1 + random.NextInt32(plan.Nodes), (Absence)random.NextInt32(4)) { Id = recorder.Moves.Count + 1 };
        Sketch sketch = new(plan.Nodes, plan.Options, [.. part, away]);
        return random.Chance(0.3) && new SketchEnding(sketch).IsFair ? sketch : sketch with { Moves = part };
    }
}
