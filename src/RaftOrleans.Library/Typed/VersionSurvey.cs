using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Library;

/// <summary>The commands, and the words in them, that all nodes of a group know. It is a part of the replicated state.</summary>
/// <param name="Revision">Counts the agreements from 1. One that was decided on an older revision has no effect.</param>
internal sealed record AgreedWords(long Revision, string[] Words)
{
    private readonly HashSet<string> _words = new(Words, StringComparer.OrdinalIgnoreCase);

    /// <summary>The contract of the group. An entry has it only if it changes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public StoredContract? Contract { get; init; }

    /// <summary>In the entry with the first contract: the JSON of the state on which the first command is applied.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Start { get; init; }

    public static AgreedWords Read(ReadOnlyMemory<byte> json) => JsonSerializer.Deserialize<AgreedWords>(json.Span, MessageJson.Options)!;

    public bool Has(string word) => _words.Contains(word);

    /// <summary>The agreement that is in force once this entry has followed another.</summary>
    public AgreedWords After(AgreedWords? before) => this with { Contract = Contract ?? before?.Contract, Start = null };
}

/// <summary>What a node says of its version.</summary>
internal sealed record NodeWords(string[] Known, AgreedWords? Agreed)
{
    /// <summary>The properties that it skips with all that is in them; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Removed { get; init; }

    /// <summary>The contract of its build; null if its library is too old to store one.</summary>
    public StoredContract? Contract { get; init; }

    /// <summary>The JSON of its state while that is new, and the group has no contract.</summary>
    public string? Start { get; init; }

    public bool HasRemoved(string word) => Removed?.Contains(word, StringComparer.OrdinalIgnoreCase) == true;
}

/// <summary>What the members of a group have said at one time.</summary>
/// <param name="Nodes">The answer of each member; null where it was silent.</param>
/// <param name="Agreed">The agreement in force before they were asked.</param>
internal sealed record VersionSurvey(IReadOnlyList<(NodeId Id, NodeWords? Words)> Nodes, AgreedWords? Agreed, ContractRules? Rules = null)
{
    /// <summary>A node whose build is refused counts as silent. It stops as soon as it receives the contract.</summary>
    public IReadOnlyList<(NodeId Id, NodeWords? Words)> Nodes { get; } =
    [
        .. Nodes.Select(node => (Rules ?? ContractRules.Correct).IgnoresRefusedNodes && node.Words?.Contract is { } build && Agreed?.Contract?.Refuse(build) is not null
            ? (node.Id, null)
            : node),
    ];

    public bool IsComplete => Nodes.All(static node => node.Words is not null);

    private IEnumerable<NodeWords> Answers => Nodes.Select(static node => node.Words).OfType<NodeWords>();

    /// <summary>
    /// The next agreement, or null if the present one stays. Any node can take a word away. A word is added only when all members have answered,
    /// because a silent one may come back with an old version. The first agreement has nothing else to go by than those that answer.
    /// </summary>
    /// <param name="recordsContract">False if the contract does not fit into an entry.</param>
    public AgreedWords? Decide(bool recordsContract = true)
    {
        HashSet<string> common = new(Agreed?.Words ?? [], StringComparer.OrdinalIgnoreCase);
        common.UnionWith(Agreed is null || IsComplete ? Answers.SelectMany(static node => node.Known) : []);
        foreach (NodeWords node in Answers)
        {
            common.IntersectWith(AcceptedBy(node));
        }

        // A node that skips a property cannot refuse a word in it, so no other node may have a reason to.
        common.ExceptWith([.. Answers.SelectMany(static node => node.Removed ?? []).Where(removed => !common.IsSupersetOf(ReadWithin(removed)))]);
        NodeWords? successor = recordsContract ? FindSuccessor() : null;
        return Agreed is not null && common.SetEquals(Agreed.Words) && successor is null
            ? null
            : new AgreedWords((Agreed?.Revision ?? 0) + 1, [.. common.Order(StringComparer.Ordinal)])
            {
                Contract = successor?.Contract!.After(Agreed?.Contract),
                Start = Agreed?.Contract is null ? successor?.Start : null,
            };
    }

    /// <summary>Why a word is not agreed on, with the remedy.</summary>
    public string Explain(string word, string group)
    {
        string what = word.Split(':', 2) is [var command, var part] ? $"'{part}' in the command '{command}'" : $"the command '{word}'";
        NodeId old = Nodes.FirstOrDefault(node => node.Words is { } words && !words.HasRemoved(word) && !AcceptedBy(words).Contains(word, StringComparer.OrdinalIgnoreCase)).Id;
        return !old.IsNone ? $"{old} of group '{group}' does not know {what} yet; update the application on its silo first"
            : IsComplete ? $"a newer version of the application has removed {what} of group '{group}'; update the application that sends it"
            : $"{Nodes.FirstOrDefault(static node => node.Words is null).Id} of group '{group}' does not answer, and may not know {what} yet;"
                + " start its silo with this version of the application, or replace the node";
    }

    /// <summary>A property and the words that can stand in its value, as far as they are among some words. See <see cref="ValueWords"/> for their form.</summary>
    private static HashSet<string> Within(string property, string[] words)
    {
        HashSet<string> found = new(words.Where(word => word.Equals(property, StringComparison.OrdinalIgnoreCase)), StringComparer.OrdinalIgnoreCase);
        string command = property[..(property.IndexOf(':', StringComparison.Ordinal) + 1)];
        for (Queue<string> open = new(found); open.TryDequeue(out string? outer);)
        {
            // A stored name may have dots of its own, so the member can begin after any of them.
            string[] starts = [$"{outer}=", .. Enumerable.Range(1, outer.Length).Where(at => outer[at - 1] is ':' or '.').Select(at => $"{command}{outer[at..]}.")];
            foreach (string inner in words.Where(word => Array.Exists(starts, start => word.StartsWith(start, StringComparison.OrdinalIgnoreCase))).Where(found.Add))
            {
                open.Enqueue(inner);
            }
        }

        return found;
    }

    /// <summary>
    /// The node whose contract becomes that of the group, or null. When all members run new builds, the contract moves to the oldest of
    /// them. When all are rolled back, it returns to the newest of theirs: their leader has read all data without the later additions.
    /// A library that would drop the contract answers without one, so none is written beside it.
    /// </summary>
    private NodeWords? FindSuccessor()
    {
        if (!IsComplete || Answers.Any(static node => node.Contract is null))
        {
            return null;
        }

        string[] earlier = Agreed?.Contract?.Earlier ?? [];
        if (Answers.All(node => earlier.Contains(node.Contract!.Fingerprint)))
        {
            return Answers.MaxBy(node => Array.IndexOf(earlier, node.Contract!.Fingerprint));
        }

        return Answers.All(node => Agreed?.Contract?.HasRun(node.Contract!) != true)
            ? Answers.FirstOrDefault(oldest => Answers.All(node => oldest.Contract!.Refuse(node.Contract!) is null))
            : null;
    }

    /// <summary>The words of a removed property on the nodes that still read it.</summary>
    private IEnumerable<string> ReadWithin(string removed) => Answers.Where(node => !node.HasRemoved(removed)).SelectMany(node => Within(removed, node.Known));

    /// <summary>The words that a node reads or skips. Agreed ones stay when all nodes skip them, because an older sender may have no node.</summary>
    private IEnumerable<string> AcceptedBy(NodeWords node) =>
        node.Known.Concat((node.Removed ?? []).SelectMany(removed => ReadWithin(removed).Concat(Within(removed, Agreed?.Words ?? []))));
}
