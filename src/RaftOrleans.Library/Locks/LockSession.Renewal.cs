using System.Diagnostics.CodeAnalysis;

namespace RaftOrleans.Library;

/// <content>What a session does once for all its claims: keep-alives, the watch for their turns, and its end.</content>
internal sealed partial class LockSession
{
    private void OnTick()
    {
        lock (_lock)
        {
            // An idle session ends, so that its group can sleep. So does one without contact, whose commands would pile up.
            bool isIdle = _claims.Count == 0 && _lastClaim == _lastClaimAtTick;
            _lastClaimAtTick = _lastClaim;
            if (_isEnded || isIdle || _client.Now - _heardAt > _settings.SessionTimeout * 2)
            {
                End(isUnexpected: false);
                return;
            }
        }

        // Renewals overlap, so a slow or lost one does not delay the next.
        _ = RenewAsync();
    }

    /// <summary>Sends a keep-alive, and ends the session if the group lacks it.</summary>
    [SuppressMessage("Roslynator", "RCS1075", Justification = "The timeout of the session covers every failure.")]
    public async Task RenewAsync()
    {
        TimeSpan sent = _client.Now;
        try
        {
            ProposalAnswer answer = await _client.RequestAsync(new KeepSessionAliveRequest(_session.Number), via: null, _settings.Lease, _ended.Token);
            if (answer.Outcome == ProposalOutcome.SessionExpired)
            {
                Gone();
            }
            else if (answer.Outcome == ProposalOutcome.Applied)
            {
                await VerifyAsync(sent);
            }
        }
        catch (Exception)
        {
            // The leases run on, and the next tick tries again.
        }
    }

    /// <summary>Compares the claims with those of the group, and extends the leases of the holders if they agree.</summary>
    /// <param name="sent">When the keep-alive was sent that the group has just confirmed.</param>
    private async Task VerifyAsync(TimeSpan sent)
    {
        (Claim Claim, bool IsInGroup, long Token)[] known;
        long lastKnown;
        lock (_lock)
        {
            _heardAt = _client.Now;
            _lapsedAt = _heardAt - _renewedAt < _settings.Lease ? _lapsedAt : _heardAt;
            _renewedAt = sent > _renewedAt ? sent : _renewedAt;
            (known, lastKnown) = ([.. _claims.Values.Select(static claim => (claim, claim.IsInGroup, claim.Token))], _lastClaim);
        }

        ReadAnswer read = await _client.AskUrgentlyAsync(Words($"claims {_session.Number}"), sent + _settings.Lease, _ended.Token);
        LockAnswer answer = LockAnswer.Read(read.Result);
        Dictionary<long, long> tokens = answer.Claims!.Zip(answer.Tokens!).ToDictionary();
        lock (_lock)
        {
            bool agrees = true;
            foreach ((Claim claim, bool wasInGroup, long token) in known)
            {
                // A claim that has changed since the question may be in either state.
                bool isThere = tokens.Remove(claim.Number, out long found);
                agrees &= !wasInGroup || !claim.IsInGroup || (isThere && (token == 0 || token != claim.Token || token == found));
            }

            if ((!agrees || tokens.Keys.Any(number => number <= lastKnown)) && _settings.Duties.Verifies())
            {
                Gone();
                return;
            }

            foreach ((Claim claim, _, _) in known.Where(static one => one.Token != 0 && one.Token == one.Claim.Token))
            {
                claim.ValidUntil = sent + _settings.Lease > claim.ValidUntil ? sent + _settings.Lease : claim.ValidUntil;
                claim.Request.Wake();
            }

            // The watch may be waiting at a node that no longer leads.
            WakeThoseWithTurn(answer);
        }
    }

    /// <summary>Wakes waiters whose turn has come, with one read for each change however many wait.</summary>
    private async Task WatchAsync()
    {
        byte[] query = Words($"turns {_session.Number}");
        try
        {
            for (ReadAnswer read = await _client.AskWithoutLimitAsync(query, _ended.Token); ; read = await _client.AskAfterChangeAsync(query, read, _ended.Token))
            {
                LockAnswer answer = LockAnswer.Read(read.Result);
                lock (_lock)
                {
                    WakeThoseWithTurn(answer);
                    if (_queued == 0)
                    {
                        _isWatching = false;
                        return;
                    }
                }
            }
        }
        catch (Exception)
        {
            // The session or the client has ended. Otherwise keep-alives find the turns until the next waiter watches again.
            Change(() => _isWatching = false);
        }
    }

    private void WakeThoseWithTurn(LockAnswer answer)
    {
        foreach ((long number, long token) in answer.Claims!.Zip(answer.Tokens!))
        {
            if (token != 0 && _claims.GetValueOrDefault(number) is { HasTurn: false } claim)
            {
                claim.HasTurn = true;
                claim.Request.Wake();
            }
        }
    }

    /// <summary>Ends the session because the group lacks it, or has other claims for it.</summary>
    private OperationCanceledException Gone()
    {
        lock (_lock)
        {
            End(isUnexpected: _client.Now - _renewedAt < _settings.SessionTimeout);
        }

        return new OperationCanceledException();
    }

    private void End(bool isUnexpected)
    {
        lock (_lock)
        {
            if (_isEnded)
            {
                return;
            }

            _isEnded = true;
            _ticks.Dispose();
            _client.Run(_ended.Cancel);
            _onEnded(_claims.Values.Select(static claim => claim.Request).Where(static request => !request.IsOver), isUnexpected);
            foreach (Claim claim in _claims.Values)
            {
                claim.Request.Wake();
                if (claim.Handle is { } handle)
                {
                    _client.Run(handle.Lose);
                }
            }

            CloseIfUnused();
        }
    }

    private void Remove(Claim claim)
    {
        lock (_lock)
        {
            _claims.Remove(claim.Number);
            CloseIfUnused();
            if (claim.Request.IsOver)
            {
                claim.Request.Left.TrySetResult();
            }
        }
    }

    /// <summary>Closing frees all locks of the session at once, so it waits until their holders have stopped.</summary>
    private void CloseIfUnused()
    {
        if (_isEnded && _claims.Count == 0)
        {
            _client.Run(() => _ = CloseAsync());
        }
    }

    [SuppressMessage("Roslynator", "RCS1075", Justification = "No caller waits for this, and the timeout covers every failure.")]
    private async Task CloseAsync()
    {
        try
        {
            await _client.RequestAsync(new CloseSessionRequest(_session.Number), via: null, _settings.SessionTimeout, CancellationToken.None);
        }
        catch (Exception)
        {
            // The session expires instead.
        }
    }
}
