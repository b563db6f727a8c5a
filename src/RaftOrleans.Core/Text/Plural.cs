namespace RaftOrleans.Core;

internal static class Plural
{
    /// <summary>A number with its noun, as <c>1 silo</c> or <c>3 silos</c>.</summary>
    public static string Of(long count, string noun) => FormattableString.Invariant($"{count} {Noun(count, noun)}");

    /// <summary>The same with thousands separators, as <c>1,000 entries</c>.</summary>
    public static string Grouped(long count, string noun) => FormattableString.Invariant($"{count:N0} {Noun(count, noun)}");

    private static string Noun(long count, string noun) => noun switch
    {
        _ when count == 1 => noun,
        [.., not ('a' or 'e' or 'o' or 'u'), 'y'] => $"{noun[..^1]}ies",
        _ => $"{noun}s",
    };
}
