using System.Text.Json.Serialization;

namespace RaftOrleans.Rehearsal;

/// <summary>What the driver asks of a silo. Names travel as text, so that a driver also works with the silos of another build.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<Question>))]
internal enum Question
{
    /// <summary>Runs the health check that the order names. The answer is a <see cref="Verdict"/>.</summary>
    Health,

    /// <summary>The answer is a <see cref="Lab.ClusterReport"/> without its lists of troubles and repairs.</summary>
    Report,

    /// <summary>The answer is the names of all groups.</summary>
    Groups,

    /// <summary>The answer is a <see cref="GroupCopies"/> for each named group that has answered.</summary>
    Copies,

    StartLoad,

    /// <summary>Starts no further call, and answers when all calls have ended.</summary>
    StopLoad,

    /// <summary>The answer is the count of each named key of <see cref="Order.Kind"/>.</summary>
    Read,

    Drain,
    Remove,

    /// <summary>The answer is the active version.</summary>
    FinishUpgrade,

    /// <summary>Writes the <see cref="Ballast"/> from the first named number to before the second.</summary>
    Fill,

    /// <summary>Reads such a range. The answer is the number of states that differ.</summary>
    Verify,

    /// <summary>Saves a backup to the named file.</summary>
    Save,

    Restore,

    /// <summary>Starts a caller for each typed group, which tries until it has incremented the count. The answer is the counts.</summary>
    Insist,
}

[JsonConverter(typeof(JsonStringEnumConverter<CallKind>))]
internal enum CallKind
{
    /// <summary>Increments the typed group that the key names.</summary>
    Command,

    /// <summary>Increments the state of a grain.</summary>
    Write,

    /// <summary>Registers a reminder with a new name. Its count is 1 if it exists.</summary>
    Reminder,
}

internal sealed record Order(Question Question, string[] Names, CallKind Kind = default);

internal sealed record Verdict(bool IsHealthy, string? Description);

/// <summary>What the nodes of a group say about themselves.</summary>
/// <remarks>The electorates are the sets of voters that each need a majority.</remarks>
internal sealed record GroupCopies(string Name, long CommitIndex, Copy[][] Electorates);

internal sealed record Copy(string Node, string? Silo, bool Runs, long DurableIndex);

/// <summary>A line of a silo's journal. A call has one when it begins, and one when it ends. Times are <see cref="Machine.Seconds"/>.</summary>
internal sealed record CallRecord(long Number, CallKind Kind, string Key, double Began)
{
    public double? Ended { get; init; }

    /// <summary>The count that the call has returned, if it was acknowledged.</summary>
    public long? Count { get; init; }

    public string? Failure { get; init; }
}
