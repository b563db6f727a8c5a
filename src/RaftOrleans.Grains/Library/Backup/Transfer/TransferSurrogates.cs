namespace RaftOrleans.Grains;

/// <summary>Lets a grain of the application that runs a transfer return its summary.</summary>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.TransferSummary")]
internal readonly record struct TransferSummarySurrogate(
    [property: Id(0)] long States,
    [property: Id(1)] long Reminders,
    [property: Id(2)] long Written,
    [property: Id(3)] long Unchanged,
    [property: Id(4)] long Kept,
    [property: Id(5)] string[] FirstKept,
    [property: Id(6)] long Missing);

[RegisterConverter]
internal sealed class TransferSummaryConverter : IConverter<RaftTransferSummary, TransferSummarySurrogate>
{
    public RaftTransferSummary ConvertFromSurrogate(in TransferSummarySurrogate surrogate) => new()
    {
        States = surrogate.States,
        Reminders = surrogate.Reminders,
        Written = surrogate.Written,
        Unchanged = surrogate.Unchanged,
        Kept = surrogate.Kept,
        FirstKept = surrogate.FirstKept,
        Missing = surrogate.Missing,
    };

    public TransferSummarySurrogate ConvertToSurrogate(in RaftTransferSummary value) =>
        new(value.States, value.Reminders, value.Written, value.Unchanged, value.Kept, [.. value.FirstKept], value.Missing);
}

[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.ImportFormat")]
internal readonly record struct ImportFormatSurrogate([property: Id(0)] long Line, [property: Id(1)] string? Field, [property: Id(2)] string Problem);

[RegisterConverter]
internal sealed class ImportFormatConverter : IConverter<ImportFormatException, ImportFormatSurrogate>
{
    public ImportFormatException ConvertFromSurrogate(in ImportFormatSurrogate surrogate) => new(surrogate.Line, surrogate.Field, surrogate.Problem);

    public ImportFormatSurrogate ConvertToSurrogate(in ImportFormatException value) => new(value.Line, value.Field, value.Problem);
}

[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.TransferStopped")]
internal readonly record struct TransferStoppedSurrogate(
    [property: Id(0)] string Record, [property: Id(1)] Exception Cause, [property: Id(2)] RaftTransferSummary Summary);

[RegisterConverter]
internal sealed class TransferStoppedConverter : IConverter<TransferStoppedException, TransferStoppedSurrogate>
{
    public TransferStoppedException ConvertFromSurrogate(in TransferStoppedSurrogate surrogate) => new(surrogate.Record, surrogate.Cause, surrogate.Summary);

    /// <remarks>Orleans cannot serialize the exceptions of most database drivers, so only their message travels.</remarks>
    public TransferStoppedSurrogate ConvertToSurrogate(in TransferStoppedException value) => new(
        value.Record,
        value.InnerException is RaftException or TimeoutException ? value.InnerException : new OrleansException(value.InnerException!.Message),
        value.Summary);
}
