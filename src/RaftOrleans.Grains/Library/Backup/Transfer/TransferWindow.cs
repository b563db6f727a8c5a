namespace RaftOrleans.Grains;

/// <summary>Keeps a limited number of records in flight, and counts them in their order.</summary>
internal sealed class TransferWindow(int maxRecords, TransferTally tally, CancellationToken cancellationToken)
{
    /// <summary>A larger record travels alone.</summary>
    private const int MaxBytes = 8 << 20;

    private readonly Queue<(object Record, int Bytes, Task<TransferOutcome> Work)> _inFlight = new();
    private (object Record, Exception Cause)? _failure;
    private long _bytes;

    /// <summary>Transfers records until one fails. No work is in flight when it ends, however it ends.</summary>
    /// <param name="records">The text of each describes it.</param>
    /// <exception cref="TransferStoppedException">A record has failed.</exception>
    public async Task RunAsync<T>(IEnumerable<T> records, Func<T, int> bytesOf, Func<T, Task<TransferOutcome>> transfer)
        where T : class
    {
        try
        {
            foreach (T record in records)
            {
                int bytes = bytesOf(record);
                while (_inFlight.TryPeek(out var oldest) && (oldest.Work.IsCompleted || _inFlight.Count >= maxRecords || _bytes + bytes > MaxBytes))
                {
                    await FinishOldestAsync();
                }

                if (_failure is not null || cancellationToken.IsCancellationRequested)
                {
                    break;
                }

                _inFlight.Enqueue((record, bytes, transfer(record)));
                _bytes += bytes;
            }
        }
        finally
        {
            while (_inFlight.Count > 0)
            {
                await FinishOldestAsync();
            }
        }

        cancellationToken.ThrowIfCancellationRequested();
        if (_failure is var (failed, cause))
        {
            throw new TransferStoppedException($"{failed}", cause, tally.Summary);
        }
    }

    private async Task FinishOldestAsync()
    {
        (object record, int bytes, Task<TransferOutcome> work) = _inFlight.Dequeue();
        _bytes -= bytes;
        TransferOutcome outcome;
        try
        {
            outcome = await work;
        }
        catch (Exception cause)
        {
            _failure ??= (record, cause);
            return;
        }

        tally.Add(record, bytes, outcome);
    }
}
