namespace RaftOrleans.SideBySide;

/// <summary>What a worker process is.</summary>
internal enum Role { RaftStorage, TypedGroup, PostgreSql, Redis, EtcdClient, FloorLeader, FloorFollower, Locks }

internal enum Call
{
    /// <summary>A grain call that ends in <c>WriteStateAsync</c>.</summary>
    WriteState,

    /// <summary>Stores the state of a grain without activating the grain.</summary>
    StoreState,

    /// <summary>Sets a key: <c>SendAsync</c>, or <c>Put</c> in etcd.</summary>
    Put,

    /// <summary>Reads a key linearizably: <c>AskAsync</c>, or <c>Range</c> in etcd.</summary>
    Get,

    /// <summary>Adds <see cref="Fill.Rows"/> rows to the typed state.</summary>
    Fill,

    /// <summary>As <see cref="WriteState"/>, but to a random one of the grains of all places.</summary>
    WriteShared,

    /// <summary>The first call of a grain, which reads its state.</summary>
    Activate,

    /// <summary><c>ReadStateAsync</c> of a state that exists, without a grain call.</summary>
    ReadState,

    /// <summary>Confirms one event of a journaled grain.</summary>
    Append,

    /// <summary>Changes <see cref="Job.Grains"/> grains in one transaction.</summary>
    Transact,

    /// <summary>Updates the reminder of a grain.</summary>
    Remind,

    /// <summary>Takes a free lock and releases it.</summary>
    Lock,
}

internal enum Question
{
    /// <summary>Runs callers that each wait for one call before they make the next. The answer is a <see cref="Tally"/>.</summary>
    Run,

    /// <summary>Starts calls at a fixed rate, whatever became of the earlier ones. The answer is a list of <see cref="PacedCall"/>.</summary>
    Pace,

    CompiledMethods,

    /// <summary>The bytes of the heap after a full collection.</summary>
    LiveHeap,

    /// <summary>The answer is a list of <see cref="GroupState"/>.</summary>
    Groups,

    AllocatedBytes,
}

internal sealed record Order(Question Question, Job? Job);

internal static class Orders
{
    public static Task<T> AskAsync<T>(this Worker worker, Question question, Job? job = null) =>
        worker.SendAsync<T>(new Order(question, job), TimeSpan.FromSeconds(job?.Seconds ?? 0));
}

/// <param name="Call">The call to make.</param>
/// <param name="Bytes">The length of a value.</param>
/// <param name="Keys">The number of keys. No two callers share a key.</param>
internal sealed record Job(Call Call, int Bytes, int Keys)
{
    public long FirstKey { get; init; }

    public int Callers { get; init; } = 1;

    /// <summary>The grains of one transaction.</summary>
    public int Grains { get; init; }

    /// <summary>Without a length, the job uses each key once.</summary>
    public double? Seconds { get; init; }

    public double CallsPerSecond { get; init; }

    /// <summary>The number of the place. A worker that is only a client calls this server.</summary>
    public int Member { get; init; }

    /// <summary>How many states <see cref="Loads.StoreAsync"/> has stored for <see cref="Call.Activate"/>.</summary>
    public int Stored { get; init; }
}

/// <param name="Seconds">The time until the last call ended.</param>
/// <param name="Latencies">The milliseconds of each successful call, as the bytes of floats, which are cheap to send.</param>
/// <param name="Failed">The number of calls that threw an exception.</param>
/// <param name="Failure">The first of these exceptions.</param>
internal sealed record Tally(double Seconds, byte[] Latencies, long Failed, string? Failure);

/// <summary>The times of a call, in milliseconds of <see cref="Now"/>. A call begins late if its own process stalls.</summary>
internal sealed record PacedCall(double Due, double Began, double Ended, string? Failure)
{
    public static double Now => Machine.Seconds * 1000;
}

/// <param name="Leader">The number of the process that leads, from 0.</param>
/// <param name="Term">The highest term of a node.</param>
/// <param name="Snapshots">The index of each node's latest snapshot.</param>
internal sealed record GroupState(int? Leader, long Term, long[] Snapshots);
