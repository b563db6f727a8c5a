using System.Text.Json;
using System.Text.Json.Nodes;

namespace RaftOrleans.Lab;

/// <summary>The messages of Maelstrom's workload <c>lin-kv</c>, and what they say about an operation.</summary>
internal static class LinKv
{
    public const int NoSuchKey = 20;

    public const int PreconditionFailed = 22;

    /// <summary>The request for an operation; the key is a number.</summary>
    public static JsonObject Request(Operation operation)
    {
        JsonObject body = new() { ["type"] = NameOf(operation.Function), ["key"] = JsonNode.Parse(operation.Key) };
        switch (operation.Function)
        {
            case OperationFunction.Write:
                body["value"] = JsonNode.Parse(operation.Value!);
                break;
            case OperationFunction.Cas:
                body["from"] = JsonNode.Parse(operation.From!);
                body["to"] = JsonNode.Parse(operation.Value!);
                break;
        }

        return body;
    }

    /// <summary>The operation with its outcome.</summary>
    /// <param name="time">When the answer came.</param>
    /// <returns>Null if this is no answer to the operation.</returns>
    public static Operation? Complete(Operation operation, MaelstromMessage answer, long time)
    {
        if (answer.Type == $"{NameOf(operation.Function)}_ok")
        {
            string? output = operation.Function == OperationFunction.Read && answer.Body.TryGetProperty("value", out JsonElement value)
                ? value.GetRawText()
                : null;
            return operation with { Outcome = OperationOutcome.Ok, Return = time, Output = output };
        }

        if (answer.Type != "error" || CodeOf(answer) is not { } code)
        {
            return null;
        }

        return (operation.Function, code) switch
        {
            // These two say what the key holds, so they can be wrong like any other answer.
            (OperationFunction.Read, NoSuchKey) => operation with { Outcome = OperationOutcome.Ok, Return = time },
            (OperationFunction.Cas, NoSuchKey or PreconditionFailed) =>
                operation with { Outcome = OperationOutcome.Ok, Return = time, Output = "false" },
            _ when IsDefinite(code) => operation with { Outcome = OperationOutcome.Fail, Return = time },
            _ => operation,
        };
    }

    /// <summary>Whether an error says that the operation never happens. Codes that Maelstrom does not define may mean anything.</summary>
    public static bool IsDefinite(int code) => code is 1 or 10 or 11 or 12 or 14 or NoSuchKey or 21 or PreconditionFailed or 30;

    /// <summary>Says why <see cref="Complete"/> has rejected an answer.</summary>
    public static string WhyInvalid(MaelstromMessage answer) => answer.Type == "error"
        ? "the 'code' of an error must be a whole number, without quotes"
        : "its 'type' must be 'error', or the type of the request followed by '_ok'";

    private static int? CodeOf(MaelstromMessage error) =>
        error.Body.TryGetProperty("code", out JsonElement value) && value.ValueKind == JsonValueKind.Number && value.TryGetInt32(out int code)
            ? code
            : null;

    private static string NameOf(OperationFunction function) => function switch
    {
        OperationFunction.Read => "read",
        OperationFunction.Write => "write",
        _ => "cas",
    };
}
