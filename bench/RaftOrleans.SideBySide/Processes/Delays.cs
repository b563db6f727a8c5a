using System.Globalization;

namespace RaftOrleans.SideBySide;

/// <summary>The milliseconds that <c>bench/zones/run.sh</c> adds to each round trip and to each sync.</summary>
internal sealed record Delays(double RoundTrip, double Sync)
{
    public static readonly Delays Loopback = new(0, 0);
    public static readonly Delays Zones = new(1, 1);
    public static readonly Delays Current = new(Read("BENCH_ROUND_TRIP_MS"), Read("BENCH_SYNC_MS"));

    public override string ToString() =>
        this == Loopback ? "No delays are injected." : $"Injected delays: {RoundTrip} ms for a round trip, {Sync} ms for a sync.";

    private static double Read(string name) => double.Parse(Environment.GetEnvironmentVariable(name) ?? "0", CultureInfo.InvariantCulture);
}
