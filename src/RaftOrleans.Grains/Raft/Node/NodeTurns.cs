using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace RaftOrleans.Grains;

/// <summary>
/// Runs the work of one node, one piece at a time and in the order of arrival. Code continues here after each <c>await</c>, and
/// <c>await turns</c> moves a method here. Thread-safe.
/// </summary>
/// <remarks>
/// A change of threads costs more than most inputs do. So a thread that has run one node also runs the nodes that this one has woken, and a write
/// passes through a group of one silo on its caller's thread. The threads of the log and of connections do the same (<see cref="FollowUps"/>).
/// Nodes whose work takes long get threads of the pool, and run in parallel.
/// </remarks>
/// <param name="failed">Receives the exceptions of posted work.</param>
internal sealed class NodeTurns(Action<Exception> failed) : SynchronizationContext, IThreadPoolWorkItem, ICriticalNotifyCompletion
{
    /// <summary>Most consequences in one run: a write that is done at once has one of its own. Further ones wait for new inputs.</summary>
    private const int MostInARow = 2;

    /// <summary>Most runs after which a thread returns to its caller or to the pool.</summary>
    private const int MostRuns = 16;

    /// <summary>A thread looks for other work in the pool once in so many calls, because counting that work takes locks.</summary>
    private const int CallsBetweenLooks = 8;

    /// <summary>A run of this many timestamp ticks is worth a change of threads.</summary>
    private static readonly long LongRun = Stopwatch.Frequency / 1_000;

    /// <summary>The nodes that this thread has woken and will run next.</summary>
    [ThreadStatic]
    private static Queue<NodeTurns>? _woken;

    [ThreadStatic]
    private static uint _calls;

    private readonly Lock _lock = new();
    private readonly Queue<Work> _consequences = new();
    private Queue<Work> _waiting = new();
    private Queue<Work> _taken = new();

    /// <summary>Whether a thread runs the work or is going to.</summary>
    private bool _isClaimed;

    /// <summary>Whether the last run was long.</summary>
    private bool _isHeavy;

    public bool IsCompleted => false;

    /// <summary>Whether the caller is neither a grain nor anything else that others wait behind.</summary>
    private static bool IsThreadFree => Current is null && Thread.CurrentThread.IsThreadPoolThread && TaskScheduler.Current == TaskScheduler.Default;

    /// <summary>Queues work. It does not run in this call.</summary>
    public override void Post(SendOrPostCallback d, object? state)
    {
        if (Enqueue(d, state))
        {
            Schedule();
        }
    }

    /// <summary>As <see cref="Post"/>, but the work may run in this call. The caller must hold no lock.</summary>
    public void Run(SendOrPostCallback work, object? state)
    {
        if (!Enqueue(work, state))
        {
            return;
        }

        if (_isHeavy || !IsThreadFree)
        {
            Schedule();
        }
        else if (++_calls % CallsBetweenLooks == 0 && ThreadPool.PendingWorkItemCount > 0)
        {
            // A caller that is always answered at once would never return its thread to the pool.
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
        else
        {
            RunWithWoken();
        }
    }

    /// <summary>Queues work behind all that has arrived. Only work of these turns may call it.</summary>
    public void AfterInputs(SendOrPostCallback work, object? state)
    {
        Debug.Assert(Current == this, "only the running thread uses the queue");
        _consequences.Enqueue(new Work(work, state));
    }

    public override void Send(SendOrPostCallback d, object? state) => throw new NotSupportedException("no thread may wait for the turn of a node");

    public override SynchronizationContext CreateCopy() => this;

    public NodeTurns GetAwaiter() => this;

    public void GetResult() => Debug.Assert(Current == this, "the method continues on these turns");

    public void UnsafeOnCompleted(Action continuation) => Run(static next => ((Action)next!)(), continuation);

    public void OnCompleted(Action continuation) => throw new NotSupportedException("only async methods can await the turns");

    void IThreadPoolWorkItem.Execute() => RunWithWoken();

    /// <returns>Whether the caller has to find a thread for the work.</returns>
    private bool Enqueue(SendOrPostCallback work, object? state)
    {
        lock (_lock)
        {
            _waiting.Enqueue(new Work(work, state));
            bool wasIdle = !_isClaimed;
            _isClaimed = true;
            return wasIdle;
        }
    }

    private void Schedule()
    {
        if (_isHeavy)
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: true);
        }
        else if (Current is NodeTurns { _isHeavy: false })
        {
            _woken!.Enqueue(this);
        }
        else
        {
            FollowUps.Queue(this, preferLocal: true);
        }
    }

    private void RunWithWoken()
    {
        Queue<NodeTurns> woken = _woken ??= new Queue<NodeTurns>();
        long began = Stopwatch.GetTimestamp();
        woken.Enqueue(this);
        for (int runs = 0; runs < MostRuns && woken.TryDequeue(out NodeTurns? next); runs++)
        {
            SetSynchronizationContext(next);
            bool hasMore = next.RunOnce(woken);
            long now = Stopwatch.GetTimestamp();
            next._isHeavy = now - began > LongRun;
            began = now;
            if (hasMore || !next.TryRelease())
            {
                next.Continue(woken);
            }
        }

        SetSynchronizationContext(null);
        while (woken.TryDequeue(out NodeTurns? next))
        {
            ThreadPool.UnsafeQueueUserWorkItem(next, preferLocal: false);
        }
    }

    /// <summary>Runs the work that has arrived, and then its consequences. It stops when it has woken another node, whose answer will add to them.</summary>
    /// <returns>Whether consequences are left.</returns>
    private bool RunOnce(Queue<NodeTurns> woken)
    {
        int others = woken.Count;
        lock (_lock)
        {
            (_waiting, _taken) = (_taken, _waiting);
        }

        while (_taken.TryDequeue(out Work input))
        {
            Do(input);
        }

        for (int done = 0; done < MostInARow && woken.Count == others && _consequences.TryDequeue(out Work consequence); done++)
        {
            Do(consequence);
        }

        return _consequences.Count > 0;
    }

    /// <summary>A busy node queues up behind all other work of the pool.</summary>
    private void Continue(Queue<NodeTurns> woken)
    {
        if (_isHeavy)
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
        else
        {
            woken.Enqueue(this);
        }
    }

    private bool TryRelease()
    {
        lock (_lock)
        {
            _isClaimed = _waiting.Count > 0;
            return !_isClaimed;
        }
    }

    private void Do(Work work)
    {
        try
        {
            work.Callback(work.State);
        }
        catch (Exception error)
        {
            failed(error);
        }
    }

    private readonly record struct Work(SendOrPostCallback Callback, object? State);
}
