using System.Collections.Concurrent;

namespace RaftOrleans.Grains.Tests.Nodes;

public class NodeTurnsTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly ConcurrentQueue<object?> _done = new();
    private readonly NodeTurns _turns;

    public NodeTurnsTests() => _turns = new NodeTurns(error => _done.Enqueue(error.Message));

    [Fact]
    public async Task Work_from_many_threads_runs_one_piece_at_a_time_and_in_the_order_of_each()
    {
        const int threads = 4, pieces = 20_000;
        int[] next = new int[threads];
        int total = 0;
        await Task.WhenAll(Enumerable.Range(0, threads).Select(thread => Task.Run(() =>
        {
            for (int piece = 0; piece < pieces; piece++)
            {
                Action<SendOrPostCallback, object?> hand = piece % 2 == 0 ? _turns.Post : _turns.Run;
                hand(number => total += next[thread]++ == (int)number! ? 1 : 0, piece);
            }
        })));
        await IdleAsync();

        Assert.Equal(threads * pieces, total);
    }

    [Fact]
    public async Task Inputs_that_arrive_together_come_before_their_consequences()
    {
        TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _turns.Post(
            _ =>
            {
                _turns.Post(
                    _ =>
                    {
                        _done.Enqueue("first");
                        _turns.AfterInputs(_done.Enqueue, "turn");
                        _turns.AfterInputs(_ => ended.SetResult(), null);
                    },
                    null);
                _turns.Post(_done.Enqueue, "second");
            },
            null);
        await ended.Task.WaitAsync(Patience);

        Assert.Equal(["first", "second", "turn"], _done);
    }

    [Fact]
    public async Task A_node_that_always_has_consequences_still_takes_inputs()
    {
        bool hasInput = false;
        void Again(object? state)
        {
            if (!hasInput)
            {
                _turns.AfterInputs(Again, null);
            }
        }

        _turns.Post(Again, null);
        await IdleAsync();
        _turns.Post(_ => hasInput = true, null);
        await IdleAsync();

        Assert.True(hasInput);
    }

    [Fact]
    public async Task Work_that_fails_is_reported_and_does_not_stop_the_rest()
    {
        _turns.Post(static _ => throw new InvalidOperationException("failed"), null);
        _turns.Post(_done.Enqueue, "next");
        await IdleAsync();

        Assert.Equal(["failed", "next"], _done);
    }

    [Fact]
    public async Task A_free_thread_of_the_pool_runs_the_node_and_those_that_it_wakes()
    {
        // One of two calls may give way to other work of the pool.
        bool hasRunBoth = await Task.Run(() => RunsBoth() || RunsBoth());

        Assert.True(hasRunBoth);

        static bool RunsBoth()
        {
            (NodeTurns node, NodeTurns peer, int thread) = (new(static _ => { }), new(static _ => { }), 0);
            node.Run(_ => peer.Post(_ => thread = Environment.CurrentManagedThreadId, null), null);
            Assert.Null(SynchronizationContext.Current);
            return thread == Environment.CurrentManagedThreadId;
        }
    }

    [Fact]
    public async Task A_caller_that_is_always_answered_at_once_gives_way_to_other_work_of_the_pool()
    {
        const int calls = 64;
        int ranHere = await Task.Run(() =>
        {
            int caller = Environment.CurrentManagedThreadId, here = 0;
            for (int call = 0; call < calls; call++)
            {
                for (int other = 0; other < 100; other++)
                {
                    ThreadPool.QueueUserWorkItem(static _ => Thread.SpinWait(200));
                }

                new NodeTurns(static _ => { }).Run(_ => Interlocked.Add(ref here, Environment.CurrentManagedThreadId == caller ? 1 : 0), null);
            }

            return Volatile.Read(ref here);
        });

        Assert.InRange(ranHere, 1, calls - 1);
    }

    [Fact]
    public async Task A_caller_on_a_scheduler_such_as_a_grain_does_not_run_the_node()
    {
        using ManualResetEventSlim hasReturned = new();
        await new TaskFactory(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler).StartNew(() =>
        {
            _turns.Run(_ => _done.Enqueue(hasReturned.Wait(Patience)), null);
            hasReturned.Set();
        });
        await IdleAsync();

        Assert.Equal([true], _done);
    }

    [Fact]
    public async Task Nodes_that_wake_each_other_for_ever_let_the_caller_return()
    {
        NodeTurns peer = new(_done.Enqueue);
        using CancellationTokenSource stop = new();
        CancellationToken stopped = stop.Token;
        void Bounce(object? to)
        {
            if (!stopped.IsCancellationRequested)
            {
                ((NodeTurns)to!).Post(Bounce, to == peer ? _turns : peer);
            }
        }

        await Task.Run(() => _turns.Run(Bounce, peer)).WaitAsync(Patience);
        await stop.CancelAsync();

        Assert.Empty(_done);
    }

    [Fact]
    public async Task A_node_whose_last_run_was_long_does_not_hold_up_its_caller()
    {
        using ManualResetEventSlim hasReturned = new();
        await Task.Run(() =>
        {
            using ManualResetEventSlim hasRun = new();
            _turns.Run(
                _ =>
                {
                    Thread.Sleep(5);
                    hasRun.Set();
                },
                null);
            hasRun.Wait(Patience);
            _turns.Run(_ => _done.Enqueue(hasReturned.Wait(Patience)), null);
            hasReturned.Set();
        });
        await IdleAsync();

        Assert.Equal([true], _done);
    }

    [Fact]
    public async Task A_method_stays_on_the_turns_after_an_await()
    {
        SynchronizationContext? context = await Task.Run(async () =>
        {
            await _turns;
            await Task.Run(static () => { });
            await Task.Yield();
            return SynchronizationContext.Current;
        });

        Assert.Same(_turns, context);
    }

    private Task IdleAsync()
    {
        TaskCompletionSource reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _turns.Post(_ => reached.SetResult(), null);
        return reached.Task.WaitAsync(Patience);
    }
}
