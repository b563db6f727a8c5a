using System.Text.Json.Serialization;

namespace RaftOrleans.Lab;

/// <summary>The faults of one direction of a link.</summary>
/// <param name="Drop">Share of messages that are lost; 0 to 1.</param>
/// <param name="Duplicate">Share of messages that come twice; 0 to 1.</param>
/// <param name="Reorder">Share of messages that take a further random delay, so that later ones overtake them; 0 to 1.</param>
/// <param name="Delay">Added to every message; 0 to 1 h.</param>
/// <param name="Jitter">Random time that is added too: this at most, or this / 2 on average if the distribution has no end; 0 to 1 h.</param>
/// <param name="Distribution">How the random time is spread.</param>
public sealed record LinkFaults(
    double Drop = 0,
    double Duplicate = 0,
    double Reorder = 0,
    TimeSpan Delay = default,
    TimeSpan Jitter = default,
    LatencyDistribution Distribution = LatencyDistribution.Uniform)
{
    /// <summary>A link that does nothing to its messages.</summary>
    public static LinkFaults None { get; } = new();

    /// <summary>The messages that these faults affect; null for all.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MessageTypes? Messages { get; init => field = value == MessageTypes.All ? null : value; }

    /// <summary>Longest delay of a reordered message.</summary>
    internal TimeSpan ReorderBy { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>Whether the link does nothing to its messages, however it would spread a random time.</summary>
    internal bool IsNone => Drop == 0 && Duplicate == 0 && Reorder == 0 && Delay == TimeSpan.Zero && Jitter == TimeSpan.Zero;

    /// <summary>Checks every part.</summary>
    /// <returns>One line for each part that is not allowed.</returns>
    public IReadOnlyList<string> Validate()
    {
        List<string> errors = [];
        errors.RequireShare(Drop);
        errors.RequireShare(Duplicate);
        errors.RequireShare(Reorder);
        errors.RequireTime(Delay);
        errors.RequireTime(Jitter);
        errors.RequireDefined(Distribution);
        errors.AddRange(Messages?.Validate() ?? []);
        if (errors.Count == 0 && Distribution != LatencyDistribution.Uniform && Jitter == TimeSpan.Zero)
        {
            errors.Add($"{nameof(Distribution)} is {Distribution}, and there is no {nameof(Jitter)} to apply it to");
        }

        return errors;
    }

    /// <summary>The faults in words, such as <c>drop 0.1, jitter 20ms exponential</c>, or <c>no faults</c>.</summary>
    public string Describe()
    {
        return FaultText.Join(
            Share("drop", Drop),
            Share("duplicate", Duplicate),
            Share("reorder", Reorder),
            Delay > TimeSpan.Zero ? $"delay {ScenarioDuration.Format(Delay)}" : null,
            Jitter > TimeSpan.Zero ? $"jitter {ScenarioDuration.Format(Jitter)}{Spread()}" : null) + (IsNone ? "" : Messages?.Suffix());

        static string? Share(string what, double share) => share > 0 ? FormattableString.Invariant($"{what} {share}") : null;

        string Spread() => Distribution switch
        {
            LatencyDistribution.Exponential => " exponential",
            LatencyDistribution.HeavyTail => " heavy-tailed",
            _ => "",
        };
    }

    /// <summary>Draws the delay of one message, with its jitter.</summary>
    internal TimeSpan DrawDelay(DeterministicRandom random) =>
        Jitter > TimeSpan.Zero ? Delay + Distribution.Draw(random, TimeSpan.Zero, Jitter) : Delay;

    /// <summary>Draws when a message arrives. Messages keep their order, as on a TCP connection, unless they are reordered.</summary>
    /// <param name="random">The link's random numbers.</param>
    /// <param name="arrival">When it would arrive without faults.</param>
    /// <param name="last">When the last message arrives that is not reordered.</param>
    internal TimeSpan Arrival(DeterministicRandom random, TimeSpan arrival, ref TimeSpan last)
    {
        arrival += DrawDelay(random);
        return random.Chance(Reorder)
            ? arrival + random.NextTime(TimeSpan.Zero, ReorderBy)
            : last = arrival < last ? last : arrival;
    }
}

/// <summary>The faults of a node's disk.</summary>
/// <param name="Stall">How long from now no write ends; 0 to 1 h, or <see cref="UntilMended"/>. Only what must be durable waits for it.</param>
/// <param name="Latency">Added to the time of every write; 0 to 1 h. Writes that come meanwhile wait, and are then written together.</param>
/// <param name="Fail">Every write fails. The process then does not know what its disk holds, so it ends and promises nothing more.</param>
/// <param name="Full">Every write of an entry or a snapshot fails, with the same consequence; term and vote can still be written.</param>
/// <param name="Lie">The disk acknowledges writes without syncing them, so a crash loses them. Beyond Raft's model.</param>
/// <param name="Corrupt">One record is corrupt when the node starts. Its checksum does not match, so the node does not start.</param>
/// <param name="Unsynced">How much a crash leaves of unsynced writes. Only the simulated world supports it.</param>
public sealed record DiskFaults(
    TimeSpan Stall = default,
    TimeSpan Latency = default,
    bool Fail = false,
    bool Full = false,
    bool Lie = false,
    bool Corrupt = false,
    UnsyncedLoss Unsynced = UnsyncedLoss.Drawn)
{
    /// <summary>A stall that lasts until the disk is set anew.</summary>
    public static TimeSpan UntilMended => TimeSpan.MaxValue;

    /// <summary>A disk that works as usual.</summary>
    public static DiskFaults None { get; } = new();

    /// <summary>Checks every part.</summary>
    /// <returns>One line for each part that is not allowed.</returns>
    public IReadOnlyList<string> Validate()
    {
        List<string> errors = [];
        if (Stall != UntilMended)
        {
            errors.RequireTime(Stall);
        }

        errors.RequireTime(Latency);
        errors.RequireDefined(Unsynced);
        return errors;
    }

    /// <summary>The faults in words, such as <c>stalls for 500ms, adds 20ms to every write</c>, or <c>no faults</c>.</summary>
    public string Describe() => FaultText.Join(
        Stall == UntilMended ? "stalls" : Stall > TimeSpan.Zero ? $"stalls for {ScenarioDuration.Format(Stall)}" : null,
        Latency > TimeSpan.Zero ? $"adds {ScenarioDuration.Format(Latency)} to every write" : null,
        Fail ? "fails every write" : null,
        Full ? "is full" : null,
        Lie ? "acknowledges what it has not synced (beyond Raft's model)" : null,
        Corrupt ? "has a corrupt record" : null,
        Unsynced switch
        {
            UnsyncedLoss.Drawn => null,
            UnsyncedLoss.Everything => "loses all unsynced data in a crash",
            UnsyncedLoss.Nothing => "loses nothing in a crash",
            _ => "tears unsynced data in a crash",
        });
}

/// <summary>The faults of a node's clock. It may be ahead and run fast or slow, but it never goes back.</summary>
/// <param name="Offset">In a command: how far to set the clock forward now, 0 to 24 h. In a status: how far it was set forward in all.</param>
/// <param name="Drift">How much too fast the clock runs, as a share: 0.1 for 10 % fast, -0.1 for 10 % slow; -0.9 to 9.</param>
public sealed record ClockFaults(TimeSpan Offset = default, double Drift = 0)
{
    /// <summary>The least drift.</summary>
    public const double MinDrift = -0.9;

    /// <summary>The most drift.</summary>
    public const double MaxDrift = 9;

    /// <summary>A clock that was never set and runs right.</summary>
    public static ClockFaults None { get; } = new();

    /// <summary>The drift in whole millionths, as clocks count it.</summary>
    public int DriftMillionths => (int)Math.Round(Drift * 1_000_000);

    private string? Pace => DriftMillionths == 0
        ? null
        : FormattableString.Invariant($"runs {Math.Abs(Drift) * 100:0.####} % {(Drift > 0 ? "fast" : "slow")}");

    /// <summary>Checks every part.</summary>
    /// <returns>One line for each part that is not allowed.</returns>
    public IReadOnlyList<string> Validate()
    {
        List<string> errors = [];
        errors.Require(Offset >= TimeSpan.Zero && Offset <= TimeSpan.FromHours(24), Offset, "0 to 24 h: a node's time does not go back");
        errors.Require(Drift is >= MinDrift and <= MaxDrift, Drift, FormattableString.Invariant($"{MinDrift} to {MaxDrift}"));
        return errors;
    }

    /// <summary>The command in words, such as <c>set forward by 1s, runs 10 % fast</c>.</summary>
    public string DescribeChange() =>
        (Offset > TimeSpan.Zero ? $"set forward by {ScenarioDuration.Format(Offset)}, " : "") + (Pace ?? "has no drift");

    /// <summary>The faults in words, such as <c>1s ahead, runs 10 % fast</c>, or <c>no faults</c>.</summary>
    public string Describe() => FaultText.Join(Offset > TimeSpan.Zero ? $"{ScenarioDuration.Format(Offset)} ahead" : null, Pace);
}

/// <summary>Joins the faults that are there.</summary>
file static class FaultText
{
    public static string Join(params IEnumerable<string?> faults)
    {
        string words = string.Join(", ", faults.Where(fault => fault is not null));
        return words.Length == 0 ? "no faults" : words;
    }
}
