using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Web;

/// <summary>
/// A change of what a group replicates: how long the server may try, and the change's place in a client session. A client may send it again
/// only in a session, or with an id.
/// </summary>
internal abstract record ChangeRequest
{
    /// <summary>How long the server may try, in milliseconds of the world's time.</summary>
    [Allowed(1, Milliseconds.TenMinutes)]
    public double? TimeoutMs { get; init; }

    /// <summary>The client session of the change; null for none.</summary>
    [Allowed(1, long.MaxValue)]
    public long? Session { get; init; }

    /// <summary>The client's number for the change in its session: 1, 2, 3, ... The same number is the same change, sent again.</summary>
    [Allowed(1, long.MaxValue)]
    public long? Sequence { get; init; }

    /// <summary>The lowest number whose answer the client still waits for; default 1.</summary>
    [Allowed(1, long.MaxValue)]
    public long? FirstOutstanding { get; init; }

    /// <summary>
    /// Instead of a session: microseconds since the Unix epoch, a hyphen and a random number. The same id is the same change, sent again.
    /// </summary>
    public string? Id { get; init; }
}

/// <summary>A key and a value.</summary>
/// <param name="Key">The key, 1 to 1,024 bytes of UTF-8.</param>
/// <param name="Value">Any JSON value, up to 512 KiB.</param>
internal sealed record SetRequest(string Key, JsonElement Value) : ChangeRequest;

internal sealed record DeleteRequest(string Key) : ChangeRequest;

/// <summary>A key, the value it must hold, and its new value.</summary>
/// <param name="Expected">The value it must hold, compared by meaning; null for a key that is absent or holds null.</param>
/// <param name="Value">The new value.</param>
internal sealed record CasRequest(string Key, JsonElement Expected, JsonElement Value) : ChangeRequest;

/// <summary>The answer to a write that was committed and applied.</summary>
/// <param name="Success">Whether the state machine did what was asked; false for a compare-and-set whose expectation does not hold.</param>
/// <param name="Message">What happened, in words.</param>
/// <param name="Index">The log index of the command.</param>
/// <param name="Status">The result: <c>ok</c>, <c>not_found</c>, <c>mismatch</c>, <c>not_an_array</c> or <c>invalid</c>.</param>
/// <param name="Value">The value that the state machine answered, or null.</param>
/// <param name="LeaderId">The leader that took it, or null.</param>
internal sealed record WriteAnswer(
    bool Success, string Message, long Index, string Status, JsonElement? Value, [property: Numbered] string? LeaderId);

/// <summary>The answer to a read of a key.</summary>
/// <param name="Value">Its value; null where it is absent.</param>
/// <param name="Found">Whether the key exists, since null is a value too.</param>
/// <param name="Index">The last index that was applied in the state that answered.</param>
internal sealed record ValueAnswer(string Key, JsonElement? Value, bool Found, long Index);

/// <summary>A page of the key-value store or of a document store, or the whole state of another state machine.</summary>
/// <param name="StateMachine">The keys in order with their values; of another state machine what it shows of its state.</param>
/// <param name="Index">The last index that was applied in this state.</param>
/// <param name="Next">The key or document to give as <c>after</c> for the next page, or null on the last one.</param>
internal sealed record StateMachineAnswer(
    [property: JsonRequired] IReadOnlyDictionary<string, JsonElement> StateMachine, long Index, string? Next);

/// <summary>An operation in the general form.</summary>
/// <param name="Command">The operation.</param>
internal sealed record CommandRequest(
    [Allowed("""an object, like {"operation": "SET", "key": "x", "value": 10}""")] CommandBody Command) : ChangeRequest;

/// <summary>An operation and its arguments.</summary>
/// <param name="Operation"><c>SET</c>, <c>GET</c>, <c>DELETE</c>, <c>CAS</c> or <c>APPEND</c>.</param>
internal sealed record CommandBody(string Operation, string Key)
{
    /// <summary>The value, for <c>SET</c>, <c>CAS</c> and <c>APPEND</c>.</summary>
    public JsonElement Value { get; init; }

    /// <summary>The expected value, for <c>CAS</c>.</summary>
    public JsonElement Expected { get; init; }
}

/// <summary>The answer to a command in the general form.</summary>
/// <param name="Success">Whether the state machine did what was asked.</param>
/// <param name="LeaderId">The leader that took it, or null.</param>
/// <param name="LogIndex">The log index of the command; for a read, the index of the state that answered.</param>
/// <param name="Result">The value that the state machine answered, or null.</param>
/// <param name="Message">What happened, in words.</param>
internal sealed record CommandAnswer(
    bool Success, [property: Numbered] string? LeaderId, long LogIndex, JsonElement? Result, string Message);

/// <summary>A command of any state machine, in words.</summary>
/// <param name="Words">The command's name and its arguments: strings as they are, any other JSON value as it is written.</param>
internal sealed record CallRequest([Allowed("an array of 1 to 1000 words")] IReadOnlyList<JsonElement> Words) : ChangeRequest;

/// <summary>The answer to a command of any state machine.</summary>
/// <param name="Success">Whether the state machine did what was asked.</param>
/// <param name="Index">The log index of the command.</param>
/// <param name="LeaderId">The leader that took it, or null.</param>
/// <param name="Result">What the state machine answered: an object.</param>
internal sealed record CallAnswer(bool Success, long Index, [property: Numbered] string? LeaderId, JsonElement Result);

/// <summary>The answer to a query of any state machine.</summary>
/// <param name="Success">Whether the state machine had an answer.</param>
/// <param name="Index">The last index that was applied in the state that answered.</param>
/// <param name="Result">The answer: an object.</param>
internal sealed record AskAnswer(bool Success, long Index, JsonElement Result);

/// <summary>The state machines that a group can replicate.</summary>
/// <param name="StateMachines">Their descriptions, in order of their names.</param>
internal sealed record StateMachinesAnswer([property: JsonRequired] IReadOnlyList<StateMachineDescription> StateMachines);

/// <summary>A client session to open.</summary>
/// <param name="Timeout">How long it lives without a sign of life, 1ms to 24h by the log's time stamps; default 1m.</param>
/// <param name="TimeoutMs">How long the server may try, in milliseconds of the world's time.</param>
internal sealed record SessionRequest(string? Timeout = null, [Allowed(1, Milliseconds.TenMinutes)] double? TimeoutMs = null);

/// <summary>A request that has nothing to say but how long it may take.</summary>
/// <param name="TimeoutMs">How long the server may try, in milliseconds of the world's time.</param>
internal sealed record PatienceRequest([Allowed(1, Milliseconds.TenMinutes)] double? TimeoutMs = null);

/// <summary>An open client session.</summary>
/// <param name="Session">Its number: the index of the entry that opened it.</param>
/// <param name="Timeout">How long it lives without a sign of life; null where it was only kept alive.</param>
/// <param name="Message">What was done, in words.</param>
internal sealed record SessionAnswer(long Session, string? Timeout, string Message);
