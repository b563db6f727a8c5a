using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;

namespace RaftOrleans.Consensus;

/// <summary>The variants that this process has loaded. Files and messages only name one, so they can never bring code along.</summary>
/// <remarks>A name may end with <see cref="VariantParameters"/>.</remarks>
internal static class KnownVariants
{
    /// <summary>The name of Raft without a variant.</summary>
    public const string Standard = "standard";

    public const int MaxNameLength = 48;

    private static ImmutableSortedDictionary<string, CheckedVariant> _known =
        ImmutableSortedDictionary.Create<string, CheckedVariant>(StringComparer.Ordinal);

    public static IEnumerable<string> Names => _known.Keys;

    [return: NotNullIfNotNull(nameof(name))]
    public static string? BareName(string? name) =>
        name?.IndexOf(VariantParameters.Separator, StringComparison.Ordinal) is >= 0 and int end ? name[..end] : name;

    /// <returns>Null for null, for a variant that is not loaded, and for wrong parameters.</returns>
    public static CheckedVariant? Find(string? name) => name is null ? null : _known.GetValueOrDefault(name) ?? Look(name).Found;

    /// <summary>The name that the options hold for a name that a user has typed.</summary>
    public static string? Read(string? typed) =>
        typed is null || typed.Equals(Standard, StringComparison.OrdinalIgnoreCase)
            ? null
            : VariantParameters.Tidy(typed.ToLowerInvariant());

    /// <summary>Why a group cannot run with a variant; null if it can.</summary>
    public static string? WhyNot(string? name) => name is null ? null : Look(name).WhyNot;

    /// <inheritdoc cref="RaftVariant.Register"/>
    public static CheckedVariant Add(RaftVariant variant)
    {
        CheckedVariant added = Check(variant, file: null);
        ImmutableInterlocked.Update(ref _known, known => With(known, added));
        return added;
    }

    /// <summary>Adds the variants of a file in place of those of its earlier build, and of namesakes from other files.</summary>
    /// <inheritdoc cref="RaftVariant.Register" path="/exception"/>
    public static CheckedVariant[] AddFile(string file, IEnumerable<RaftVariant> variants)
    {
        CheckedVariant[] added = [.. variants.Select(variant => Check(variant, file))];
        ImmutableInterlocked.Update(ref _known, known => added.Aggregate(known.RemoveRange(known.Keys.Where(IsReplaced)), With));
        return added;

        bool IsReplaced(string name) =>
            Find(name)?.File is { } earlier && (earlier == file || Array.Exists(added, one => one.Name == name));
    }

    private static CheckedVariant Check(RaftVariant variant, string? file)
    {
        CheckedVariant added = new(variant) { File = file };
        if (added.Name is (not { Length: > 0 and <= MaxNameLength }) or Standard
            || !added.Name.All(static letter => letter is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-'))
        {
            throw new InvalidOperationException(
                $"the variant {added.Class} is called '{added.Name}'; a name must have 1 to {MaxNameLength} lowercase letters, digits or "
                + $"hyphens, and must not be '{Standard}'");
        }

        return added;
    }

    private static ImmutableSortedDictionary<string, CheckedVariant> With(
        ImmutableSortedDictionary<string, CheckedVariant> known, CheckedVariant added) =>
        known.GetValueOrDefault(added.Name) is { } other && other.Class != added.Class
            ? throw new InvalidOperationException($"the variants {other.Class} and {added.Class} are both called '{added.Name}'")
            : known.SetItem(added.Name, added);

    private static (CheckedVariant? Found, string? WhyNot) Look(string name)
    {
        string bare = BareName(name);
        if (_known.GetValueOrDefault(bare) is not { } variant)
        {
            return (null, _known.IsEmpty
                ? $"the variant '{bare}' is not loaded; name its file with --variants, or call its Register() in a test"
                : $"the variant '{bare}' is not loaded; choose one of {string.Join(", ", Names)} or {Standard}, "
                    + "or name its file with --variants where the nodes run");
        }

        try
        {
            return (bare == name ? variant : variant.As(name), null);
        }
        catch (FormatException wrong)
        {
            return (null, $"the variant '{bare}' {wrong.Message}");
        }
    }
}
