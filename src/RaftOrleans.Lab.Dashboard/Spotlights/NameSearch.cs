using System.Text.RegularExpressions;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>Searches sentences for the nodes and entries of a group. Authors of scenarios write free text, so it carries no references.</summary>
internal sealed partial class NameSearch(GroupStatus status, LogWindow? logs)
{
    private readonly HashSet<NodeId> _nodes = [];
    private readonly HashSet<(NodeId Node, long Index)> _entries = [];
    private readonly HashSet<string> _phrases = new(StringComparer.OrdinalIgnoreCase);

    private IReadOnlyList<LogRow> Rows => logs?.Rows ?? [];

    /// <summary>Where a phrase stands as whole words: <c>n1</c> is no part of <c>n10</c> or <c>n1.2</c>.</summary>
    public static IEnumerable<int> Places(string sentence, string phrase)
    {
        for (int start = 0; (start = sentence.IndexOf(phrase, start, StringComparison.OrdinalIgnoreCase)) >= 0; start++)
        {
            int end = start + phrase.Length;
            if (!IsInWord(start - 1) && !IsInWord(end) && !(IsInWord(end + 1) && sentence[end] == '.'))
            {
                yield return start;
            }
        }

        bool IsInWord(int place) => place >= 0 && place < sentence.Length && (char.IsLetterOrDigit(sentence[place]) || sentence[place] == '-');
    }

    public static bool Names(string sentence, NodeId node) => Places(sentence, $"{node}").Any();

    public Spotlight Find(IEnumerable<string> sentences)
    {
        foreach (string sentence in sentences)
        {
            NodeId[] nodes = [.. FindNodes(sentence)];
            LogRow[] rows = [.. nodes.SelectMany(node => Rows.Where(row => row.Node.Id.Number == node.Number))];
            _nodes.UnionWith(nodes);
            FindWrites(sentence);
            FindIndexes(sentence, rows);
            FindLatestEntries(sentence, rows);
        }

        return new Spotlight { Nodes = _nodes, Entries = _entries, Phrases = [.. _phrases] };
    }

    /// <summary>The named nodes in the order of the sentence, so that its subject comes first.</summary>
    private IEnumerable<NodeId> FindNodes(string sentence)
    {
        List<(string Phrase, NodeId Node)> names =
            [.. status.Nodes.SelectMany(static node => new[] { ($"{node.Id}", node.Id), ($"{node.Id.WithoutIncarnation()}", node.Id) })];
        if (status.Nodes.Where(static node => node is { Role: Role.Leader, Health: NodeHealth.Running }).ToList() is [var leader])
        {
            names.AddRange([("the leader", leader.Id), ("new leader", leader.Id)]);
        }

        return names.Where(name => Take(sentence, name.Phrase)).OrderBy(name => Places(sentence, name.Phrase).First())
            .Select(static name => name.Node.WithoutIncarnation()).Distinct();
    }

    /// <summary>A sentence names a write as <c>x = 1</c>, or by a value that is a word.</summary>
    private void FindWrites(string sentence)
    {
        foreach (LogLine line in Rows.SelectMany(static row => row.Lines).DistinctBy(static line => (line.Index, line.Term)))
        {
            string value = LogTexts.Value(line);
            bool isWord = value.Length > 2 && value.All(char.IsLetter);
            if (line.ReadWrite().IsSet && Take(sentence, isWord ? value : LogTexts.Brief(line)))
            {
                AddCopies(line);
            }
        }
    }

    /// <summary>Nodes may hold different entries at an index. Without a term, the first named node that has one decides.</summary>
    private void FindIndexes(string sentence, LogRow[] named)
    {
        foreach (Match match in Index().Matches(sentence))
        {
            long index = long.Parse(match.Groups["index"].Value);
            long? term = match.Groups["term"].Success ? long.Parse(match.Groups["term"].Value) : null;
            if (named.Concat(Rows).Select(row => row.At(index)).FirstOrDefault(line => line is not null && (term ?? line.Term) == line.Term) is { } entry)
            {
                _phrases.Add(match.Value);
                AddCopies(entry);
            }
        }
    }

    private void FindLatestEntries(string sentence, LogRow[] named)
    {
        LogRow[] filled = [.. named.Where(static row => row.Lines.Count > 0)];
        if (filled.Length > 0 && Take(sentence, "last entry"))
        {
            // "Its last entry" belongs to the node that the sentence names last.
            IEnumerable<LogRow> owners = Places(sentence, "its last entry").Any() ? [filled[^1]] : filled;
            _entries.UnionWith(owners.Select(static row => (row.Node.Id.WithoutIncarnation(), row.Node.LastIndex)));
        }

        if (filled is [var first, ..] && first.Lines[^1].Term == first.Node.Term && Take(sentence, "entry of its own"))
        {
            AddCopies(first.Lines[^1]);
        }
    }

    private void AddCopies(LogLine line) => _entries.UnionWith(
        Rows.Where(row => row.At(line.Index)?.Term == line.Term).Select(row => (row.Node.Id.WithoutIncarnation(), line.Index)));

    private bool Take(string sentence, string phrase)
    {
        bool isFound = Places(sentence, phrase).Any();
        if (isFound)
        {
            _phrases.Add(phrase);
        }

        return isFound;
    }

    [GeneratedRegex(
        @"\b([Ee]ntry|entries from) (?<index>[0-9]{1,15})( of term (?<term>[0-9]{1,15}))?\b", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Index();
}
