using System.Text.Json;

namespace RaftOrleans.Verification;

/// <summary>
/// Shows where a value from nowhere came from. The checker leaves out failed operations, but a write that has taken effect although its
/// caller was told otherwise is the usual cause.
/// </summary>
internal static class FailedOrigins
{
    /// <summary>One shows the cause, and a list may have thousands.</summary>
    private const int MaxShown = 3;

    /// <summary>Adds the latest failed write of values that the blocked operation has seen, and that no other operation wrote.</summary>
    public static LinearizabilityViolation AddTo(LinearizabilityViolation violation, IReadOnlyList<Operation> history)
    {
        Operation reader = violation.Blocked;
        if (reader.Function is not (OperationFunction.Read or OperationFunction.Cas) || reader.IsRefusedCas)
        {
            return violation;
        }

        // A delete is the write of no value.
        string? seen = reader.Function == OperationFunction.Read ? reader.Output : reader.From;
        ILookup<(bool, string?), Operation> writes = history
            .Where(write => write.Key == violation.Key && write.Call <= (reader.Return ?? long.MaxValue))
            .Where(static write => write.Function != OperationFunction.Read && !write.IsRefusedCas)
            .ToLookup(static write => (write.Function == OperationFunction.Append, write.Value));
        IEnumerable<Operation> origins = ElementsOf(seen ?? "null").Distinct().Select(element => writes[(true, element)])
            .Prepend(writes[(false, seen)])
            .Where(static same => same.All(static write => write.Outcome == OperationOutcome.Fail))
            .Select(static same => same.MaxBy(static write => write.Call)).OfType<Operation>().Take(MaxShown);
        return violation with { Operations = [.. violation.Operations.Concat(origins).OrderBy(static operation => operation.Call)] };
    }

    private static string[] ElementsOf(string value)
    {
        using JsonDocument json = JsonDocument.Parse(value);
        return json.RootElement.ValueKind == JsonValueKind.Array
            ? [.. json.RootElement.EnumerateArray().Select(static element => element.GetRawText())]
            : [];
    }
}
