using System.Globalization;
using System.Text.RegularExpressions;

namespace RaftOrleans.Lab;

/// <summary>
/// Reads the answers, events and traces of older programs, which have words but no fields. Its phrases are those of the releases, so
/// they do not follow a rewording.
/// </summary>
internal static partial class ReleasedText
{
    private const string PreVote = "PreVote";
    private const string NodePattern = @"(node |n)?[0-9.]+";

    /// <summary>The reason of a REST problem that has no member <c>reason</c>, and the node that does not lead.</summary>
    public static (FailureCode Code, string? Node) ReasonOfProblem(int status, string detail)
    {
        // The phrases have a space or '=', so the name of a group cannot contain them.
        FailureCode code = status switch
        {
            400 when detail.StartsWith("Not the leader", StringComparison.OrdinalIgnoreCase) => FailureCode.NotLeader,
            410 when detail.StartsWith("id ", StringComparison.Ordinal) => FailureCode.IdExpired,
            503 when Has("consistency=stale") => FailureCode.NoLeaderForRead,
            503 when Has("no leader") || Has("matches 'leader'") || Has("node for 'leader'") => FailureCode.NoLeader,
            504 when Has("so perhaps") => FailureCode.ChangeUnknown,
            504 when Has("may have been applied") || Has(" perhaps ") => FailureCode.CommandUnknown,
            _ => FailureCode.Other,
        };
        string[] around = detail.Split([": ", " does not lead"], StringSplitOptions.None);
        return (code, code == FailureCode.NotLeader ? around.ElementAtOrDefault(1) : null);

        bool Has(string phrase) => detail.Contains(phrase, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>The facts of an event that has only its details.</summary>
    public static EventFacts FactsOfEvent(string name, string details) => name switch
    {
        "Created" when details == "1 nodes" => new() { What = "1 node" },
        "Partitioned" => FactsOfPartition(details) with { IsNumbered = IsNumbered(details) },
        "Started" or "Restarted" when Start().Match(details) is { Success: true, Groups: var start } => new()
        {
            What = start["what"].Value,
            Restarts = start["restarts"].Success ? Number(start["restarts"]) : 0,
            Place = start["place"].Value + (start["count"].Success ? $" ({start["count"]})" : ""),
        },
        _ when Enum.TryParse(name, out TraceKind kind) && EventFacts.ExistFor(kind) => FactsOfStep(details.Split(": ", 2)),
        _ => EventFacts.None,
    };

    /// <summary>The write of a log's line that has only its words.</summary>
    public static LoggedWrite WriteOf(string command) => command.Split(' ', 3) switch
    {
        ["SET", var key, var value] => new(KeyValueOperation.Set, key) { Value = value },
        ["DELETE", var key, ..] => new(KeyValueOperation.Delete, key),
        ["APPEND", var key, ..] => new(KeyValueOperation.Append, key),
        ["CAS", var key, ..] => new(KeyValueOperation.CompareAndSet, key),
        _ => LoggedWrite.None,
    };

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

    private static EventFacts FactsOfPartition(string details)
    {
        if (details.Split(" isolated") is [var isolated, ""])
        {
            return new EventFacts { Isolated = NodeOf(isolated) };
        }

        NodeId[][] sides = [.. details.Split(" | ").Select(static side => Array.ConvertAll(side.Split(','), NodeOf))];
        return sides.Any(static side => side.Contains(NodeId.None)) ? EventFacts.None : new EventFacts { Sides = sides };
    }

    private static EventFacts FactsOfStep(string[] whatAndWhy) => new()
    {
        What = whatAndWhy[0],
        Role = whatAndWhy[0].Split([" is ", " in term "], StringSplitOptions.None).ElementAtOrDefault(1) switch
        {
            "the leader" => Role.Leader,
            "a candidate" => Role.Candidate,
            "a pre-candidate" => Role.PreCandidate,
            "a follower" => Role.Follower,
            _ => null,
        },
        Peer = whatAndWhy[0].Split(" vote for ") is [_, var candidate] ? NodeOf(candidate) : NodeId.None,
        Reason = whatAndWhy is [_, var why] ? ReasonOfStep(why) : null,
        IsNumbered = IsNumbered(whatAndWhy[0]),
    };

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

    private static bool IsNumbered(string text) => text.StartsWith("node ", StringComparison.Ordinal);

    private static NodeId NodeOf(string name) =>
        NodeId.TryParse(name.Replace("node ", "", StringComparison.Ordinal).Trim(), out NodeId node) ? node : NodeId.None;

    private static long Number(Group digits) => long.TryParse(digits.ValueSpan, CultureInfo.InvariantCulture, out long number) ? number : 0;

    [GeneratedRegex(
        @"^(?<what>[^:]+): (restart (?<restarts>\d+), |(?<count>\w+ \d+), )?(?<place>.+)$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Start();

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
