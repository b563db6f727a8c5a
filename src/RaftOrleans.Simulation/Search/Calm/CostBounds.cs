namespace RaftOrleans.Simulation;

/// <summary>What a task of a calm group may cost.</summary>
/// <param name="Time">Until it is done.</param>
/// <param name="Terms">Like the messages and bytes, they count for twice that time, so that late work counts too.</param>
/// <param name="Messages">Null for no bound.</param>
/// <param name="Bytes">Null for no bound.</param>
internal sealed record CostBound(TimeSpan Time, long Terms, long? Messages, long? Bytes);

/// <summary>Works out the bounds from the options, the logs, and the slowest message and write of a world without faults.</summary>
/// <param name="peers">How many members the leader has besides itself.</param>
internal sealed class CostBounds(RaftOptions options, TimeSpan latency, TimeSpan sync, int peers)
{
    /// <summary>A refusal that names the end of the log, and the append that matches there.</summary>
    private const int Probes = 2;

    /// <summary>An append, the write that the disk is busy with, that of the append and of a snapshot, and the reply.</summary>
    private TimeSpan Round => (2 * latency) + (3 * sync);

    /// <summary>A clock may be slow or fast by the bound of its drift.</summary>
    private TimeSpan LongestBeat => options.HeartbeatInterval * options.LeaseDriftBound;

    /// <summary>Only heartbeats are sent, for as long as a follower would wait for one.</summary>
    public CostBound Rest() => Bound(options.ElectionTimeoutMax, terms: 0, exchanges: 0, bytes: 0);

    /// <summary>One round trip to each member, and no disk.</summary>
    public CostBound Read() => Bound(2 * latency, terms: 0, exchanges: peers, bytes: 0);

    /// <summary>
    /// The follower asks every voter, and the leader confirms its term and sends its commit index. The write before it may still be on its
    /// way.
    /// </summary>
    public CostBound FollowerRead() => Bound(4 * latency, terms: 0, exchanges: (3 * peers) + 1, bytes: null);

    /// <summary>Each entry travels to each member once, as many at a time as flow control allows.</summary>
    public CostBound Writes(int count, int bytes) =>
        Bound(Ceiling(count, Window(bytes, entriesPerMessage: 1)) * Round, terms: 0, count * peers, (long)count * bytes * peers);

    /// <summary>The request, one election and the new leader's first entry. Its probes of an absent follower have any size.</summary>
    public CostBound Transfer() => Bound(3 * Round, terms: 1, exchanges: 1 + (3 * peers), bytes: null);

    /// <summary>
    /// All voters have the same log, so an election fails only if two stand in one term. One more may come too early for voters that
    /// still keep to the old leader. Each takes a timeout, a PreVote and a vote, and then the winner commits an entry.
    /// </summary>
    /// <param name="contested">The terms with several candidates.</param>
    public CostBound Failover(int contested)
    {
        int elections = 1 + contested + (options.LeaderStickiness ? 1 : 0);
        TimeSpan each = (options.ElectionTimeoutMax * options.LeaseDriftBound) + (2 * Round);
        return new CostBound((elections * each) + (2 * Round), elections, Messages: null, Bytes: null);
    }

    /// <summary>
    /// A follower comes back, is found by a heartbeat, gets what it lacks, and learns from the next one that this is committed.
    /// </summary>
    /// <param name="entries">How many it lacks after the snapshot.</param>
    /// <param name="bytes">The size of each.</param>
    /// <param name="snapshot">The bytes of the snapshot that it needs; 0 for none.</param>
    public CostBound Repair(int entries, int bytes, long snapshot)
    {
        long perMessage =
            Math.Clamp(Math.Min(options.MaxBytesPerMessage, options.MaxInflightBytes) / bytes, 1, options.MaxEntriesPerMessage);
        long pieces = Ceiling(snapshot, options.SnapshotChunkBytes);
        TimeSpan throttled = options.SnapshotBytesPerSecond == 0
            ? TimeSpan.Zero
            : TimeSpan.FromSeconds(options.LeaseDriftBound * snapshot / options.SnapshotBytesPerSecond);
        TimeSpan time = (2 * LongestBeat) + ((Probes + 1 + Ceiling(entries, Window(bytes, perMessage))) * Round)
            + (pieces * 2 * latency) + throttled;

        // Each heartbeat repeats a probe or a piece that has had no answer yet. If it comes within a round trip, the answer to an earlier
        // copy arrives next. That looks like a follower that has started again, so the piece is sent once more.
        long copies = Beats(2 * latency) > 1 ? 2 : 1;
        long repeated = ((Probes + 1) * Beats(Round) * Math.Min(entries, options.MaxEntriesPerMessage) * bytes)
            + (copies * Beats(time) * Math.Min(snapshot, options.SnapshotChunkBytes));
        return Bound(time, terms: 0, Probes + pieces + Ceiling(entries, perMessage) + Beats(time), snapshot + (entries * bytes) + repeated);
    }

    /// <summary>How many entries may be unacknowledged.</summary>
    public long Window(int bytes, long entriesPerMessage) =>
        Math.Clamp(options.MaxInflightBytes / bytes, 1, options.MaxInflightMessages * entriesPerMessage);

    private static long Ceiling(long amount, long unit) => (amount + unit - 1) / unit;

    private long Beats(TimeSpan time) => 1 + (long)(time * options.LeaseDriftBound / options.HeartbeatInterval);

    /// <param name="exchanges">The requests besides heartbeats. Each has a reply, as has a heartbeat that was under way before.</param>
    private CostBound Bound(TimeSpan time, long terms, long exchanges, long? bytes) =>
        new(time, terms, (2 * (exchanges + (peers * Beats(2 * time)))) + (peers * Beats(latency)), bytes);
}
