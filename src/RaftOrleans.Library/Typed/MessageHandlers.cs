using System.Reflection;

namespace RaftOrleans.Library;

/// <summary>A command or query that a state handles.</summary>
/// <param name="Name">Its name in the log.</param>
/// <param name="Call">Calls the handler with the message and the index.</param>
internal sealed record MessageHandler<TState>(string Name, Type Message, Type Result, bool IsQuery, Func<TState, object, long, object?> Call);

/// <summary>The handlers of a state, by the names of their messages. They are found once; calls go through delegates.</summary>
internal sealed class MessageHandlers<TState>
    where TState : class, new()
{
    private readonly Dictionary<string, MessageHandler<TState>> _byName = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<Type, MessageHandler<TState>> _byMessage = [];

    /// <param name="errors">Gets a line for each name that cannot be used.</param>
    public MessageHandlers(List<string> errors)
    {
        foreach (Type contract in typeof(TState).GetInterfaces().Where(static type => type.IsGenericType))
        {
            Type kind = contract.GetGenericTypeDefinition();
            if (kind == typeof(IApply<,>) || kind == typeof(IAnswer<,>))
            {
                Add(contract.GenericTypeArguments, isQuery: kind == typeof(IAnswer<,>), errors);
            }
        }

        if (_byName.Count == 0 && errors.Count == 0)
        {
            errors.Add($"{typeof(TState).Name} handles no message; it must implement IApply<TCommand, TResult> at least once");
        }
    }

    /// <summary>All of them, in order of their names.</summary>
    public IEnumerable<MessageHandler<TState>> All => _byName.Values.OrderBy(static handler => handler.Name, StringComparer.Ordinal);

    /// <summary>The names of all commands.</summary>
    public string[] Commands => [.. All.Where(static handler => !handler.IsQuery).Select(static handler => handler.Name)];

    public MessageHandler<TState>? Find(string name, bool isQuery) =>
        _byName.TryGetValue(name, out MessageHandler<TState>? handler) && handler.IsQuery == isQuery ? handler : null;

    /// <summary>The handler of a message.</summary>
    /// <exception cref="ArgumentException">The state has none.</exception>
    public MessageHandler<TState> Of(object message)
    {
        ArgumentNullException.ThrowIfNull(message);
        return _byMessage.GetValueOrDefault(message.GetType()) ?? throw new ArgumentException(
            $"{typeof(TState).Name} does not handle {message.GetType().Name};"
            + $" it handles {string.Join(", ", All.Select(static known => known.Message.Name))}{ReloadWatch.Hint}",
            nameof(message));
    }

    private void Add(Type[] messageAndResult, bool isQuery, List<string> errors)
    {
        Type message = messageAndResult[0];
        string name = MessageNames.Of(message);
        if (!MessageNames.IsValid(name))
        {
            errors.Add($"{message} has the name '{name}'; {MessageNames.Allowed}");
        }
        else if (_byName.TryGetValue(name, out MessageHandler<TState>? other))
        {
            errors.Add($"{other.Message} and {message} have the same name '{name}'; give one of them another by [Alias(\"...\")]");
        }
        else
        {
            MethodInfo maker = typeof(MessageHandlers<TState>)
                .GetMethod(isQuery ? nameof(Answer) : nameof(Apply), BindingFlags.Static | BindingFlags.NonPublic)!
                .MakeGenericMethod(messageAndResult);
            MessageHandler<TState> handler = new(name, message, messageAndResult[1], isQuery, maker.CreateDelegate<Func<TState, object, long, object?>>());
            _byName.Add(name, handler);
            _byMessage.Add(message, handler);
        }
    }

    private static object? Apply<TCommand, TResult>(TState state, object command, long index)
        where TCommand : ICommand<TResult> =>
        ((IApply<TCommand, TResult>)state).Apply((TCommand)command, index);

    private static object? Answer<TQuery, TResult>(TState state, object query, long index)
        where TQuery : IQuery<TResult> =>
        ((IAnswer<TQuery, TResult>)state).Answer((TQuery)query);
}

/// <summary>The names under which logs and settings know types of the application.</summary>
internal static class MessageNames
{
    public const string Allowed = "it may contain only letters, digits, '-', '_' and '.'; give it another name with [Alias(\"...\")]";

    /// <summary>The attribute of Orleans by which a type keeps its name. Found by its name, because this project does not need Orleans.</summary>
    private const string Alias = "Orleans.AliasAttribute";

    /// <summary>The alias of a type, else its own name.</summary>
    public static string Of(Type type) =>
        type.GetCustomAttributesData().FirstOrDefault(static attribute => attribute.AttributeType.FullName == Alias)?.ConstructorArguments[0].Value as string
            ?? type.Name;

    public static bool IsValid(string name) =>
        name.Length > 0 && name.All(static letter => char.IsLetterOrDigit(letter) || letter is '-' or '_' or '.');
}
