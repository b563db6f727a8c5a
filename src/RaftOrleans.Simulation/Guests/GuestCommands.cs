using System.Text;
using System.Text.Json;

namespace RaftOrleans.Simulation;

/// <summary>Translates between the commands of a group's state machine and the requests that nodes of the user understand.</summary>
internal abstract class GuestCommands
{
    /// <summary>A command as a request, or null where it has no such form. Time and number are left open.</summary>
    public abstract GuestRequest? RequestOf(ReadOnlyMemory<byte> command);

    /// <summary>The same for a query.</summary>
    public abstract GuestRequest? RequestOf(in ReadRequest query);

    /// <summary>The kind of an entry in a log: one without a command of the state machine changes nothing.</summary>
    public abstract EntryKind KindOf(JsonElement? logged);

    /// <summary>The command of an entry in a log. Equal entries give equal bytes.</summary>
    public abstract ReadOnlyMemory<byte> CommandOf(JsonElement? logged);

    /// <summary>The result of a command that was done.</summary>
    public abstract ReadOnlyMemory<byte> ResultOf(JsonElement? value);

    /// <summary>The result of a query that was answered.</summary>
    public abstract ReadOnlyMemory<byte> ReadResultOf(JsonElement? value);
}

/// <summary>The commands of the key-value store.</summary>
internal sealed class GuestKeyValues : GuestCommands
{
    public const string Read = "read";
    public const string Write = "write";
    private const string Cas = "cas";
    private const string Delete = "delete";
    private const string Append = "append";

    private static readonly JsonElement Absent = JsonElement.Parse("null");

    public static GuestKeyValues Instance { get; } = new();

    public override GuestRequest? RequestOf(ReadOnlyMemory<byte> command)
    {
        if (KeyValueCommandView.Read(command, out KeyValueCommandView view) is not null)
        {
            return null;
        }

        string key = Encoding.UTF8.GetString(view.Key.Span);
        return view.Operation switch
        {
            KeyValueOperation.Set => new GuestRequest(0, 0, Write, key, JsonElement.Parse(view.Value.Span)),
            KeyValueOperation.Append => new GuestRequest(0, 0, Append, key, JsonElement.Parse(view.Value.Span)),
            KeyValueOperation.CompareAndSet => new GuestRequest(
                0, 0, Cas, key, JsonElement.Parse(view.Value.Span), view.Expected.IsEmpty ? Absent : JsonElement.Parse(view.Expected.Span)),
            _ => new GuestRequest(0, 0, Delete, key),
        };
    }

    public override GuestRequest? RequestOf(in ReadRequest query) =>
        KeyValueQueryView.Read(query.Query, out KeyValueQueryView view) is null && view.Operation == KeyValueOperation.Get
            ? new GuestRequest(0, 0, Read, Encoding.UTF8.GetString(view.Key.Span))
            : null;

    public override EntryKind KindOf(JsonElement? logged) => logged is { ValueKind: not JsonValueKind.Null } ? EntryKind.Command : EntryKind.NoOp;

    public override ReadOnlyMemory<byte> CommandOf(JsonElement? logged) =>
        Translate(logged) ?? (KindOf(logged) == EntryKind.NoOp ? default(ReadOnlyMemory<byte>) : Encoding.UTF8.GetBytes(logged!.Value.GetRawText()));

    public override ReadOnlyMemory<byte> ResultOf(JsonElement? value) =>
        value is { ValueKind: JsonValueKind.False } ? KeyValueResultWriter.Mismatch : KeyValueResultWriter.Ok;

    public override ReadOnlyMemory<byte> ReadResultOf(JsonElement? value) => value is { ValueKind: not JsonValueKind.Null } found
        ? KeyValueResultWriter.Value(KeyValueStatus.Ok, JsonText(found))
        : KeyValueResultWriter.NotFound;

    private static byte[] JsonText(JsonElement value) => Encoding.UTF8.GetBytes(JsonSerializer.Serialize(value, ReadableJsonEncoder.Options));

    /// <summary>The command of a logged write, or null where it is something else.</summary>
    private static ReadOnlyMemory<byte>? Translate(JsonElement? logged)
    {
        if (logged is not { ValueKind: JsonValueKind.Object } command || Text(command, "op") is not { } operation || Text(command, "key") is not { } key)
        {
            return null;
        }

        string? value = command.TryGetProperty("value", out JsonElement given) ? given.GetRawText() : null;
        string? from = command.TryGetProperty("from", out JsonElement expected) && expected.ValueKind != JsonValueKind.Null ? expected.GetRawText() : null;
        return (operation, value) switch
        {
            (Write, not null) => KeyValueCommand.Set(key, value),
            (Append, not null) => KeyValueCommand.Append(key, value),
            (Cas, not null) => KeyValueCommand.CompareAndSet(key, from, value),
            (Delete, _) => KeyValueCommand.Delete(key),
            _ => null,
        };
    }

    private static string? Text(JsonElement command, string name) =>
        command.TryGetProperty(name, out JsonElement value) && value.ValueKind == JsonValueKind.String ? value.GetString() : null;
}
