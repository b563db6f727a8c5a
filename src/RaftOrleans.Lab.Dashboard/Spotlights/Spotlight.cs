namespace RaftOrleans.Lab.Dashboard;

/// <summary>The nodes, entries and messages that the current sentences name. Text, ring and logs mark them in the same colour.</summary>
public sealed record Spotlight
{
    public static Spotlight None { get; } = new();

    /// <summary>The named nodes, without their incarnations.</summary>
    public IReadOnlySet<NodeId> Nodes { get; init; } = new HashSet<NodeId>();

    /// <summary>Each copy of the named entries.</summary>
    public IReadOnlySet<(NodeId Node, long Index)> Entries { get; init; } = new HashSet<(NodeId, long)>();

    public IReadOnlyList<NamedMessage> Messages { get; init; } = [];

    /// <summary>The words of the sentences that name these nodes and entries.</summary>
    public IReadOnlyList<string> Phrases { get; init; } = [];

    /// <summary>Finds what sentences name, by the names of the group's nodes and by the entries of its logs.</summary>
    /// <param name="logs">The visible part of the logs, or null.</param>
    public static Spotlight Of(IEnumerable<string> sentences, GroupStatus status, LogWindow? logs) => new NameSearch(status, logs).Find(sentences);

    /// <summary>The same with messages, and with the words that name them.</summary>
    public Spotlight With(IReadOnlyList<NamedMessage> messages) => this with
    {
        Messages = messages,
        Phrases = [.. Phrases, .. messages.Select(static message => message.Label).Distinct().SelectMany(WordsOf)],
    };

    public bool Has(NodeId node) => Nodes.Contains(node.WithoutIncarnation());

    public bool Has(NodeId node, long index) => Entries.Contains((node.WithoutIncarnation(), index));

    /// <summary>Divides a sentence into the phrases that name something and the text between them.</summary>
    public IEnumerable<(string Text, bool IsName)> Split(string sentence, NodeNames names = default)
    {
        sentence = names.In(sentence);
        int done = 0;
        foreach ((int start, int length) in Phrases.Select(names.In)
            .SelectMany(phrase => NameSearch.Places(sentence, phrase).Select(start => (start, phrase.Length)))
            .OrderBy(static place => place.start).ThenByDescending(static place => place.Length))
        {
            if (start >= done)
            {
                yield return (sentence[done..start], false);
                yield return (sentence.Substring(start, length), true);
                done = start + length;
            }
        }

        yield return (sentence[done..], false);
    }

    private static string[] WordsOf(string label) => label switch
    {
        ClusterTexts.LegendHeartbeat => ["heartbeats"],
        ClusterTexts.AsksForVote => ["their votes", "for votes"],
        ClusterTexts.AsksForPreVote => ["asks whether"],
        ClusterTexts.GivesPreVote => ["would vote"],
        ClusterTexts.LegendVoteReply => ["its vote", "the vote"],
        ClusterTexts.LegendRefusal => ["refuses", "not vote"],
        _ => ["sends"],
    };
}

/// <summary>A message that a sentence names. The ring draws it as an arrow with a label.</summary>
public readonly record struct NamedMessage(NodeId From, NodeId To, string Label);
