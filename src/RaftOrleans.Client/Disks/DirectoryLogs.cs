using System.Globalization;
using RaftOrleans.Storage;

namespace RaftOrleans.Client;

/// <summary>Verifies the data directory of a host, and shows or writes the logs in it, without a host: <c>log --dir</c>.</summary>
/// <param name="found">The contents of the directory.</param>
/// <param name="groups">The groups in it.</param>
internal sealed class DirectoryLogs(Invocation run, LogInspection found, IReadOnlyList<StoredGroup> groups)
{
    /// <summary>Reads a directory.</summary>
    /// <param name="directory">The directory.</param>
    /// <param name="machine">The state machine of its groups, or null for the one that the directory names.</param>
    /// <exception cref="CommandException">There is no log in it.</exception>
    public static DirectoryLogs Read(Invocation run, string directory, string? machine)
    {
        LogInspection found;
        try
        {
            OrleansAssemblies.Offer();
            found = LogInspection.Of(directory);
        }
        catch (NotSupportedException failure)
        {
            OrleansAssemblies.Require($"'{directory}'", "RocksDB");
            throw CommandException.Failed(failure.Message);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw CommandException.Usage(Diagnostic.Because($"--dir is '{directory}', which cannot be read", failure.Message));
        }

        if (!found.HasLog)
        {
            // Several silos have a directory each, often inside one common directory.
            string? inside = Directory.EnumerateFiles(directory, "*.log", new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 1 })
                .Select(Path.GetDirectoryName).FirstOrDefault();
            throw CommandException.Usage(
                $"--dir is '{directory}', which holds no write-ahead log",
                inside is null ? "a host creates one with --data" : $"there is one in {inside}");
        }

        return new DirectoryLogs(run, found, StoredGroup.AllOf(found, machine));
    }

    /// <summary>Prints the groups and nodes.</summary>
    /// <returns>The exit code: <see cref="ExitCode.Failed"/> for damaged disks.</returns>
    public int Tell()
    {
        NodeRow[] rows = [.. groups.SelectMany(group => group.Nodes.Select(node => Row(group, node.Key, node.Value)))];
        if (run.Json)
        {
            run.Terminal.Json(new
            {
                found.Path,
                IsWhole = Damages.Count == 0,
                Damages,
                found.Files,
                found.Frames,
                found.Bytes,
                found.TornBytes,
                Nodes = rows,
            });
            return Verdict();
        }

        run.Terminal.Line($"{found.Path}: {(Damages.Count == 0 ? "intact" : "DAMAGED")}, {Plural.Of(found.Files, "file")}, "
            + $"{Plural.Of(found.Frames, "frame")}, {found.Bytes:N0} bytes");
        if (found.TornBytes > 0)
        {
            run.Terminal.Line($"{found.TornBytes:N0} bytes at the end belong to a write that was never acknowledged; they do not count");
        }

        Column[] columns = ["node", Column.Right("term"), "vote", Column.Right("log"), Column.Right("committed"), Column.Right("snapshot")];
        run.Terminal.Table(columns, rows, row =>
        [
            $"{row.Group}/{row.NodeId}",
            Text(row.Term),
            row.VotedFor ?? "-",
            row.LastIndex is null ? "damaged" : row.LastIndex < row.FirstIndex ? "-" : $"{row.FirstIndex}-{row.LastIndex}",
            Text(row.CommitIndex),
            row.SnapshotIndex is null && row.LastIndex is not null ? "-" : Text(row.SnapshotIndex),
        ]);
        if (groups.Any(group => !group.IsCommitKnown))
        {
            run.Terminal.Line("?: only the disks of all voters together show what is committed");
        }

        return Verdict();
    }

    /// <summary>Shows entries of a node's log.</summary>
    /// <param name="name">The node.</param>
    /// <param name="from">First index, or null for the newest.</param>
    /// <param name="count">Most entries.</param>
    public int Tell(string name, long? from, int count)
    {
        (StoredGroup group, NodeId node) = Find(name);
        List<LogFileEntry> log = [.. group.LogOf(node)];
        List<LogFileEntry> wanted = from is null ? [.. log.TakeLast(count)] : [.. log.Where(entry => entry.Index >= from).Take(count)];
        if (run.Json)
        {
            run.Terminal.Json(new { Logs = new Dictionary<string, List<LogFileEntry>> { [LogsAnswer.NameOf(group.NameOf(node))] = wanted } });
        }
        else if (wanted.Count == 0)
        {
            run.Terminal.Line(from is null ? "no entries" : $"no entries from index {from} on");
        }
        else
        {
            LogTable.Print(run.Terminal, wanted);
        }

        return Verdict();
    }

    /// <summary>Writes the logs of a group into files.</summary>
    /// <param name="name">The node, or null for all.</param>
    /// <param name="directory">Where.</param>
    public async Task<int> ExportAsync(string? name, string directory)
    {
        List<string> files = [];
        StoredGroup group = Group();
        foreach (NodeId node in name is null ? group.Nodes.Where(node => node.Value.State is not null).Select(node => node.Key) : [Find(name).Node])
        {
            LogFile file = await group.FileOfAsync(node);
            files.AddRange(FileOutput.Write(directory, () => file.Write(directory)));
        }

        run.Done(files.Count == 0 ? "wrote nothing" : $"wrote {string.Join(", ", files)}", new { files });
        if (!group.IsCommitKnown)
        {
            run.Terminal.Warn(
                "only the disks of all voters together show what is committed; the files hold all entries, as if they were");
        }

        return Verdict();
    }

    private List<string> Damages => [.. found.Nodes.Select(node => node.Damage).Prepend(found.Damage).OfType<string>()];

    private int Verdict()
    {
        foreach (string damage in Damages)
        {
            run.Terminal.Complain(damage);
        }

        if (found.Damage is not null)
        {
            run.Terminal.ErrorLine(
                $"  hint: The output covers only the data before the damage. For remedies, see {Programs.Page("library/storage.md")}");
        }

        return Damages.Count == 0 ? ExitCode.Done : ExitCode.Failed;
    }

    private StoredGroup Group() => groups.FirstOrDefault(group => group.Name == run.Group)
        ?? throw CommandException.Usage(
            $"{found.Path} holds no disk of group '{run.Group}'",
            groups.Count == 0 ? "it holds none at all" : $"it has those of {string.Join(", ", groups.Select(group => group.Name))}");

    private (StoredGroup Group, NodeId Node) Find(string name)
    {
        StoredGroup group = Group();
        if (!NodeId.TryParse(name, out NodeId id))
        {
            throw CommandException.Usage($"'{name}' is not a node like n1: without a host there is no leader");
        }

        // The number names the server, also after it has come back as another member.
        id = group.Nodes.Keys.FirstOrDefault(node => node == id || (id.Incarnation == 0 && node.Number == id.Number));
        return id.IsNone
            ? throw CommandException.Usage($"{found.Path} holds no disk of {name}", $"it has those of {string.Join(", ", group.Nodes.Keys)}")
            : group.Nodes[id].Damage is { } damage
            ? throw CommandException.Failed(damage)
            : (group, id);
    }

    private static NodeRow Row(StoredGroup group, NodeId id, StoredNode node) => new(
        group.Name,
        group.NameOf(id),
        node.State?.HardState.Term,
        node.State is { HardState.VotedFor: { IsNone: false } vote } ? group.NameOf(vote) : null,
        node.State?.LogBase.Index + 1,
        node.State?.LastIndex,
        group.CommitIndexOf(id),
        node.State?.Snapshot?.Last.Index);

    private static string Text(long? number) => number?.ToString(CultureInfo.InvariantCulture) ?? "?";

    private sealed record NodeRow(
        string Group, string NodeId, long? Term, string? VotedFor, long? FirstIndex, long? LastIndex, long? CommitIndex, long? SnapshotIndex);
}
