namespace RaftOrleans.Lab;

/// <summary>The operations of a run as users see them.</summary>
internal static class RunHistory
{
    /// <summary>Counts their times from the start of the run. The clock of a host counts from 1970.</summary>
    public static OperationHistory Since(TimeSpan start, IEnumerable<Operation> operations) =>
        new([.. operations.Select(one => one with { Call = one.Call - start.Ticks, Return = one.Return - start.Ticks })]);
}
