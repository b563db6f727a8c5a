namespace RaftOrleans.Lab;

/// <summary>Reads the nodes that steps mention, and remembers the names that steps give them.</summary>
internal sealed class NodeWordReader(ScenarioProblems problems)
{
    /// <summary>For each name, whether it stands for one node.</summary>
    private readonly SortedDictionary<string, bool> _names = new(StringComparer.Ordinal);

    /// <summary>The number of nodes so far.</summary>
    public int Count { get; set; }

    /// <summary>Has the regions of the nodes, or is null.</summary>
    public NetworkLayout? Layout { get; set; }

    /// <summary>The regions that have nodes so far.</summary>
    private IEnumerable<string> Regions => Layout?.Regions.Take(Count).Distinct() ?? [];

    public bool IsOne(NodeSet set) => set switch
    {
        { Words: [_], Regions: [var region] } => Layout!.CountIn(region, Count) == 1,
        { Words: [var word] } => _names.GetValueOrDefault(word, !NodeSet.MeansSeveral(word)),
        _ => false,
    };

    /// <remarks>A name may hide the other words for nodes, because released files could use them as names.</remarks>
    public void Name(YamlText text, string path, bool isOne)
    {
        string name = text.Text;
        if (NodeId.TryParse(name, out _) || NodeSet.Parts.Append(NodeSet.Others).Contains(name, StringComparer.OrdinalIgnoreCase)
            || name is "any" or "none" or "agreed")
        {
            problems.Add(text, path, $"is '{name}', which has a meaning of its own: choose another name");
        }
        else if (!_names.TryAdd(name, isOne))
        {
            problems.Add(text, path, $"is '{name}', which an earlier step has given already: choose another name");
        }
    }

    public bool IsName(string word) => _names.ContainsKey(word);

    /// <param name="otherWords">What else may stand in this place, for the error message.</param>
    public NodeSet One(YamlItem item, string path, params string[] otherWords)
    {
        NodeSet node = Many(item, path, otherWords);
        if (!IsOne(node))
        {
            problems.Add(item, path, $"is '{node}', which may be several nodes; it must be one");
        }

        return node;
    }

    public NodeSet Many(YamlItem item, string path, params string[] otherWords)
    {
        IEnumerable<YamlText> texts = item is YamlList list ? list.Items.Cast<YamlText>() : [(YamlText)item];
        string[] words = [.. texts.SelectMany(text => text.Text.Split(',').Select(word => Read(word.Trim(), text, path, otherWords)))];
        return new NodeSet(words) { Regions = Array.FindAll(words, IsRegion) };
    }

    public NodeSet? ManyOrNull(YamlMap map, string key, string path) => map[key] is { } nodes ? Many(nodes, $"{path}.{key}") : null;

    /// <remarks>Every other meaning of a word comes first, because released files could give it to a region too.</remarks>
    private bool IsRegion(string word) => Regions.Contains(word) && !IsName(word) && NodeSelector.TryParse(word) is null;

    private string Read(string word, YamlText at, string path, string[] otherWords)
    {
        string? known = IsName(word) || IsRegion(word)
            ? word
            : ValueText.Word(word, NodeSet.OwnWords) ?? NodeSelector.TryParse(word)?.ToString();
        if (known is null)
        {
            string[] words =
            [
                .. otherWords, $"n1 to n{Count}", .. NodeSet.Parts, "followers", "crashed", .. NodeSet.OwnWords, .. _names.Keys, .. Regions,
            ];
            problems.Add(at, path, $"is {(at with { Text = word }).Kind}, which names no node; {Spelling.Advice(word, words)}");
        }
        else if (NodeId.TryParse(word, out NodeId node) && node.Number > Count)
        {
            problems.Add(at, path, $"is '{word}', but the group has only {Plural.Of(Count, "node")}");
        }

        return known ?? word;
    }
}
