namespace RaftOrleans.Library;

/// <summary>The locks of one process, in a group that replicates a <see cref="LockMachine"/>. Thread-safe.</summary>
/// <remarks>
/// All callers share one <see cref="LockSession"/>, which is open while any of them holds or waits. This class admits calls, ends them in
/// time, and hands them to the session in order. The work runs on the client's threads, because a caller may be a grain that goes away.
/// </remarks>
internal sealed class LockClient(GroupClient client, LockSettings settings) : IRaftLocks
{
    private readonly Lock _lock = new();
    private readonly SortedDictionary<long, LockRequest> _unplaced = [];
    private LockSession? _session;
    private long _calls;
    private bool _isPlacing;
    private TimeSpan _pausedUntil;

    /// <summary>Cancelled when the host has stopped. A caller that still waits then would wait for ever.</summary>
    public CancellationToken Stopped { get; init; }

    public async Task<IRaftLockHandle> AcquireAsync(string name, CancellationToken cancellation = default) =>
        (await AcquireAsync(name, mayWait: true, cancellation))!;

    public Task<IRaftLockHandle?> TryAcquireAsync(string name, CancellationToken cancellation = default) =>
        AcquireAsync(name, mayWait: false, cancellation);

    /// <summary>Asks the group at once whether it still has the locks of this process. Their holders lose them otherwise.</summary>
    public Task VerifyAsync()
    {
        LockSession? session;
        lock (_lock)
        {
            session = _session;
        }

        return session?.RenewAsync() ?? Task.CompletedTask;
    }

    private async Task<IRaftLockHandle?> AcquireAsync(string name, bool mayWait, CancellationToken cancellationToken)
    {
        if (!LockMachine.IsName(name))
        {
            throw new ArgumentException($"the lock is '{name}'; it must be 1 to 100 letters, digits, '-', '_', '.' or '/'", nameof(name));
        }

        cancellationToken.ThrowIfCancellationRequested();
        LockRequest request = Admit(name, mayWait);
        using CancellationTokenRegistration cancelling = cancellationToken.UnsafeRegister(_ => GiveUp(request), null);
        using CancellationTokenRegistration stopping = Stopped.UnsafeRegister(_ => GiveUp(request), null);
        using ITimer? timeout = mayWait ? null : client.Time.After(client.Timeout, () => GiveUp(request));
        try
        {
            return await request.Result.Task;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The caller's next attempt should not find the lock taken by this one.
            await request.Left.WaitAtMostAsync(LockSettings.LeaveWithin, client.Time);
            throw new OperationCanceledException(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            throw await LateAsync(name);
        }
    }

    private async Task<Exception> LateAsync(string name)
    {
        lock (_lock)
        {
            if (client.Now < _pausedUntil)
            {
                return new TimeoutException(
                    $"the lock '{name}' was not taken: group '{client.Name}' has lost the session of this process, as after a restore, "
                    + "so the process waits one SessionTimeout for earlier holders to stop");
            }
        }

        return await client.LateAsync($"; the lock '{name}' was not taken");
    }

    private LockRequest Admit(string name, bool mayWait)
    {
        lock (_lock)
        {
            client.RequireRoom(_unplaced.Count);
            LockRequest request = new(name, mayWait, ++_calls);
            Add(request);
            return request;
        }
    }

    private void Add(LockRequest request)
    {
        _unplaced.Add(request.Order, request);
        if (!_isPlacing)
        {
            _isPlacing = true;
            client.Run(() => _ = PlaceAsync());
        }
    }

    private void GiveUp(LockRequest request)
    {
        lock (_lock)
        {
            request.Result.TrySetCanceled();
            request.Wake();
            if (_unplaced.Remove(request.Order))
            {
                request.Left.TrySetResult();
            }
        }
    }

    /// <summary>Hands requests to the session, and opens one if necessary. Only one such loop runs, which keeps their order.</summary>
    private async Task PlaceAsync()
    {
        while (true)
        {
            Func<Task>? claim = null;
            TimeSpan pause;
            lock (_lock)
            {
                if (_unplaced.Count == 0)
                {
                    _isPlacing = false;
                    return;
                }

                pause = _pausedUntil - client.Now;
                if (_session is not null)
                {
                    LockRequest first = _unplaced.First().Value;
                    _unplaced.Remove(first.Order);
                    claim = _session.Add(first);
                }
            }

            if (claim is not null)
            {
                _ = claim();
            }
            else
            {
                await (pause > TimeSpan.Zero ? Task.Delay(pause + TimeSpan.FromMilliseconds(1), client.Time) : OpenAsync());
            }
        }
    }

    private async Task OpenAsync()
    {
        try
        {
            TimeSpan asked = client.Now;
            SharedSession opened = await client.OpenSessionAsync(settings.SessionTimeout, CancellationToken.None);
            lock (_lock)
            {
                _session = new LockSession(client, settings, opened, asked, _lock, OnEnded);
            }
        }
        catch (TimeoutException)
        {
            // Each caller has its own time limit. The pause is for a client that has stopped and fails at once.
            await Task.Delay(LockSession.RetryAfter, client.Time);
        }
        catch (Exception failure)
        {
            lock (_lock)
            {
                foreach (LockRequest request in _unplaced.Values)
                {
                    request.Result.TrySetException(failure is LabException { Reason: LabFailure.Conflict } ? new RaftCommandException(failure.Message) : failure);
                }

                _unplaced.Clear();
            }
        }
    }

    /// <summary>Runs under the lock.</summary>
    private void OnEnded(IEnumerable<LockRequest> open, bool isUnexpected)
    {
        _session = null;
        if (isUnexpected)
        {
            // The group has probably lost its history, and with it holders in other processes. They have stopped after this time.
            _pausedUntil = client.Now + settings.SessionTimeout;
        }

        foreach (LockRequest request in open)
        {
            Add(request);
        }
    }
}
