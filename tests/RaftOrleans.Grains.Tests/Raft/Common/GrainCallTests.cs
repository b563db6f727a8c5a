using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Labs;

public sealed class GrainCallTests
{
    [Fact]
    public async Task A_question_is_asked_again_when_its_answer_is_lost()
    {
        int asked = 0;

        ManualTime time = new();
        Task<int> asking = GrainCall.AskAsync(() => ++asked == 1 ? new TaskCompletionSource<int>().Task : Task.FromResult(asked), time);
        time.Advance(TimeSpan.FromSeconds(1));
        int answer = await asking.WaitAsync(TestGroup.Patience);

        Assert.Equal(2, answer);
    }

    [Fact]
    public async Task The_answer_to_an_earlier_question_counts_if_it_comes_first()
    {
        TaskCompletionSource<int> slow = new();
        int asked = 0;

        ManualTime time = new();
        Task<int> asking = GrainCall.AskAsync(() => ++asked > 1 && slow.TrySetResult(7) ? new TaskCompletionSource<int>().Task : slow.Task, time);
        time.Advance(TimeSpan.FromSeconds(1));
        int answer = await asking.WaitAsync(TestGroup.Patience);

        Assert.Equal((7, 2), (answer, asked));
    }

    [Fact]
    public async Task A_failure_of_the_shared_records_is_not_taken_for_one_of_the_callers_files()
    {
        Task call = Task.FromException(new IOException("the founders do not answer"));

        LabException failure = await Assert.ThrowsAsync<LabException>(() => GrainCall.Run(call, "the cluster", new ManualTime(), default));

        Assert.Equal(LabFailure.Unavailable, failure.Reason);
    }

    [Fact]
    public async Task A_call_that_the_other_side_has_cancelled_is_unavailable()
    {
        Task call = Task.FromCanceled(new CancellationToken(canceled: true));

        LabException failure = await Assert.ThrowsAsync<LabException>(() => GrainCall.Run(call, "the cluster", new ManualTime(), default));

        Assert.Equal((LabFailure.Unavailable, "the cluster has cancelled the call"), (failure.Reason, failure.Message));
    }

    [Fact]
    public async Task A_caller_that_cancels_gets_its_cancellation()
    {
        CancellationToken cancelled = new(canceled: true);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => GrainCall.Run(Task.FromCanceled(cancelled), "the cluster", new ManualTime(), cancelled));
    }

    [Fact]
    public async Task A_silo_without_memory_is_unavailable_and_does_not_end_its_caller()
    {
        Task call = Task.FromException(new InsufficientMemoryException());

        LabException failure = await Assert.ThrowsAsync<LabException>(() => GrainCall.Run(call, "silo 'a'", new ManualTime(), CancellationToken.None));

        Assert.Equal((LabFailure.Unavailable, "the call to silo 'a' has run out of memory"), (failure.Reason, failure.Message));
    }
}
