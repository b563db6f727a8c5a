using Microsoft.Extensions.DependencyInjection;
using Microsoft.JSInterop;
using NSubstitute;
using RaftOrleans.Lab;
using RaftOrleans.Simulation;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>
/// Pages wait for work that others share or that has few places. One that leaves holds up no other, and work for which no page waits ends.
/// <see cref="StepHistoriesTests"/> and <see cref="SharedTimeTests"/> test the same for messages and for slow time.
/// </summary>
[Tier(Tier.Gate)]
public sealed class WaitingPagesTests
{
    [Fact]
    public async Task Pages_that_leave_while_they_compare_make_room_for_the_next_one()
    {
        RunComparer comparer = new(new StateMachineRegistry());
        RunRecording run = Record(TimeSpan.FromMinutes(1));
        using CancellationTokenSource gone = new();
        Task[] leaving = [.. Enumerable.Range(0, 2).Select(_ => comparer.CompareAsync(run, "default", RunVariant.Same, gone.Token))];
        Assert.Equal(LabFailure.Conflict, (await Assert.ThrowsAsync<LabException>(() => comparer.CompareAsync(run, "default", RunVariant.Same))).Reason);

        await gone.CancelAsync();
        foreach (Task comparing in leaving)
        {
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => comparing).Within("the comparison to end");
        }

        Assert.Null((await comparer.CompareAsync(Record(TimeSpan.FromSeconds(1)), "default", RunVariant.Same).Within("the last one")).DiffersAt);
    }

    [Fact]
    public async Task A_known_bug_is_explained_once_for_all_pages_and_again_after_an_error()
    {
        using SemaphoreSlim go = new(0);
        int made = 0;
        KnownFindings findings = new(_ =>
        {
            go.Wait();
            return ++made == 1 ? throw new IOException("too many open files") : null;
        });
        BrokenRule rule = BrokenRule.All[0];
        Task[] first = [findings.FindAsync(rule), findings.FindAsync(rule)];
        go.Release();
        foreach (Task waiting in first)
        {
            await Assert.ThrowsAsync<IOException>(() => waiting).Within("the error");
        }

        Task<SearchFinding?> next = findings.FindAsync(rule);
        go.Release();
        Assert.Null(await next.Within("the next answer"));
        Assert.Equal(2, made);
    }

    [Fact]
    public async Task A_report_is_made_once_for_all_browsers_that_wait_for_it()
    {
        using SemaphoreSlim go = new(0);
        int made = 0;
        KeptFile report = new("run.html", () =>
        {
            go.Wait();
            return $"report {++made}";
        });
        Task<string>[] waiting = [report.MakeAsync(), report.MakeAsync(), report.MakeAsync()];
        go.Release();
        Assert.All(await Task.WhenAll(waiting).Within("the report"), static text => Assert.Equal("report 1", text));
    }

    [Fact]
    public async Task Searches_that_are_stopped_make_room_for_the_next_one_and_end()
    {
        SearchPlays plays = new(new ThreadedSearch(), new SavedRuns(), new KeptFiles());
        SearchForm endless = new() { Seconds = 3_600 };
        SearchDesk[] browsers = [new(plays, new FakeTab()), new(plays, new FakeTab())];
        Array.ForEach(browsers, browser => browser.Start(endless));
        Assert.Throws<LabException>(() => plays.Start(new(endless), static _ => Task.CompletedTask));

        Array.ForEach(browsers, static browser => browser.Dispose());
        SearchPlay last = plays.Start(new(new SearchForm { Runs = 1 }), static _ => Task.CompletedTask);

        await Deadlines.UntilAsync("all searches to end", () => !last.IsRunning && !Array.Exists(browsers, static browser => browser.Play!.IsRunning));
        Assert.Equal(2, last.Summary!.NextSeed);
        Assert.Equal(0, plays.Running);
    }

    [Fact]
    public async Task All_pages_that_watch_a_group_see_it_until_the_last_one_leaves()
    {
        TaskCompletionSource<GroupStatus> status = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using SimulatedLab lab = SimulatedLab.Start();
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default" });
        GroupStatus known = await lab.Group("default").GetStatusAsync();
        NetworkStatus network = await lab.Group("default").GetNetworkAsync();
        ILabGroup group = Substitute.For<ILabGroup>();
        group.GetStatusAsync(Arg.Any<CancellationToken>()).Returns(_ => status.Task);
        group.GetNetworkAsync(Arg.Any<CancellationToken>()).Returns(network);
        ILab slow = Substitute.For<ILab>();
        slow.Capabilities.Returns(new LabCapabilities("orleans", VirtualTime: false, Silos: true, Storage: ""));
        slow.Group("default").Returns(group);

        GroupWatch watch = new GroupWatches(slow, TimeProvider.System).Of("default");
        TaskCompletionSource seen = new(TaskCreationOptions.RunContinuationsAsynchronously);
        IDisposable first = watch.Subscribe(static () => throw new NotSupportedException("this page is broken"));
        IDisposable second = watch.Subscribe(static () => { });
        second.Dispose();
        IDisposable third = watch.Subscribe(() => seen.TrySetResult());
        status.SetResult(known);
        await seen.Task.Within("a sample");

        first.Dispose();
        third.Dispose();
        await Deadlines.UntilAsync("the watch to end", () => !watch.IsRunning);
    }

    [Fact]
    public async Task The_checks_of_a_group_end_when_no_page_wants_them_and_begin_again_for_the_next_one()
    {
        await using SimulatedLab lab = SimulatedLab.Start();
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default" });
        GroupActivity activity = new GroupActivities(lab, new QuickTime()).Of("default");
        activity.Want(withStates: true);
        activity.Want();
        await Deadlines.UntilAsync("the checks to end", () => !activity.IsRunning);
        ActivityReport first = activity.Latest;
        Assert.NotNull(first.States);

        activity.Want();
        await Deadlines.UntilAsync("a later report", () => activity.Latest.Number > first.Number);
    }

    [Fact]
    public async Task A_user_who_goes_on_while_a_run_opens_does_not_wait_for_it()
    {
        await using SimulatedLab host = SimulatedLab.Start();
        SavedRuns runs = new();
        string saved = runs.Save(Record(TimeSpan.FromMinutes(10)));
        FakeAddress address = new($"?run={saved}");
        IServiceCollection all = new ServiceCollection().AddSingleton<ILab>(host).AddSingleton(TimeProvider.System);
        all.AddRaftDashboard();
        all.AddSingleton(runs).AddLogging().AddScoped<Microsoft.AspNetCore.Components.NavigationManager>(_ => address).AddScoped(_ => Substitute.For<IJSRuntime>());
        await using ServiceProvider services = all.BuildServiceProvider();
        await using AsyncServiceScope browser = services.CreateAsyncScope();
        RunVisit visit = browser.ServiceProvider.GetRequiredService<RunVisit>();
        Task opening = visit.FollowAsync();
        Assert.True(visit.IsOpening);

        address.GoTo("?scenario=leader-crash");
        await visit.FollowAsync();
        await opening.Within("the opening to end");
        Assert.Null(visit.World);

        await visit.FollowAsync().Within("the other run");
        Assert.Null(visit.Problem);
        Assert.Equal(ScenarioLibrary.Shipped.Load("leader-crash").Title, visit.World?.Title);
    }

    [Fact]
    public async Task A_question_that_takes_the_place_of_another_one_answers_it()
    {
        PageDialogs dialogs = new();
        Task<bool> first = dialogs.AskAsync("Wipe", "Wipe it?");
        Task<bool> second = dialogs.AskAsync("Delete", "Delete it?");
        Assert.False(await first.Within("the first answer"));
        dialogs.Close(isYes: true);
        Assert.True(await second.Within("the second answer"));
    }

    /// <summary>A group that runs for some virtual time.</summary>
    private static RunRecording Record(TimeSpan time)
    {
        RunRecording? run = null;
        SimulatedLab.Run(new SimulatedLabOptions(), async lab =>
        {
            await lab.CreateGroupAsync(new GroupSpecification { Name = "default" });
            await lab.DelayAsync(time);
            run = await lab.GetRecordingAsync();
        });
        return run!;
    }

    /// <summary>The wall clock with timers that elapse a hundred times as often.</summary>
    private sealed class QuickTime : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime / 100, period / 100);
    }
}
