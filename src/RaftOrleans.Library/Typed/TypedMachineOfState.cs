using System.Runtime.CompilerServices;

namespace RaftOrleans.Library;

/// <summary>Replicates an object of the application: its handlers apply commands, and its fields are the snapshot.</summary>
internal sealed partial class TypedMachine<TState> : IComparableStateMachine, IDescribesWhileLent, IHasStandby, IHasQuota, IPreviewsLog
    where TState : class, new()
{
    private static readonly TypedModel<TState> Model = TypedModel<TState>.Instance;

    // ---- Replicated: the snapshot holds these -----------------------------------------------------------------------
    private TState _state;
    private bool _isOrdinal; // false until the first entry that no released version has written
    private AgreedWords? _agreed;
    private volatile StrongBox<TypedQuota>? _quota;
    private long _sent; // see TypedQuota.Sent

    // ---- Derived ----------------------------------------------------------------------------------------------------
    private bool _knowsOnlyAgreedWords;
    private EarlierCollections? _earlier; // of the agreed contract, once a command has needed them
    private volatile ContractVerdict _verdict = ContractVerdict.Accepted;
    private long _previewedRevision; // of the last agreement on the disk at the start, if that accepts this build
    private bool _isNew = true; // until a command or a snapshot replaces what the initializers have set
    private ReadOnlyMemory<byte>? _checked; // the JSON of the state, while no command has followed its last check
    private int? _exactBytes; // its length, while no command has followed since it was written
    private long _lastIndex; // of the last command
    private readonly SizeGauge _gauge;

    public TypedMachine()
        : this(new SizeGauge())
    {
    }

    public TypedMachine(SizeGauge gauge)
    {
        _gauge = gauge;
        using InvariantCulture culture = InvariantCulture.Enter();
        _state = new TState();
    }

    /// <summary>The object as it is now.</summary>
    public TState State => _state;

    public ReadOnlyMemory<byte> Apply(long index, ReadOnlyMemory<byte> command)
    {
        if (Model.ReloadRefusal is { } refusal)
        {
            // The command stays in the log, and is applied after the restart.
            throw new NewerVersionException(refusal);
        }

        if (!MessageBytes.TryRead(command, out TypedMessage message))
        {
            return HandlerAnswer.Refuse("the command is malformed");
        }

        using InvariantCulture culture = InvariantCulture.Enter();
        if (message.Name == TypedWords.Agree)
        {
            return Agree(message.Json);
        }

        if (message.Name == TypedWords.Quota)
        {
            return Note(message.Json);
        }

        _lastIndex = index;
        if (message.Form == MessageForm.Released)
        {
            _checked = null;
            Count(command.Length);
            return CallReleased(Model.Handlers.Find(message.Name, isQuery: false) ?? throw Unknown(message.Name), message.Json, index);
        }

        UseOrdinalOrder();
        long allocated = GC.GetAllocatedBytesForCurrentThread();
        if (ReadAgreed(message) is not var (handler, value))
        {
            return HandlerAnswer.NotAgreed;
        }

        if (Quota?.IsUsedUp() == true && !message.Form.HasFlag(MessageForm.Admitted))
        {
            return HandlerAnswer.Full;
        }

        if (message.Form.HasFlag(MessageForm.Checked))
        {
            return CallChecked(handler, value, index, command.Length);
        }

        _checked = null;
        Count(command.Length);
        ReadOnlyMemory<byte> answer = Call(handler, value, index);
        _gauge.CountAllocation(GC.GetAllocatedBytesForCurrentThread() - allocated);
        return answer;
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        if (!MessageBytes.TryRead(query, out TypedMessage message))
        {
            return HandlerAnswer.Refuse("the query is malformed");
        }

        using InvariantCulture culture = InvariantCulture.Enter();
        try
        {
            return message.Name switch
            {
                TypedWords.KnownCommands => HandlerAnswer.Of(Model.Handlers.Commands),
                TypedWords.Vocabulary => HandlerAnswer.Of(Vocabulary),
                TypedWords.StateBytes => HandlerAnswer.Of(_gauge.Size.Bytes),
                _ when Model.ReloadRefusal is { } refusal => HandlerAnswer.Refuse(refusal),
                _ when MayMisread => HandlerAnswer.Refuse("this node is still catching up with its group; ask again"),
                TypedWords.WholeState => new ValueWriter(Model.Values.State, default).WriteRoot(StateShape, _state),
                TypedWords.Trial => HandlerAnswer.Of(Try(message.Json)),
                _ => Answer(Model.Handlers.Find(message.Name, isQuery: true) ?? throw Unknown(message.Name), message),
            };
        }
        catch (Exception failure)
        {
            // A query changes nothing, so the node can continue without it, whatever has failed.
            return HandlerAnswer.Refuse(ApplicationFailures.MessageOf(failure));
        }
    }

    public IStateMachine CreateStandby() => new TypedMachine<TState>(_gauge) { Duties = Duties, Rules = Rules };

    public string Describe(ReadOnlyMemory<byte> command) => MessageBytes.Describe(command);

    private ReadOnlyMemory<byte> Answer(MessageHandler<TState> handler, TypedMessage query) => query.Form == MessageForm.Released
        ? CallReleased(handler, query.Json, index: 0)
        : Call(handler, Read(handler, new ValueReader(Model.Values.Messages, query.Json)), index: 0);

    private ReadOnlyMemory<byte> CallReleased(MessageHandler<TState> handler, ReadOnlyMemory<byte> json, long index)
    {
        object message;
        try
        {
            message = Model.Released.ReadMessage(handler.Message, json);
        }
        catch (ValueException failure)
        {
            throw Unreadable($"the message '{handler.Name}'", $"cannot be read ({failure.Message})");
        }
        catch (Exception failure) when (!ApplicationFailures.IsOfThisMachine(failure))
        {
            return HandlerAnswer.Refuse(ApplicationFailures.MessageOf(failure));
        }

        return Call(handler, message, index);
    }

    /// <summary>Calls a handler. Its exception is the answer, because the command is committed and every node throws the same.</summary>
    private ReadOnlyMemory<byte> Call(MessageHandler<TState> handler, object message, long index)
    {
        try
        {
            object? result = handler.Call(_state, message, index);
            return new ValueWriter(Model.Values.Answers, new WriteMode(IsProven: true)).WriteResult(Model.Values.Answers.Of(handler.Result), result).ToArray();
        }
        catch (ValueException failure)
        {
            return HandlerAnswer.Refuse($"the handler of {handler.Name} has run, and its answer cannot be sent: {failure.Message}");
        }
        catch (Exception failure) when (!ApplicationFailures.IsOfThisMachine(failure))
        {
            return HandlerAnswer.Refuse(ApplicationFailures.MessageOf(failure));
        }
    }
}
