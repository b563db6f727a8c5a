using System.Collections.Concurrent;
using System.Globalization;
using System.Numerics;
using System.Text.Json;

namespace RaftOrleans.Library;

/// <summary>Keeps a build from sending a command that the nodes would misread, or that would stop them. The agreed words cover only names.</summary>
/// <param name="stored">The contract of the group; null if it has none.</param>
/// <param name="own">The contract of the sender.</param>
internal sealed class CommandCheck(StoredContract? stored, StoredContract own)
{
    private static readonly JsonDocumentOptions AnyDepth = new() { MaxDepth = TypedWords.MaxDepth };

    private readonly ConcurrentDictionary<string, (string Type, List<ContractChange> Changes)> _commands = new();

    public EarlierCollections Earlier => field ??= new EarlierCollections(stored, own);

    /// <summary>Why a command must not be sent, with the remedy; null if it may.</summary>
    public string? Refuse(string command, ReadOnlyMemory<byte> json)
    {
        if (stored is null || stored.HasRun(own))
        {
            return null;
        }

        (string type, List<ContractChange> changes) = _commands.GetOrAdd(command, Compare);
        if (changes.Find(static change => change.Effect == ChangeEffect.Conflicts) is { } conflict)
        {
            return $"this build has changed the stored contract of the state machine '{stored.Machine}': {conflict.Text}";
        }

        return changes.Exists(static change => change.Effect == ChangeEffect.Widens) && FindMisfit(JsonElement.Parse(json.Span, AnyDepth), type, command) is { } misfit
            ? $"{misfit}, which some nodes still have; update the application on all silos first"
            : null;
    }

    private static bool IsWithin(string number, (BigInteger Min, BigInteger Max) range) =>
        BigInteger.TryParse(number, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out BigInteger value) && range.Min <= value && value <= range.Max;

    private (string Type, List<ContractChange> Changes) Compare(string command) =>
        stored!.Commands.FirstOrDefault(one => one.Key.Equals(command, StringComparison.OrdinalIgnoreCase)).Value is { } before
            ? (before.Type!, ContractComparison.OfCommand(stored, own, before, own.Commands[command]))
            : ("", []);

    /// <summary>Describes the first value that its type in the group's contract cannot hold; null if there is none.</summary>
    private string? FindMisfit(JsonElement value, string type, string place)
    {
        if (stored!.Find(type, isInCommand: true) is not { } form)
        {
            return null;
        }

        bool isObject = value.ValueKind == JsonValueKind.Object;
        if (isObject && value.TryGetProperty(Marks.Type, out JsonElement name) && form.Values?.GetValueOrDefault(name.ToString()) is { Type: { } derived } && derived != type)
        {
            return FindMisfit(value, derived, place);
        }

        bool fits = value.ValueKind == JsonValueKind.Null ? !form.IsNeverNull
            : ContractComparison.RangeOf(form.Kind) is { } range ? IsWithin(value.ToString(), range)
            : form.Kind != TypeForm.Abstract || (isObject && value.TryGetProperty(Marks.Type, out _));
        return fits
            ? PartsOf(value, form, place).Select(part => FindMisfit(part.Value, part.Type, part.Place)).FirstOrDefault(static misfit => misfit is not null)
            : $"the value of {place} does not fit the type {type}";
    }

    /// <summary>The members, elements, keys and values in some JSON, with their types in the group's contract.</summary>
    private static IEnumerable<(JsonElement Value, string Type, string Place)> PartsOf(JsonElement value, TypeForm form, string place)
    {
        if (value.ValueKind == JsonValueKind.Array)
        {
            // Keys that cannot be names stand in pairs with their values. An array of several dimensions has its lengths first.
            return form.Elements switch
            {
                [var element] when form.Kind.StartsWith("array", StringComparison.Ordinal) => value[1].EnumerateArray().Select(one => (one, element, place)),
                [var element] => value.EnumerateArray().Select(one => (one, element, place)),
                [_, _] types => value.EnumerateArray().SelectMany(pair => Unpack(pair).Zip(types, (one, its) => (one, its, place))),
                _ => [],
            };
        }

        return value.ValueKind != JsonValueKind.Object ? [] : value.EnumerateObject().SelectMany(PartsOfMember);

        IEnumerable<(JsonElement Value, string Type, string Place)> PartsOfMember(JsonProperty member) =>
            member.NameEquals(Marks.Value) ? PartsOf(member.Value, form with { Members = null }, place)
            : member.Name.StartsWith('$') ? []
            : form.Members?.FirstOrDefault(one => one.Key.Equals(member.Name, StringComparison.OrdinalIgnoreCase)).Value is { } part ? [(member.Value, part.Type!, part.Code)]
            : form is { Members: null, Elements: [var key, var item] } ? [(JsonSerializer.SerializeToElement(member.Name), key, place), (member.Value, item, place)]
            : [];

        static IEnumerable<JsonElement> Unpack(JsonElement pair) =>
            pair.ValueKind == JsonValueKind.Array ? pair.EnumerateArray() : pair.EnumerateObject().Select(static item => item.Value);
    }
}
