using System.Buffers.Binary;

namespace RaftOrleans.Consensus;

/// <summary>The target of committed entries: the state machine, and the client sessions that let each command through once.</summary>
internal sealed class ReplicatedState
{
    private readonly SafetyRules _rules;
    private readonly IFreezableStateMachine? _freezable;
    private readonly ClientSessions _sessions;

    /// <summary>What the node may know of the sessions while another thread applies entries; otherwise null.</summary>
    private (int Sessions, TimeSpan Clock)? _beforeChanges;

    public ReplicatedState(IStateMachine machine, SafetyRules rules, Snapshot? start = null)
    {
        (Machine, _rules, _freezable) = (machine, rules, machine as IFreezableStateMachine);
        IsBuiltIn = machine.GetType().Assembly == typeof(ReplicatedState).Assembly;
        _sessions = new ClientSessions(rules) { Ended = machine is ISessionStateMachine ? session => ((ISessionStateMachine)Machine).EndSession(session) : null };
        if (start is not null)
        {
            Use(Read(start));
        }
    }

    public IStateMachine Machine { get; private set; }

    /// <summary>Whether the state machine is one of this library. It does not throw, and all versions write the same snapshots.</summary>
    public bool IsBuiltIn { get; }

    /// <inheritdoc cref="DocumentStore.Home"/>
    public IStateHome? Home => (Machine as DocumentStore)?.Home;

    /// <inheritdoc cref="DocumentStore.IsSaving"/>
    public bool IsSaving => Machine is DocumentStore { IsSaving: true };

    /// <summary>The hash of the state machine's answers since it was last cleared; null where they are not compared.</summary>
    public CopyHash? Answers { get; private set; }

    public int Sessions => _beforeChanges?.Sessions ?? _sessions.Opened;

    /// <summary>The highest timestamp of an applied entry.</summary>
    public TimeSpan Clock => _beforeChanges?.Clock ?? _sessions.Clock;

    /// <summary>Whether another thread may be applying entries. <see cref="Sessions"/> and <see cref="Clock"/> keep their values meanwhile.</summary>
    public bool IsChanging
    {
        get => _beforeChanges is not null;
        set => _beforeChanges = value ? (_sessions.Opened, _sessions.Clock) : null;
    }

    /// <inheritdoc cref="ClientSessions.FindAnswer"/>
    public ReadOnlyMemory<byte>? FindAnswer(CommandKey command) => IsChanging
        ? throw new InvalidOperationException("the sessions cannot be read while another thread applies entries")
        : _sessions.FindAnswer(command.Session, command.Sequence);

    public AppliedResult Apply(LogEntry entry)
    {
        _sessions.Advance(entry.Timestamp);
        try
        {
            return entry.Kind == EntryKind.Command ? AppliedResult.Of(Noted(Machine.Apply(entry.Index, entry.Command))) : ApplyToSessions(entry);
        }
        catch (CodecException)
        {
            // No node appends such an entry. A hand-made one changes nothing, on every node alike.
            return Expired;
        }
    }

    public QueryResult Query(ReadOnlyMemory<byte> query)
    {
        try
        {
            return new QueryResult(Machine.Query(query), null);
        }
        catch (Exception error) when (Home is null)
        {
            // A query changes nothing, so the node can continue whatever was thrown. Only a disk that fails must stop it.
            return new QueryResult(default, MachineFailures.Describe(error));
        }
    }

    /// <summary>Whether <see cref="Freeze"/> and <see cref="Use"/> take the same time for any size of the state.</summary>
    public bool IsFreezable => _freezable is not null;

    /// <summary>A view of the whole state as it is now. Equal states are written as equal bytes.</summary>
    public IStateView Freeze() => new FrozenState(WriteSessions(), _freezable is null ? Write() : IsBuiltIn ? _freezable.Freeze() : new SizedView(_freezable.Freeze()));

    /// <summary>The same for a view that the host will save in <see cref="Home"/>.</summary>
    public IStateView Seal() => new FrozenState(WriteSessions(), ((DocumentStore)Machine).Seal());

    /// <summary>A view that writes the same bytes from the state itself, so the state must not change until then.</summary>
    public IStateView Unfrozen() => new UnfrozenState(this);

    /// <summary>Reads a whole state. With a freezable state machine any thread may do that while this state changes.</summary>
    /// <exception cref="FormatException">The sessions are malformed.</exception>
    /// <exception cref="InvalidDataException">The state machine's part is malformed.</exception>
    public ReadState Read(Snapshot snapshot)
    {
        if (snapshot.Documents is ({ } ownSessions, { Stored: not null } documents) && Machine is DocumentStore)
        {
            (TimeSpan storedClock, List<ClientSession> storedSessions, _) = ReadSessions(new SnapshotBytes(ownSessions));
            return new ReadState(storedClock, storedSessions, documents);
        }

        (TimeSpan clock, List<ClientSession> sessions, int offset) = ReadSessions(snapshot.Bytes);
        using Stream input = snapshot.Bytes.Read(offset);
        if (_freezable is null)
        {
            // Such a state machine can only read and use a state in one step.
            Machine.ReadSnapshot(input);
        }

        return new ReadState(clock, sessions, _freezable?.Read(input));
    }

    /// <summary>Returns what restores the state after <see cref="Read"/> has thrown, perhaps halfway; null if nothing can.</summary>
    public Action? PrepareUndo()
    {
        if (_freezable is not null || IsBuiltIn)
        {
            return static () => { };
        }

        try
        {
            SnapshotBytes before = Write();
            return () => Machine.ReadSnapshot(before.Read(0));
        }
        catch (Exception)
        {
            return null;
        }
    }

    /// <summary>Both states must have applied the same entries, so that their sessions are equal. Neither may be freezable.</summary>
    public void ExchangeMachines(ReplicatedState other) => (Machine, other.Machine) = (other.Machine, Machine);

    /// <summary>Ends the sessions that clients have opened, and so releases their locks.</summary>
    public void CloseSessions()
    {
        foreach (ClientSession session in _sessions.All.ToArray())
        {
            _sessions.Close(session.Number);
        }
    }

    public void HashAnswers() => Answers = IsBuiltIn ? null : new CopyHash();

    public void Use(ReadState state)
    {
        if (state.Machine is { } machineState)
        {
            _freezable!.Use(machineState);
        }

        _sessions.Restore(state.Clock, state.Sessions);
    }

    /// <summary>Reads more and more bytes until they hold all sessions, because the length of the sessions is not stored.</summary>
    private static (TimeSpan Clock, List<ClientSession> Sessions, int Offset) ReadSessions(SnapshotBytes bytes)
    {
        for (long length = 1 << 20; ; length *= 4)
        {
            int taken = (int)Math.Min(Math.Min(length, bytes.Length), Array.MaxLength);
            try
            {
                CodecReader reader = new(bytes.Slice(0, taken));
                reader.Version();
                (TimeSpan clock, List<ClientSession> sessions) = SessionsCodec.Read(ref reader);
                return (clock, sessions, reader.Offset);
            }
            catch (CodecException) when (taken < Math.Min(bytes.Length, Array.MaxLength))
            {
                // The next attempt reads more bytes.
            }
        }
    }

    private ReadOnlyMemory<byte> WriteSessions() => Codec.Encode(_rules.SnapshotHoldsSessions() ? _sessions : new ClientSessions(_rules), SessionsCodec.Write);

    private SnapshotBytes Write() => SnapshotBytes.Of(Machine.WriteSnapshot);

    private ReadOnlyMemory<byte> Noted(ReadOnlyMemory<byte> answer)
    {
        Answers?.Separate(answer.Length);
        Answers?.Write(answer.Span);
        return answer;
    }

    private static AppliedResult Expired => new(ProposalOutcome.SessionExpired, default);

    private AppliedResult ApplyToSessions(LogEntry entry)
    {
        switch (entry.Kind)
        {
            case EntryKind.SessionCommand:
                return ApplyOnce(entry);
            case EntryKind.OpenSession:
                return Open(entry.Index, SessionOptions.Decode(entry.Command));
            case EntryKind.KeepSessionAlive:
                return _sessions.Find(SessionCommand.Decode(entry.Command).Session) is null ? Expired : AppliedResult.Of(default);
            case EntryKind.CloseSession:
                return _sessions.Close(SessionCommand.Decode(entry.Command).Session) ? AppliedResult.Of(default) : Expired;
            default:
                return AppliedResult.Of(default);
        }
    }

    private AppliedResult Open(long index, SessionOptions options)
    {
        if (options.Yields && _sessions.IsFull)
        {
            return AppliedResult.Refused($"the group has {_rules.MaxSessions()} sessions, which is the maximum");
        }

        _sessions.Open(options.NumberAt(index), options.Timeout);
        return AppliedResult.Of(options.ResultAt(index));
    }

    private AppliedResult ApplyOnce(LogEntry entry)
    {
        SessionCommand command = SessionCommand.Decode(entry.Command);
        if (command.Id is { } id)
        {
            return ApplyOnce(entry.Index, id, command.Command);
        }

        if (_sessions.Find(command.Session) is not { } session)
        {
            return Expired;
        }

        session.Forget(command.FirstOutstanding);
        if (session.Answers.TryGetValue(command.Sequence, out ReadOnlyMemory<byte> answer) && _rules.IsDuplicate(isAnswerKnown: true))
        {
            return ClientSession.IsOmitted(answer)
                ? AppliedResult.Forgotten("the command was applied, and its answer was too large to be kept")
                : AppliedResult.Of(answer);
        }

        if (command.Sequence < session.FirstOutstanding)
        {
            return AppliedResult.Forgotten("the session has said that it does not wait for this answer any more, so it is not kept");
        }

        answer = Noted(Machine switch
        {
            // The bytes of a session's entry were written by a node, so no caller can change them.
            DocumentStore documents => documents.Apply(entry.Index, command.Command, mayKeep: true),
            ISessionStateMachine sessions => sessions.Apply(entry.Index, session.Number, command.Command),
            _ => Machine.Apply(entry.Index, command.Command),
        });
        _sessions.Remember(session, command.Sequence, answer);
        return AppliedResult.Of(answer);
    }

    /// <summary>A kept answer begins with the random part of its id. A second id with the same time is refused like one that is too old.</summary>
    private AppliedResult ApplyOnce(long index, CommandId id, ReadOnlyMemory<byte> command)
    {
        ClientSession common = _sessions.Common();
        Span<byte> owner = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(owner, id.Random);
        if (common.Answers.TryGetValue(id.Time, out ReadOnlyMemory<byte> kept) && _rules.IsDuplicate(isAnswerKnown: true))
        {
            return ClientSession.IsOmitted(kept) ? AppliedResult.Forgotten("the answer for this id was too large to be kept")
                : kept.Span.StartsWith(owner) ? AppliedResult.Of(kept[owner.Length..])
                : Expired;
        }

        if (id.Time < common.FirstOutstanding)
        {
            return Expired;
        }

        ReadOnlyMemory<byte> answer = Noted(Machine.Apply(index, command));
        _sessions.Remember(common, id.Time, (byte[])[.. owner, .. answer.Span]);
        return AppliedResult.Of(answer);
    }

    private sealed class UnfrozenState(ReplicatedState state) : IStateView
    {
        public long EstimatedBytes => 0;

        public void Write(Stream output)
        {
            output.Write(state.WriteSessions().Span);

            // The state machine gets a stream of its own, which it may close or measure.
            state.Write().Write(output);
        }
    }
}

/// <param name="Failure">What the state machine threw, or null.</param>
internal readonly record struct QueryResult(ReadOnlyMemory<byte> Answer, string? Failure);

/// <summary>A whole state that was read from a snapshot and is not in use yet.</summary>
internal sealed record ReadState(TimeSpan Clock, List<ClientSession> Sessions, IStateView? Machine);

/// <summary>A whole state at one moment: client sessions as bytes, since they are few, then the state machine's state.</summary>
internal sealed class FrozenState(ReadOnlyMemory<byte> sessions, IStateView machine) : IStateView
{
    public ReadOnlyMemory<byte> Sessions => sessions;

    public IStateView Machine => machine;

    public long EstimatedBytes => sessions.Length + machine.EstimatedBytes;

    public void Write(Stream output)
    {
        output.Write(sessions.Span);
        machine.Write(output);
    }
}

/// <summary>
/// The result of applying an entry: <see cref="ProposalOutcome.Applied"/>; <see cref="ProposalOutcome.SessionExpired"/> if the session is
/// gone; or <see cref="ProposalOutcome.Unknown"/> if the command was applied before and its answer is forgotten.
/// </summary>
internal readonly record struct AppliedResult(ProposalOutcome Outcome, ReadOnlyMemory<byte> Result)
{
    /// <summary>Why the outcome is unknown or the entry was refused; otherwise null.</summary>
    public string? Reason { get; private init; }

    public static AppliedResult Of(ReadOnlyMemory<byte> result) => new(ProposalOutcome.Applied, result);

    public static AppliedResult Refused(string reason) => new(ProposalOutcome.Refused, default) { Reason = reason };

    public static AppliedResult Forgotten(string reason) => new(ProposalOutcome.Unknown, default) { Reason = reason };
}

/// <summary>Replays a node's disk into a state machine, for tools that read disks without a group.</summary>
internal static class StateReplay
{
    /// <summary>Applies the snapshot and the committed entries after it, as a starting node does.</summary>
    /// <param name="disk">The content of the disk.</param>
    /// <param name="commitIndex">The last entry to apply. What the snapshot covers is applied in any case.</param>
    /// <param name="machine">An empty state machine of the group's kind.</param>
    /// <exception cref="InvalidDataException">The snapshot belongs to another state machine.</exception>
    /// <exception cref="FormatException">The snapshot's sessions are malformed.</exception>
    public static void Run(PersistentState disk, long commitIndex, IStateMachine machine)
    {
        ArgumentNullException.ThrowIfNull(disk);
        ArgumentNullException.ThrowIfNull(machine);
        ReplicatedState state = new(machine, SafetyRules.Standard, disk.Snapshot);
        long applied = disk.Snapshot?.Last.Index ?? 0;
        foreach (LogEntry entry in disk.Entries)
        {
            if (entry.Index > applied && entry.Index <= commitIndex)
            {
                state.Apply(entry);
            }
        }

        MachineFailures.ThrowIfObjecting(machine);
    }
}
