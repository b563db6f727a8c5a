using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Web;

/// <summary>Parts of the logs of a group's nodes.</summary>
/// <param name="Logs">Entries in order, under <c>node_n1</c>, <c>node_n2</c> and so on; with numbered nodes under <c>node_1</c>.</param>
/// <param name="From">First index that was asked for.</param>
/// <param name="Count">Most entries of each log.</param>
/// <param name="Unavailable">Why a log could not be read, under the same names.</param>
internal sealed record LogsAnswer(
    [property: JsonRequired] IReadOnlyDictionary<string, IReadOnlyList<LogFileEntry>> Logs,
    long From,
    int Count,
    IReadOnlyDictionary<string, string>? Unavailable)
{
    /// <summary>All faults in force in the group, a line each.</summary>
    [Numbered(NamesIn.Sentence)]
    public IReadOnlyList<string>? Faults { get; init; }

    /// <summary>The name under which a node's log stands.</summary>
    public static string NameOf(string node) => "node_" + node;

    /// <summary>The node whose log stands under a name.</summary>
    public static string NodeOf(string name) => name["node_".Length..];
}

/// <summary>One event of the stream.</summary>
/// <param name="Number">1, 2, 3, ... without gaps in a group; the number of the last lost one for <c>lost</c>.</param>
/// <param name="TimeMs">When, in milliseconds of the world's time.</param>
/// <param name="Kind"><c>node</c>, <c>process</c>, <c>network</c>, <c>group</c>, <c>violation</c> or <c>lost</c>.</param>
/// <param name="Name">Which event exactly, one word.</param>
/// <param name="Node">The node, or null.</param>
/// <param name="Term">The node's term, or 0.</param>
/// <param name="Details">The rest in words; for a refusal with its reason.</param>
internal sealed record EventRow(
    long Number,
    double TimeMs,
    string Group,
    string Kind,
    string Name,
    [property: Numbered] string? Node,
    long Term,
    [property: Numbered(NamesIn.Sentence)] string Details)
{
    /// <summary>The node's role after a step of an election, such as <c>leader</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Role { get; init; }

    /// <summary>Why the node took such a step, such as <c>election_timeout</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Reason { get; init; }

    /// <summary>A step of an election, a start or a change of the network as a sentence.</summary>
    [Numbered(NamesIn.Sentence), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Story { get; init; }

    public static EventRow From(LabEvent item) => new(
        item.Number,
        item.Time.TotalMilliseconds,
        item.Group,
        Names.Of(item.Kind),
        item.Name,
        Names.NodeOrNull(item.Node),
        item.Term,
        item.Details)
    {
        Role = item.Facts?.Role is { } role ? Names.Of(role) : null,
        Reason = item.Facts?.ReasonName is { } reason ? JsonNamingPolicy.SnakeCaseLower.ConvertName(reason) : null,
        Story = item.Facts is null ? null : Narrator.Story(item, Membership.None),
    };

    public LabEvent ToEvent() => new(
        Number,
        TimeSpan.FromMilliseconds(TimeMs),
        Group,
        Enum.TryParse(Kind, ignoreCase: true, out LabEventKind kind) ? kind : LabEventKind.Group,
        Name,
        NodeId.TryParse(Node, out NodeId node) ? node : NodeId.None,
        Term,
        Details)
    {
        Facts = Story is null ? null : new EventFacts
        {
            Role = Enum.GetValues<Role>().Where(role => Names.Of(role) == Role).Cast<Role?>().FirstOrDefault(),
            Story = Story,
        },
    };
}
