using Microsoft.Extensions.Time.Testing;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;
using RaftOrleans.Simulation;

namespace RaftOrleans.Web.Tests;

/// <summary>A link, a lesson and a frame show exactly the moment that they name.</summary>
[Tier(Tier.Gate)]
public sealed class MomentTests
{
    private static readonly RunOpener Opener = new(new SavedRuns(), new StateMachineRegistry());

    public static TheoryData<string> Scenarios =>
        [.. from one in ScenarioLibrary.Shipped.LoadAll() where one.Worlds.Contains(ScenarioPlays.Simulated) select one.Name];

    [Fact]
    public async Task The_link_after_each_step_shows_that_step()
    {
        await using SimulatedLab host = SimulatedLab.Start();
        await using PageBehind page = new(host, "?scenario=figure-8&view=cluster&time=0");
        await page.Visit.FollowAsync();
        for (int step = 0; step < 9; step++)
        {
            await page.State.Lab.Clock.StepAsync();
            await AssertLinkShowsSameAsync(page, host);
        }
    }

    [Theory]
    [Tier(Tier.Long)]
    [MemberData(nameof(Scenarios))]
    public async Task Drawn_moments_of_every_scenario_open_from_their_links(string scenario)
    {
        Random random = new(LongTests.Seed);
        await using SimulatedLab host = SimulatedLab.Start();
        await using PageBehind page = new(host, $"?scenario={scenario}&time=0");
        await page.Visit.FollowAsync();
        Assert.Null(page.Visit.Problem);
        (SimulatedLab lab, Lesson lesson) = (page.Visit.World!.Lab, page.Visit.World.Lesson!);
        for (int draw = 0; draw < LongTests.Count(2, 20); draw++)
        {
            await new LessonPlayer(lab, lesson).GoAsync(random.Next(lesson.Moments.Count));
            await lab.Clock.StepAsync(random.Next(1, 5));
            await AssertLinkShowsSameAsync(page, host);
        }
    }

    [Theory]
    [InlineData("?scenario=figure-8&time=0")]
    [InlineData("?view=cluster&group=scenario-mine-facade")]
    public async Task A_user_steps_through_any_group_that_no_scenario_moves(string query)
    {
        await using SimulatedLab host = SimulatedLab.Start();
        await host.Clock.PauseAsync();
        await host.CreateGroupAsync(new GroupSpecification { Name = "scenario-mine-facade" });
        await using PageBehind page = new(host, query);
        await page.Visit.FollowAsync();

        page.State.Watch();

        await Deadlines.UntilAsync("the first look", () => page.State.Sample is not null);
        Assert.True(page.State.IsStepping);
    }

    [Fact]
    public async Task A_stop_opens_at_its_own_moment_in_any_case_of_its_name()
    {
        await using OpenedWorld world = await Opener.OpenAsync(new RunAddress(null, "figure-8", null, null) { Stop = "C" });

        LessonMoment stop = world.Lesson!.Moments.Single(static moment => moment.Stop == "c");
        Assert.Equal(stop.Point, (await world.Lab.Clock.GetStatusAsync()).Point);
    }

    [Theory]
    [InlineData("c")]
    [InlineData("999")]
    public async Task A_time_wins_over_a_stop_of_another_moment(string stop)
    {
        await using SimulatedLab host = SimulatedLab.Start();
        await using PageBehind page = new(host, $"?scenario=figure-8&time=0.001&stop={stop}");

        await page.Visit.FollowAsync();

        Assert.Equal((null, null), (page.Visit.Problem, page.Visit.Stop));
        Assert.Equal(TimeSpan.FromMilliseconds(1), (await page.State.Lab.Clock.GetStatusAsync()).Now);
    }

    [Fact]
    public async Task A_stop_chooses_among_the_moments_of_its_time()
    {
        await using OpenedWorld whole = await Opener.OpenAsync(new RunAddress(null, "figure-8", null, TimeSpan.Zero));
        IReadOnlyList<LessonMoment> moments = whole.Lesson!.Moments;
        int first = moments.Index().SkipLast(1)
            .First(one => moments[one.Index + 1] is var next && next.Time == one.Item.Time && next.Point != one.Item.Point).Index;

        await RunOpener.GoToAsync(whole, new RunAddress(null, "figure-8", null, moments[first].Time) { Stop = $"{first + 1}" });

        Assert.Equal(moments[first].Point, (await whole.Lab.Clock.GetStatusAsync()).Point);
    }

    [Fact]
    public async Task A_line_of_a_comparison_opens_before_the_later_lines_of_its_time()
    {
        RunComparer comparer = new(new StateMachineRegistry());
        ComparedRun run = (await comparer.CompareAsync(ScenarioLibrary.Shipped.Load("figure-8"), RunVariant.Same)).Left;
        ComparedLine line = run.Lines.First(one => run.Lines.Any(later => later.Time == one.Time && one.Point.IsBefore(later.Point)));
        RunAddress saved = new(RunText.Write(run.Recording), null, null, null);

        await using OpenedWorld world = await Opener.OpenAsync(saved.At(line.Point));

        Assert.Equal(line.Point, (await world.Lab.Clock.GetStatusAsync()).Point);
    }

    [Fact]
    public async Task A_number_of_events_that_the_run_does_not_have_at_that_time_is_refused()
    {
        RunAddress address = new RunAddress(null, "figure-8", null, null).At(new RunPoint(long.MaxValue, 1, TimeSpan.Zero));

        Assert.Equal(LabFailure.NotFound, (await Assert.ThrowsAsync<LabException>(() => Opener.OpenAsync(address))).Reason);
    }

    /// <summary>The player's clock stands still until the world has stopped by itself, as on a host that is far behind.</summary>
    [Fact]
    public async Task A_lesson_that_plays_shows_each_moment_and_never_runs_past_the_next()
    {
        await using OpenedWorld world = await Opener.OpenAsync(new RunAddress(null, "figure-8", null, null) { Stop = "1" });
        (Lesson lesson, FakeTimeProvider time) = (world.Lesson!, new FakeTimeProvider());
        LessonPlayer player = new(world.Lab, lesson) { Time = time };
        List<int> shown = [];

        Task playing = player.PlayAsync(0, ShowAsync, CancellationToken.None);
        await Deadlines.UntilAsync("the end", async () =>
        {
            time.Advance((await world.Lab.Clock.GetStatusAsync()).IsPaused ? TimeSpan.FromMinutes(1) : TimeSpan.Zero);
            return playing.IsCompleted;
        });

        await playing;
        Assert.Equal(Enumerable.Range(0, lesson.Moments.Count), shown);

        async Task ShowAsync(int place)
        {
            RunPoint wanted = lesson.Moments[place].Point;
            Assert.False(wanted.IsBefore((await world.Lab.Clock.GetStatusAsync()).Point));
            await player.GoAsync(place);
            Assert.Equal(wanted, (await world.Lab.Clock.GetStatusAsync()).Point);
            shown.Add(place);
        }
    }

    [Fact]
    public async Task The_timers_at_the_question_about_the_first_candidate_point_to_the_right_node()
    {
        await using OpenedWorld world = await Opener.OpenAsync(new RunAddress(null, "leader-crash", null, null) { Stop = "election" });
        ILabGroup group = world.Lab.Group("default");
        NodeId due = GroupMembers.RunningVoters(await group.GetStatusAsync()).MinBy(static node => node.ElectionAt)!.Id;

        NodeStatus? first;
        while ((first = (await group.GetStatusAsync()).Nodes.FirstOrDefault(static node => node.Role != Role.Follower)) is null)
        {
            await world.Lab.Clock.StepAsync();
        }

        Assert.Equal(due, first.Id);
    }

    private static async Task AssertLinkShowsSameAsync(PageBehind page, ILab host)
    {
        await page.Visit.NoteAsync(await page.State.Lab.Clock.GetStatusAsync());
        string link = page.Address.Told[^1];
        page.Address.GoTo(link);
        await page.Visit.FollowAsync();

        await using PageBehind other = new(host, link);
        await other.Visit.FollowAsync();

        Assert.Null(other.Visit.Problem);
        Assert.Equal(await DescribeAsync(page.State.Lab), await DescribeAsync(other.State.Lab));
    }

    /// <summary>The hash stands for every event so far.</summary>
    private static async Task<(string Hash, long Events, int Commands, TimeSpan Time)> DescribeAsync(ILab lab)
    {
        RunRecording run = await lab.Stepping.GetRecordingAsync();
        return (run.EventHash, run.Events, run.Commands.Count, run.Time);
    }
}
