namespace RaftOrleans.Library;

/// <content>The state as JSON: snapshots, parts for the comparison of copies, and the check after a command.</content>
internal sealed partial class TypedMachine<TState>
{
    private static Shape StateShape => Model.Values.State.Of(typeof(TState));

    /// <summary>A node of the last release that got a snapshot without the fields of ignored properties would differ from its like.</summary>
    private WriteMode StateMode => new(KeepsOmitted: _agreed?.Has(TypedWords.Omits) == false);

    public void WriteSnapshot(Stream output)
    {
        MachineFailures.ThrowIfObjecting(this);
        using InvariantCulture culture = InvariantCulture.Enter();
        ReadOnlyMemory<byte> json = WriteState();
        new TypedSnapshot(Model.Name, json.Length, _isOrdinal, _agreed) { Quota = Duties.KeepsQuotaInSnapshots() ? Quota : null }.Write(output, json.Span);
    }

    public void WriteParts(Func<string, Stream> part)
    {
        using InvariantCulture culture = InvariantCulture.Enter();
        long bytes = 0;
        foreach (StatePart one in new ValueWriter(Model.Values.State, default).WriteParts(StateShape, _state))
        {
            part(one.Label).Write(one.Json.Written);
            bytes += one.Json.Length;
        }

        _gauge.SetAtLeast(SizeOf(bytes));
    }

    public void ReadSnapshot(Stream input)
    {
        using InvariantCulture culture = InvariantCulture.Enter();
        using MemoryStream all = new();
        input.CopyTo(all);
        ReadOnlyMemory<byte> bytes = all.GetBuffer().AsMemory(0, (int)all.Length);
        TypedSnapshot? head = TypedSnapshot.Read(bytes, Model.Name);
        ContractVerdict verdict = Judge(ContractVerdict.Accepted, head?.Agreed);
        try
        {
            (_state, _verdict) = (head is null ? ReadReleased(bytes) : ReadState(TypedSnapshot.StateOf(bytes)), verdict);
        }
        catch (NewerVersionException) when (verdict.Objection is { } objection)
        {
            // The contract knows the old form and the remedy, which the reader does not.
            throw new NewerVersionException(objection);
        }

        (_isOrdinal, _isNew, _checked, _exactBytes, Quota) = (head?.IsOrdinal == true, false, null, null, head?.Quota);
        SetSize(head?.Bytes ?? bytes.Length);
        Use(head?.Agreed);
    }

    private static TState ReadReleased(ReadOnlyMemory<byte> json)
    {
        try
        {
            return Model.Released.ReadState(json);
        }
        catch (ValueException failure)
        {
            throw new InvalidDataException($"this is no snapshot of {Model.Name}: {failure.Message}", failure);
        }
    }

    /// <summary>Its writer has made sure that it can be read. So if this node cannot, it runs another version.</summary>
    private static TState ReadState(ReadOnlyMemory<byte> json) => (TState)ReadWhole(new ValueReader(Model.Values.State, json), StateShape, message: null);

    private ReadOnlyMemory<byte> WriteState()
    {
        object state = _state;
        ReadOnlyMemory<byte> json = ValueJson.Write(Model.Values.State, ref state, StateMode with { ListsDefaults = true });
        Measured(json.Length);
        return json;
    }

    /// <summary>Old entries replay with the order that they were applied in. The first new entry is the same one on every node.</summary>
    private void UseOrdinalOrder()
    {
        if (!_isOrdinal)
        {
            _isOrdinal = true;
            _ = Check();
        }
    }

    /// <summary>Calls a handler, and takes its changes back if no snapshot could keep them.</summary>
    private ReadOnlyMemory<byte> CallChecked(MessageHandler<TState> handler, object command, long index, int commandBytes)
    {
        if (_checked is null)
        {
            _ = Check();
        }

        ReadOnlyMemory<byte>? before = _checked;
        Count(commandBytes);
        ReadOnlyMemory<byte> answer = Call(handler, command, index);

        // If an earlier command has caused the failure, this one may be the repair. The failed snapshots report it meanwhile.
        if (Check() is not { } failure || before is null)
        {
            return answer;
        }

        (_state, _checked) = (ReadState(before.Value), before);
        return HandlerAnswer.Refuse($"{handler.Name} was refused and has changed nothing, because after it {failure}");
    }

    /// <summary>Writes the state, and gives ordinal comparers to the collections that handlers have created with those of a culture.</summary>
    /// <returns>Why it cannot be kept, or null.</returns>
    private string? Check()
    {
        _checked = null;
        try
        {
            object state = _state;
            ReadOnlyMemory<byte> json = ValueJson.Write(Model.Values.State, ref state, StateMode with { IsOrdinal = true });
            (_state, _exactBytes) = ((TState)state, null);
            SetSize(json.Length);
            if (Model.NeedsChecks)
            {
                _checked = json;
            }

            return null;
        }
        catch (ValueException failure)
        {
            return failure.Message;
        }
    }
}
