namespace RaftOrleans.Consensus;

/// <summary>
/// The sessions of a group's clients (dissertation, section 6.3). They are part of the replicated state, so every replica decides alike
/// which commands were applied and which sessions have expired. Time is what leaders stamped into the log, never a node's own clock.
/// </summary>
internal sealed class ClientSessions(SafetyRules rules)
{
    /// <summary>Most sessions of a group. One more closes the session that would expire first, unless sessions hold something, such as locks.</summary>
    public const int MaxSessions = 10_000;

    /// <summary>
    /// Most bytes of answers in all sessions together, except for the latest answer. A snapshot contains them and should not be much larger
    /// than the state. This is not an option, because all nodes must decide alike.
    /// </summary>
    public const int MaxAnswerBytes = 1 << 20;

    /// <summary>The number of the <see cref="Common"/> session, which no entry has as its index.</summary>
    private const long CommonNumber = long.MaxValue;

    private readonly SortedDictionary<long, ClientSession> _sessions = [];

    /// <summary>No session expires before this time, so most entries need no look at the sessions.</summary>
    private TimeSpan _firstExpiry = TimeSpan.MaxValue;

    /// <summary>An upper limit of the bytes of answers: forgotten ones are not subtracted.</summary>
    private long _answerBytes;

    /// <summary>Called for every session that ends, in order of their numbers. A snapshot that lacks a session does not end it.</summary>
    public Action<long>? Ended { get; init; }

    /// <summary>The highest time stamp of an applied entry.</summary>
    public TimeSpan Clock { get; private set; }

    public IEnumerable<ClientSession> All => _sessions.Values;

    public int Count => _sessions.Count;

    /// <summary>Whether a new session would take from another one what it holds in the state machine.</summary>
    public bool IsFull => Ended is not null && Count >= rules.MaxSessions() && rules.RefusesSessionAtLimit();

    /// <summary>The sessions that clients have opened.</summary>
    public int Opened => Count - (_sessions.ContainsKey(CommonNumber) ? 1 : 0);

    /// <summary>Keeps the answers to commands with a <see cref="CommandId"/>, by its time. It begins with its first use and never ends.</summary>
    public ClientSession Common()
    {
        if (!_sessions.ContainsKey(CommonNumber))
        {
            Open(CommonNumber, TimeSpan.MaxValue);
        }

        return _sessions[CommonNumber];
    }

    /// <summary>Moves the clock to an entry's time stamp and ends the sessions that have expired.</summary>
    public void Advance(TimeSpan timestamp)
    {
        Clock = timestamp > Clock ? timestamp : Clock;
        if (Clock >= _firstExpiry)
        {
            Expire();
        }
    }

    public void Open(long number, TimeSpan timeout)
    {
        // The common session may exceed the limit, except in the logs of earlier versions, which had no keys.
        if (_sessions.Count >= rules.MaxSessions() && !(number == CommonNumber && IsFull && _sessions.Keys.Any(SessionOptions.IsKeyed)))
        {
            Close(_sessions.Values.MinBy(session => session.Expiry)!.Number);
        }

        ClientSession session = new(number, timeout) { LastActive = Clock };
        _sessions[number] = session;
        Consider(session);
    }

    /// <summary>Finds a session and counts that as a sign of life. Returns null if it has expired, was closed, or never existed.</summary>
    public ClientSession? Find(long number)
    {
        if (number == CommonNumber)
        {
            return null;
        }

        if (_sessions.TryGetValue(number, out ClientSession? session))
        {
            session.LastActive = Clock;
            return session;
        }

        if (rules.MayReopenSession())
        {
            Open(number, SessionOptions.Default.Timeout);
            return _sessions[number];
        }

        return null;
    }

    /// <summary>The kept answer to a command, or null. This changes nothing.</summary>
    public ReadOnlyMemory<byte>? FindAnswer(long session, long sequence) =>
        _sessions.TryGetValue(session, out ClientSession? found) && found.Answers.TryGetValue(sequence, out ReadOnlyMemory<byte> answer)
            && !ClientSession.IsOmitted(answer)
            ? answer
            : default(ReadOnlyMemory<byte>?);

    /// <summary>Keeps the answer to a command.</summary>
    /// <remarks>
    /// If the answers become too large, the sessions with the most bytes lose their oldest answers. The choice depends only on what a
    /// snapshot contains. A command without an answer still counts as applied, so versions that keep all answers reach the same state; they
    /// only say more to a client that repeats such a command.
    /// </remarks>
    public void Remember(ClientSession session, long sequence, ReadOnlyMemory<byte> answer)
    {
        session.Remember(sequence, answer);
        _answerBytes += answer.Length;
        if (_answerBytes - answer.Length > MaxAnswerBytes)
        {
            _answerBytes = _sessions.Values.Sum(static one => one.AnswerBytes);
            if (_answerBytes - answer.Length > MaxAnswerBytes)
            {
                OmitAnswers(session, sequence);
            }
        }
    }

    public bool Close(long number)
    {
        if (number == CommonNumber || !_sessions.Remove(number))
        {
            return false;
        }

        Ended?.Invoke(number);
        return true;
    }

    public void Restore(TimeSpan clock, IEnumerable<ClientSession> sessions)
    {
        Clock = clock;
        _sessions.Clear();
        _firstExpiry = TimeSpan.MaxValue;
        foreach (ClientSession session in sessions)
        {
            _sessions.Add(session.Number, session);
            Consider(session);
        }

        _answerBytes = _sessions.Values.Sum(static session => session.AnswerBytes);
    }

    /// <summary>Reduces the answers to half of the limit, so that this is rarely needed. Sessions with small answers keep them.</summary>
    private void OmitAnswers(ClientSession latest, long sequence)
    {
        long left = MaxAnswerBytes / 2;
        int others = _sessions.Count;
        foreach (ClientSession session in _sessions.Values.OrderBy(static session => session.AnswerBytes).ToArray())
        {
            session.OmitAnswers(left / others, kept: session == latest ? sequence : 0);
            left -= Math.Min(session.AnswerBytes, left / others);
            others--;
        }

        _answerBytes = _sessions.Values.Sum(static session => session.AnswerBytes);
    }

    private void Expire()
    {
        _firstExpiry = TimeSpan.MaxValue;
        foreach (ClientSession session in _sessions.Values.ToArray())
        {
            if (session.Expiry <= Clock)
            {
                Close(session.Number);
            }
            else
            {
                Consider(session);
            }
        }
    }

    private void Consider(ClientSession session) => _firstExpiry = session.Expiry < _firstExpiry ? session.Expiry : _firstExpiry;
}

/// <summary>One client's session, the same on every replica.</summary>
internal sealed class ClientSession(long number, TimeSpan timeout)
{
    public const int MaxAnswers = 1_000;

    /// <summary>The limit for a session with a key, which all callers of a process share.</summary>
    public const int MaxKeyedAnswers = 8_192;

    /// <summary>
    /// Replaces an answer that was too large to keep. In a snapshot it is an answer like any other, so versions that do not know it can
    /// read it, too. No text begins like this.
    /// </summary>
    private static readonly ReadOnlyMemory<byte> Omitted = (byte[])[0xFF, .. "omitted"u8];

    public long Number { get; } = number;

    public TimeSpan Timeout { get; } = timeout;

    /// <summary>The time, by the log, of the last sign of life.</summary>
    public TimeSpan LastActive { get; set; }

    /// <summary>When the session expires without a sign of life. A hand-made time stamp could make the sum too large.</summary>
    public TimeSpan Expiry => LastActive > TimeSpan.MaxValue - Timeout ? TimeSpan.MaxValue : LastActive + Timeout;

    /// <summary>Answers to commands with lower numbers are forgotten.</summary>
    public long FirstOutstanding { get; set; } = 1;

    public KeptAnswers Answers { get; } = new();

    /// <summary>Bytes of the answers that would be smaller if they were omitted.</summary>
    public long AnswerBytes { get; private set; }

    /// <summary>Whether this stands for an answer that was too large to keep.</summary>
    public static bool IsOmitted(ReadOnlyMemory<byte> answer) => answer.Span.SequenceEqual(Omitted.Span);

    public void Remember(long sequence, ReadOnlyMemory<byte> answer)
    {
        AnswerBytes += SizeOf(answer) - SizeOf(Answers.Set(sequence, answer));
        if (Answers.Count > (SessionOptions.IsKeyed(Number) ? MaxKeyedAnswers : MaxAnswers))
        {
            Forget(Answers.InOrder[0].Sequence + 1);
        }
    }

    /// <summary>Drops the answers to commands with lower numbers.</summary>
    public void Forget(long before)
    {
        if (before <= FirstOutstanding)
        {
            return;
        }

        FirstOutstanding = before;
        while (Answers.InOrder is [var first, ..] && first.Sequence < before)
        {
            AnswerBytes -= SizeOf(first.Answer);
            Answers.RemoveFirst();
        }
    }

    /// <summary>Omits the oldest answers until the others fit. The answer to the command <c>kept</c> stays and does not count.</summary>
    public void OmitAnswers(long bytes, long kept)
    {
        long most = bytes + (Answers.TryGetValue(kept, out ReadOnlyMemory<byte> latest) ? SizeOf(latest) : 0);
        for (int place = 0; place < Answers.Count && AnswerBytes > most; place++)
        {
            (long sequence, ReadOnlyMemory<byte> answer) = Answers.InOrder[place];
            if (sequence != kept && SizeOf(answer) > 0)
            {
                AnswerBytes -= SizeOf(Answers.Set(sequence, Omitted));
            }
        }
    }

    private static int SizeOf(ReadOnlyMemory<byte> answer) => answer.Length > Omitted.Length ? answer.Length : 0;
}
