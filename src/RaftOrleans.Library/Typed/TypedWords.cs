using System.Text;
using System.Text.Json;

namespace RaftOrleans.Library;

/// <summary>The words of a typed state machine: the name of a message, then its JSON.</summary>
internal static class TypedWords
{
    /// <summary>The query for the whole state. No type has this name.</summary>
    public const string WholeState = "whole-state";

    /// <summary>The query for the names of all commands.</summary>
    public const string KnownCommands = "known-commands";

    /// <summary>The query for <see cref="NodeWords"/>.</summary>
    public const string Vocabulary = "$words";

    /// <summary>The query for the size that the state had when it was last written.</summary>
    public const string StateBytes = "$bytes";

    /// <summary>The command that sets the <see cref="AgreedWords"/>.</summary>
    public const string Agree = "$agree";

    /// <summary>The command that is a <see cref="QuotaNote"/>.</summary>
    public const string Quota = "$quota";

    /// <summary>The query for a <see cref="QuotaTrial"/>. A whole command follows it in place of JSON.</summary>
    public const string Trial = "$try";

    /// <summary>The word that nodes know if they neither store nor compare the fields of ignored properties.</summary>
    public const string Omits = "$omits";

    /// <summary>Deeper than any value is written.</summary>
    public const int MaxDepth = 2_000;

    /// <summary>The names that a message of the application could have, and must not.</summary>
    public static IReadOnlyList<string> Reserved { get; } = [WholeState, KnownCommands];

    public static StateMachineDefinition Define<TState>(TypedModel<TState> model)
        where TState : class, new() => new()
        {
            Name = model.Name,
            Summary = $"The class {typeof(TState).Name} of the application.",
            Create = static () => new TypedMachine<TState>(),
            Operations =
            [
                .. model.Handlers.All.Select(handler => Operation(model, handler)),
                StateMachineOperation.Query(WholeState, "Everything it holds", static _ => MessageBytes.Write(WholeState, "{}"u8)),
                StateMachineOperation.Query(KnownCommands, "The commands that the node knows", static _ => MessageBytes.Write(KnownCommands, "{}"u8)),
            ],
            StateQuery = WholeState,
            ReadResult = ReadResult,
        };

    /// <summary>An answer or a state for people and scripts: without the marks that only say how to restore a collection.</summary>
    /// <exception cref="FormatException">It is no JSON object.</exception>
    public static StateMachineResult ReadResult(ReadOnlyMemory<byte> result)
    {
        if (result.Span.IndexOf("\"$"u8) < 0)
        {
            return StateMachineResult.FromJson(result);
        }

        try
        {
            JsonOutput plain = new();
            WritePlain(JsonElement.Parse(result.Span, new JsonDocumentOptions { MaxDepth = MaxDepth }), plain, isRoot: true);
            return StateMachineResult.FromJson(plain.Memory);
        }
        catch (JsonException error)
        {
            throw new FormatException($"the result is not a JSON object: {error.Message}", error);
        }
    }

    private static void WritePlain(JsonElement value, JsonOutput output, bool isRoot = false)
    {
        if (value.ValueKind == JsonValueKind.Array)
        {
            output.Open('[');
            value.EnumerateArray().ToList().ForEach(element => WritePlain(element, output));
            output.Close(']');
        }
        else if (value.ValueKind != JsonValueKind.Object)
        {
            output.Raw(value.GetRawText());
        }
        else if (value.TryGetProperty(Marks.Value, out JsonElement content) && (!isRoot || content.ValueKind == JsonValueKind.Object)
            && value.EnumerateObject().All(static member => member.Name.StartsWith('$') && !member.NameEquals(Marks.Id) && !member.NameEquals(Marks.More)))
        {
            WritePlain(content, output);
        }
        else
        {
            output.Open('{');
            foreach (JsonProperty member in value.EnumerateObject().Where(static member => !member.NameEquals(Marks.Comparer) && !member.NameEquals(Marks.Defaults)))
            {
                output.Name(member.Name);
                WritePlain(member.Value, output);
            }

            output.Close('}');
        }
    }

    private static StateMachineOperation Operation<TState>(TypedModel<TState> model, MessageHandler<TState> handler)
        where TState : class, new()
    {
        Shape shape = model.Values.Messages.Of(handler.Message);
        string[] members = [.. ((shape as ObjectShape)?.Written ?? []).Select(static member => $"\"{member.Name}\": {TypeText.Of(member.Shape.Type)}")];
        string form = members.Length == 0 ? handler.Name : $"{handler.Name} <json>";
        string meaning = members.Length == 0 ? "Has no parts" : $"{{{string.Join(", ", members)}}}";
        return handler.IsQuery ? StateMachineOperation.Query(form, meaning, Encode) : StateMachineOperation.Command(form, meaning, Encode);

        ReadOnlyMemory<byte> Encode(IReadOnlyList<string> words) =>
            model.Encode(ReadTyped(model.Values.Messages, shape, model.Declares, Encoding.UTF8.GetBytes(words.Count == 0 ? "{}" : words[0])));
    }

    /// <summary>Reads what a user has typed: the JSON that logs show, or else any that <see cref="JsonSerializer"/> reads.</summary>
    /// <exception cref="FormatException">It is neither, has a property that the message lacks, or names a type outside the contract.</exception>
    private static object ReadTyped(ShapeCatalog catalog, Shape shape, Func<Type, bool> mayName, byte[] json)
    {
        using InvariantCulture culture = InvariantCulture.Enter();
        ValueReader reader = new(catalog, json) { MayName = mayName };
        string problem;
        try
        {
            object message = reader.ReadRoot(shape);
            if ((reader.UnknownValue ?? reader.UnknownMember) is not { } unknown)
            {
                return message;
            }

            problem = $"{unknown} is not known";
        }
        catch (ValueException failure)
        {
            problem = failure.Message.TrimStart();
        }

        if (reader.ForbiddenName is { } forbidden)
        {
            throw new FormatException($"neither the state nor a message declares '{forbidden}'; to allow a type, name it by [KnownType] on the state");
        }

        try
        {
            return JsonSerializer.Deserialize(json, shape.Type, MessageJson.Strict) ?? throw new FormatException(problem);
        }
        catch (Exception failure) when (failure is not FormatException)
        {
            throw new FormatException(problem, failure);
        }
    }
}
