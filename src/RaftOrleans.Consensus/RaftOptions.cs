using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;

namespace RaftOrleans.Consensus;

/// <summary>The options of a node. Every limit has a unit, a default and a range; <see cref="Validate"/> checks them all.</summary>
public sealed record RaftOptions
{
    private static RaftOptions? _lastValid;

    /// <summary>The default options.</summary>
    public static RaftOptions Default { get; } = new();

    /// <summary>Shortest time without a leader before a node starts an election; 1 ms to 1 h, default 150 ms.</summary>
    public TimeSpan ElectionTimeoutMin { get; init; } = TimeSpan.FromMilliseconds(150);

    /// <summary>Longest such time, at most 1 h, default 300 ms. Each timeout is drawn from the range (paper, section 5.2).</summary>
    public TimeSpan ElectionTimeoutMax { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>Time between a leader's heartbeats; at least 0.1 ms, less than <see cref="ElectionTimeoutMin"/>, default 50 ms.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>Whether a node asks if it can win before it raises its term (dissertation, section 9.6). Default true.</summary>
    public bool PreVote { get; init; } = true;

    /// <summary>
    /// Whether a leader steps down after <see cref="ElectionTimeoutMax"/> without a quorum (dissertation, section 6.2). Default true.
    /// </summary>
    public bool CheckQuorum { get; init; } = true;

    /// <summary>
    /// Whether a node that heard from a leader within <see cref="ElectionTimeoutMin"/> ignores candidates (paper, section 6, last
    /// paragraph; dissertation, section 4.2.3). Default true.
    /// </summary>
    public bool LeaderStickiness { get; init; } = true;

    /// <summary>
    /// Whether a follower helps to confirm the leader's term for its reads, which then take one round trip instead of two. Default true.
    /// </summary>
    public bool FollowerReads { get; init; } = true;

    /// <summary>Maximum number of entries in one message; 1 to 100,000, default 1,024.</summary>
    public int MaxEntriesPerMessage { get; init; } = 1024;

    /// <summary>Maximum bytes of commands in one message; 1 byte to 64 MiB, default 1 MiB. One entry always fits.</summary>
    public int MaxBytesPerMessage { get; init; } = 1 << 20;

    /// <summary>Maximum number of unacknowledged messages with entries for one follower; 1 to 65,536, default 256.</summary>
    public int MaxInflightMessages { get; init; } = 256;

    /// <summary>Maximum unacknowledged bytes of commands for one follower; 1 byte to 1 GiB, default 64 MiB. One message always fits.</summary>
    public long MaxInflightBytes { get; init; } = 64 << 20;

    /// <summary>Largest command; 1 byte to 16 MiB, default 1 MiB. The host rejects a larger one.</summary>
    public int MaxCommandBytes { get; init; } = 1 << 20;

    /// <summary>Maximum uncommitted bytes; then the answer is <see cref="ProposalOutcome.Busy"/>. 1 byte to 1 GiB, default 64 MiB.</summary>
    public long MaxUncommittedBytes { get; init; } = 64 << 20;

    /// <summary>Applied entries after which the next snapshot is taken (paper, section 7); 0 for never, default 10,000.</summary>
    public long SnapshotEntries { get; init; } = 10_000;

    /// <summary>Applied bytes of commands after which the next snapshot is taken; 0 for never, default 64 MiB.</summary>
    public long SnapshotBytes { get; init; } = 64 << 20;

    /// <summary>Entries before a snapshot that stay in the log for followers that are slightly behind; 0 or more, default 1,000.</summary>
    public long SnapshotTrailing { get; init; } = 1_000;

    /// <summary>Maximum bytes of commands in these entries, so that they do not exceed the state by much; 0 or more, default 16 MiB.</summary>
    public long SnapshotTrailingBytes { get; init; } = 16 << 20;

    /// <summary>Bytes of a snapshot in one message; 1 byte to 64 MiB, default 256 KiB.</summary>
    public int SnapshotChunkBytes { get; init; } = 256 << 10;

    /// <summary>Maximum bytes of a snapshot sent to one follower per second; 1 or more, 0 for no limit, default 0.</summary>
    public long SnapshotBytesPerSecond { get; init; }

    /// <summary>
    /// Whether leaders may answer reads from leases (dissertation, section 6.4.1). Voters must then keep the promises they made before a
    /// restart, which they do not remember: a restarted node ignores candidates for <see cref="LeasePromise"/> after its start. Without
    /// <see cref="LeaderStickiness"/> there are no leases. Default true.
    /// </summary>
    public bool Leases { get; init; } = true;

    /// <summary>
    /// How long a voter that has heard from a leader ignores candidates at least, and so how long a lease lasts before it is divided by
    /// <see cref="LeaseDriftBound"/>; at most 1 h, zero for <see cref="ElectionTimeoutMin"/>. All nodes must agree on it, so it does not
    /// change with other options. Default zero.
    /// </summary>
    public TimeSpan LeasePromise { get; init; }

    /// <summary>The effective value of <see cref="LeasePromise"/>.</summary>
    public TimeSpan Promise => LeasePromise == TimeSpan.Zero ? ElectionTimeoutMin : LeasePromise;

    /// <summary>
    /// How much faster the fastest clock of the group may run than the slowest; 1 to 10, default 1.1. A leader relies on its lease for
    /// <see cref="LeasePromise"/> divided by this (dissertation, section 6.4.1).
    /// </summary>
    public double LeaseDriftBound { get; init; } = 1.1;

    /// <summary>
    /// How long a write may take before the leader steps down and starts no election until its disk responds again; at most 1 h,
    /// zero for never, default 5 s. The leader waits for <see cref="ElectionTimeoutMax"/> in any case.
    /// </summary>
    public TimeSpan DiskStallTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Rounds after which a joining member counts as caught up even if the last one took longer than <see cref="ElectionTimeoutMin"/>; 1 to
    /// 1,000, default 10 (dissertation, section 4.2.1).
    /// </summary>
    public int CatchUpRounds { get; init; } = 10;

    /// <summary>
    /// How long a group has nothing to do before it sleeps and sends no heartbeats; 0 or more. Default zero: in a silo that is
    /// <see cref="ElectionTimeoutMin"/>, and in the simulated world the group stays awake.
    /// </summary>
    public TimeSpan SleepAfter { get; init; }

    /// <summary>
    /// Time between comparisons of the nodes' copies of the state; at most 1 h, zero for never, default 5 s. A group also compares before it
    /// sleeps. Large states are compared less often, so that the cost stays bounded.
    /// </summary>
    public TimeSpan CompareInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Whether the group stops when its copies differ and it cannot replace a minority without interruption. Otherwise it continues and
    /// reports the difference. In an application it is on, and only the setting turns it off.
    /// </summary>
    public bool StopWhenCopiesDiffer { get; init; }

    /// <summary>
    /// Size of a typed state from which on each node keeps a second instance of it, so that calls do not wait for snapshots and digests. The state
    /// then needs twice the memory, and each command is applied twice. 0 for never, default 4 MiB.
    /// </summary>
    public long StandbyBytes { get; init; } = 4 << 20;

    /// <summary>
    /// The name of the group's <see cref="RaftVariant"/>, or null. It is no setting, so that no application gets one by mistake.
    /// </summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? Variant { get; init; }

    /// <summary>The options of running nodes after a change to the given ones: the promise that leases rely on stays as it was.</summary>
    public RaftOptions GoingOnWith(RaftOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return options.LeasePromise == TimeSpan.Zero && options.Promise != Promise ? options with { LeasePromise = Promise } : options;
    }

    /// <summary>Checks whether a running node can change to other options.</summary>
    /// <returns>One line for each option that is out of its range or fixed while a node runs; empty if the node can change.</returns>
    public IReadOnlyList<string> WhyNotChangeTo(RaftOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return [.. options.Validate(), .. FindForbiddenChanges(options).Select(static change => change.ToString())];
    }

    internal List<ForbiddenChange> FindForbiddenChanges(RaftOptions options)
    {
        List<ForbiddenChange> refusals = [];
        const string promises = "leases depend on what voters have promised";
        Refuse(options.LeaderStickiness != LeaderStickiness, nameof(LeaderStickiness), "change", promises);
        Refuse(options.Leases != Leases, nameof(Leases), "change", promises);
        Refuse(options.LeasePromise != TimeSpan.Zero && options.LeasePromise != Promise, nameof(LeasePromise), "change", promises);
        Refuse(options.LeaseDriftBound < LeaseDriftBound, nameof(LeaseDriftBound), "fall", "it would lengthen leases that others rely on");
        Refuse(options.MaxCommandBytes < MaxCommandBytes, nameof(MaxCommandBytes), "fall", "larger commands may be in flight");
        Refuse(options.Variant != Variant, nameof(Variant), "change", "its quorums need not meet those of another");
        return refusals;

        void Refuse(bool isRefused, string name, string what, string reason)
        {
            if (isRefused)
            {
                refusals.Add(new ForbiddenChange(name, what, reason));
            }
        }
    }

    /// <summary>Checks every option.</summary>
    /// <returns>One line for each option that is out of its range, with name, value and allowed values; empty if all are valid.</returns>
    public IReadOnlyList<string> Validate() => (FindInvalid(), KnownVariants.WhyNot(Variant)) switch
    {
        ([_, ..] invalid, _) => [.. invalid.Select(static option => $"{option.Name} {option.Problem}")],
        (_, { } absent) => [absent],
        _ => [],
    };

    internal IReadOnlyList<InvalidOption> FindInvalid()
    {
        // Every start of a node checks its options, and thousands of nodes have the same.
        if (this == _lastValid)
        {
            return [];
        }

        const long kilobyte = 1 << 10;
        const long megabyte = kilobyte << 10;
        List<InvalidOption> errors = [];
        TimeSpan hour = TimeSpan.FromHours(1);
        InMilliseconds shortest = new(ElectionTimeoutMin);
        CheckTime(ElectionTimeoutMin, TimeSpan.FromMilliseconds(1), hour, $"1 ms to 1 h");
        CheckTime(ElectionTimeoutMax, ElectionTimeoutMin, hour, $"{nameof(ElectionTimeoutMin)} ({shortest}) to 1 h");
        CheckTime(
            HeartbeatInterval,
            TimeSpan.FromMicroseconds(100),
            ElectionTimeoutMin - TimeSpan.FromTicks(1),
            $"at least 0.1 ms and less than {nameof(ElectionTimeoutMin)} ({shortest})");
        CheckRange(MaxEntriesPerMessage, CodecLimits.MaxEntriesPerMessage, "");
        CheckRange(MaxBytesPerMessage, 64 * megabyte, " bytes");
        CheckRange(MaxInflightMessages, 64 * kilobyte, "");
        CheckRange(MaxCommandBytes, CodecLimits.MaxCommandBytes, " bytes");
        CheckRange(MaxUncommittedBytes, kilobyte * megabyte, " bytes");
        CheckRange(MaxInflightBytes, kilobyte * megabyte, " bytes");
        CheckRange(SnapshotChunkBytes, CodecLimits.MaxChunkBytes, " bytes");
        CheckRange(CatchUpRounds, 1_000, "");
        Check(SnapshotEntries >= 0, SnapshotEntries, $"0 or more");
        Check(SnapshotBytes >= 0, SnapshotBytes, $"0 bytes or more");
        Check(SnapshotTrailing >= 0, SnapshotTrailing, $"0 or more");
        Check(SnapshotTrailingBytes >= 0, SnapshotTrailingBytes, $"0 bytes or more");
        Check(SnapshotBytesPerSecond >= 0, SnapshotBytesPerSecond, $"0 bytes or more");
        Check(StandbyBytes >= 0, StandbyBytes, $"0 bytes or more");
        CheckTime(LeasePromise, TimeSpan.Zero, hour, $"0 to 1 h");
        CheckTime(SleepAfter, TimeSpan.Zero, TimeSpan.MaxValue, $"0 or more");
        CheckTime(CompareInterval, TimeSpan.Zero, hour, $"0 to 1 h");
        Check(LeaseDriftBound is >= 1 and <= 10, LeaseDriftBound, $"1 to 10");
        Check(DiskStallTimeout >= TimeSpan.Zero && DiskStallTimeout <= hour, DiskStallTimeout, $"0 to 1 h");
        _lastValid = errors.Count == 0 ? this : _lastValid;
        return errors;

        void CheckTime(
            TimeSpan time, TimeSpan min, TimeSpan max, FormattableString allowed, [CallerArgumentExpression(nameof(time))] string name = "") =>
            Check(time >= min && time <= max, new InMilliseconds(time), allowed, name);

        void CheckRange(long value, long most, string unit, [CallerArgumentExpression(nameof(value))] string name = "") =>
            Check(value >= 1 && value <= most, value, $"1 to {most}{unit}", name);

        void Check(bool holds, object value, FormattableString allowed, [CallerArgumentExpression(nameof(value))] string name = "")
        {
            if (!holds)
            {
                errors.Add(new InvalidOption(name, value, FormattableString.Invariant(allowed)));
            }
        }
    }

    private readonly record struct InMilliseconds(TimeSpan Time)
    {
        public override string ToString() => FormattableString.Invariant($"{Time.TotalMilliseconds} ms");
    }
}

/// <summary>An option outside of its range.</summary>
internal sealed record InvalidOption(string Name, object Value, string Allowed)
{
    /// <summary>The words that follow the name.</summary>
    public string Problem => FormattableString.Invariant($"is {Value}; it must be {Allowed}");
}

/// <summary>A change of an option that running nodes reject.</summary>
internal sealed record ForbiddenChange(string Name, string Verb, string Cause)
{
    public override string ToString() => $"{Name} cannot {Verb} while the node runs, because {Cause}";
}
