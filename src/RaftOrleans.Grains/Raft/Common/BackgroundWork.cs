using System.Runtime.CompilerServices;

namespace RaftOrleans.Grains;

/// <summary>Runs work that may take long outside the turns of nodes, and leaves the thread pool enough threads for their heartbeats.</summary>
/// <remarks>
/// Most handlers of an application take microseconds, so the thread pool is the cheapest place for them. Any handler may block, though, and the
/// pool takes half a second to add a thread. So this work gets at most half as many pool threads as there are cores, and threads of its own beyond that.
/// </remarks>
internal static class BackgroundWork
{
    /// <summary>From this size on, in bytes, work is known to take long.</summary>
    public const int LargeBytes = 1 << 20;

    private static readonly int MaxOnPool = Environment.ProcessorCount / 2;
    private static int _onPool;

    /// <summary>Starts work. It never runs in this call.</summary>
    /// <param name="bytes">About how many bytes it handles; 0 if that is unknown.</param>
    /// <param name="work">Must not throw.</param>
    public static void Start(long bytes, Action work)
    {
        if (bytes >= LargeBytes)
        {
            BackgroundThreads.Add(work);
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(RunOnPool, work, preferLocal: true);
        }
    }

    /// <inheritdoc cref="RunAsync{T}(long, Func{Task{T}})"/>
    public static Task RunAsync(long bytes, Func<Task> work) => StartAsync(bytes, work).Unwrap();

    /// <summary>Runs asynchronous work. After its first real wait it continues on the thread pool, so its later steps must be short.</summary>
    /// <param name="bytes">About how many bytes it handles; 0 if that is unknown.</param>
    public static Task<T> RunAsync<T>(long bytes, Func<Task<T>> work) => StartAsync(bytes, work).Unwrap();

    /// <summary>Runs work and returns its result or its exception.</summary>
    /// <param name="bytes">About how many bytes it handles; 0 if that is unknown.</param>
    public static Task<T> StartAsync<T>(long bytes, Func<T> work)
    {
        TaskCompletionSource<T> done = new();
        Start(bytes, () =>
        {
            try
            {
                done.SetResult(work());
            }
            catch (Exception error)
            {
                done.SetException(error);
            }
        });
        return done.Task;
    }

    private static void RunOnPool(Action work)
    {
        if (Interlocked.Increment(ref _onPool) <= MaxOnPool)
        {
            work();
        }
        else
        {
            BackgroundThreads.Add(work);
        }

        Interlocked.Decrement(ref _onPool);
    }
}

/// <summary>Threads for work that may block. One is added whenever work waits and no thread takes any, so blocked work holds up no other.</summary>
internal static class BackgroundThreads
{
    private const int MaxThreads = 512;

    /// <summary>How long a new thread checks that the others are stuck before it takes work. A burst of short work thus needs few threads.</summary>
    private static readonly TimeSpan StuckAfter = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(20);

    /// <summary>Also the monitor for the fields below.</summary>
    private static readonly Queue<Action> Waiting = new();
    private static int _threads;
    private static int _idle;
    private static long _taken;
    private static bool _isStarting;

    /// <param name="work">Must not throw.</param>
    public static void Add(Action work)
    {
        lock (Waiting)
        {
            Waiting.Enqueue(work);
            Monitor.Pulse(Waiting);
            StartThreadIfNeeded();
        }
    }

    private static void StartThreadIfNeeded()
    {
        if (Waiting.Count > _idle && !_isStarting && _threads < MaxThreads)
        {
            _isStarting = true;
            _threads++;
            new Thread(Serve) { IsBackground = true, Name = "Raft background work" }.UnsafeStart();
        }
    }

    private static void Serve()
    {
        WaitUntilNeeded();
        while (TryRunNext())
        {
            // Each piece of work has had its own frame.
        }
    }

    /// <summary>A method of its own, so that an idle thread does not keep its last work in memory, with all that it refers to.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static bool TryRunNext()
    {
        Action? work = Take();
        work?.Invoke();
        return work is not null;
    }

    private static void WaitUntilNeeded()
    {
        for (long seen = -1; ; Thread.Sleep(StuckAfter))
        {
            lock (Waiting)
            {
                if (_threads <= Environment.ProcessorCount || Waiting.Count == 0 || _taken == seen)
                {
                    _isStarting = false;
                    return;
                }

                seen = _taken;
            }
        }
    }

    /// <returns>Null if the thread has been idle long enough to end.</returns>
    private static Action? Take()
    {
        lock (Waiting)
        {
            while (Waiting.Count == 0)
            {
                _idle++;
                bool isWoken = Monitor.Wait(Waiting, IdleTimeout);
                _idle--;
                if (!isWoken && Waiting.Count == 0)
                {
                    _threads--;
                    return null;
                }
            }

            _taken++;
            Action work = Waiting.Dequeue();
            StartThreadIfNeeded();
            return work;
        }
    }
}
