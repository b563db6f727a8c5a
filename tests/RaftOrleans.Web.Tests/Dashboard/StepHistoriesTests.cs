using Microsoft.AspNetCore.Components;
using NSubstitute;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;
using RaftOrleans.Simulation;
using RaftOrleans.Verification;

namespace RaftOrleans.Web.Tests;

/// <summary>Pages come and go while the past of a group is told, which takes seconds. None of them may hold up itself or others.</summary>
public sealed class StepHistoriesTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(20);

    private readonly TaskCompletionSource<ClockStatus> _past = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly IDisposable _following = Substitute.For<IDisposable>();
    private readonly ILab _lab = Substitute.For<ILab, ITracingLab>();
    private readonly StepHistories _histories = new(new StateMachineRegistry());
    private readonly TaskCompletionSource _isEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private CancellationToken _telling;

    public StepHistoriesTests()
    {
        _lab.Capabilities.Returns(new LabCapabilities("simulated", VirtualTime: true, Silos: false, Storage: ""));
        _lab.Clock.GetStatusAsync(Arg.Any<CancellationToken>()).Returns(call =>
        {
            _telling = call.Arg<CancellationToken>();
            return _past.Task.WaitAsync(_telling);
        });
        IWorldStepping stepping = Substitute.For<IWorldStepping, IRecordedWorld>();
        _lab.Stepping.Returns(stepping);
        ((IRecordedWorld)stepping).GetRecordingAsync(Arg.Any<CancellationToken>())
            .Returns(Task.FromException<RunRecording>(new LabException(LabFailure.Unavailable, "more was done than is recorded")));
        ((ITracingLab)_lab).FollowAsync("default", Arg.Any<Action<TraceStep>>(), Arg.Any<CancellationToken>()).Returns(Task.FromResult(_following));
        _following.When(static one => one.Dispose()).Do(_ => _isEnded.TrySetResult());
    }

    /// <summary>Two panels of one page watch. One leaves in the moment in which the other is told.</summary>
    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_panel_that_leaves_does_not_wait_for_another_one_of_its_page()
    {
        Dispatcher page = Dispatcher.CreateDefault();
        Task first = page.InvokeAsync(async () => (await _histories.WatchAsync(_lab, "default")).Dispose());
        Task second = page.InvokeAsync(async () => (await _histories.WatchAsync(_lab, "default")).Dispose());
        _past.SetResult(new ClockStatus(TimeSpan.Zero, IsPaused: false, 1, 0, 1));

        await Task.WhenAll(first, second).WaitAsync(Deadline);
        await _isEnded.Task.WaitAsync(Deadline);
    }

    [Fact]
    public async Task One_that_leaves_does_not_end_the_past_of_the_others()
    {
        using CancellationTokenSource gone = new();
        Task<StepHistories.Watched> leaving = _histories.WatchAsync(_lab, "default", life: 0, gone.Token);
        Task<StepHistories.Watched> staying = _histories.WatchAsync(_lab, "default");
        await gone.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => leaving).WaitAsync(Deadline);
        _past.SetResult(new ClockStatus(TimeSpan.Zero, IsPaused: false, 1, 0, 1));

        using StepHistories.Watched watched = await staying.WaitAsync(Deadline);
        Assert.False(_isEnded.Task.IsCompleted);
        await ((ITracingLab)_lab).Received(1).FollowAsync("default", Arg.Any<Action<TraceStep>>(), Arg.Any<CancellationToken>());
    }

    [Fact]
    public async Task When_all_have_left_nothing_is_told_any_more_and_the_next_one_begins_anew()
    {
        using CancellationTokenSource gone = new();
        Task<StepHistories.Watched> leaving = _histories.WatchAsync(_lab, "default", life: 0, gone.Token);
        await gone.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => leaving).WaitAsync(Deadline);
        await _isEnded.Task.WaitAsync(Deadline);
        Assert.True(_telling.IsCancellationRequested);
        _past.SetResult(new ClockStatus(TimeSpan.Zero, IsPaused: false, 1, 0, 1));

        using StepHistories.Watched watched = await _histories.WatchAsync(_lab, "default").WaitAsync(Deadline);
        Assert.Empty(watched.History.Show(TimeSpan.Zero, TimeSpan.MaxValue).Flights);
    }
}
