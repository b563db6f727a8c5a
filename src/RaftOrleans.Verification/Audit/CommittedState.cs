namespace RaftOrleans.Verification;

/// <summary>
/// What the committed log makes of the sessions and of a store of keys and values (paper, section 2; dissertation, section 6.3). The
/// answers of all nodes have to agree with it.
/// </summary>
internal sealed class CommittedState(LogTree logs)
{
    private readonly KeyValueStore _store = new();
    private readonly Dictionary<long, Session> _sessions = [];
    private readonly Dictionary<(long Session, long Sequence), ReadOnlyMemory<byte>> _applied = [];
    private readonly HashSet<(long Session, long Sequence)> _late = [];

    /// <summary>The result of each entry, by its index.</summary>
    private readonly List<ReadOnlyMemory<byte>> _results = [default];
    private TimeSpan _clock;
    private long _changedAt;

    /// <summary>False once the log has reached a limit at which the nodes may forget sessions or answers.</summary>
    public bool IsKnown { get; private set; } = true;

    /// <summary>Applies the entries that it lacks.</summary>
    public void Follow(LogPrefix committed)
    {
        while (_results.Count <= committed.Index)
        {
            LogEntry entry = logs.Cut(committed, _results.Count).Entry!;
            _clock = TimeSpan.FromTicks(Math.Max(_clock.Ticks, entry.Timestamp.Ticks));
            _results.Add(Apply(entry));
        }
    }

    public ReadOnlyMemory<byte> ResultOf(long index) => _results[(int)index];

    /// <returns>Null if the command was not applied.</returns>
    public ReadOnlyMemory<byte>? ResultOf(in SessionCommand command) =>
        _applied.TryGetValue(KeyOf(command), out ReadOnlyMemory<byte> result) ? result : default(ReadOnlyMemory<byte>?);

    /// <summary>Whether a copy of a command is in the log after the end of its session.</summary>
    public bool IsLate(in SessionCommand command) => _late.Contains(KeyOf(command));

    /// <returns>Null if the store has changed since that index.</returns>
    public ReadOnlyMemory<byte>? Query(ReadOnlyMemory<byte> query, long index) =>
        index >= _changedAt ? _store.Query(query) : default(ReadOnlyMemory<byte>?);

    /// <summary>No session has the number 0, and two ids with the same time are one command.</summary>
    private static (long, long) KeyOf(in SessionCommand command) => (command.Session, command.Id?.Time ?? command.Sequence);

    private ReadOnlyMemory<byte> Apply(LogEntry entry)
    {
        switch (entry.Kind)
        {
            case EntryKind.Command:
                return Change(entry.Index, entry.Command);
            case EntryKind.OpenSession:
                SessionOptions options = SessionOptions.Decode(entry.Command);
                _sessions[options.NumberAt(entry.Index)] = new Session(options.Timeout) { Active = _clock };
                IsKnown &= _sessions.Count < ClientSessions.MaxSessions;
                break;
            case EntryKind.KeepSessionAlive:
                Use(SessionCommand.Decode(entry.Command).Session);
                break;
            case EntryKind.CloseSession:
                _sessions.Remove(SessionCommand.Decode(entry.Command).Session);
                break;
            case EntryKind.SessionCommand:
                ApplyOnce(entry.Index, SessionCommand.Decode(entry.Command));
                break;
        }

        return default;
    }

    private void ApplyOnce(long index, in SessionCommand command)
    {
        if (command.Id is not null)
        {
            _sessions.TryAdd(0, new Session(TimeSpan.MaxValue));
        }

        if (Use(command.Session) is not { } session)
        {
            _late.Add(KeyOf(command));
            return;
        }

        session.FirstOutstanding = Math.Max(session.FirstOutstanding, command.FirstOutstanding);
        if (command.Sequence >= session.FirstOutstanding && !_applied.ContainsKey(KeyOf(command)))
        {
            _applied[KeyOf(command)] = Change(index, command.Command);
            long waiting = command.Id is null ? command.Sequence - session.FirstOutstanding : ++session.Ids;
            IsKnown &= waiting < ClientSession.MaxAnswers;
        }
    }

    /// <returns>Null if the session is over.</returns>
    private Session? Use(long number)
    {
        if (_sessions.GetValueOrDefault(number) is not { } session || _clock - session.Active >= session.Timeout)
        {
            return null;
        }

        session.Active = _clock;
        return session;
    }

    private ReadOnlyMemory<byte> Change(long index, ReadOnlyMemory<byte> command)
    {
        _changedAt = index;
        return _store.Apply(index, command);
    }

    private sealed record Session(TimeSpan Timeout)
    {
        public TimeSpan Active { get; set; }

        public long FirstOutstanding { get; set; }

        /// <summary>How many commands with an id it has had, if it is the one that stands for those.</summary>
        public int Ids { get; set; }
    }
}
