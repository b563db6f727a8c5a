using System.Text.Json;

namespace RaftOrleans;

/// <content>
/// Versions of the application. The log holds the words that all nodes know. Every node, old or new, refuses a command with another word, so
/// none of them has to understand it. A node that lacks an agreed word stops.
/// </content>
internal sealed partial class TypedMachine<TState>
{
    private NodeWords Vocabulary => new([.. Model.KnownWords.Order(StringComparer.Ordinal)], _agreed) { Removed = Model.RemovedWords is [] ? null : Model.RemovedWords };

    /// <exception cref="NewerVersionException">This version would drop or change a part of the message.</exception>
    private static object Read(MessageHandler<TState> handler, ValueReader reader) =>
        ReadWhole(reader, Model.Values.Messages.Of(handler.Message), out string why) ?? throw Unknown(handler.Name, why, RemovalAdvice(reader));

    /// <summary>Reads a message or a state; null, with the reason, if this version would drop or change a part of it.</summary>
    private static object? ReadWhole(ValueReader reader, Shape shape, out string why)
    {
        object? value = null;
        why = "";
        try
        {
            value = reader.ReadRoot(shape);
        }
        catch (ValueException failure)
        {
            why = $"cannot be read ({failure.Message})";
        }

        if ((reader.UnknownValue ?? reader.UnknownMember) is not { } word)
        {
            return value;
        }

        why = $"has {word}, which is not known";
        return null;
    }

    private static string RemovalAdvice(ValueReader reader) =>
        reader.UnknownValue is not null ? ", or declare the value as before if this version has renamed, changed or removed it"
        : reader.UnknownMember is not null ? ", or name the property by [RemovedProperties] if it was removed on purpose"
        : "";

    /// <summary>Replaces the agreed words, unless another agreement has come between.</summary>
    private byte[] Agree(ReadOnlyMemory<byte> json)
    {
        UseOrdinalOrder();
        AgreedWords next = JsonSerializer.Deserialize<AgreedWords>(json.Span, MessageJson.Options)!;
        bool follows = next.Revision == (_agreed?.Revision ?? 0) + 1;
        Use(follows ? next : _agreed);
        return HandlerAnswer.Of(follows);
    }

    private void Use(AgreedWords? agreed) => (_agreed, _knowsOnlyAgreedWords) = (agreed, agreed is not null && Model.KnownWords.All(agreed.Has));

    /// <summary>Reads a command; null if it has a word that is not agreed on.</summary>
    /// <exception cref="NewerVersionException">The other nodes apply it, and this one cannot.</exception>
    private (MessageHandler<TState> Handler, object Command)? ReadAgreed(TypedMessage message)
    {
        if (_agreed is null ? message.Form.HasFlag(MessageForm.AfterAgreement) : !_agreed.Has(message.Name))
        {
            return null;
        }

        MessageHandler<TState> handler = Model.Handlers.Find(message.Name, isQuery: false) ?? throw Unknown(message.Name, "is not known");
        if (_agreed is null)
        {
            return (handler, Read(handler, new ValueReader(Model.Values.Messages, message.Json)));
        }

        // Outside of a rollout, no word needs to be looked at.
        if (_knowsOnlyAgreedWords && ReadOwn(handler, message.Json) is { } own)
        {
            return (handler, own);
        }

        ValueReader reader = new(Model.Values.Messages, message.Json) { UsedWords = [] };
        try
        {
            object command = Read(handler, reader);
            return AreAgreed() ? (handler, command) : null;
        }
        catch (NewerVersionException) when (!AreAgreed())
        {
            return null;
        }

        bool AreAgreed() => TypedModel<TState>.Qualify(message.Name, reader.UsedWords).All(_agreed.Has);
    }

    /// <summary>Reads a command that has nothing of another version; otherwise returns null.</summary>
    private static object? ReadOwn(MessageHandler<TState> handler, ReadOnlyMemory<byte> json)
    {
        try
        {
            ValueReader reader = new(Model.Values.Messages, json);
            object command = reader.ReadRoot(Model.Values.Messages.Of(handler.Message));
            return reader is { HasForeignMembers: false, UnknownValue: null } ? command : null;
        }
        catch (ValueException)
        {
            return null;
        }
    }
}
