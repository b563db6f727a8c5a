namespace RaftOrleans.Lab;

internal static class Plural
{
    /// <summary>A number with its noun, as <c>1 silo</c> or <c>3 silos</c>.</summary>
    public static string Of(int count, string noun) => FormattableString.Invariant($"{count} {noun}{(count == 1 ? "" : "s")}");
}
