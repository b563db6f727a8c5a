using System.Text.RegularExpressions;

namespace RaftOrleans.Lab;

/// <summary>The reasons of nodes for a reader. A node records "its" and "this node"; a story or lesson names both nodes.</summary>
internal static partial class NodeReasons
{
    private const int TimeoutMs = 10_000;

    /// <param name="why">The reason as the node has recorded it.</param>
    /// <param name="eventName">The name of the step's <see cref="TraceKind"/>.</param>
    /// <returns>A clause, or null if the reason has no other wording.</returns>
    public static string? Reword(string why, string eventName, string node, string peer) => why switch
    {
        "no leader was heard from for an election timeout" => $"{node} has not heard from a leader in time",
        "this node does not lead" => $"{node} does not lead",
        "this node does not lead any more" => $"{node} does not lead any more",
        "no quorum has answered for an election timeout" => $"no majority has answered {node} for an election timeout",
        "the previous entry does not match" => $"{node} lacks the preceding entry",

        // The sender may have crashed or stepped down since.
        _ when why.Split(" leads term ") is [var leader, var term] && term.All(char.IsAsciiDigit) => $"{leader} was elected in term {term}",
        _ when Over().Match(why) is { Success: true } over =>
            $"{peer} {(eventName == nameof(TraceKind.AppendRefused) ? "sent the message in" : "asks for")} term {over.Groups["old"]}, "
            + $"and {node} is already in term {over.Groups["own"]}",
        _ when Logs().Match(why) is { Success: true } logs =>
            $"{Log(peer, logs.Groups["asked"].Value)}, while {Log(node, logs.Groups["own"].Value)}",
        _ when Given().Match(why) is { Success: true } given =>
            $"{node} has voted for {(given.Groups["node"].Value == node ? "itself" : given.Groups["node"])} in term {given.Groups["term"]}",
        _ => null,
    };

    private static string Log(string node, string last) => last.Split('@') is [not "0" and var index, var term]
        ? $"{node}'s log ends with entry {index} of term {term}"
        : $"{node}'s log is empty";

    [GeneratedRegex(
        @"^(its|the sender's) term (?<old>\d+) is over[,;] this node is in (term )?(?<own>\d+)$", RegexOptions.ExplicitCapture, TimeoutMs)]
    private static partial Regex Over();

    [GeneratedRegex(@"^its log ends at (?<asked>\d+@\d+), this one at (?<own>\d+@\d+)$", RegexOptions.ExplicitCapture, TimeoutMs)]
    private static partial Regex Logs();

    [GeneratedRegex(@"^the vote of term (?<term>\d+) went to (?<node>(node )?\S+)$", RegexOptions.ExplicitCapture, TimeoutMs)]
    private static partial Regex Given();
}
