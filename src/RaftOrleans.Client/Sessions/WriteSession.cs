namespace RaftOrleans.Client;

/// <summary>
/// A client session that writes go through, one after the other; the first write opens it. A write whose outcome is unknown (the leader
/// crashed, the connection broke, no answer came in time) is sent again and applied once.
/// </summary>
/// <param name="lifetime">How long it is to live without a sign of life.</param>
/// <param name="warn">Told when the session had expired and another one takes its place.</param>
internal sealed class WriteSession(TimeSpan lifetime, TimeProvider time, Action<string> warn)
{
    public static readonly TimeSpan CloseLimit = TimeSpan.FromSeconds(1);

    private long? _number;
    private long _lastSequence;

    /// <summary>Writes before the deadline, which is for opening the session and for every attempt together.</summary>
    /// <exception cref="RequestException">
    /// <see cref="RequestFailure.Unknown"/> where no attempt was answered in time; the message tells how to send it again.
    /// <see cref="RequestFailure.TimedOut"/> where the time was over before it was sent.
    /// </exception>
    public async Task<Answer<WriteAnswer>> WriteAsync(RaftConnection connection, Write write, Deadline deadline, CancellationToken cancellation)
    {
        if (_number is not { } number)
        {
            try
            {
                await OpenAsync(connection, deadline, cancellation);
            }
            catch (RequestException failure) when (failure.Reason == RequestFailure.Unsupported)
            {
                // The nodes of this world have no sessions, so the write is sent once.
                return await connection.WriteAsync(write, deadline.Left, cancellation);
            }

            return await SendAsync(connection, write, deadline, cancellation);
        }

        try
        {
            return await SendAsync(connection, write, deadline, cancellation);
        }
        catch (RequestException failure) when (failure.Reason == RequestFailure.SessionExpired)
        {
            // The expired session did not apply the write, so another session may.
            _number = null;
            await OpenAsync(connection, deadline, cancellation);
            warn($"session {number} had expired; session {_number} takes its place");
            return await SendAsync(connection, write, deadline, cancellation);
        }
    }

    /// <summary>Closes the session, quickly or not at all: it expires by itself.</summary>
    public async Task CloseAsync(RaftConnection connection, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = new(CloseLimit, time);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
        try
        {
            if (_number is { } number)
            {
                await connection.DeleteAsync($"sessions/{number}", both.Token);
            }
        }
        catch (Exception failure) when (failure is RequestException or OperationCanceledException)
        {
            // The writes are done.
        }
    }

    private static RequestException TimedOut(string what, RequestException? failure = null)
    {
        Diagnostic message = new($"{what}, so nothing was written", failure?.Diagnostic?.Cause);
        return new(RequestFailure.TimedOut, $"{message}", "a quorum may be missing; check the group with `raft status`", failure)
        {
            Diagnostic = message,
        };
    }

    private async Task OpenAsync(RaftConnection connection, Deadline deadline, CancellationToken cancellation)
    {
        const string late = "no session could be opened in time";
        if (deadline.IsOver)
        {
            throw TimedOut(late);
        }

        try
        {
            (_number, _lastSequence) = ((await connection.OpenSessionAsync(lifetime, deadline.Left, cancellation)).Value.Session, 0);
        }
        catch (RequestException failure) when (failure.Reason == RequestFailure.Unknown)
        {
            throw TimedOut(late, failure);
        }
    }

    private async Task<Answer<WriteAnswer>> SendAsync(
        RaftConnection connection, Write write, Deadline deadline, CancellationToken cancellation)
    {
        if (deadline.IsOver)
        {
            throw TimedOut("the timeout expired while the session was being opened");
        }

        // The writes before this one are over: one that was given up unanswered is not applied any more once this one is.
        long place = ++_lastSequence;
        write = write with { Body = write.Body with { Session = _number, Sequence = place, FirstOutstanding = place } };
        string advice = $"send it again with --session {_number} --sequence {place} --first-outstanding {place} "
            + "before any other write of this session, to have it applied exactly once";
        return await RepeatedWrite.SendAsync(connection, write, deadline, time, advice, cancellation);
    }
}

/// <summary>
/// The sessions of an interactive console: one for each group it writes to. Nothing is written only to keep them alive, so the log shows what
/// the user does and nothing else; they live an hour after the last write instead.
/// </summary>
internal sealed class SessionKeeper(TimeProvider time, Action<string> warn)
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromHours(1);

    private readonly Dictionary<(string Target, string Group), (WriteSession Session, ConnectionSettings Settings)> _sessions = [];

    /// <summary>The session for a connection's group.</summary>
    public WriteSession For(ConnectionSettings settings)
    {
        (string, string) key = (settings.Target, settings.Group);
        if (!_sessions.TryGetValue(key, out (WriteSession Session, ConnectionSettings Settings) kept))
        {
            _sessions[key] = kept = (new WriteSession(Lifetime, time, warn), settings);
        }

        return kept.Session;
    }

    public async Task CloseAsync()
    {
        foreach ((WriteSession session, ConnectionSettings settings) in _sessions.Values)
        {
            try
            {
                await using RaftConnection connection =
                    await RaftConnection.OpenAsync(
                        settings with { Timeout = WriteSession.CloseLimit, GatewayStart = null }, time, CancellationToken.None);
                await session.CloseAsync(connection, CancellationToken.None);
            }
            catch (RequestException)
            {
                // The silo is gone, and the session expires.
            }
        }

        _sessions.Clear();
    }
}

/// <summary>The end of the time that a command has, for all of its requests together.</summary>
internal readonly struct Deadline(TimeProvider time, TimeSpan within)
{
    // Less is no time: servers count in milliseconds.
    private static readonly TimeSpan Least = TimeSpan.FromMilliseconds(1);

    private readonly long _began = time.GetTimestamp();

    public bool IsOver => within - time.GetElapsedTime(_began) < Least;

    /// <summary>The time that is left, 1 ms at least.</summary>
    public TimeSpan Left => IsOver ? Least : within - time.GetElapsedTime(_began);
}
