using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace RaftOrleans.Library;

/// <summary>The names and types with which a build stores a state and its commands. A group records one, and compares each later build with it.</summary>
/// <remarks>The names of types only connect the forms. They are not compared, so a class can be renamed.</remarks>
/// <param name="Machine">The name of the state machine.</param>
/// <param name="State">The type of the state.</param>
/// <param name="Commands">The commands by their stored names.</param>
/// <param name="Types">The forms by the names of their types.</param>
/// <param name="TypesInCommands">The forms of those types that a command stores in another way than the state.</param>
internal sealed record StoredContract(
    string Machine, string State, Dictionary<string, FormPart> Commands, Dictionary<string, TypeForm> Types, Dictionary<string, TypeForm> TypesInCommands)
{
    private const int MaxEarlier = 100;
    private const int MaxListedChanges = 10;
    private const int FingerprintBytes = 8;

    private static readonly JsonSerializerOptions Identifying = MessageJson.Make(static type =>
    {
        // Samples decide what is computed, so one build may not always give the same answer.
        // Older libraries do not know what a member holds or the priorities, and must get the same fingerprint.
        foreach (JsonPropertyInfo property in type.Properties.Where(
            static one => one.Name is "earlier" or "isComputed" or "holds" or "priorities"))
        {
            property.ShouldSerialize = static (_, _) => false;
        }
    });

    /// <summary>The fingerprints of the contracts that have led to this one, oldest first.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Earlier { get; init; }

    [JsonIgnore]
    public string Fingerprint => field ??= Convert.ToHexStringLower(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(this, Identifying)), 0, FingerprintBytes);

    public TypeForm? Find(string type, bool isInCommand) => (isInCommand ? TypesInCommands.GetValueOrDefault(type) : null) ?? Types.GetValueOrDefault(type);

    /// <summary>Whether a build has this contract or an earlier one. Its node stops only if it meets data that it cannot read.</summary>
    public bool HasRun(StoredContract build) => build.Fingerprint == Fingerprint || Earlier?.Contains(build.Fingerprint) == true;

    /// <summary>Why a build must not read what was stored under this contract, with the remedies; null if it may.</summary>
    public string? Refuse(StoredContract build)
    {
        // A build with this very fingerprint is compared too, because it can hold another collection behind an interface.
        string[] reasons = Earlier?.Contains(build.Fingerprint) == true ? []
            : [.. ContractComparison.Of(this, build).Where(static change => change.Effect != ChangeEffect.Widens).Select(static change => change.Text).Distinct()];
        return reasons is [] ? null
            : $"this build has changed the stored contract of the state machine '{Machine}': {string.Join(". ", reasons.Take(MaxListedChanges))}"
                + (reasons.Length > MaxListedChanges ? $". {reasons.Length - MaxListedChanges} more changes follow" : "");
    }

    /// <summary>This contract as the successor of a group's present one. A rollback withdraws those that had followed it.</summary>
    public StoredContract After(StoredContract? present)
    {
        string[] history = present is null ? [] : [.. present.Earlier ?? [], present.Fingerprint];
        string[] earlier = [.. history.TakeWhile(one => one != Fingerprint).TakeLast(MaxEarlier)];
        return this with { Earlier = earlier is [] ? null : earlier };
    }
}

/// <summary>How the values of one type are stored.</summary>
/// <param name="Kind">One of the constants, or the name of a scalar type, a kind of collection or a converter.</param>
internal sealed record TypeForm(string Kind)
{
    public const string Class = "object";

    /// <summary>An abstract class or an interface of the application. Each value names its type.</summary>
    public const string Abstract = "abstract";

    /// <summary><see cref="object"/> or an interface of .NET, whose types cannot be listed.</summary>
    public const string Open = "any";

    /// <summary>No value of the type was ever stored.</summary>
    public const string Unsupported = "unsupported";

    public const string Enum = "enum";

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsNeverNull { get; init; }

    /// <summary>The type of the elements, or those of keys and values.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Elements { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Dictionary<string, FormPart>? Members { get; init; }

    /// <summary>The values of an enum, or the constants and derived types of a class.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Dictionary<string, FormPart>? Values { get; init; }

    /// <summary>The stored names of the enum that orders a priority queue, in that order.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Priorities { get; init; }

    /// <summary>The names in its <see cref="RemovedPropertiesAttribute"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Removed { get; init; }

    public bool HasRemoved(string name) => Removed?.Contains(name.TrimStart('_'), StringComparer.OrdinalIgnoreCase) == true;
}

/// <summary>What a stored name stands for: a member, a command, or a value.</summary>
/// <param name="Code">Its name in C#, with the class that declares it.</param>
internal sealed record FormPart(string Code)
{
    /// <summary>Null for the value of an enum and for a constant.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Type { get; init; }

    /// <summary>The comparer of the collection that a new object has here.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Comparer { get; init; }

    /// <summary>The kind of map or set that a new object has behind a read-only interface; null if that is not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Holds { get; init; }

    /// <summary>The names of the elements of its tuples. JSON has only their positions.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string?[]? TupleNames { get; init; }

    /// <summary>Whether a reader would have to invent its value for an object that was stored without it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsComputed { get; init; }
}
