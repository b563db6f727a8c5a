namespace RaftOrleans.Lab.Dashboard;

/// <summary>The results of a <see cref="GroupActivity"/> at a moment, shared by all browsers.</summary>
public sealed record ActivityReport
{
    /// <summary>0 before the first look.</summary>
    public long Number { get; init; }

    public TimeSpan Time { get; init; }

    /// <summary>All properties that can be judged.</summary>
    internal IReadOnlyList<PropertyCheck> Checks { get; init; } = [];

    /// <summary>Whether a judge sees all nodes after every step.</summary>
    public bool IsExact { get; init; }

    internal ClientHistory Clients { get; init; } = ClientHistory.Empty;

    /// <summary>The last two minutes, oldest first.</summary>
    public IReadOnlyList<LatencyPoint> Latencies { get; init; } = [];

    /// <summary>Null until a panel asks for them.</summary>
    public StateTable? States { get; init; }

    /// <inheritdoc cref="GroupStatus.Life"/>
    internal long Life { get; init; }

    internal PropertyCheck? FirstViolation => Checks.Where(check => check.Violation is not null).MinBy(check => check.Violation!.Time);
}

/// <summary>Latency of the dashboard's clients between two looks, in milliseconds; null if none was answered.</summary>
public sealed record LatencyPoint(TimeSpan Time, double? Median, double? P95, double? P99);

internal sealed record AnswerLine(int Number, string Asked, OperationOutcome Outcome, string Answer);
