namespace RaftOrleans.Lab;

/// <summary>Does and records operations on a group's key-value store, for steps and workload. Thread-safe.</summary>
internal sealed class OperationRecorder(ILab lab, ILabGroup group, int? valueSize = null)
{
    private readonly Lock _lock = new();
    private readonly PaddedValues _values = new(valueSize);
    private readonly List<Operation> _operations = [];
    private readonly List<AcknowledgedWrite> _acknowledged = [];
    private readonly Dictionary<(long Session, long Sequence), int> _slots = [];
    private readonly HashSet<int> _lost = [];
    private long _lastStamp;

    public int AcknowledgedCount
    {
        get
        {
            lock (_lock)
            {
                return _acknowledged.Count;
            }
        }
    }

    public IReadOnlyList<AcknowledgedWrite> Acknowledged
    {
        get
        {
            lock (_lock)
            {
                return [.. _acknowledged];
            }
        }
    }

    /// <summary>All operations so far, in the order of their calls; reads that promise nothing are not among them.</summary>
    public IReadOnlyList<Operation> Operations
    {
        get
        {
            lock (_lock)
            {
                return [.. _operations];
            }
        }
    }

    /// <param name="options">Whom to ask, how long, in which session. A repeated session command is one operation of the history.</param>
    /// <param name="through">Sends the write in its own session, instead of the group's controls; or null.</param>
    public async Task<WriteResult> WriteAsync(
        Operation call, CommandOptions options, CancellationToken cancellation, PlacedClient? through = null)
    {
        ReadOnlyMemory<byte> command = CommandOf(call);
        int slot = Begin(call with { Call = Stamp() }, options.Session);
        KeyValueAnswer answer;
        try
        {
            (ProposalAnswer proposed, options) = through is null
                ? (await group.SendAsync(command, options, cancellation), options)
                : await through.WriteAsync(command, options);
            answer = new KeyValueAnswer(group.Name, call.Function, call.Key, proposed, options);
        }
        catch (LabException e) when (IsUnanswered(e.Reason))
        {
            // Whether the command had gone anywhere is not said, so it may have.
            End(slot, OperationOutcome.Info, null);
            WriteOutcome failed = e.Reason == LabFailure.TimedOut ? WriteOutcome.Unknown : WriteOutcome.Unavailable;
            return new WriteResult(failed, null, Diagnostic.Of(e));
        }

        WriteOutcome outcome = answer.Answer.Outcome switch
        {
            ProposalOutcome.Applied => WriteOutcome.Applied,
            ProposalOutcome.Unknown => WriteOutcome.Unknown,
            ProposalOutcome.NotLeader => WriteOutcome.NotLeader,
            ProposalOutcome.SessionExpired => WriteOutcome.SessionExpired,
            ProposalOutcome.Busy => WriteOutcome.Busy,
            _ => WriteOutcome.Dropped,
        };
        Diagnostic words = outcome == WriteOutcome.Applied
            ? new($"the write was applied at index {answer.Answer.Index}{(answer.IsDone ? "" : $"; {answer.Describe()}")}")
            : Diagnoses.Of(answer.Answer, group.Name, options);

        // A command that makes no sense for its key is in the log and changes nothing.
        bool isRefused = answer.Status is null or KeyValueStatus.NotAnArray or KeyValueStatus.Invalid;
        string? swapped = answer.Swapped is { } did ? did ? "true" : "false" : null;
        End(slot, outcome == WriteOutcome.Unknown ? OperationOutcome.Info : isRefused ? OperationOutcome.Fail : OperationOutcome.Ok, swapped);
        if (outcome == WriteOutcome.Applied)
        {
            (long, long)? place = options.Session is { } session ? (session.Session, session.Sequence) : null;
            lock (_lock)
            {
                _acknowledged.Add(new AcknowledgedWrite(_operations[slot], answer.Answer.Index, lab.Now, place));
            }
        }

        return new WriteResult(outcome, answer, words);
    }

    public ReadOnlyMemory<byte> CommandOf(Operation write) => _values.CommandOf(write);

    /// <param name="consistency">The read's consistency; a stale read is not part of the history.</param>
    public async Task<ReadResult> ReadAsync(
        long client,
        string key,
        ReadConsistency consistency,
        NodeId? via,
        TimeSpan timeout,
        CancellationToken cancellation,
        PlacedClient? through = null)
    {
        Operation call = Call(client, OperationFunction.Read, key, null, null) with { Call = Stamp() };
        int slot = consistency == ReadConsistency.Stale ? -1 : Begin(call);
        KeyValueRead read;
        try
        {
            ReadOnlyMemory<byte> query = KeyValueQuery.Get(key);
            Task<ReadAnswer> reading = through?.ReadAsync(new ReadRequest(query, consistency), timeout)
                ?? group.ReadAsync(query, consistency, via, timeout, cancellation);
            read = new KeyValueRead(key, await reading);
        }
        catch (LabException e) when (IsUnanswered(e.Reason))
        {
            End(slot, OperationOutcome.Fail, null);
            return new ReadResult(null, null, Diagnostic.Of(e));
        }

        if (!read.IsAnswered)
        {
            End(slot, OperationOutcome.Fail, null);
            return new ReadResult(null, null, Diagnoses.Of(read.Answer, group.Name, via));
        }

        string? output = _values.Trim(read.Value);
        End(slot, OperationOutcome.Ok, output);
        Operation seen = call with { Outcome = OperationOutcome.Ok, Output = output, Return = Stamp() };
        return new ReadResult(seen, read.Value, new Diagnostic(read.Describe()));
    }

    /// <summary>An operation that is about to be asked for; its times are stamped when it is.</summary>
    public static Operation Call(long client, OperationFunction function, string key, string? value, string? from) => new()
    {
        Client = client,
        Function = function,
        Key = key,
        Value = value,
        From = from,
        Call = 0,
        Outcome = OperationOutcome.Info,
    };

    /// <summary>Whether no node answers; a node that has lost its disk has a new name, which a client may not know.</summary>
    private static bool IsUnanswered(LabFailure reason) => reason is LabFailure.Unavailable or LabFailure.TimedOut or LabFailure.NotFound;

    /// <summary>
    /// The world's time, or a tick after the last stamp: virtual time stands still during a step, and a history takes equal times for
    /// concurrent.
    /// </summary>
    private long Stamp()
    {
        lock (_lock)
        {
            return _lastStamp = Math.Max(_lastStamp + 1, lab.Now.Ticks);
        }
    }

    private int Begin(Operation call, SessionCommand? place = null)
    {
        lock (_lock)
        {
            if (place is not { } session)
            {
                _operations.Add(call);
                return _operations.Count - 1;
            }

            if (_slots.TryGetValue((session.Session, session.Sequence), out int earlier))
            {
                return earlier;
            }

            _operations.Add(call);
            return _slots[(session.Session, session.Sequence)] = _operations.Count - 1;
        }
    }

    private void End(int slot, OperationOutcome outcome, string? output)
    {
        if (slot < 0)
        {
            return;
        }

        lock (_lock)
        {
            // Repeating an answered write changes nothing here. A rejected attempt says nothing about another: one before it may still be
            // under way, and one after it may be applied.
            bool isOver = _operations[slot].Outcome == OperationOutcome.Ok || (outcome == OperationOutcome.Fail && _lost.Contains(slot));
            if (isOver)
            {
                return;
            }

            if (outcome == OperationOutcome.Info)
            {
                _lost.Add(slot);
            }

            _operations[slot] = _operations[slot] with
            {
                Outcome = outcome,
                Return = outcome == OperationOutcome.Info ? null : Stamp(),
                Output = output,
            };
        }
    }
}

/// <param name="Index">The index at which it was said to be applied.</param>
internal sealed record AcknowledgedWrite(Operation Call, long Index, TimeSpan Time, (long Session, long Sequence)? Place);

/// <param name="Outcome">The outcome as scenarios expect it.</param>
/// <param name="Answer">The group's answer, or null where the node could not be asked.</param>
internal sealed record WriteResult(WriteOutcome Outcome, KeyValueAnswer? Answer, Diagnostic Words);

internal sealed record ReadResult(Operation? Answered, string? Json, Diagnostic Words);
