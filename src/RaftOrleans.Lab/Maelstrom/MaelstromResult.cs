namespace RaftOrleans.Lab;

/// <summary>How a run of nodes that speak Maelstrom's protocol has ended.</summary>
internal sealed record MaelstromResult
{
    /// <summary>What ended the run early, or why clients were not served at its end; null if neither happened.</summary>
    public MaelstromFailure? Failure { get; init; }

    /// <summary>Whether the caller ended the run early.</summary>
    public bool IsInterrupted { get; init; }

    /// <summary>What the clients did; times are microseconds since they began.</summary>
    public required OperationHistory History { get; init; }

    /// <summary>The nodes that have answered, by client and time of the call.</summary>
    public required IReadOnlyDictionary<(long Client, long Call), string> Servers { get; init; }

    /// <summary>Whether the history is linearizable.</summary>
    public required LinearizabilityResult Check { get; init; }

    /// <summary>The faults that were applied.</summary>
    public required IReadOnlyList<MaelstromFault> Faults { get; init; }

    /// <summary>The number of planned faults that could not be applied, such as the pause of a crashed node.</summary>
    public int SkippedFaults { get; init; }

    /// <summary>What the nodes wrote to standard error. Times count from the start of the clients, so the first ones are negative.</summary>
    public StandardErrorLog StandardError { get; init; } = StandardErrorLog.Empty;

    /// <summary>How long the clients worked.</summary>
    public required TimeSpan Time { get; init; }

    /// <summary>How many messages nodes, clients and services have sent.</summary>
    public required long Messages { get; init; }

    /// <summary>The operations that succeeded.</summary>
    public int Served => History.Operations.Count(static operation => operation.Outcome == OperationOutcome.Ok);

    public bool HasPassed => Failure is null && !IsInterrupted && Check.Verdict == LinearizabilityVerdict.Linearizable;

    /// <summary>The end of the operations that no order explains; null if there are none.</summary>
    public TimeSpan? ViolationTime => Check.Violation is { } violation
        ? TimeSpan.FromMicroseconds(violation.Operations.Max(static operation => operation.Return ?? operation.Call))
        : null;

    /// <summary>An operation in a line with its milliseconds and the node that has answered.</summary>
    public string Describe(Operation operation)
    {
        const int microseconds = 1000;
        Operation shown = operation with { Call = operation.Call / microseconds, Return = operation.Return / microseconds };
        return Servers.TryGetValue((operation.Client, operation.Call), out string? server) ? $"{shown} by {server}" : $"{shown}";
    }

    /// <summary>The last faults that could matter to the violation, oldest first; all if there is none.</summary>
    /// <param name="most">How many.</param>
    public IReadOnlyList<MaelstromFault> LastFaults(int most) =>
        [.. Faults.Where(fault => fault.From <= (ViolationTime ?? TimeSpan.MaxValue)).TakeLast(most)];
}

/// <summary>Why a run has failed, apart from what the clients were answered.</summary>
/// <param name="Words">What happened, such as <c>n2 ended with exit code 1</c>.</param>
/// <param name="Time">When, after the start of the clients; null if they had not begun.</param>
/// <param name="Nodes">The nodes that can explain it.</param>
internal sealed record MaelstromFailure(string Words, TimeSpan? Time, IReadOnlyList<MaelstromNodeEvidence> Nodes);

/// <summary>What is known of a node at the end.</summary>
/// <param name="Messages">The last messages that it has sent or received, oldest first.</param>
/// <param name="Errors">Its last lines on standard error, oldest first.</param>
internal sealed record MaelstromNodeEvidence(string Name, IReadOnlyList<string> Messages, IReadOnlyList<string> Errors);
