using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>A client session that is kept alive in the background, and that tells by the local clock when it may have ended.</summary>
/// <remarks>
/// The group ends a session when the leader's clock has passed its timeout since the last sign of life. This side gives it up after half of
/// that time. The other half is for holders that have to finish, and for clocks that run at different speeds.
/// </remarks>
internal sealed class KeptSession : IAsyncDisposable
{
    private static readonly TimeSpan CloseWithin = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(100);

    private readonly IRaftGroup _group;
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _time;
    private readonly long _session;
    private readonly CancellationTokenSource _deadline;
    private readonly GuardedCancellation _lost;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _keeping;
    private long _sequence;
    private int _isDisposed;

    private KeptSession(IRaftGroup group, TimeSpan timeout, TimeProvider time, ILogger logger, long session, long begun)
    {
        (_group, _timeout, _time, _session) = (group, timeout, time, session);
        _deadline = new CancellationTokenSource(LeftSince(begun), time);
        _lost = new GuardedCancellation(logger, _deadline.Token);
        Lost = _lost.Token;
        _keeping = KeepAsync(_stop.Token);
    }

    /// <summary>Is cancelled while the group still keeps the session for half of its timeout.</summary>
    public CancellationToken Lost { get; }

    /// <summary>Opens a session; again until the group is there and has a leader.</summary>
    public static async Task<KeptSession> OpenAsync(IRaftGroup group, TimeSpan timeout, TimeProvider time, ILogger logger, CancellationToken cancellation)
    {
        while (true)
        {
            long begun = time.GetTimestamp();
            try
            {
                return new KeptSession(group, timeout, time, logger, await group.OpenSessionAsync(timeout, cancellation: cancellation), begun);
            }
            catch (LabException failure) when (failure.Reason is LabFailure.TimedOut or LabFailure.Unavailable or LabFailure.NotFound)
            {
                await Task.Delay(RetryAfter, time, cancellation);
            }
        }
    }

    /// <summary>Sends the next command of the session, which has one caller at a time.</summary>
    /// <returns>The answer; null if the session was lost before.</returns>
    public async Task<ReadOnlyMemory<byte>?> SendAsync(ReadOnlyMemory<byte> command, CancellationToken cancellation)
    {
        _sequence++;
        while (!Lost.IsCancellationRequested)
        {
            ProposalAnswer answer;
            try
            {
                answer = await _group.ProposeOnceAsync(new SessionCommand(_session, _sequence, _sequence, command), cancellation: cancellation);
            }
            catch (LabException failure) when (failure.Reason is LabFailure.TimedOut or LabFailure.Unavailable)
            {
                await Task.Delay(RetryAfter, _time, cancellation);
                continue;
            }

            if (answer.Outcome == ProposalOutcome.Applied)
            {
                // An answer that comes too late is worth nothing: the session may be over.
                return Lost.IsCancellationRequested ? default(ReadOnlyMemory<byte>?) : answer.Result;
            }

            if (answer.Outcome == ProposalOutcome.SessionExpired || answer.Reason is not null)
            {
                await _lost.CancelAsync();
            }
        }

        return null;
    }

    /// <summary>Ends the session, and with it everything that belongs to it.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        await _stop.CancelAsync();
        await _keeping;

        // The holder learns of the end before the next one gets the lock, but a callback that blocks does not keep the lock.
        await _lost.CancelAsync().WaitAsync(_timeout / 2, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        try
        {
            await _group.CloseSessionAsync(_session, CloseWithin);
        }
        catch (Exception failure) when (failure is LabException or OrleansException or InvalidOperationException)
        {
            // It expires by itself, also where this silo has stopped already.
        }

        _lost.Dispose();
        _deadline.Dispose();
        _stop.Dispose();
    }

    private async Task KeepAsync(CancellationToken stop)
    {
        TimeSpan period = _timeout / 8;
        while (!stop.IsCancellationRequested && !Lost.IsCancellationRequested)
        {
            await Task.Delay(period, _time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            long begun = _time.GetTimestamp();
            try
            {
                await _group.KeepSessionAliveAsync(_session, _timeout / 2, stop);
                _deadline.CancelAfter(LeftSince(begun));
            }
            catch (LabException failure) when (failure.Reason == LabFailure.SessionExpired)
            {
                _lost.CancelAsync().Ignore();
            }
            catch (Exception)
            {
                // The group has no leader just now. The time that is left runs on.
                continue;
            }
        }
    }

    private TimeSpan LeftSince(long begun)
    {
        TimeSpan left = (_timeout / 2) - _time.GetElapsedTime(begun);
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }
}
