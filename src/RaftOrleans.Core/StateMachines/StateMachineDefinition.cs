using System.Text.Json;

namespace RaftOrleans.Lab;

/// <summary>A state machine for groups, and its words: nodes know only bytes, console and REST API only words and JSON.</summary>
public sealed record StateMachineDefinition
{
    /// <summary>Its name: what a group is made with.</summary>
    public required string Name { get; init; }

    /// <summary>A description in one sentence.</summary>
    public required string Summary { get; init; }

    /// <summary>Makes an empty one.</summary>
    public required Func<IStateMachine> Create { get; init; }

    /// <summary>Its commands and queries, in the order of the help.</summary>
    public IReadOnlyList<StateMachineOperation> Operations { get; init; } = [];

    /// <summary>The query, in words, for the whole state; null if there is none. Its answer travels in one piece.</summary>
    public string? StateQuery { get; init; }

    /// <summary>Reads a result of a command or query; throws a <see cref="FormatException"/> if it is none.</summary>
    public Func<ReadOnlyMemory<byte>, StateMachineResult> ReadResult { get; init; } = StateMachineResult.FromJson;

    /// <summary>Its description for users.</summary>
    public StateMachineDescription Describe() => new(
        Name,
        Summary,
        [.. Operations.Where(operation => !operation.IsQuery).Select(operation => operation.Usage)],
        [.. Operations.Where(operation => operation.IsQuery).Select(operation => operation.Usage)],
        StateQuery);

    /// <summary>Makes a command of words.</summary>
    /// <exception cref="LabException">There is no such command; the message says which there are.</exception>
    public ReadOnlyMemory<byte> EncodeCommand(IReadOnlyList<string> words) => Encode(words, isQuery: false);

    /// <summary>Makes a query of words.</summary>
    /// <exception cref="LabException">There is no such query; the message says which there are.</exception>
    public ReadOnlyMemory<byte> EncodeQuery(IReadOnlyList<string> words) => Encode(words, isQuery: true);

    private ReadOnlyMemory<byte> Encode(IReadOnlyList<string> words, bool isQuery)
    {
        string kind = isQuery ? "query" : "command";
        StateMachineOperation? found = words.Count == 0
            ? null
            : Operations.FirstOrDefault(operation => operation.Name.Equals(words[0], StringComparison.OrdinalIgnoreCase));
        if (found?.IsQuery == isQuery)
        {
            return found.Encode([.. words.Skip(1)]);
        }

        string forms = string.Join(", ", Operations.Where(operation => operation.IsQuery == isQuery).Select(operation => operation.Usage.Form));
        string what = words.Count == 0 ? $"a {kind} is missing" : $"'{words[0]}' is not a {kind} of {Name}";
        string but = found is null ? "" : found.IsQuery ? " but a query" : " but a command";
        throw new LabException(
            LabFailure.Invalid, $"{what}{but}; {(forms.Length == 0 ? $"it has no {kind}" : $"expected one of: {forms}")}");
    }
}

/// <summary>A command or a query of a state machine: how people write it, and how that becomes bytes.</summary>
public sealed record StateMachineOperation
{
    private StateMachineOperation(StateMachineUsage usage, bool isQuery, Func<IReadOnlyList<string>, ReadOnlyMemory<byte>> encode)
    {
        Usage = usage;
        IsQuery = isQuery;
        EncodeArguments = encode;
        string[] parts = usage.Form.Split(' ');
        Name = parts[0];
        Least = parts.Skip(1).Count(part => part.StartsWith('<'));
        Most = parts.Length - 1;
    }

    /// <summary>How it is written.</summary>
    public StateMachineUsage Usage { get; }

    /// <summary>Whether it only asks.</summary>
    public bool IsQuery { get; }

    /// <summary>Its first word.</summary>
    public string Name { get; }

    private int Least { get; }

    private int Most { get; }

    private Func<IReadOnlyList<string>, ReadOnlyMemory<byte>> EncodeArguments { get; }

    /// <summary>A command.</summary>
    /// <param name="form">Its words: its name, then <c>&lt;what must follow&gt;</c> and <c>[what may]</c>.</param>
    /// <param name="meaning">A description in a few words.</param>
    /// <param name="encode">
    /// Makes the bytes from the words after the name. An <see cref="ArgumentException"/> or <see cref="FormatException"/> rejects them.
    /// </param>
    public static StateMachineOperation Command(string form, string meaning, Func<IReadOnlyList<string>, ReadOnlyMemory<byte>> encode) =>
        new(new StateMachineUsage(form, meaning), isQuery: false, encode);

    /// <summary>A query; see <see cref="Command"/>.</summary>
    public static StateMachineOperation Query(string form, string meaning, Func<IReadOnlyList<string>, ReadOnlyMemory<byte>> encode) =>
        new(new StateMachineUsage(form, meaning), isQuery: true, encode);

    /// <summary>Makes the bytes.</summary>
    /// <exception cref="LabException">The words are too few, too many, or invalid; the message says what is expected.</exception>
    public ReadOnlyMemory<byte> Encode(IReadOnlyList<string> arguments)
    {
        if (arguments.Count < Least || arguments.Count > Most)
        {
            string words = arguments.Count == 1 ? "1 word" : $"{arguments.Count} words";
            throw new LabException(LabFailure.Invalid, $"'{Name}' is followed by {words}; usage: {Usage.Form}");
        }

        try
        {
            return EncodeArguments(arguments);
        }
        catch (Exception error) when (error is ArgumentException or FormatException)
        {
            throw new LabException(LabFailure.Invalid, $"'{Name}' is refused: {error.Message}; usage: {Usage.Form}", error);
        }
        catch (Exception error) when (error is not LabException)
        {
            throw new LabException(
                LabFailure.Invalid, $"'{Name}' has failed with {MachineFailures.Describe(error)}; usage: {Usage.Form}", error);
        }
    }
}

/// <summary>A state machine that groups can be made with, as people see it.</summary>
/// <param name="Summary">A description in one sentence.</param>
/// <param name="StateQuery">The query, in words, that is answered with the whole state; null where there is none.</param>
public sealed record StateMachineDescription(
    string Name,
    string Summary,
    IReadOnlyList<StateMachineUsage> Commands,
    IReadOnlyList<StateMachineUsage> Queries,
    string? StateQuery)
{
    /// <summary>All forms in a line, for messages.</summary>
    public string Forms() => string.Join(", ", Commands.Concat(Queries).Select(usage => usage.Form));
}

/// <summary>How a command or a query of a state machine is written.</summary>
/// <param name="Form">Its words: its name, then <c>&lt;what must follow&gt;</c> and <c>[what may]</c>.</param>
/// <param name="Meaning">A description in a few words.</param>
public sealed record StateMachineUsage(string Form, string Meaning);

/// <summary>The answer of a state machine to a command or a query, for people and programs.</summary>
public sealed record StateMachineResult(bool Success, string Json)
{
    /// <summary>Reads a JSON object. Its field <c>ok</c>, true by default, becomes <see cref="Success"/> and is removed.</summary>
    /// <exception cref="FormatException">It is something else.</exception>
    public static StateMachineResult FromJson(ReadOnlyMemory<byte> result)
    {
        try
        {
            Dictionary<string, JsonElement> members = JsonSerializer.Deserialize<Dictionary<string, JsonElement>>(result.Span)
                ?? throw new JsonException("null is not an object");
            bool isDone = !members.Remove("ok", out JsonElement ok) || ok.ValueKind != JsonValueKind.False;
            return new StateMachineResult(isDone, JsonSerializer.Serialize(members, ReadableJsonEncoder.Options));
        }
        catch (JsonException error)
        {
            throw new FormatException($"the result is not a JSON object: {error.Message}", error);
        }
    }
}
