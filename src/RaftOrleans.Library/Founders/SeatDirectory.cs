namespace RaftOrleans.Library;

/// <summary>Where the founders are, as far as one silo or client knows. It keeps its <see cref="SeatTable"/> fresh and stored.</summary>
/// <remarks>
/// The table cannot be read from the founding group, because a process needs it to reach that group. So processes pass it on. An old table
/// is harmless: a node ignores messages for another member.
/// </remarks>
/// <param name="members">The founders in the settings.</param>
internal sealed class SeatDirectory(IReadOnlyList<string> members, SeatTable stored, ISeatProcess process)
{
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RefreshAfter = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private volatile SeatTable _table = stored;
    private SeatTable _stored = stored;
    private Task _storing = Task.CompletedTask;

    /// <summary>Continues its waiters at once, because the simulator has no thread pool.</summary>
    private TaskCompletionSource _changed = new();

    public IReadOnlyList<string> Members => members;

    public SeatTable Table => _table;

    /// <summary>The address of each seat, <c>n1</c> first. It is null for a number that has no seat, or no known one.</summary>
    public IReadOnlyList<string?> Addresses => _table is { IsEmpty: false } table
        ? [.. Enumerable.Range(1, table.Seats[^1].Number).Select(number => table.Find(number)?.Address)]
        : (IReadOnlyList<string?>)members;

    /// <summary>The <see cref="SeatTable.Logs"/> of the cluster in which this process has a seat; null without one.</summary>
    public IReadOnlyList<Guid>? SeatedIn { get; set; }

    /// <summary>Called after each change of the table.</summary>
    public Action? Changed { get; set; }

    /// <summary>Takes what is new in a table.</summary>
    public void Learn(SeatTable heard)
    {
        TaskCompletionSource changed;
        lock (_lock)
        {
            SeatTable merged = _table.Merge(heard);
            if (ReferenceEquals(merged, _table) || (SeatedIn is { } logs && logs[0] != merged.Logs[0]))
            {
                return;
            }

            (_table, changed, _changed) = (merged, _changed, new());
        }

        Changed?.Invoke();
        changed.SetResult();
    }

    /// <summary>Answers a process that asks for the table.</summary>
    public SeatTable Answer(SeatTable told)
    {
        Learn(told);
        return _table;
    }

    /// <summary>Stores the table with further entries, and passes them on only then.</summary>
    /// <exception cref="IOException">The disk has failed.</exception>
    public Task StoreAsync(SeatTable entries)
    {
        TaskCompletionSource done = new();
        return StoreAfterAsync(Interlocked.Exchange(ref _storing, done.Task), entries, done);
    }

    /// <summary>Completes when the table is no longer the known one, or after a time.</summary>
    public async Task WaitForChangeAsync(SeatTable known, TimeSpan timeout, CancellationToken cancellationToken)
    {
        Task changed;
        lock (_lock)
        {
            changed = ReferenceEquals(known, _table) ? _changed.Task : Task.CompletedTask;
        }

        await changed.EndsWithinAsync(timeout, process.Time, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Exchanges tables with the founders until it is cancelled.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        bool isLost = true;
        while (true)
        {
            SeatTable known = _table;
            string[] seats = [.. Addresses.OfType<string>()];
            Task<bool>[] answers = [.. seats.Select(address => AskAsync(address, cancellationToken))];

            // A former founder that returns with an empty directory knows only its settings. It waits at its address there to be told.
            foreach (string former in isLost || SeatedIn is not null ? members.Except(seats, StringComparer.Ordinal) : [])
            {
                _ = AskAsync(former, cancellationToken);
            }

            await TryStoreAsync();
            await WaitForChangeAsync(known, RetryAfter, cancellationToken);
            int answered = answers.Count(static answer => answer is { IsCompletedSuccessfully: true, Result: true });
            isLost = answered <= seats.Length / 2;
            if (answered == seats.Length)
            {
                await WaitForChangeAsync(known, RefreshAfter - RetryAfter, cancellationToken);
            }
        }
    }

    /// <returns>Whether a founder has answered.</returns>
    private async Task<bool> AskAsync(string address, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(AskTimeout, process.Time);
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            // A client may have outlived its cluster. Its table must not keep a new cluster from being founded.
            Learn(await process.ExchangeSeatsAsync(address, SeatedIn is null ? SeatTable.Empty : _table, limit.Token));
            return true;
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException)
        {
            return false;
        }
    }

    private async Task TryStoreAsync()
    {
        try
        {
            await StoreAsync(SeatTable.Empty);
        }
        catch (IOException)
        {
            // The next round tries again. The nodes on this disk report its failure.
        }
    }

    private async Task StoreAfterAsync(Task earlier, SeatTable entries, TaskCompletionSource done)
    {
        try
        {
            await earlier;
            SeatTable merged = _table.Merge(entries);
            if (!merged.Seats.SequenceEqual(_stored.Seats))
            {
                await process.WriteSeatsAsync(merged);
                _stored = merged;
            }

            Learn(entries);
        }
        finally
        {
            done.SetResult();
        }
    }
}

/// <summary>What a <see cref="SeatDirectory"/> needs from its process.</summary>
internal interface ISeatProcess
{
    TimeProvider Time { get; }

    /// <summary>Tells the founder at an address one table, and returns the founder's.</summary>
    /// <exception cref="IOException">It has not answered.</exception>
    Task<SeatTable> ExchangeSeatsAsync(string address, SeatTable told, CancellationToken cancellationToken);

    /// <summary>Replaces the table on the disk, if the process has one. It is durable when the task completes.</summary>
    Task WriteSeatsAsync(SeatTable table);
}
