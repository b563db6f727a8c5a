using System.Globalization;
using System.Text.RegularExpressions;

namespace RaftOrleans.Core;

/// <summary>
/// Reads the reasons in stored traces, which have words but no fields. Its phrases are those of the releases, so they do not follow a
/// rewording.
/// </summary>
internal static partial class StoredTraceText
{
    private const string PreVote = "PreVote";
    private const string NodePattern = @"(node |n)?[0-9.]+";

    /// <summary>The reason of a node's step that has only its words.</summary>
    public static TraceReason ReasonOfStep(string why)
    {
        if (Deaf().Match(why) is { Success: true, Groups: var deaf })
        {
            TraceCode code = why.EndsWith("heard", StringComparison.Ordinal) ? TraceCode.LeaderHeard : TraceCode.LeasePromised;
            return new TraceReason(code) { Node = NodeOf(deaf["node"].Value), IsPreVote = deaf["pre"].Success };
        }

        return why.Split(' ', 2) is [PreVote, .. var rest] ? ReasonOf(string.Concat(rest)) with { IsPreVote = true } : ReasonOf(why);
    }

    private static TraceReason ReasonOf(string why) => why switch
    {
        "no leader was heard from for an election timeout" => TraceReason.ElectionTimeout,
        "it asks whether an election could be won" => TraceReason.AsksForPreVotes,
        "it starts an election" => TraceReason.StartsElection,
        "this node does not lead" => TraceReason.NotLeader,
        "this node does not lead any more" => TraceReason.NoLongerLeader,
        "no quorum has answered for an election timeout" => TraceReason.NoQuorum,
        "the previous entry does not match" => TraceReason.LogMismatch,
        _ when why.Split("back to ", 2) is ["", var membership] => TraceReason.RolledBack(membership),
        _ when Leads().Match(why) is { Success: true, Groups: var it } => TraceReason.Elected(NodeOf(it["node"].Value), Number(it["term"])),
        _ when Over().Match(why) is { Success: true, Groups: var it } => TraceReason.OldTerm(Number(it["old"]), Number(it["own"])),
        _ when Given().Match(why) is { Success: true, Groups: var it } => TraceReason.Voted(NodeOf(it["node"].Value), Number(it["term"])),
        _ when Logs().Match(why) is { Success: true, Groups: var it } =>
            TraceReason.OlderLog(new(Number(it["index"]), Number(it["term"])), new(Number(it["ownIndex"]), Number(it["ownTerm"]))),
        _ => why,
    };

    private static NodeId NodeOf(string name) =>
        NodeId.TryParse(name.Replace("node ", "", StringComparison.Ordinal).Trim(), out NodeId node) ? node : NodeId.None;

    private static long Number(Group digits) => long.TryParse(digits.ValueSpan, CultureInfo.InvariantCulture, out long number) ? number : 0;

    [GeneratedRegex(@"^((?<pre>PreVote)|RequestVote) of (?<node>\S+) while ", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Deaf();

    [GeneratedRegex($@"^(?<node>{NodePattern}) leads term (?<term>\d+)$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Leads();

    [GeneratedRegex(
        @"^(its|the sender's) term (?<old>\d+) is over[,;] this node is in (term )?(?<own>\d+)$",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite)]
    private static partial Regex Over();

    [GeneratedRegex($@"^the vote of term (?<term>\d+) went to (?<node>{NodePattern})$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Given();

    [GeneratedRegex(
        @"^its log ends at (?<index>\d+)@(?<term>\d+), this one at (?<ownIndex>\d+)@(?<ownTerm>\d+)$",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite)]
    private static partial Regex Logs();
}
