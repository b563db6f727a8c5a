using System.Threading.Channels;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Cluster;

[Tier(Tier.Gate)]
public sealed class RepairQueueTests
{
    private readonly Channel<(NodeRepair Repair, TaskCompletionSource<RepairResult> Outcome)> _begun = Channel.CreateUnbounded<(NodeRepair, TaskCompletionSource<RepairResult>)>();
    private readonly TaskFactory _turns = new(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);
    private readonly ManualTime _time = new();
    private readonly RepairQueue _queue;

    public RepairQueueTests() => _queue = new RepairQueue(
        repair =>
        {
            TaskCompletionSource<RepairResult> outcome = new();
            _begun.Writer.TryWrite((repair, outcome));
            return outcome.Task;
        },
        done: static () => { },
        _time);

    [Fact]
    public async Task Eight_groups_are_repaired_at_a_time()
    {
        await _turns.StartNew(() => _queue.Replace([.. Enumerable.Range(0, 10).Select(RepairOf)]));
        Assert.Equal((8, 2), await CountsAsync());

        await EndNextAsync(RepairResult.Ended);

        Assert.Equal((8, 1), await CountsAsync());
    }

    [Fact]
    public async Task A_silo_on_which_a_new_member_has_failed_is_tried_again_only_after_a_rest()
    {
        await _turns.StartNew(() => _queue.Replace([RepairOf(0)]));
        await EndNextAsync(RepairResult.Abandoned);

        await _turns.StartNew(() => _queue.Replace([RepairOf(0)]));
        Assert.Equal((0, 0), await CountsAsync());
        _time.Advance(RepairQueue.RestAfterFailure);
        await _turns.StartNew(() => _queue.Replace([RepairOf(0)]));
        Assert.Equal((1, 0), await CountsAsync());
    }

    private static NodeRepair RepairOf(int group) => new($"group-{group}", NodeId.Of(1), "A", "B", RepairReason.Drain);

    private async Task EndNextAsync(RepairResult outcome)
    {
        TaskCompletionSource<RepairResult> next = (await _begun.Reader.ReadAsync()).Outcome;
        await _turns.StartNew(() => next.SetResult(outcome));
    }

    private Task<(int Running, int Waiting)> CountsAsync() => _turns.StartNew(() => (_queue.Running.Count, _queue.Waiting));
}
