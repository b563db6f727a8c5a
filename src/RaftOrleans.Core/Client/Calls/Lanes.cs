namespace RaftOrleans.Core;

/// <summary>The four lanes of a client. Its lock guards them.</summary>
internal sealed class Lanes
{
    private readonly ClientOptions _options;

    public Lanes(ClientOptions options)
    {
        _options = options;
        Commands = new Lane(options.Duties.LimitsCalls() ? options.MaxBatchesInFlight : int.MaxValue, options.MaxCommandsPerBatch);
        All = [Requests, Commands, Reads, StaleReads];
    }

    public Lane Commands { get; }

    public Lane Reads { get; } = new(maxAttempts: 1_024, maxCallsPerAttempt: 1) { IsForReads = true };

    public Lane StaleReads { get; } = new(maxAttempts: 1_024, maxCallsPerAttempt: 1) { IsForReads = true };

    public Lane Requests { get; } = new(maxAttempts: 256, maxCallsPerAttempt: 1);

    public Lane[] All { get; }

    public Lane For(PendingCall call) => call switch
    {
        { Query.Consistency: ReadConsistency.Stale } => StaleReads,
        { Query: not null } => Reads,
        { Request: not null } => Requests,
        _ => Commands,
    };

    public bool MaySend(Lane lane, int enough) => lane.Queued >= enough && lane.RestsUntil is null && RoomIn(lane) > 0;

    public long RoomIn(Lane lane) => _options.Duties.LimitsCalls() ? lane.Room : long.MaxValue;
}
