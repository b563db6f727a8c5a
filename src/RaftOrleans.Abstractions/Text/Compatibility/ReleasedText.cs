using System.Globalization;
using System.Text.RegularExpressions;

namespace RaftOrleans.Lab;

/// <summary>
/// The only class that reads this program's own sentences: the answers and events of older hosts, the notes of recordings, and messages
/// that are one string. Its phrases are those of the releases, so they do not follow a rewording.
/// </summary>
internal static partial class ReleasedText
{
    // The simulator still writes the notes of faults as the releases did, because most are part of the event hash of a saved run.
    public const string Heal = "heal";
    public const string LinkWithoutFaults = "no faults";
    public const string DiskContinues = "disk goes on";
    public const string DiskAtUsualSpeed = "disk is as fast as usual";
    public const string DiskReplaced = "its disk is another";

    private const string PreVote = "PreVote";
    private const string NodePattern = @"(node |n)?[0-9.]+";

    private static readonly (string Recorded, string Meaning)[] DiskTroubles =
    [
        ("Fails = True", "fails every write"),
        ("IsFull = True", "is full"),
        ("Lies = True", "acknowledges writes without syncing them"),
        ("IsRotten = True", "has a corrupt record"),
        ("Unsynced = Everything", "will lose all unsynced writes in a crash"),
        ("Unsynced = Nothing", "will keep all unsynced writes in a crash"),
        ("Unsynced = Torn", "will tear a record in a crash"),
    ];

    private static readonly (string Recorded, string Meaning)[] ViolationPhrases =
    [
        ("clients were answered as they were", "clients got their answers"),
        ("not every client was answered a read and a write", "not every client has completed a read and a write"),
        ("the membership is still under way", "the membership change is still in progress"),
        ("the nodes have not come to agree", "the nodes have not converged"),
        ("it writes down a snapshot to", "it takes a snapshot up to"),
    ];

    /// <summary>Splits <c>what, because cause; hint</c> into the lines that a view shows.</summary>
    /// <param name="typed">Texts of the user, such as keys and file names. They are not split wherever the message repeats them.</param>
    public static Diagnostic PartsOf(string message, IReadOnlyList<string>? typed)
    {
        string masked = message;
        foreach (string text in (typed ?? []).Where(static text => Joints().IsMatch(text)))
        {
            masked = masked.Replace(text, new string('_', text.Length), StringComparison.Ordinal);
        }

        MatchCollection joints = Joints().Matches(masked);
        Match? hint = joints.FirstOrDefault(static joint => joint.Groups["hint"].Success);
        int end = hint?.Index ?? message.Length;
        Match? cause = joints.FirstOrDefault(joint => joint.Groups["cause"].Success && joint.Index < end);
        return new Diagnostic(
            message[..(cause?.Index ?? end)],
            cause is null ? null : message[(cause.Index + cause.Length)..end],
            hint is null ? null : message[(end + hint.Length)..]);
    }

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

    /// <summary>The change that the note of a trace's step of the network stands for.</summary>
    public static NetworkNote NetworkNoteOf(string? note)
    {
        if (OneLink().Match(note ??= "") is not { Success: true, Groups: var link })
        {
            return note.Split(' ', 2) switch
            {
                [Heal] => new(NetworkChange.Healed, []),
                ["isolate", var node] => new(NetworkChange.CutOff, [node]),
                ["partition", { Length: > 0 } side] when !side.Contains(' ') => new(NetworkChange.CutOff, side.Split(',')),
                ["partition", var sides] => new(NetworkChange.Partitioned, [], sides),
                _ => new(NetworkChange.Other, [], note),
            };
        }

        NetworkChange change = link["change"].Value switch
        {
            "cut" => NetworkChange.Cut,
            "restored" => NetworkChange.Restored,
            "clogged" => NetworkChange.Clogged,
            "released" => NetworkChange.Released,
            LinkWithoutFaults => NetworkChange.Undisturbed,
            _ => NetworkChange.Disturbed,
        };
        return new NetworkNote(change, [link["from"].Value, link["to"].Value], link["change"].Value);
    }

    /// <summary>Translates the note of a change of a disk. Other notes are readable as they are.</summary>
    public static string? MeaningOfMachineNote(string? note) => note switch
    {
        DiskContinues => "disk recovers",
        DiskAtUsualSpeed => "disk runs at normal speed",
        DiskReplaced => "disk is replaced",
        not null when note.StartsWith("disk: ", StringComparison.Ordinal) => "disk " + string.Join(" and ", DiskTroubles
            .Where(trouble => note.Contains(trouble.Recorded, StringComparison.Ordinal))
            .Select(static trouble => trouble.Meaning).DefaultIfEmpty("stores writes correctly again")),
        _ when note == FormattableString.Invariant($"disk stalls for {TimeSpan.MaxValue.TotalMilliseconds} ms") =>
            "disk stalls indefinitely",
        _ => note,
    };

    /// <summary>Translates the violation of a saved run, without the standard phrases that are untrue of that run.</summary>
    /// <param name="hasKnownBug">Then the usual causes of differing copies, which are in the user's class, do not apply.</param>
    public static Violation MeaningOf(Violation violation, bool hasKnownBug, bool hasStuckDisk)
    {
        int guess = hasKnownBug ? violation.Conflict.IndexOf(". A handler probably", StringComparison.Ordinal) : -1;
        return violation with
        {
            Fact = violation.Fact.Split(' ') is ["all", "faults", "were", "healed", var seconds, "s", "ago"]
                ? $"the group has had no fault{(hasStuckDisk ? " except one stalled disk" : "")} for the last {seconds} s"
                : Reword(violation.Fact),
            Conflict = Reword(guess < 0 ? violation.Conflict : violation.Conflict[..guess]),
        };

        static string Reword(string recorded) => ViolationPhrases.Aggregate(
            MeaningOfCommit(recorded), static (text, one) => text.Replace(one.Recorded, one.Meaning, StringComparison.Ordinal));
    }

    /// <summary>Translates a violation's <c>n1 takes 3@2 for committed</c>.</summary>
    public static string MeaningOfCommit(string recorded) => recorded.Split(' ') is [var node, "takes", .., var entry, "for", "committed"]
        ? $"{node} treats entry {entry} as committed"
        : recorded;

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

    [GeneratedRegex(@"^(?<from>[^\s:]+): link to (?<to>[^\s:]+):? (?<change>.+)$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex OneLink();

    /// <summary>Quotations and parentheses match first, so that nothing splits a user's key or value.</summary>
    [GeneratedRegex(
        """(?<!\w)'([^']|\b'\b)*'|"(\\.|[^"\\])*"|\([^()]*\)|(?<cause>, because )|(?<hint>; )(?=(did you mean|add|ask|check|choose"""
        + "|close|continue|copy|create|delete|divide|give|go|hold|keep|leave|let|list|load|look|make|name|open|put|raise|read|recover"
        + "|remove|repeat|restart|resume|run|save|see|send|set|shorten|split|start|to|try|unpack|update|upgrade|use|wait|write) (?!is ))",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite)]
    private static partial Regex Joints();
}
