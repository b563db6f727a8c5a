namespace RaftOrleans.Lab;

/// <summary>The operations of a run as users see them.</summary>
internal static class RunHistory
{
    /// <summary>Adds the entries of initial logs for the keys that the operations use, as writes that were never answered.</summary>
    public static IReadOnlyList<Operation> WithInitialWrites(ScenarioRun run, IReadOnlyList<Operation> operations)
    {
        HashSet<string> keys = [.. operations.Select(static one => one.Key)];
        long unused = operations.Select(static one => one.Client).DefaultIfEmpty().Max() + 1;
        IEnumerable<Operation> initial = InitialLogs.Writes(run.Scenario.Group).Where(write => keys.Contains(write.Key))
            .Select((write, place) => new Operation
            {
                Client = unused + place,
                Function = OperationFunction.Write,
                Key = write.Key,
                Value = write.Json,
                Call = run.Begin.Ticks,
                Outcome = OperationOutcome.Info,
            });
        return [.. initial, .. operations];
    }

    /// <summary>Counts their times from the start of the run. The clock of a host counts from 1970.</summary>
    public static OperationHistory Since(TimeSpan start, IEnumerable<Operation> operations) =>
        new([.. operations.Select(one => one with { Call = one.Call - start.Ticks, Return = one.Return - start.Ticks })]);
}
