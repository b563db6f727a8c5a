using System.Globalization;

namespace RaftOrleans.Core;

/// <summary>Makes initial logs. Entry 4 of term 2 sets <c>entry4</c> to <c>term 2</c>, so equal positions hold equal entries.</summary>
internal static class InitialLogs
{
    /// <summary>The initial content of the nodes' disks.</summary>
    public static IReadOnlyDictionary<NodeId, PersistentState> Of(GroupSpecification specification)
    {
        if (specification.Logs is not { Count: > 0 } logs)
        {
            return new Dictionary<NodeId, PersistentState>();
        }

        // The leader of the last of these terms was elected by a majority, so most nodes know the term. No node has voted in it that
        // could vote again: what follows happens in later terms.
        HardState hardState = new(logs.Values.Max(terms => terms.Count == 0 ? 0 : terms[^1]), NodeId.None);
        return logs.ToDictionary(
            log => NodeId.Of(log.Key),
            log => new PersistentState(hardState, [.. log.Value.Select((term, place) => Entry(place + 1, term))]));
    }

    /// <summary>Two logs that hold the same entry and differ before it, which no run of Raft can come to; in words, or null.</summary>
    public static string? FindMismatch(IReadOnlyDictionary<int, IReadOnlyList<long>> logs)
    {
        Dictionary<(int Index, long Term), (int Node, long Previous)> known = [];
        foreach ((int node, IReadOnlyList<long> terms) in logs)
        {
            for (int i = 0; i < terms.Count; i++)
            {
                long previous = i == 0 ? 0 : terms[i - 1];
                known.TryAdd((i + 1, terms[i]), (node, previous));
                if (known[(i + 1, terms[i])] is var other && other.Previous != previous)
                {
                    return $"has entry {i + 1} of term {terms[i]} after one of term {other.Previous} on n{other.Node} "
                        + $"and of term {previous} on n{node}, which Raft does not allow (Log Matching)";
                }
            }
        }

        return null;
    }

    /// <summary>What the entries write, each once.</summary>
    public static IEnumerable<(string Key, string Json)> Writes(GroupSpecification specification) =>
        (specification.Logs?.Values ?? [])
            .SelectMany(static log => log.Select(static (term, place) => WriteOf(place + 1, term))).Distinct();

    private static (string Key, string Json) WriteOf(long index, long term) =>
        (string.Create(CultureInfo.InvariantCulture, $"entry{index}"), string.Create(CultureInfo.InvariantCulture, $"\"term {term}\""));

    private static LogEntry Entry(long index, long term)
    {
        (string key, string value) = WriteOf(index, term);
        return new LogEntry(index, term, TimeSpan.Zero, EntryKind.Command, KeyValueCommand.Set(key, value));
    }
}
