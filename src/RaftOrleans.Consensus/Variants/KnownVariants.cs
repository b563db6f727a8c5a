using System.Collections.Immutable;

namespace RaftOrleans.Consensus;

/// <summary>The variants that this process has loaded. Files and messages only name one, so they can never bring code along.</summary>
internal static class KnownVariants
{
    /// <summary>The name of Raft without a variant.</summary>
    public const string Standard = "standard";

    public const int MaxNameLength = 48;

    private static ImmutableSortedDictionary<string, CheckedVariant> _known =
        ImmutableSortedDictionary.Create<string, CheckedVariant>(StringComparer.Ordinal);

    public static IEnumerable<string> Names => _known.Keys;

    /// <returns>Null for null, and for a variant that is not loaded.</returns>
    public static CheckedVariant? Find(string? name) => name is null ? null : _known.GetValueOrDefault(name);

    /// <summary>The name that the options hold for a name that a user has typed.</summary>
    public static string? Read(string? typed) =>
        typed is null || typed.Equals(Standard, StringComparison.OrdinalIgnoreCase) ? null : typed.ToLowerInvariant();

    /// <summary>Why a group cannot run with a variant; null if it can.</summary>
    public static string? WhyNot(string? name) => (name, _known.IsEmpty) switch
    {
        _ when name is null || _known.ContainsKey(name) => null,
        (_, true) => $"the variant '{name}' is not loaded; name its file with --variants, or call its Register() in a test",
        _ => $"the variant '{name}' is not loaded; choose one of {string.Join(", ", Names)} or {Standard}",
    };

    /// <inheritdoc cref="RaftVariant.Register"/>
    public static CheckedVariant Add(RaftVariant variant)
    {
        CheckedVariant added = new(variant);
        if (added.Name is (not { Length: > 0 and <= MaxNameLength }) or Standard
            || !added.Name.All(static letter => letter is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-'))
        {
            throw new InvalidOperationException(
                $"the variant {added.Class} is called '{added.Name}'; a name must have 1 to {MaxNameLength} lowercase letters, digits or "
                + $"hyphens, and must not be '{Standard}'");
        }

        ImmutableInterlocked.Update(ref _known, known => known.GetValueOrDefault(added.Name) is { } other && other.Class != added.Class
            ? throw new InvalidOperationException($"the variants {other.Class} and {added.Class} are both called '{added.Name}'")
            : known.SetItem(added.Name, added));
        return added;
    }
}
