using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;
using RaftOrleans.Simulation;
using RaftOrleans.Verification;

namespace RaftOrleans.Web.Tests;

/// <summary>Two runs with the same commands are compared step by step.</summary>
[Tier(Tier.Gate)]
public sealed class RunComparisonTests
{
    private static readonly RunVariant WithoutPreVote = new(null, [new("PreVote", "false")]);

    private readonly RunComparer _comparer = new(new StateMachineRegistry());

    [Fact]
    public async Task Both_runs_are_the_same_until_the_first_timeout_without_PreVote()
    {
        RunComparison comparison = await _comparer.CompareAsync(ScenarioLibrary.Shipped.Load("leader-crash"), WithoutPreVote);
        TimeSpan timeout = comparison.Left.Steps.First(static step => step.Event == TraceEvents.Timeout).Time;
        Assert.Equal(timeout, comparison.DiffersAt);
        Assert.Equal($"Both runs are the same up to {Words.Seconds(timeout)}.", ComparisonTexts.Parting(comparison));
        int first = comparison.SameLines;
        Assert.Contains(" asks whether the others would vote for it", comparison.Left.Lines[first].Words, StringComparison.Ordinal);
        Assert.Contains(" enters term 1, votes for itself", comparison.Right.Lines[first].Words, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_group_that_was_created_again_is_compared_without_the_steps_of_the_deleted_one()
    {
        RunRecording? run = null;
        SimulatedLab.Run(new SimulatedLabOptions(), async lab =>
        {
            await lab.CreateGroupAsync(new GroupSpecification { Name = "s" });
            await lab.DelayAsync(TimeSpan.FromSeconds(2));
            await lab.DeleteGroupAsync("s");
            await lab.CreateGroupAsync(new GroupSpecification { Name = "s" });
            await lab.DelayAsync(TimeSpan.FromSeconds(2));
            run = await lab.GetRecordingAsync();
        });

        ComparedRun left = (await _comparer.CompareAsync(run!, "s", RunVariant.Same)).Left;

        Assert.Equal(1, RunFigures.Of(left.Steps).Leaders);
        Assert.Equal(TimeSpan.FromSeconds(2), left.Began);
    }

    [Fact]
    public async Task The_run_of_a_world_repeats_exactly_and_its_variant_opens_as_a_world()
    {
        RunRecording run = Record();
        RunComparison same = await _comparer.CompareAsync(run, "default", RunVariant.Same);
        Assert.Null(same.DiffersAt);
        Assert.Equal(run.EventHash, same.Right.Recording.EventHash);
        Assert.True(same.SameSteps > 100, $"only {same.SameSteps} steps");

        RunComparison other = await _comparer.CompareAsync(run, "default", new RunVariant(2, [new("ElectionTimeoutMax", "1s")]));
        Assert.NotNull(other.DiffersAt);
        await using SimulatedLab opened = await SimulatedLab.OpenAsync(other.Right.Recording, other.DiffersAt);
        Assert.Equal(TimeSpan.FromSeconds(1), (await opened.Group("default").GetOptionsAsync()).ElectionTimeoutMax);
    }

    [Fact]
    public async Task Runs_of_different_length_show_their_durations_and_their_verdicts()
    {
        RunComparison comparison = await _comparer.CompareAsync(ScenarioLibrary.Shipped.Load("returning-follower-prevote"), WithoutPreVote);

        Assert.Equal((true, false), (comparison.Left.Result!.Held, comparison.Right.Result!.Held));
        Assert.All(
            [comparison.Left, comparison.Right],
            static run => Assert.Contains(("duration", Words.Seconds(run.Result!.Duration)), ComparisonTexts.Figures(run)));
    }

    /// <summary>As in a browser, where a page stands still while anything else keeps its thread.</summary>
    [Fact]
    public async Task A_comparison_takes_breaks_in_each_of_its_parts()
    {
        RunRecording run = Record(TimeSpan.FromSeconds(10));
        StateMachineRegistry machines = new();
        RunRecording right = await BreaksOfAsync(breaks => new RunVariant(2, []).ApplyToAsync(run, machines, breaks));
        ComparedRun compared = await BreaksOfAsync(breaks => ComparedRun.OfAsync(run, "default", machines, isBusy: false, breaks));
        RunComparison comparison = await BreaksOfAsync(breaks => RunComparison.OfAsync(compared, compared, breaks));
        Assert.NotEqual(run.EventHash, right.EventHash);
        Assert.Equal(compared.Steps.Count, comparison.SameSteps);

        static async Task<T> BreaksOfAsync<T>(Func<Breaks, ValueTask<T>> work)
        {
            ValueTask<T> working = work(Breaks.OnSharedThread(longest: TimeSpan.Zero));
            Assert.False(working.IsCompleted, "it kept the thread until it was done");
            return await working;
        }
    }

    [Fact]
    public async Task An_option_that_is_out_of_range_is_rejected()
    {
        LabException error = await Assert.ThrowsAsync<LabException>(
            () => _comparer.CompareAsync(Record(), "default", new RunVariant(null, [new("CatchUpRounds", "0")])));
        Assert.Equal("with catchUpRounds=0, group.options.catchUpRounds is 0; it must be 1 to 1000", error.Message);
    }

    [Fact]
    public void The_address_keeps_what_differs()
    {
        RunVariant variant = new(7, [new("PreVote", "false"), new("HeartbeatInterval", "20ms")]);
        Dictionary<string, string?> address = variant.ToParameters().ToDictionary();
        RunVariant read = RunVariant.From(address.GetValueOrDefault);
        Assert.Equal((7L, "seed 7, PreVote false, HeartbeatInterval 20ms"), (read.Seed, ComparisonTexts.Describe(read)));
    }

    /// <summary>A leader that crashes, and a write after it.</summary>
    private static RunRecording Record(TimeSpan? more = null)
    {
        RunRecording? run = null;
        SimulatedLab.Run(new SimulatedLabOptions(), async lab =>
        {
            await lab.CreateGroupAsync(new GroupSpecification { Name = "default" });
            ILabGroup group = lab.Group("default");
            await LeadAsync();
            await group.CrashAsync((await group.GetStatusAsync()).Leader);
            await LeadAsync();
            await group.ProposeAsync(KeyValueCommand.Set("x", "1"));
            await lab.DelayAsync(more ?? TimeSpan.Zero);
            run = await lab.GetRecordingAsync();

            async Task LeadAsync() =>
                Assert.True(await lab.WaitUntilAsync(async () => !(await group.GetStatusAsync()).Leader.IsNone, TimeSpan.FromSeconds(5)));
        });
        return run!;
    }
}
