using System.Text;

namespace RaftOrleans.Library;

/// <summary>The session in which a process holds locks and waits for them. This file follows one claim from its first command to its removal.</summary>
/// <remarks>
/// A claim has one command in flight at a time and always awaits its answer, even if its caller has given up. So its removal cannot overtake
/// the command that creates it, and the process knows every claim that the group has.
/// </remarks>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "CA1001", Justification = "The session ends itself, and its token source has no timer.")]
internal sealed partial class LockSession
{
    public static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(100);

    private readonly GroupClient _client;
    private readonly LockSettings _settings;
    private readonly SharedSession _session;
    private readonly Lock _lock;
    private readonly Action<IEnumerable<LockRequest>, bool> _onEnded;
    private readonly SortedDictionary<long, Claim> _claims = [];
    private readonly CancellationTokenSource _ended = new();
    private readonly ITimer _ticks;
    private long _lastClaim;
    private long _lastClaimAtTick;
    private int _queued;
    private bool _isWatching;
    private bool _isEnded;
    private TimeSpan _heardAt; // when the group last confirmed the session
    private TimeSpan _renewedAt; // when the latest successful keep-alive was sent
    private TimeSpan _lapsedAt; // when the latest gap between keep-alives ended that was longer than a lease

    /// <param name="asked">When the session was asked for.</param>
    /// <param name="guard">The lock of the <see cref="LockClient"/>, which guards this state, too.</param>
    /// <param name="onEnded">Gets the requests that need another session, and whether the session has ended before it could have expired.</param>
    public LockSession(
        GroupClient client, LockSettings settings, SharedSession session, TimeSpan asked, Lock guard, Action<IEnumerable<LockRequest>, bool> onEnded)
    {
        (_client, _settings, _session, _renewedAt, _lock, _onEnded) = (client, settings, session, asked, guard, onEnded);
        _heardAt = client.Now;
        _ticks = client.Time.CreateTimer(static session => ((LockSession)session!).OnTick(), this, settings.Period, settings.Period);
    }

    /// <summary>Adds a claim, under the lock.</summary>
    /// <returns>Its work, to be started outside the lock. It never fails.</returns>
    public Func<Task> Add(LockRequest request)
    {
        Claim claim = new(request, ++_lastClaim);
        _claims.Add(claim.Number, claim);
        return () => RunAsync(claim);
    }

    private static byte[] Words(FormattableString words) => Encoding.UTF8.GetBytes(FormattableString.Invariant(words));

    private async Task RunAsync(Claim claim)
    {
        try
        {
            if (await AcquireAsync(claim) is { } handle)
            {
                await handle.HoldAsync();
            }

            if (claim.IsInGroup)
            {
                Change(() => claim.IsInGroup = false);
                await SendAsync(Words($"drop {claim.Request.Name} {claim.Number}"));
            }
        }
        catch (OperationCanceledException)
        {
            // The session has ended, and the group removes its claims.
        }
        catch (Exception failure)
        {
            // The group rejects the command unread. A claim that it already has can then only go with the session.
            claim.Request.Result.TrySetException(failure);
            if (claim.WasInGroup)
            {
                End(isUnexpected: false);
            }
        }

        Remove(claim);
    }

    /// <returns>The lock, if the caller has got it.</returns>
    private async Task<LockHandle?> AcquireAsync(Claim claim)
    {
        LockRequest request = claim.Request;
        TimeSpan began = _client.Now;
        LockAnswer answer = await TakeAsync(claim, request.MayWait ? "wait" : "take");
        if (!answer.Ok && (answer.Holder is null || !request.MayWait))
        {
            _ = answer.Holder is null
                ? request.Result.TrySetException(new RaftCommandException($"the lock '{request.Name}' was refused: {answer.Error}"))
                : request.Result.TrySetResult(null);
            return null;
        }

        Change(() => claim.IsInGroup = claim.WasInGroup = true);
        long token = answer.Ok ? answer.Holder!.Token : 0;
        if (token == 0)
        {
            await WaitInQueueAsync(claim);
        }

        for (; !request.IsOver; token = 0)
        {
            if (token == 0)
            {
                // The token from the queue knows no current floor, so the claim asks for a new one.
                began = _client.Now;
                token = await TakeAgainAsync(claim);
            }

            if (token <= _client.Floor.Clock)
            {
                // The group may have been restored while the command was on its way. One more command is enough: if a restore comes
                // between the two, the first token was the lock's highest, and is now the floor.
                token = await TakeAgainAsync(claim);
            }

            if (await HandOverAsync(claim, token, began) is { } handle)
            {
                return handle;
            }
        }

        return null;
    }

    private async Task<LockAnswer> TakeAsync(Claim claim, string verb)
    {
        TimeSpan sent = _client.Now;
        LockAnswer answer = await SendAsync(Words($"{verb} {claim.Request.Name} {claim.Number} {_client.Floor.Current}"));
        _client.Floor.Saw(answer.Holder?.Token ?? 0);

        // A command keeps its session alive, too.
        Change(() => claim.ValidUntil = sent + _settings.Lease);
        return answer;
    }

    /// <summary>Gets a new token for a lock that the claim holds.</summary>
    private async Task<long> TakeAgainAsync(Claim claim) =>
        await TakeAsync(claim, "take") is { Ok: true, Holder: { } holder } ? holder.Token : throw Gone();

    /// <returns>Null if the caller has given up, or the claim needs a new token.</returns>
    private async Task<LockHandle?> HandOverAsync(Claim claim, long token, TimeSpan began)
    {
        // After a late answer the next keep-alive proves the holding, which needs no place in a long queue of commands.
        Change(() => (claim.Token, claim.ValidUntil) = (token, claim.ValidUntil - _client.Now < _settings.Lease / 2 ? TimeSpan.Zero : claim.ValidUntil));
        await UntilAsync(claim, () => claim.ValidUntil - _client.Now >= _settings.Period);
        lock (_lock)
        {
            ThrowIfEnded();

            // A session that expired in a lost history lives again after a restore, but others had higher tokens meanwhile.
            TimeSpan now = _client.Now;
            bool isUnbroken = now - began < _settings.Lease || (_lapsedAt <= began && now - _renewedAt < _settings.Lease);
            if (claim.Request.IsOver || !isUnbroken || claim.ValidUntil <= now)
            {
                claim.Token = 0;
                return null;
            }

            claim.Handle = new LockHandle(_client, _settings, claim.Request.Name, token, () => ValidUntil(claim), claim.Request.Left);
            return claim.Request.Result.TrySetResult(claim.Handle) ? claim.Handle : null;
        }
    }

    private TimeSpan ValidUntil(Claim claim)
    {
        lock (_lock)
        {
            return claim.ValidUntil;
        }
    }

    private async Task WaitInQueueAsync(Claim claim)
    {
        bool mustWatch;
        lock (_lock)
        {
            _queued++;
            (mustWatch, _isWatching) = (!_isWatching, true);
        }

        if (mustWatch)
        {
            _ = WatchAsync();
        }

        await UntilAsync(claim, () => claim.HasTurn);
        Change(() => _queued--);
    }

    /// <summary>Waits until a condition holds or the caller has given up.</summary>
    /// <exception cref="OperationCanceledException">The session has ended.</exception>
    private async Task UntilAsync(Claim claim, Func<bool> condition)
    {
        while (true)
        {
            Task changed;
            lock (_lock)
            {
                ThrowIfEnded();
                if (claim.Request.IsOver || condition())
                {
                    return;
                }

                changed = claim.Request.NextChange();
            }

            await changed;
        }
    }

    /// <exception cref="OperationCanceledException">The session has ended.</exception>
    private async Task<LockAnswer> SendAsync(byte[] command)
    {
        while (true)
        {
            try
            {
                return await _client.SendAsync(_session, command, _ended.Token, TimeSpan.MaxValue) is { } answer ? LockAnswer.Read(answer) : throw Gone();
            }
            catch (Exception failure) when (failure is RaftOverloadedException or OutcomeUnknownException or TimeoutException)
            {
                // The client has no room, has stopped, or the group has not kept the answer. Every command of a claim can be applied twice.
                await Task.Delay(RetryAfter, _client.Time, _ended.Token);
            }
        }
    }

    private void Change(Action change)
    {
        lock (_lock)
        {
            change();
        }
    }

    private void ThrowIfEnded()
    {
        if (_isEnded)
        {
            throw new OperationCanceledException();
        }
    }

    private sealed class Claim(LockRequest request, long number)
    {
        public LockRequest Request => request;

        public long Number => number;

        /// <summary>Whether the group has confirmed the claim and was not asked to remove it.</summary>
        public bool IsInGroup { get; set; }

        public bool WasInGroup { get; set; }

        public bool HasTurn { get; set; }

        /// <summary>The token with which it holds the lock; 0 until that is final.</summary>
        public long Token { get; set; }

        /// <summary>Until then the holder may rely on its lock.</summary>
        public TimeSpan ValidUntil { get; set; }

        public LockHandle? Handle { get; set; }
    }
}
