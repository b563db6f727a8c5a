using System.Text.Json;

namespace RaftOrleans.Client;

/// <summary>Reads logs from a host and writes them into files.</summary>
internal static class LogExport
{
    private const int Page = 1_000;

    /// <summary>Reads a page of the logs.</summary>
    /// <param name="node">The node whose log is wanted, or null for all.</param>
    /// <param name="from">First index.</param>
    /// <param name="count">Most entries of each log.</param>
    public static Task<Answer<LogsAnswer>> ReadAsync(
        RaftConnection connection, string? node, long from, int count, CancellationToken cancellation)
    {
        string query = $"logs?from={from}&count={count}" + (node is null ? "" : $"&node={Uri.EscapeDataString(node)}");
        return connection.GetAsync<LogsAnswer>(query, cancellation);
    }

    /// <summary>Writes the files of one node, or of all.</summary>
    /// <returns>The paths that were written.</returns>
    /// <exception cref="CommandException">The directory cannot be made.</exception>
    public static async Task<IReadOnlyList<string>> WriteAsync(
        RaftConnection connection, string? node, string directory, CancellationToken cancellation)
    {
        IEnumerable<string> nodes = node is null
            ? (await connection.GetStatusAsync(cancellation)).Nodes.Select(known => known.NodeId)
            : [node];
        List<string> files = [];
        foreach (string id in nodes)
        {
            NodeStatusAnswer status = (await connection.GetAsync<NodeStatusAnswer>($"nodes/{Uri.EscapeDataString(id)}/status", cancellation)).Value;
            List<LogFileEntry> log = await ReadWholeAsync(connection, id, cancellation);
            IReadOnlyDictionary<string, JsonElement> state = await connection.ReadStateAsync(id, cancellation);
            LogFile file = new()
            {
                NodeId = NameInFiles(id),
                CurrentTerm = status.CurrentTerm,
                VotedFor = status.VotedFor is { } vote ? NameInFiles(vote) : null,
                CommitIndex = status.CommitIndex,
                Log = [.. log.Select(entry => entry with { Command = LogTable.CommandOf(entry), Committed = entry.Index <= status.CommitIndex })],
                StateMachine = state,
            };
            files.AddRange(FileOutput.Write(directory, () => file.Write(directory)));
        }

        return files;
    }

    /// <summary>Files call a numbered node n1 too, as those that the host writes do.</summary>
    private static string NameInFiles(string name) => NodeId.TryParse(name, out NodeId node) ? node.ToString() : name;

    private static async Task<List<LogFileEntry>> ReadWholeAsync(RaftConnection connection, string node, CancellationToken cancellation)
    {
        List<LogFileEntry> log = [];
        while (true)
        {
            long from = log.Count == 0 ? 1 : log[^1].Index + 1;
            LogsAnswer page = (await ReadAsync(connection, node, from, Page, cancellation)).Value;
            IReadOnlyList<LogFileEntry> entries = page.Logs.FirstOrDefault(one => NodeArgument.IsSameServer(LogsAnswer.NodeOf(one.Key), node)).Value ?? [];
            log.AddRange(entries);
            if (entries.Count < Page)
            {
                return log;
            }
        }
    }
}
