namespace RaftOrleans.Core;

/// <summary>The clock, threads and random numbers of a client's process. The simulator replaces all three.</summary>
internal abstract class ClientRuntime(TimeProvider time)
{
    public TimeProvider Time => time;

    /// <summary>Whether the calling thread may call a transport. A grain may not: it cannot receive answers while it is activated.</summary>
    public abstract bool IsThreadFree { get; }

    /// <summary>The runtime of a real process.</summary>
    public static ClientRuntime Of(TimeProvider time) => new ThreadPoolRuntime(time);

    /// <summary>Runs work later.</summary>
    /// <param name="isUrgent">False to run it behind the work that is already waiting.</param>
    public abstract void Post(IThreadPoolWorkItem work, bool isUrgent);

    /// <summary>A random number from 1 to <paramref name="max"/>.</summary>
    public abstract long NextRandom(long max);

    private sealed class ThreadPoolRuntime(TimeProvider time) : ClientRuntime(time)
    {
        public override bool IsThreadFree => SynchronizationContext.Current is null && TaskScheduler.Current == TaskScheduler.Default;

        public override void Post(IThreadPoolWorkItem work, bool isUrgent) => ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal: isUrgent);

        public override long NextRandom(long max) => 1 + Random.Shared.NextInt64(max);
    }
}
