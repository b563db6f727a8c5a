using System.Text.RegularExpressions;

namespace RaftOrleans.Web.Dashboard;

/// <summary>The reasons of nodes in the words of a lesson. A node says "its" and "this node"; a lesson names both nodes.</summary>
internal static partial class LessonReasons
{
    private const string PreVote = "PreVote ";
    private const int PatienceMs = 1_000;

    /// <summary>The reason of a step as a clause; empty where the step has none.</summary>
    public static string Of(TraceStep step)
    {
        string why = step.Why ?? "";
        why = why.StartsWith(PreVote, StringComparison.Ordinal) && step.Event == nameof(TraceKind.VoteRefused) ? why[PreVote.Length..] : why;
        string leads = step.State?.Role == Role.Leader ? $"{step.Node} is a leader itself" : $"{step.Node} hears from a leader";
        return why switch
        {
            "no leader was heard from for an election timeout" => $"{step.Node} has not heard from a leader in time",
            "this node does not lead" => $"{step.Node} does not lead",
            "this node does not lead any more" => $"{step.Node} does not lead any more",
            "no quorum has answered for an election timeout" => $"no majority has answered {step.Node} for an election timeout",
            "the previous entry does not match" => $"{step.Node} lacks the preceding entry",

            // The sender may have crashed or stepped down since.
            _ when why.Split(' ') is [var leader, "leads", "term", var term] => $"{leader} was elected in term {term}",
            _ when Over().Match(why) is { Success: true } over =>
                $"{step.Peer} {(step.Event == nameof(TraceKind.AppendRefused) ? "sent the message in" : "asks for")} term {over.Groups["old"]}, "
                + $"and {step.Node} is already in term {over.Groups["own"]}",
            _ when Logs().Match(why) is { Success: true } logs =>
                $"{Log(step.Peer, logs.Groups["asked"].Value)}, while {Log(step.Node, logs.Groups["own"].Value)}",
            _ when Given().Match(why) is { Success: true } given =>
                $"{step.Node} has voted for {(given.Groups["node"].Value == $"{step.Node}" ? "itself" : given.Groups["node"])} in term {given.Groups["term"]}",
            _ when Asked().Match(why) is { Success: true } asked =>
                $"{step.Node} ignores {asked.Groups["node"]}'s request for votes because "
                + $"{(why.EndsWith("heard", StringComparison.Ordinal) ? leads : $"{step.Node} may have promised a leader to wait")}",
            _ => Words.Entries(why),
        };
    }

    private static string Log(NodeId node, string last) =>
        last.StartsWith("0@", StringComparison.Ordinal) ? $"{node}'s log is empty" : $"{node}'s log ends with entry {Words.Entries(last)}";

    [GeneratedRegex(
        @"^(its|the sender's) term (?<old>\d+) is over[,;] this node is in (term )?(?<own>\d+)$", RegexOptions.ExplicitCapture, PatienceMs)]
    private static partial Regex Over();

    [GeneratedRegex(@"^its log ends at (?<asked>\d+@\d+), this one at (?<own>\d+@\d+)$", RegexOptions.ExplicitCapture, PatienceMs)]
    private static partial Regex Logs();

    [GeneratedRegex(@"^the vote of term (?<term>\d+) went to (?<node>\S+)$", RegexOptions.ExplicitCapture, PatienceMs)]
    private static partial Regex Given();

    [GeneratedRegex(@"^(PreVote|RequestVote) of (?<node>\S+) while ", RegexOptions.ExplicitCapture, PatienceMs)]
    private static partial Regex Asked();
}
