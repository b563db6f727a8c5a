using System.Text;

namespace RaftOrleans.Library;

/// <summary>What nodes and senders know of a class with handlers: its messages, how their values travel, and why it cannot be replicated.</summary>
internal sealed class TypedModel<TState>
    where TState : class, new()
{
    /// <summary>A larger new state is not recorded, because the agreement must fit into one entry.</summary>
    private const int MaxStartBytes = 64 << 10;

    private readonly List<string> _errors = [];

    /// <summary>It reads the constants of the application, whose static constructors may need a host that has started.</summary>
    private readonly Lazy<ContractBuilder> _contract;

    private TypedModel()
    {
        Handlers = new MessageHandlers<TState>(_errors);
        _contract = new(BuildContract);
        Released = new ReleasedJson<TState>(Values);
        if (!MessageNames.IsValid(Name))
        {
            _errors.Add($"{typeof(TState)} has the name '{Name}'; {MessageNames.Allowed}");
        }

        _errors.AddRange(Handlers.All.Where(static handler => TypedWords.Reserved.Contains(handler.Name, StringComparer.OrdinalIgnoreCase))
            .Select(static handler => $"{handler.Message} has the name '{handler.Name}', which every group has for a query of its own; choose another"));
        try
        {
            using InvariantCulture culture = InvariantCulture.Enter();
            CheckTypes();
        }
        catch (Exception failure)
        {
            _errors.Add(failure is ValueException ? failure.Message : $"{typeof(TState).Name} cannot be examined: {failure.GetBaseException().Message}");
        }
    }

    public static TypedModel<TState> Instance { get; } = new();

    /// <summary>The name of the state machine.</summary>
    public string Name { get; } = MessageNames.Of(typeof(TState));

    public MessageHandlers<TState> Handlers { get; }

    public ValueJson Values { get; } = new(typeof(TState));

    public ReleasedJson<TState> Released { get; }

    /// <summary>Why the class cannot be replicated; empty where it can.</summary>
    public IReadOnlyList<string> Errors => _errors;

    /// <inheritdoc cref="ReloadWatch.Refusal"/>
    public string? ReloadRefusal => Values.State.Types.Reloads.Refusal;

    /// <summary>Whether a handler could leave something in the state that its types do not show to be safe.</summary>
    public bool NeedsChecks { get; private set; }

    /// <summary>The names and types with which this build stores the state and its commands.</summary>
    public StoredContract Contract => _contract.Value.Contract;

    /// <summary>Which part of the stored values the contract does not cover, with the remedy; null if it covers all.</summary>
    public string? ContractGap => _contract.Value.OpenPlace is { } place
        ? $"{place} can hold any class, and changes of such a class go unnoticed; declare each by [KnownType] on {typeof(TState).Name}"
        : null;

    /// <summary>The JSON of a new state; null if it is too large to be recorded.</summary>
    public string? Start { get; private set; }

    /// <summary>All commands, and all words in them.</summary>
    public IReadOnlySet<string> KnownWords => field ??= Handlers.All.Where(static handler => !handler.IsQuery)
        .SelectMany(handler => Qualify(handler.Name, ValueWords.Of(Values.Messages.Of(handler.Message), Values.Messages).Known))
        .Append(TypedWords.Omits)
        .ToHashSet(StringComparer.OrdinalIgnoreCase);

    /// <summary>The properties of commands that <see cref="RemovedPropertiesAttribute"/> names.</summary>
    public string[] RemovedWords => field ??=
    [
        .. Handlers.All.Where(static handler => !handler.IsQuery)
            .SelectMany(handler => Qualify(handler.Name, ValueWords.Of(Values.Messages.Of(handler.Message), Values.Messages).Removed).Skip(1)).Order(StringComparer.Ordinal),
    ];

    public StateMachineDefinition Definition => LazyInitializer.EnsureInitialized(ref field, () => TypedWords.Define(this));

    /// <summary>The name of a command, and the words in it as the nodes agree on them.</summary>
    public static IEnumerable<string> Qualify(string command, IEnumerable<string> words) => words.Select(word => $"{command}:{word}").Prepend(command);

    /// <summary>Whether input from outside may name a type.</summary>
    public bool Declares(Type type) => _contract.Value.Has(type);

    /// <summary>A message as bytes for the group. The state is checked after it if its types call for that.</summary>
    /// <exception cref="ArgumentException">The state has no handler for it, or it would not arrive as it is.</exception>
    public ReadOnlyMemory<byte> Encode(object message)
    {
        MessageHandler<TState> handler = Handlers.Of(message);
        return MessageBytes.Write(handler.Name, ToJson(message).Span, MessageForm.Faithful | (NeedsChecks && !handler.IsQuery ? MessageForm.Checked : MessageForm.None));
    }

    /// <summary>The JSON of a message. It is read back first, because a command that no node can read would stop all of them.</summary>
    /// <exception cref="ArgumentException">It would not arrive as it is.</exception>
    /// <exception cref="RaftCommandException">A hot reload has changed a type of the group.</exception>
    public ReadOnlyMemory<byte> ToJson(object message)
    {
        Values.State.Types.Reloads.LookForNewFields();
        if (ReloadRefusal is { } refusal)
        {
            throw new RaftCommandException($"the message was not sent: {refusal}");
        }

        try
        {
            using InvariantCulture culture = InvariantCulture.Enter();
            return ValueJson.Write(Values.Messages, ref message, new WriteMode(IsOrdinal: true, ListsDefaults: true), readsBack: true);
        }
        catch (ValueException failure)
        {
            throw new ArgumentException($"the message was not sent: {failure.Message}", nameof(message), failure);
        }
    }

    /// <summary>A reader that gives a command the collections of a group's contract.</summary>
    public ValueReader OpenCommand(ReadOnlyMemory<byte> json, EarlierCollections earlier) => new(Values.Messages, json)
    {
        ClassBehind = earlier.IsEmpty ? null : (member, declared) => earlier.Find(member, declared, _contract.Value),
        ChecksOrder = earlier.IsRolledBack,
    };

    /// <summary>Whether the collections of a group's contract hold the elements of a command in their order.</summary>
    public bool Fits(MessageHandler<TState> handler, ReadOnlyMemory<byte> json, EarlierCollections earlier)
    {
        using InvariantCulture culture = InvariantCulture.Enter();
        ValueReader reader = OpenCommand(json, earlier);
        reader.ChecksOrder = true;
        try
        {
            reader.ReadRoot(Values.Messages.Of(handler.Message));
            return reader.UnknownValue is null;
        }
        catch (ValueException)
        {
            return false;
        }
    }

    /// <summary>The result in the answer of a handler.</summary>
    /// <exception cref="RaftCommandException">The handler threw an exception, or this version cannot read the result.</exception>
    public TResult ReadAnswer<TResult>(ReadOnlyMemory<byte> answer)
    {
        HandlerAnswer.ThrowIfRefused(answer);
        if (ReloadRefusal is { } refusal)
        {
            throw new RaftCommandException($"the handler has run, and its answer cannot be read: {refusal}");
        }

        try
        {
            using InvariantCulture culture = InvariantCulture.Enter();
            ValueReader reader = new(Values.Answers, answer);
            object? result = reader.ReadRoot(Values.Answers.Of(typeof(TResult)), "result"u8);
            return reader.UnknownValue is { } unknown ? throw new ValueException($"has {unknown}, which a newer version of the application knows")
                : result is null ? default! : (TResult)result;
        }
        catch (ValueException failure)
        {
            throw new RaftCommandException($"the handler has run, and its answer cannot be read: {failure.Message.TrimStart()}");
        }
    }

    private ContractBuilder BuildContract()
    {
        using InvariantCulture culture = InvariantCulture.Enter();
        return new ContractBuilder(
            Values,
            Name,
            Handlers.All.Where(static handler => !handler.IsQuery).Select(static handler => (handler.Name, handler.Message)),
            Handlers.All.Where(static handler => handler.IsQuery).Select(static handler => handler.Message));
    }

    private void CheckTypes()
    {
        TypeCheck state = new(Values.State, Values.State.Of(typeof(TState)));
        NeedsChecks = !state.IsCertain;
        _errors.AddRange(state.Errors);
        foreach (MessageHandler<TState> handler in Handlers.All)
        {
            _errors.AddRange(new TypeCheck(Values.Messages, Values.Messages.Of(handler.Message)).Errors);
            _errors.AddRange(new TypeCheck(Values.Answers, Values.Answers.Of(handler.Result), $"the answer to {handler.Name}: {TypeText.Of(handler.Result)}").Errors);
        }

        if (_errors.Count == 0)
        {
            object first = new TState();
            ReadOnlyMemory<byte> json = ValueJson.Write(Values.State, ref first, new WriteMode(IsOrdinal: true, ListsDefaults: true), readsBack: true);
            Start = json.Length <= MaxStartBytes ? Encoding.UTF8.GetString(json.Span) : null;
        }
    }
}
