using System.Text.Json;

namespace RaftOrleans.Library;

/// <content>The quota. A command costs an addition and a comparison; the state is measured only by snapshots, digests and trials.</content>
internal sealed partial class TypedMachine<TState>
{
    /// <summary>The longest command that is admitted when the memory does not suffice for its trial.</summary>
    private const int MaxUntriedBytes = 1 << 10;

    /// <summary>What a new instance reaches, such as static tables, does not grow with the state.</summary>
    private static readonly Lazy<long> EmptyBytes = new(static () => HeapSize.Of(new TState()), LazyThreadSafetyMode.PublicationOnly);

    public QuotaDuties Duties { get; init; } = QuotaDuties.Standard;

    StateUse IHasQuota.Use
    {
        get
        {
            (MeasuredSize size, TypedQuota? quota) = (_gauge.Size, Quota);
            return new StateUse(size.Bytes, quota?.Limit)
            {
                Unmeasured = _gauge.Unmeasured,
                ObjectBytes = _gauge.ObjectBytes,
                MeasuredAt = size.At,
                IsNews = quota?.IsOutdatedBy(size) == true,
            };
        }
    }

    /// <summary>Other threads read it too, so it is boxed, and the count that each command changes is apart.</summary>
    private TypedQuota? Quota
    {
        get => _quota is { } box ? box.Value with { Sent = Volatile.Read(ref _sent) } : null;
        set => (_sent, _quota) = (value?.Sent ?? 0, value is { } quota ? new(quota) : null);
    }

    private MeasuredSize SizeOf(long bytes) => new(bytes, _quota is null ? -1 : _sent);

    private byte[] Note(ReadOnlyMemory<byte> json)
    {
        Quota = JsonSerializer.Deserialize<QuotaNote>(json.Span, MessageJson.Options)!.ApplyTo(Quota);
        return HandlerAnswer.Of(true);
    }

    /// <summary>Counts a command that is about to be applied.</summary>
    private void Count(int commandBytes)
    {
        (_exactBytes, _isNew) = (null, false);
        _sent += _quota is null ? 0 : commandBytes;
        _gauge.CountCommand(commandBytes);
    }

    private void Measured(int bytes)
    {
        _exactBytes = bytes;
        SetSize(bytes);
    }

    /// <param name="bytes">The length of the present state as JSON.</param>
    private void SetSize(long bytes) => _gauge.Set(SizeOf(bytes), () => Math.Max(0, HeapSize.Of(_state) - EmptyBytes.Value));

    /// <param name="command">The command to try if the state is full; empty to measure only.</param>
    private QuotaTrial Try(ReadOnlyMemory<byte> command)
    {
        try
        {
            return MeasureAndTry(command);
        }
        catch (OutOfMemoryException) when (Quota is { } quota)
        {
            // Deleting must continue, and a small command for each failed trial adds next to nothing.
            return new QuotaTrial(_gauge.Size, quota.Limit.Bytes, IsNews: false, Growth: command.Length <= MaxUntriedBytes ? 0 : command.Length);
        }
    }

    private QuotaTrial MeasureAndTry(ReadOnlyMemory<byte> command)
    {
        TypedQuota? quota = Quota;
        bool isTried = MessageBytes.TryRead(command, out TypedMessage message) && quota is not null;
        TypedMachine<TState>? copy = null;
        if (_exactBytes is null || (isTried && _exactBytes >= quota!.Value.Limit.Bytes))
        {
            copy = MeasureAndCopy(copyFrom: isTried ? quota!.Value.Limit.Bytes : long.MaxValue);
        }

        int bytes = _exactBytes!.Value;
        Measured(bytes);
        long? growth = copy is null ? null : Duties.TriesCommands() ? copy.LengthAfter(message) - bytes : 1;
        bool isNews = quota is { } known && (growth is null ? known.Size != SizeOf(bytes) : known.Size.Bytes < known.Limit.Bytes);
        return new QuotaTrial(SizeOf(bytes), quota?.Limit.Bytes ?? 0, isNews, growth);
    }

    /// <summary>A method of its own, so that the JSON is garbage before the copy is written.</summary>
    private TypedMachine<TState>? MeasureAndCopy(long copyFrom)
    {
        ReadOnlyMemory<byte> json = WriteState();
        if (json.Length < copyFrom)
        {
            return null;
        }

        TypedMachine<TState> copy = new(new SizeGauge { CountsAllocations = false }) { _state = ReadState(json), _lastIndex = _lastIndex };
        copy.Use(_agreed);
        return copy;
    }

    private long LengthAfter(TypedMessage message)
    {
        if (ReadAgreed(message) is var (handler, command))
        {
            _ = Call(handler, command, _lastIndex + 1);
        }

        return WriteState().Length;
    }
}

/// <summary>What a node knows of the size of its typed state. It is not replicated, and a standby shares it. Any thread may read it.</summary>
internal sealed class SizeGauge
{
    /// <summary>Weighing takes about as long as writing the state. It waits until the JSON has changed by this part, or commands have allocated much.</summary>
    private const int ChangePerWeighing = 16;
    private const long MinAllocatedPerWeighing = 4 << 20;

    private volatile MeasuredSize _size = new(0, -1);
    private long _commandBytes;
    private long _allocatedBytes;
    private long _objectBytes;
    private long _weighedJson;
    private long _unweighedBytes;

    public MeasuredSize Size => _size;

    /// <inheritdoc cref="StateUse.ObjectBytes"/>
    public long ObjectBytes => Volatile.Read(ref _objectBytes);

    /// <summary>A high guess of the growth since the measurement. A small command may create much, which shows in what it allocates.</summary>
    public long Unmeasured => Math.Max(2 * Volatile.Read(ref _commandBytes), Volatile.Read(ref _allocatedBytes));

    /// <summary>The runtime decides what is allocated, so a run that must be repeatable does not look.</summary>
    public bool CountsAllocations { get; init; } = true;

    public void CountCommand(int bytes) => _commandBytes += bytes;

    public void CountAllocation(long bytes) => _allocatedBytes += CountsAllocations ? bytes : 0;

    /// <summary>Takes a measurement, unless it comes from a standby that is behind.</summary>
    /// <param name="weigh">Finds the memory of the objects.</param>
    public void Set(MeasuredSize size, Func<long> weigh)
    {
        if (size.At < _size.At)
        {
            return;
        }

        _unweighedBytes += _allocatedBytes;
        if (CountsAllocations && (Math.Abs(size.Bytes - _weighedJson) > _weighedJson / ChangePerWeighing || _unweighedBytes > MinAllocatedPerWeighing + (_objectBytes / 2)))
        {
            Volatile.Write(ref _objectBytes, WeighOrGuess(weigh));
            (_weighedJson, _unweighedBytes) = (size.Bytes, 0);
        }

        (_size, _commandBytes, _allocatedBytes) = (size, 0, 0);
    }

    /// <summary>Takes the length of a digest, which lacks the names of properties. It shows growth, and proves no room.</summary>
    public void SetAtLeast(MeasuredSize size)
    {
        MeasuredSize known = _size;
        if (size.Bytes > known.Bytes && size.At >= known.At)
        {
            _size = size with { At = Math.Min(size.At, known.At + size.Bytes - known.Bytes) };
        }
    }

    private long WeighOrGuess(Func<long> weigh)
    {
        try
        {
            return weigh();
        }
        catch (Exception)
        {
            // Neither a full heap nor an ignored member that reflection cannot read may stop the node.
            return _objectBytes + _unweighedBytes;
        }
    }
}
