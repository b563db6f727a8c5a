using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Simulation;

/// <summary>The inputs and outputs of nodes of the user as JSON, a line each.</summary>
internal static class GuestJson
{
    public const string Unknown = "unknown";

    public const string Done = "ok";
    public const string NotDone = "fail";
    private const int MostCharactersShown = 300;

    public static readonly JsonSerializerOptions Options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        Encoder = ReadableJsonEncoder.Instance,
    };

    private static readonly JsonSerializerOptions Short = new(Options) { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    /// <summary>An input.</summary>
    public static void Write(GuestInput input, Utf8JsonWriter writer) => JsonSerializer.Serialize(writer, input, Options);

    public static string ToText(GuestInput input) => JsonSerializer.Serialize(input, Options);

    /// <summary>An output as a line without its end.</summary>
    public static string ToText(GuestOutput output) => JsonSerializer.Serialize(output, Short);

    /// <summary>Reads an output.</summary>
    /// <exception cref="GuestFailedException">It is none; the message says why.</exception>
    public static GuestOutput ReadOutput(ReadOnlySpan<byte> line)
    {
        try
        {
            GuestOutput output = JsonSerializer.Deserialize<GuestOutput>(line, Options) ?? throw new JsonException("null is not an answer");
            JsonUnicode.Check(line);
            return ListWithNull(output) is { } list ? throw new JsonException($"an element of {list} is null") : output;
        }
        catch (JsonException wrong)
        {
            string text = System.Text.Encoding.UTF8.GetString(line);
            string hint = text.TrimStart('\uFEFF', ' ').StartsWith('{') ? "" : "; print debug output to standard error";
            string reason = JsonProblem.Reason(wrong) + (wrong.Path is null or "$" ? "" : $" (at {wrong.Path})");
            throw new GuestFailedException($"its answer cannot be read: {reason}; it was {Shorten(text)}{hint}", wrong);
        }
    }

    /// <summary>The serializer rejects null for a field, but not for an element of a list.</summary>
    private static string? ListWithNull(GuestOutput output) =>
        output.Send.Any(static sent => sent is null) ? "send"
        : output.Reply.Any(static reply => reply is null) ? "reply"
        : output.Log?.Entries.Any(static entry => entry is null) == true ? "log.entries"
        : null;

    /// <summary>JSON that was checked before.</summary>
    public static JsonElement? Parse(string? json) => json is null ? null : JsonElement.Parse(json);

    public static string Shorten(GuestOutput output) => Shorten(ToText(output));

    public static string Shorten(string text) => Excerpt.Of(text, MostCharactersShown);

    /// <summary>A time of a node. One far away is never.</summary>
    public static TimeSpan TimeOf(double milliseconds) =>
        double.IsNaN(milliseconds) || milliseconds < 0
            ? throw new FormatException($"wake is {milliseconds}; it must be a time in milliseconds, 0 or more")
        : milliseconds >= TimeSpan.MaxValue.TotalMilliseconds ? TimeSpan.MaxValue
        : FirstAtOrAfter(milliseconds);

    /// <summary>The product below is rounded, so it can be a tick early. A node that compares its clock with the time it named would wait forever.</summary>
    private static TimeSpan FirstAtOrAfter(double milliseconds)
    {
        var time = TimeSpan.FromTicks((long)Math.Ceiling(milliseconds * TimeSpan.TicksPerMillisecond));
        return time.TotalMilliseconds < milliseconds ? time + TimeSpan.FromTicks(1) : time;
    }

    public static long TermOf(long term) => term is >= 0 and <= RaftNode.MaxTerm ? term
        : throw new FormatException($"term is {term}; it must be 0 to {RaftNode.MaxTerm}");

    public static Role? RoleOf(string? name) => name switch
    {
        null => null,
        "follower" => Role.Follower,
        "candidate" => Role.Candidate,
        "leader" => Role.Leader,
        _ => throw new FormatException($"role is '{name}'; it must be follower, candidate or leader"),
    };

    /// <summary>Whether a client's request was done.</summary>
    public static bool IsDone(string outcome) => outcome switch
    {
        Done => true,
        NotDone or Unknown => false,
        _ => throw new FormatException($"reply.outcome is '{outcome}'; it must be {Done}, {NotDone} or {Unknown}"),
    };

    /// <summary>What a message is in the words of traces, as far as its own name shows.</summary>
    public static string TypeOf(JsonElement body)
    {
        string name = body.ValueKind == JsonValueKind.Object && body.TryGetProperty("type", out JsonElement type) && type.ValueKind == JsonValueKind.String
            ? type.GetString()!
            : "message";
        return name.Contains("vote", StringComparison.OrdinalIgnoreCase) ? "RV"
            : name.Contains("append", StringComparison.OrdinalIgnoreCase) || name.Contains("heartbeat", StringComparison.OrdinalIgnoreCase) ? "AE"
            : name.Contains("snapshot", StringComparison.OrdinalIgnoreCase) ? "IS"
            : name;
    }
}
