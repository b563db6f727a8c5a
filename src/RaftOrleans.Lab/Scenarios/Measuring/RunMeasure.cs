using System.Globalization;

namespace RaftOrleans.Lab;

/// <summary>One of the <see cref="RunMeasures"/>. Console, reports and CSV all get their numbers from here.</summary>
/// <param name="Name">Its name in CSV and JSON.</param>
/// <param name="Noun">Its name for readers.</param>
/// <param name="Unit">Follows a value; empty for counts and shares.</param>
internal sealed record RunMeasure(string Name, string Noun, string Unit, string Title, Func<RunMeasures, double?> Of)
{
    public static RunMeasure Election { get; } =
        new("election_ms", "time without a leader", "ms", "Time from the loss of a leader to the next", static run => run.ElectionMs);

    public static RunMeasure Outage { get; } =
        new("outage_ms", "outage", "ms", "Longest time in which the group could not commit", static run => run.OutageMs);

    public static RunMeasure Availability { get; } =
        new("availability", "availability", "", "Share of requests answered within the deadline", static run => run.Availability)
        {
            IsShare = true,
        };

    public static RunMeasure WriteP50 { get; } =
        new("write_p50_ms", "write latency", "ms", "Median latency of writes", static run => Latency(run.WriteP50Ms, run.HasFailedWrites));

    public static RunMeasure Throughput { get; } =
        new("ops_per_s", "throughput", "requests/s", "Answered requests a second", static run => run.OpsPerS);

    public static RunMeasure ReadP50 { get; } =
        new("read_p50_ms", "read latency", "ms", "Median latency of reads", static run => Latency(run.ReadP50Ms, run.HasFailedReads));

    public static RunMeasure Elections { get; } = new("elections", "number of elections", "", "Elections won", static run => run.Elections);

    /// <summary>In the order of the columns, to which new ones are only appended.</summary>
    public static IReadOnlyList<RunMeasure> All { get; } =
    [
        Election,
        Outage,
        Availability,
        WriteP50,
        new(
            "write_p99_ms", "p99 write latency", "ms", "99th percentile of the latency of writes",
            static run => Latency(run.WriteP99Ms, run.HasFailedWrites)),
        Elections,
        new("messages", "number of messages", "", "Messages between nodes", static run => run.Messages),
        Throughput,
        new("failed", "unanswered share", "", "Share of requests that were unanswered or refused", static run => run.Failed)
        {
            IsShare = true,
        },
        ReadP50,
        new(
            "read_p99_ms", "p99 read latency", "ms", "99th percentile of the latency of reads",
            static run => Latency(run.ReadP99Ms, run.HasFailedReads)),
    ];

    /// <summary>Its name in a table or on an axis.</summary>
    public string Label => Unit.Length == 0 ? Noun : $"{Noun} ({Unit})";

    public bool IsShare { get; private init; }

    public string Format(double value) => value switch
    {
        double.PositiveInfinity => this == Election ? "no end" : "unanswered",
        < 100 when double.IsInteger(value) => value.ToString("0", CultureInfo.InvariantCulture),
        _ when IsShare => Share(value),
        _ => FigureText.Number(value),
    };

    public string WithUnit(double value) => Unit.Length == 0 || double.IsInfinity(value) ? Format(value) : $"{Format(value)} {Unit}";

    /// <summary>Keeps two digits of the distance to 0 or 1, because the nines are the result.</summary>
    private static string Share(double value)
    {
        int digits = Math.Clamp(1 - (int)Math.Floor(Math.Log10(Math.Min(value, 1 - value))), 3, 15);
        return value.ToString($"0.{new string('#', digits)}", CultureInfo.InvariantCulture);
    }

    private static double? Latency(double? ms, bool hasFailed) => ms ?? (hasFailed ? double.PositiveInfinity : null);
}
