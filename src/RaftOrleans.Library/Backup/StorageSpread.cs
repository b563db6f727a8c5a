using System.Globalization;

namespace RaftOrleans.Library;

/// <summary>How a grain storage spreads its states over groups. Stored data depends on the hash and on both names, so they never change.</summary>
/// <param name="Prefix">The name of a group without its number.</param>
internal sealed record StorageSpread(string Prefix, int Count)
{
    /// <summary>The document that records the number of groups, in the first group. The names of states contain a slash.</summary>
    public const string CountName = "groups";

    /// <summary>The document that each group has from before its first write with exact names. Documents with lower versions may have earlier names.</summary>
    public const string MarkName = "exact-names";

    public IEnumerable<string> Groups => Enumerable.Range(1, Count).Select(number => FormattableString.Invariant($"{Prefix}{number}"));

    /// <summary>The place, from 0, of the group that has a document.</summary>
    public static int PlaceOf(string document, int groups) => (int)(NameHash.Of(document) % (ulong)groups);

    /// <returns>The number of a group of this storage, however many it has; 0 for any other group.</returns>
    public int NumberOf(string group) =>
        group.StartsWith(Prefix, StringComparison.Ordinal) && int.TryParse(group.AsSpan(Prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out int number)
            ? number
            : 0;
}
