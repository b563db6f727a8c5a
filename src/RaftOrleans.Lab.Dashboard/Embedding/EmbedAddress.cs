using System.Web;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>Addresses for frames in slides and other pages: <c>?embed=ring+logs</c> shows these parts alone, and no controls.</summary>
internal static class EmbedAddress
{
    public const string Parameter = "embed";

    /// <summary>Only the script reads it, which sets the colours before the first paint.</summary>
    internal const string ThemeParameter = "theme";

    public const string Words = "words";
    public const string Ring = "ring";
    public const string Logs = "logs";
    public const string Messages = "messages";

    /// <summary>All parts, in their order on the page.</summary>
    public static IReadOnlyList<string> AllParts { get; } = [Words, Ring, Logs, Messages];

    /// <param name="query">The query of an address, as the browser sends it. The server and the page must judge it alike.</param>
    /// <returns>The parts; null if the address is not one for frames.</returns>
    public static IReadOnlyList<string>? Read(string? query)
    {
        string? parts = HttpUtility.ParseQueryString(query ?? "")[Parameter];
        return parts is null ? null
            : AllParts.Intersect(Split(parts)).ToList() is { Count: > 0 } known ? known
            : [Ring];
    }

    internal static string[] Split(string parts) => parts.ToLowerInvariant().Split([' ', '+', ','], StringSplitOptions.RemoveEmptyEntries);
}
