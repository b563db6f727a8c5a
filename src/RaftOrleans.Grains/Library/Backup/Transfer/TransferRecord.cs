namespace RaftOrleans.Grains;

/// <summary>A state or a reminder, as the document that stores it. Its name depends neither on the storage nor on the number of groups.</summary>
/// <param name="Storage">The grain storage; null for a reminder.</param>
/// <param name="Content">Empty for a cleared state.</param>
internal sealed record TransferRecord(string? Storage, string Name, ReadOnlyMemory<byte> Content)
{
    private const int ShownChars = 100;

    /// <summary>Its line in a file that is read.</summary>
    public long Line { get; init; }

    /// <summary>The field of that line that has the content.</summary>
    public string? ContentField { get; init; }

    /// <summary>Whether an earlier version stored it under a name that several grains share; see <see cref="StorageGroups.ReadEarlierAsync"/>.</summary>
    public bool IsEarlier { get; init; }

    public bool IsReminder => Storage is null;

    public static string Describe(string kind, string name, GrainId grain) => $"{kind} '{Shorten(name)}' of grain '{Shorten(grain.ToString())}'";

    public static string Shorten(string text) => Excerpt.Of(text, ShownChars);

    public override string ToString() => FormattableString.Invariant($"line {Line}, {Describe()}");

    public string Describe() => IsReminder && GroupReminders.EntryOf(Content) is var reminder ? Describe("reminder", reminder.ReminderName, reminder.GrainId)
        : StateNames.Parse(Name) is var (state, grain) ? Describe("state", state, grain)
        : $"state '{Shorten(Name)}'";
}

/// <summary>Reads the names that <see cref="StorageGroups.NameOf"/> gives, and that earlier versions gave.</summary>
internal static class StateNames
{
    /// <summary>The digests are the names from this one on, and before <see cref="AfterDigests"/>.</summary>
    public const string FirstDigest = "#";

    public const string AfterDigests = "$";

    private const int DigestChars = 64;

    /// <summary>Whether the name is that of a state. The others are bookkeeping.</summary>
    public static bool IsState(string name) => name.Contains('/') || IsDigest(name);

    public static bool IsDigest(string name) =>
        name.Split('#') is ["", _, { Length: DigestChars } digest] && digest.All(char.IsAsciiHexDigitLower) && !name.Contains('/');

    /// <summary>Whether the name is also the text of an identity that is not text: a type with a slash, an empty key, or bytes that are not UTF-8.</summary>
    public static bool IsAmbiguous(string name) =>
        name.AsSpan().Count('/') is >= 2 and var slashes && (slashes > 2 || name.EndsWith('/') || name.Contains('\uFFFD'));

    /// <returns>The state that has exactly this name; null for a digest, or if there is none.</returns>
    public static (string State, GrainId Grain)? Parse(string name)
    {
        if (name.Split('/', 3) is not [string part, string type, { Length: > 0 } key] || string.IsNullOrWhiteSpace(type))
        {
            return null;
        }

        string state = part.Replace("%2F", "/", StringComparison.Ordinal).Replace("%25", "%", StringComparison.Ordinal);
        GrainId grain = new(GrainType.Create(type), IdSpan.Create(key));
        return StorageGroups.NameOf(state, grain) == name ? (state, grain) : null;
    }
}
