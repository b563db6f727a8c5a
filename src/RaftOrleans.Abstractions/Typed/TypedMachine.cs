using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using RaftOrleans.Lab;

namespace RaftOrleans;

/// <summary>Makes state machines of classes with handlers (<see cref="IApply{TCommand, TResult}"/>, <see cref="IAnswer{TQuery, TResult}"/>).</summary>
public static class TypedMachine
{
    /// <summary>The state machine of a class, with the words for <c>raft call</c>, <c>raft ask</c> and <c>raft state</c>.</summary>
    /// <exception cref="InvalidOperationException">The class cannot be replicated; the message gives each reason with its remedy.</exception>
    public static StateMachineDefinition Define<TState>()
        where TState : class, new() =>
        TypedMachine<TState>.Errors.Count == 0
            ? TypedMachine<TState>.Definition
            : throw new InvalidOperationException($"{typeof(TState).Name} cannot be the state of a group: {string.Join("; ", TypedMachine<TState>.Errors)}");
}

/// <summary>Replicates an object of the application: its handlers apply commands, and its public properties are the snapshot.</summary>
internal sealed class TypedMachine<TState> : IComparableStateMachine
    where TState : class, new()
{
    private static readonly List<string> AllErrors = [];

    private TState _state = new();

    /// <summary>Why the class cannot be replicated; empty where it can.</summary>
    public static IReadOnlyList<string> Errors => AllErrors;

    public static MessageHandlers<TState> Handlers { get; } = new(AllErrors);

    /// <summary>The object as it is now.</summary>
    public TState State => _state;

    public static StateMachineDefinition Definition { get; } = TypedWords.Define(Handlers, AllErrors);

    public ReadOnlyMemory<byte> Apply(long index, ReadOnlyMemory<byte> command)
    {
        if (!MessageBytes.TryRead(command, out string name, out ReadOnlyMemory<byte> json))
        {
            return HandlerAnswer.Refuse("the command is malformed");
        }

        using InvariantCulture culture = InvariantCulture.Enter();
        return Handlers.Find(name, isQuery: false) is { } handler
            ? Call(handler, json, index)
            : throw new UnknownMessageException(Definition.Name, name, "is not known");
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        if (!MessageBytes.TryRead(query, out string name, out ReadOnlyMemory<byte> json))
        {
            return HandlerAnswer.Refuse("the query is malformed");
        }

        using InvariantCulture culture = InvariantCulture.Enter();
        try
        {
            return name == TypedWords.WholeState ? JsonSerializer.SerializeToUtf8Bytes(_state, StateJson<TState>.Options)
                : name == TypedWords.KnownCommands ? HandlerAnswer.Of(Handlers.Commands)
                : Handlers.Find(name, isQuery: true) is { } handler
                    ? Call(handler, json, index: 0)
                    : throw new UnknownMessageException(Definition.Name, name, "is not known");
        }
        catch (UnknownMessageException unknown)
        {
            // A query changes nothing, so the node can continue without it.
            return HandlerAnswer.Refuse(unknown.Message);
        }
    }

    public string Describe(ReadOnlyMemory<byte> command) => MessageBytes.Describe(command);

    public void WriteSnapshot(Stream output)
    {
        using InvariantCulture culture = InvariantCulture.Enter();
        JsonSerializer.Serialize(output, _state, StateJson<TState>.Options);
    }

    public void WriteParts(Func<string, Stream> part)
    {
        using InvariantCulture culture = InvariantCulture.Enter();
        foreach (JsonProperty property in JsonSerializer.SerializeToElement(_state, StateJson<TState>.Options).EnumerateObject())
        {
            part(property.Name).Write(JsonMarshal.GetRawUtf8Value(property.Value));
        }
    }

    public void ReadSnapshot(Stream input)
    {
        using InvariantCulture culture = InvariantCulture.Enter();
        try
        {
            _state = JsonSerializer.Deserialize<TState>(input, StateJson<TState>.Options) ?? throw new JsonException("null is no state");
        }
        catch (JsonException error)
        {
            throw new InvalidDataException($"this is no snapshot of {Definition.Name}: {error.Message}", error);
        }
    }

    /// <summary>Calls a handler. Its exception is the answer, because the command is committed and every node throws the same.</summary>
    private byte[] Call(MessageHandler<TState> handler, ReadOnlyMemory<byte> json, long index)
    {
        try
        {
            return handler.Call(_state, Read(handler, json), index);
        }
        catch (Exception error) when (!StopsNode(error))
        {
            return HandlerAnswer.Refuse(error.Message);
        }
    }

    private static object Read(MessageHandler<TState> handler, ReadOnlyMemory<byte> json)
    {
        try
        {
            return handler.Decode(json.Span, MessageJson.Options);
        }
        catch (JsonException error)
        {
            throw new UnknownMessageException(Definition.Name, handler.Name, $"cannot be read ({error.Message})");
        }
    }

    /// <summary>Whether other nodes may not have thrown the same: a message of another version, no memory, a missing assembly.</summary>
    private static bool StopsNode(Exception error) => error is
        UnknownMessageException or OutOfMemoryException or InsufficientExecutionStackException or TypeLoadException or MissingMemberException;
}

/// <summary>A newer version of the application has sent this message. A node that skipped it would differ from the others.</summary>
internal sealed class UnknownMessageException(string machine, string message, string why)
    : NewerVersionException($"the message '{message}' of the state machine '{machine}' {why} here, so a newer version of the application has sent it; update this silo");

/// <summary>Lets handlers compare, parse and format in the same way on every machine.</summary>
internal readonly ref struct InvariantCulture(CultureInfo before)
{
    public static InvariantCulture Enter()
    {
        InvariantCulture entered = new(CultureInfo.CurrentCulture);
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        return entered;
    }

    public void Dispose() => CultureInfo.CurrentCulture = before;
}
