using System.Text.RegularExpressions;

namespace RaftOrleans.Web.Dashboard;

/// <summary>The reasons of nodes in the words of a lesson.</summary>
internal static partial class LessonReasons
{
    private const string PreVote = "PreVote ";
    private const int PatienceMs = 1_000;

    /// <summary>The reason of a step as a clause; empty where the step has none.</summary>
    public static string Of(TraceStep step)
    {
        string why = step.Why ?? "";
        why = why.StartsWith(PreVote, StringComparison.Ordinal) && step.Event == nameof(TraceKind.VoteRefused) ? why[PreVote.Length..] : why;
        if (Asked().Match(why) is { Success: true } asked)
        {
            string leads = step.State?.Role == Role.Leader ? $"{step.Node} is a leader itself" : $"{step.Node} hears from a leader";
            return $"{step.Node} ignores {asked.Groups["node"]}'s request for votes because "
                + $"{(why.EndsWith("heard", StringComparison.Ordinal) ? leads : $"{step.Node} may have promised a leader to wait")}";
        }

        return NodeReasons.Reword(why, step.Event, $"{step.Node}", $"{step.Peer}") ?? Words.Entries(why);
    }

    [GeneratedRegex(@"^(PreVote|RequestVote) of (?<node>\S+) while ", RegexOptions.ExplicitCapture, PatienceMs)]
    private static partial Regex Asked();
}
