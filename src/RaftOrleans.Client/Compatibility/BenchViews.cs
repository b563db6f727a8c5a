using System.Text.Json.Serialization;

namespace RaftOrleans.Client;

/// <summary>What to measure.</summary>
[Obsolete(Replaced.Model)]
public sealed record BenchRequest(IReadOnlyList<int> Callers, double Seconds, int PayloadBytes);

/// <summary>The answer of <c>POST /api/groups/{group}/bench</c>.</summary>
[Obsolete(Replaced.Model)]
public sealed record BenchView
{
    public string World { get; init; } = "";

    public IReadOnlyList<BenchRow> Rows { get; init; } = [];
}

/// <summary>What one number of concurrent callers reached.</summary>
[Obsolete(Replaced.Model)]
public sealed record BenchRow
{
    public int Callers { get; init; }

    public long Writes { get; init; }

    public double WritesPerSecond { get; init; }

    [JsonPropertyName("p50_us")]
    public double? P50Us { get; init; }

    [JsonPropertyName("p90_us")]
    public double? P90Us { get; init; }

    [JsonPropertyName("p99_us")]
    public double? P99Us { get; init; }

    public double? MaxUs { get; init; }

    public double? GrainCallsPerSecond { get; init; }

    public double? Ratio { get; init; }

    [JsonPropertyName("disk_sync_p50_us")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? DiskSyncP50Us { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Failed { get; init; }
}
