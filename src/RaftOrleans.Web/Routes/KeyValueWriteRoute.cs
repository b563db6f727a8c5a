using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using RaftOrleans.Verification;

namespace RaftOrleans.Web;

/// <summary>One of the writes of the key-value store.</summary>
/// <param name="Name">The last part of its route, and its operation in the general form.</param>
/// <param name="Summary">What it does.</param>
/// <param name="Function">The write of the store.</param>
/// <param name="Request">The record of its fields.</param>
internal sealed record KeyValueWriteRoute(string Name, string Summary, OperationFunction Function, Type Request)
{
    private const string Null = "null";

    public static IReadOnlyList<KeyValueWriteRoute> All { get; } =
    [
        new("set", "Sets a key to a value", OperationFunction.Write, typeof(SetRequest)),
        new("delete", "Removes a key", OperationFunction.Delete, typeof(DeleteRequest)),
        new(
            "cas", "Sets a key to a value if it holds the expected one; null stands for a key that is not there", OperationFunction.Cas,
            typeof(CasRequest)),
        new("append", "Adds a value to the array that a key holds", OperationFunction.Append, typeof(SetRequest)),
    ];

    /// <summary>Finds the write that the general form names.</summary>
    /// <param name="prefix">Where the general form stands in the request, for error messages: <c>command.</c></param>
    /// <param name="allowed">The allowed operations, for the error message.</param>
    /// <exception cref="ApiException">There is no such write.</exception>
    public static KeyValueWriteRoute Of(CommandBody body, string prefix, string allowed) =>
        All.FirstOrDefault(write => write.Name.Equals(body.Operation, StringComparison.OrdinalIgnoreCase))
            ?? throw ApiException.Invalid(prefix + "operation", $"{prefix}operation is '{body.Operation}'; it must be {allowed}");

    /// <summary>The general form of a request of this write.</summary>
    public CommandBody BodyOf(ChangeRequest request) => request switch
    {
        SetRequest set => new CommandBody(Name, set.Key) { Value = set.Value },
        CasRequest cas => new CommandBody(Name, cas.Key) { Value = cas.Value, Expected = cas.Expected },
        _ => new CommandBody(Name, ((DeleteRequest)request).Key),
    };

    /// <summary>The command of a body, as it stands in a log entry.</summary>
    public ReadOnlyMemory<byte> CommandOf(CommandBody body, string prefix) => Read(body, prefix).Command;

    /// <summary>Carries out the write.</summary>
    /// <param name="how">The node to ask, the time and the session.</param>
    public async Task<WriteAnswer> RunAsync(ApiCall call, CommandBody body, string prefix, CommandOptions how)
    {
        (string key, string? value, string? expected, ReadOnlyMemory<byte> command) = Read(body, prefix);
        KeyValueClient client = new(call.Lab, call.Group);
        KeyValueAnswer answer = await Proposals.WaitAsync(call, how, expected == Null
            ? client.SetIfNullAsync(key, value!, how, call.Ended)
            : client.SendAsync(Function, key, command, how, call.Ended));
        Proposals.RequireApplied(call, answer.Options, answer.Answer);
        return new WriteAnswer(
            answer.IsDone,
            answer.Describe(),
            answer.Answer.Index,
            Names.Of(answer.Status!.Value),
            JsonOf(answer.Value),
            Names.NodeOrNull(answer.Answer.Leader));
    }

    /// <summary>Checks the length of a key, or of a part of one.</summary>
    /// <exception cref="ApiException">It is too short or too long.</exception>
    public static string CheckKey(string field, string key, int leastBytes = 1)
    {
        int bytes = Encoding.UTF8.GetByteCount(key);
        return bytes < leastBytes
            ? throw ApiException.Invalid(field, $"{field} is empty; it must be 1 to {KeyValueCommand.MaxKeyBytes} bytes")
            : bytes > KeyValueCommand.MaxKeyBytes
            ? throw TooLarge(field, $"{field} has {bytes} bytes; it must have {leastBytes} to {KeyValueCommand.MaxKeyBytes}")
            : key;
    }

    /// <summary>A stored value as JSON, or null.</summary>
    public static JsonElement? JsonOf(string? value) => value is null ? null : JsonElement.Parse(value);

    /// <summary>Checks the fields that an operation takes.</summary>
    /// <exception cref="ApiException">A field is missing, or does not belong to the operation.</exception>
    public static void CheckFields(CommandBody body, string prefix, bool hasValue, bool hasExpected)
    {
        foreach ((string name, JsonElement value, bool isWanted) in
            (ReadOnlySpan<(string, JsonElement, bool)>)[("expected", body.Expected, hasExpected), ("value", body.Value, hasValue)])
        {
            if (value.ValueKind == JsonValueKind.Undefined == isWanted)
            {
                throw ApiException.Invalid(prefix + name, isWanted
                    ? $"{prefix}{name} is missing; it must be any JSON value"
                    : $"there is no field '{prefix}{name}' here, {body.Operation.ToUpperInvariant()} takes none");
            }
        }
    }

    // The store checks the values itself, but its message does not name the field.
    private (string Key, string? Value, string? Expected, ReadOnlyMemory<byte> Command) Read(CommandBody body, string prefix)
    {
        string key = CheckKey(prefix + "key", body.Key);
        CheckFields(body, prefix, hasValue: Function != OperationFunction.Delete, hasExpected: Function == OperationFunction.Cas);
        string? expected = Function == OperationFunction.Cas ? body.Expected.GetRawText() : null;
        if (expected is not null)
        {
            Checked(prefix + "expected", () => KeyValueCommand.Set(key, expected));
        }

        string? value = Function == OperationFunction.Delete ? null : body.Value.GetRawText();
        ReadOnlyMemory<byte> command = Checked(
            prefix + "value", () => KeyValueClient.CommandOf(Function, key, value, expected == Null ? null : expected));
        return (key, value, expected, command);
    }

    private static ReadOnlyMemory<byte> Checked(string field, Func<ReadOnlyMemory<byte>> make)
    {
        try
        {
            return make();
        }
        catch (ArgumentException refusal)
        {
            string detail = $"{field} is refused: {refusal.Message}";
            throw refusal.IsValueTooLarge ? TooLarge(field, detail) : ApiException.Invalid(field, detail);
        }
    }

    private static ApiException TooLarge(string field, string detail) => new(StatusCodes.Status413PayloadTooLarge, detail, field);
}
