using System.Text.Json.Serialization;

namespace RaftOrleans.Web;

/// <summary>The answer to a control that was carried out.</summary>
/// <param name="Success">Always true: a control that fails is answered with a problem.</param>
/// <param name="Message">What was done, in words.</param>
/// <param name="Nodes">The nodes it was done to; where the request named a role, those that had it.</param>
internal sealed record ControlAnswer(
    bool Success, [property: Numbered(NamesIn.Sentence)] string Message, [property: Numbered(NamesIn.Member)] IReadOnlyList<string> Nodes);

/// <summary>A request about one node or several.</summary>
internal interface INodeRequest
{
    string Node { get; }
}

/// <summary>A request without fields.</summary>
internal sealed record NoRequest;

/// <summary>One node or several.</summary>
/// <param name="Node">Separated by commas: n1, n2, ..., leader, follower, followers, random, crashed, others or all.</param>
internal sealed record NodeRequest([Node] string Node) : INodeRequest;

/// <summary>A node and its new role.</summary>
/// <param name="Node"><c>n1</c>, <c>n2</c>, ..., <c>leader</c>, <c>follower</c> or <c>random</c>.</param>
/// <param name="State"><c>follower</c>: step down; <c>candidate</c>: start an election; <c>leader</c>: start one and win it.</param>
internal sealed record ForceRequest([Node] string Node, [Allowed("follower, candidate or leader")] string State) : INodeRequest;

/// <summary>The node that is to come back as a new member.</summary>
/// <param name="Node"><c>n1</c>, <c>n2</c>, ..., <c>leader</c>, <c>follower</c> or <c>random</c>.</param>
/// <param name="TimeoutMs">How long it may take to catch up, in milliseconds of the world's time.</param>
internal sealed record ReplaceRequest([Node] string Node, [Allowed(1, Milliseconds.TenMinutes)] double? TimeoutMs = null) : INodeRequest;

/// <summary>Sides that cannot reach each other, or a shape.</summary>
/// <param name="Sides">The nodes of each side; those that are not named form one more.</param>
/// <param name="Shape">In place of sides: <c>halves</c>, <c>minority</c>, <c>ring</c>, <c>bridge</c>, <c>isolated</c> or <c>partial</c>.</param>
/// <param name="Around">With a shape, the node that it is arranged around; the leader where nothing is said.</param>
internal sealed record PartitionRequest(
    [Node("""an array of arrays of nodes, like [["n1","n2"],["n3"]]""")] IReadOnlyList<IReadOnlyList<string>>? Sides = null,
    string? Shape = null,
    [Node] string? Around = null);

/// <summary>A link.</summary>
/// <param name="From">One end, or several: <c>n1,n2</c>, <c>followers</c>, <c>all</c>.</param>
/// <param name="To">The other end, or several; <c>others</c> for the remaining nodes.</param>
/// <param name="OneWay">True to cut only what goes from the first to the second.</param>
/// <param name="Messages">Only these kinds, separated by commas, such as <c>AppendEntries</c> or <c>Heartbeat,RequestVote</c>.</param>
internal sealed record CutRequest([Node] string From, [Node] string To, bool OneWay = false, string? Messages = null);

/// <summary>A link and all its faults; those that are not given are taken away.</summary>
/// <param name="From">One end, or several: <c>n1,n2</c>, <c>followers</c>, <c>all</c>.</param>
/// <param name="To">The other end, or several; <c>others</c> for the remaining nodes.</param>
/// <param name="Drop">Share of messages that are lost, 0 to 1.</param>
/// <param name="Duplicate">Share of messages that come twice, 0 to 1.</param>
/// <param name="Reorder">Share of messages that are delayed so that later ones overtake them, 0 to 1.</param>
/// <param name="DelayMs">Milliseconds added to every message.</param>
/// <param name="JitterMs">Random milliseconds added as well: up to these, or with half of them as their mean.</param>
/// <param name="Distribution">How those are spread: <c>uniform</c>, <c>exponential</c> or <c>heavy_tail</c>.</param>
/// <param name="OneWay">True to set only the direction from the first to the second.</param>
/// <param name="Messages">Only these kinds, separated by commas, such as <c>AppendEntries</c> or <c>Heartbeat,RequestVote</c>.</param>
internal sealed record LinkRequest(
    [Node] string From,
    [Node] string To,
    [Allowed(0, 1)] double Drop = 0,
    [Allowed(0, 1)] double Duplicate = 0,
    [Allowed(0, 1)] double Reorder = 0,
    [Allowed(0, Milliseconds.Hour)] double DelayMs = 0,
    [Allowed(0, Milliseconds.Hour)] double JitterMs = 0,
    string Distribution = "uniform",
    bool OneWay = false,
    string? Messages = null)
{
    public static LinkRequest Of(string from, string to, LinkFaults faults, bool oneWay) => new(
        from,
        to,
        faults.Drop,
        faults.Duplicate,
        faults.Reorder,
        faults.Delay.TotalMilliseconds,
        faults.Jitter.TotalMilliseconds,
        Names.Of(faults.Distribution),
        oneWay);
}

/// <summary>A link, or links that are drawn.</summary>
/// <param name="From">One end, or several: <c>n1,n2</c>, <c>followers</c>, <c>all</c>.</param>
/// <param name="To">The other end, or several; <c>others</c> for the remaining nodes.</param>
/// <param name="OneWay">True for only what goes from the first to the second.</param>
/// <param name="Random">In place of the ends: how many links, one direction each, are drawn.</param>
/// <param name="Messages">Only these kinds, separated by commas, such as <c>AppendEntries</c> or <c>Heartbeat,RequestVote</c>.</param>
internal record ClogRequest(
    [Node] string? From = null,
    [Node] string? To = null,
    bool? OneWay = null,
    [Allowed(1, ClogRequest.MostLinks)] int? Random = null,
    string? Messages = null)
{
    public const int MostLinks = 10_000;
}

/// <summary>A link, or links that are drawn.</summary>
/// <param name="From">One end, or several: <c>n1,n2</c>, <c>followers</c>, <c>all</c>.</param>
/// <param name="To">The other end, or several; <c>others</c> for the remaining nodes.</param>
/// <param name="OneWay">True for only what goes from the first to the second.</param>
/// <param name="Random">In place of the ends: how many of the clogged links, one direction each, are drawn.</param>
/// <param name="All">In place of the ends: true for all that are clogged, in random order.</param>
/// <param name="Messages">Only these kinds, separated by commas, such as <c>AppendEntries</c> or <c>Heartbeat,RequestVote</c>.</param>
internal sealed record ReleaseRequest(
    [Node] string? From = null, [Node] string? To = null, bool? OneWay = null, [Allowed(1, ClogRequest.MostLinks)] int? Random = null,
    bool? All = null, string? Messages = null)
    : ClogRequest(From, To, OneWay, Random, Messages);

/// <summary>A node and all faults of its disk; those that are not given are taken away.</summary>
/// <param name="Node">Separated by commas: n1, n2, ..., leader, follower, followers, random, crashed, others or all.</param>
/// <param name="Stall">True to let no write end until the disk is set again.</param>
/// <param name="StallMs">Milliseconds for which no write ends; not together with <c>stall</c>.</param>
/// <param name="LatencyMs">Milliseconds added to the time of every write.</param>
/// <param name="Fail">True to let every write fail; the process ends with the first.</param>
/// <param name="Full">True to let every write fail that adds something.</param>
/// <param name="Lie">True to acknowledge writes that are not synced and that a crash loses; beyond Raft's model.</param>
/// <param name="Corrupt">True to let one record read back wrong when the node starts; then it does not start.</param>
/// <param name="Unsynced">What a crash loses of what was not synced: <c>drawn</c>, <c>everything</c>, <c>nothing</c> or <c>torn</c>.</param>
internal sealed record DiskRequest(
    [Node] string Node,
    bool? Stall = null,
    [Allowed(0, Milliseconds.Hour)] double? StallMs = null,
    [Allowed(0, Milliseconds.Hour)] double LatencyMs = 0,
    bool Fail = false,
    bool Full = false,
    bool Lie = false,
    bool Corrupt = false,
    string Unsynced = "drawn") : INodeRequest
{
    public static DiskRequest Of(string node, DiskFaults faults) => new(
        node,
        faults.Stall == DiskFaults.UntilMended ? true : null,
        faults.Stall == DiskFaults.UntilMended ? null : faults.Stall.TotalMilliseconds,
        faults.Latency.TotalMilliseconds,
        faults.Fail,
        faults.Full,
        faults.Lie,
        faults.Corrupt,
        Names.Of(faults.Unsynced));
}

/// <summary>A node and the faults of its clock.</summary>
/// <param name="Node">Separated by commas: n1, n2, ..., leader, follower, followers, random, crashed, others or all.</param>
/// <param name="OffsetMs">Milliseconds by which it is set forward now; what it was set forward before stays.</param>
/// <param name="Drift">How much too fast it runs, as a share: 0.1 for 10 % fast, -0.1 for 10 % slow; right where it is not given.</param>
internal sealed record ClockRequest(
    [Node] string Node,
    [Allowed(0, Milliseconds.Day)] double OffsetMs = 0,
    [Allowed(ClockFaults.MinDrift, ClockFaults.MaxDrift)] double Drift = 0) : INodeRequest;

/// <summary>The speed of a node's process.</summary>
/// <param name="Node">Separated by commas: n1, n2, ..., leader, follower, followers, random, crashed, others or all.</param>
/// <param name="StepMs">Milliseconds that it takes for every input; 0 for as usual.</param>
internal sealed record SlowRequest([Node] string Node, [Allowed(0, Milliseconds.Minute)] double StepMs) : INodeRequest;

/// <summary>The faults of a group's network.</summary>
/// <param name="Links">Every directed link that is cut, clogged or has faults.</param>
internal sealed record NetworkAnswer([property: JsonRequired] IReadOnlyList<LinkRow> Links);

/// <summary>One direction of a link.</summary>
/// <param name="From">The sender.</param>
/// <param name="To">The receiver.</param>
/// <param name="IsCut">Whether nothing passes.</param>
/// <param name="Drop">Share of messages that are lost, 0 to 1.</param>
/// <param name="Duplicate">Share of messages that come twice, 0 to 1.</param>
/// <param name="Reorder">Share of messages that are delayed so that later ones overtake them, 0 to 1.</param>
/// <param name="DelayMs">Milliseconds added to every message.</param>
/// <param name="JitterMs">Random milliseconds added as well.</param>
/// <param name="Distribution">How those are spread.</param>
/// <param name="IsClogged">Whether messages wait until the link is released.</param>
internal sealed record LinkRow(
    [property: Numbered] string From,
    [property: Numbered] string To,
    bool IsCut,
    double Drop,
    double Duplicate,
    double Reorder,
    double DelayMs,
    double JitterMs,
    string Distribution,
    bool IsClogged)
{
    /// <summary>The messages that are lost, if the link is cut only for some.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? CutFor { get; init; }

    /// <summary>The messages that wait, if the link is clogged only for some.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? CloggedFor { get; init; }

    /// <summary>The messages to which the shares and delays apply, if only to some.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Messages { get; init; }

    public static LinkRow Of(LinkStatus link) => new(
        link.From.ToString(),
        link.To.ToString(),
        link.IsCut,
        link.Faults.Drop,
        link.Faults.Duplicate,
        link.Faults.Reorder,
        link.Faults.Delay.TotalMilliseconds,
        link.Faults.Jitter.TotalMilliseconds,
        Names.Of(link.Faults.Distribution),
        link.IsClogged)
    {
        CutFor = link.CutFor == MessageTypes.None ? null : $"{link.CutFor}",
        CloggedFor = link.CloggedFor == MessageTypes.None ? null : $"{link.CloggedFor}",
        Messages = link.Faults.Messages?.ToString(),
    };
}
