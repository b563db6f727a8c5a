namespace RaftOrleans;

/// <summary>What an export, an import or a copy has done.</summary>
public sealed class RaftTransferSummary
{
    /// <summary>The states that were read. Each is written, unchanged or kept.</summary>
    public long States { get; init; }

    /// <summary>The reminders that were read. Each is written, unchanged or kept.</summary>
    public long Reminders { get; init; }

    /// <summary>The records that were written to the target.</summary>
    public long Written { get; init; }

    /// <summary>The records that the target had already.</summary>
    public long Unchanged { get; init; }

    /// <summary>The records that were not written, because the target has a different one. It stays without <see cref="RaftTransferOptions.Overwrite"/>.</summary>
    public long Kept { get; init; }

    /// <summary>Describes the first ten of <see cref="Kept"/>.</summary>
    public IReadOnlyList<string> FirstKept { get; init; } = [];

    /// <summary>The grains of a copy that have no state in the source.</summary>
    public long Missing { get; init; }
}

/// <summary>How far a transfer is.</summary>
/// <param name="Checked">The records that an import has validated. It is their total once <paramref name="Done"/> rises. Otherwise 0.</param>
/// <param name="Done">The records that were transferred or compared.</param>
public readonly record struct RaftTransferProgress(long Checked, long Done);

/// <summary>A file cannot be imported: a line is invalid, or does not fit the cluster.</summary>
public sealed class ImportFormatException : FormatException
{
    internal ImportFormatException(long line, string? field, string problem)
        : base(FormattableString.Invariant($"line {line}: {(field is null ? "" : $"field '{field}' ")}{problem}")) =>
        (Line, Field, Problem) = (line, field, problem);

    /// <summary>The line, from 1.</summary>
    public long Line { get; }

    /// <summary>The field, or null if the problem is the whole line.</summary>
    public string? Field { get; }

    internal string Problem { get; }
}

/// <summary>An import or a copy has stopped at a record, which the message names. The inner exception is the cause, such as a full quota.</summary>
public sealed class TransferStoppedException : RaftException
{
    internal TransferStoppedException(string record, Exception cause, RaftTransferSummary summary)
        : base($"{record}: {cause.Message}", cause) => (Record, Summary) = (record, summary);

    /// <summary>What was done before. It stays, and a repetition continues from there.</summary>
    public RaftTransferSummary Summary { get; }

    internal string Record { get; }
}
