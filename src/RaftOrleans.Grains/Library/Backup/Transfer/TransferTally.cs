namespace RaftOrleans.Grains;

internal enum TransferOutcome
{
    Written,
    Unchanged,
    Kept,
    Missing,
}

/// <summary>Counts the records of one transfer, and reports its progress. Not thread-safe.</summary>
internal sealed class TransferTally(IProgress<RaftTransferProgress>? progress)
{
    private const int MaxNamed = 10;
    private const int RecordsPerReport = 1_000;
    private const int BytesPerReport = 16 << 20;

    private readonly long[] _outcomes = new long[Enum.GetValues<TransferOutcome>().Length];
    private readonly List<string> _kept = [];
    private (long Records, long Bytes) _unreported;
    private long _checked;
    private long _done;
    private long _reminders;

    public RaftTransferSummary Summary => new()
    {
        States = _done - _reminders - _outcomes[(int)TransferOutcome.Missing],
        Reminders = _reminders,
        Written = _outcomes[(int)TransferOutcome.Written],
        Unchanged = _outcomes[(int)TransferOutcome.Unchanged],
        Kept = _outcomes[(int)TransferOutcome.Kept],
        Missing = _outcomes[(int)TransferOutcome.Missing],
        FirstKept = [.. _kept],
    };

    public void AddChecked(int bytes)
    {
        _checked++;
        Advance(bytes);
    }

    /// <param name="record">Its text describes the record.</param>
    public void Add(object record, int bytes, TransferOutcome outcome)
    {
        _done++;
        _outcomes[(int)outcome]++;
        _reminders += record is TransferRecord { IsReminder: true } ? 1 : 0;
        if (outcome == TransferOutcome.Kept && _kept.Count < MaxNamed)
        {
            _kept.Add($"{record}");
        }

        Advance(bytes);
    }

    private void Advance(int bytes)
    {
        _unreported = (_unreported.Records + 1, _unreported.Bytes + bytes);
        if (_unreported is { Records: >= RecordsPerReport } or { Bytes: >= BytesPerReport })
        {
            _unreported = default;
            progress?.Report(new RaftTransferProgress(_checked, _done));
        }
    }
}
