using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>The logs: <c>log</c>.</summary>
internal sealed class LogCommands : ICommandGroup
{
    private const int DefaultCount = 20;
    private const int MaxCount = 10_000;

    private readonly Argument<string?> _node = new("node")
    {
        Description = "The node: n1, or leader, follower, random; all nodes side by side if omitted",
        Arity = ArgumentArity.ZeroOrOne,
        HelpName = "node",
    };

    private readonly Option<long?> _from = new("--from")
    {
        Description = "First index [default: so that the newest are shown]",
        HelpName = "index",
    };
    private readonly Option<int> _count = new("--count")
    {
        Description = "Maximum number of entries",
        DefaultValueFactory = _ => DefaultCount,
        HelpName = "n",
    };

    private readonly Option<string?> _export = new("--export")
    {
        Description = "Write <node>.txt (committed entries) and <node>.json (term, vote, log, state machine) into this directory",
        HelpName = "dir",
    };

    private readonly Option<string?> _directory = new("--dir")
    {
        Description = "No host needed: verify the data directory (--data) of a stopped or running host, and read its logs",
        HelpName = "dir",
    };

    private readonly Option<string?> _machine = new("--machine")
    {
        Description = "With --dir: what the group replicates [default: as the directory says, else key-value]",
        HelpName = "name",
    };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        _node.CompletionSources.Add(_ => [.. scope.KnownNodes, .. NodeArgument.Words]);
        yield return scope.Handle(
            new Command("log", "Show the log of a node, or all logs side by side")
            {
                _node, _from, _count, _export, _directory, _machine,
            },
            LogAsync);
    }

    private async Task<int> LogAsync(Invocation run, CancellationToken cancellation)
    {
        run.Use.WarnIf(run.IsGiven(_export), "with --export, which writes whole logs", _from, _count);
        run.Use.WarnIf(run.IsGiven(_directory) && run.Get(_node) is null, "with --dir unless you name a node", _from, _count);
        int count = run.InRange(_count, 1, MaxCount);
        long? from = run.InRange(_from, 1, long.MaxValue);

        string? name = run.Get(_node) is { } text ? NodeArgument.Parse(text) : null;
        if (run.Get(_directory) is { } data)
        {
            DirectoryLogs disks = DirectoryLogs.Read(run, data, run.Get(_machine));
            return run.Get(_export) is { } target ? await disks.ExportAsync(name, target)
                : name is null ? disks.Tell()
                : disks.Tell(name, from, count);
        }

        if (run.Get(_machine) is not null)
        {
            throw CommandException.Usage("--machine requires --dir: a host knows what its groups replicate");
        }

        RaftConnection connection = await run.ConnectAsync(cancellation);
        string? node = name is null ? null : await NodeArgument.FindAsync(run, name, cancellation);
        if (run.Get(_export) is { } directory)
        {
            IReadOnlyList<string> files = await LogExport.WriteAsync(connection, node, directory, cancellation);
            return run.Done($"wrote {string.Join(", ", files)}", new { files });
        }

        long first = from ?? await NewestAsync(connection, node, count, cancellation);
        return run.Show(await LogExport.ReadAsync(connection, node, first, count, cancellation), answer =>
        {
            Tell(run.Terminal, answer, node, first);

            // Scripts compare the logs of single nodes.
            FaultLines.Print(run.Terminal, node is null ? answer.Faults : null);
        });
    }

    private static void Tell(Terminal terminal, LogsAnswer answer, string? node, long first)
    {
        // n2 before n10.
        (string Node, IReadOnlyList<LogFileEntry> Log)[] logs =
        [
            .. answer.Logs.OrderBy(log => log.Key.Length).ThenBy(log => log.Key, StringComparer.Ordinal)
                .Select(log => (LogsAnswer.NodeOf(log.Key), log.Value)),
        ];
        if (logs.All(log => log.Log.Count == 0))
        {
            terminal.Line($"no entries from index {first} on");
        }
        else if (node is not null)
        {
            LogTable.Print(terminal, logs.SelectMany(log => log.Log));
        }
        else
        {
            PrintSideBySide(terminal, logs);
            if (logs.Any(log => log.Log.Any(entry => entry.Committed == false)))
            {
                terminal.Line("(open): this node does not know that the entry is committed");
            }
        }

        foreach ((string log, string why) in answer.Unavailable ?? new Dictionary<string, string>())
        {
            terminal.Warn(Diagnostic.Because($"the log of {LogsAnswer.NodeOf(log)} could not be read", why));
        }
    }

    private static async Task<long> NewestAsync(RaftConnection connection, string? node, int count, CancellationToken cancellation)
    {
        GroupStatusAnswer status = await connection.GetStatusAsync(cancellation);
        long last = status.Nodes.Where(known => node is null || NodeArgument.IsSameServer(known.NodeId, node))
            .Select(known => known.LogLength).DefaultIfEmpty().Max();
        return Math.Max(1, last - count + 1);
    }

    private static void PrintSideBySide(Terminal terminal, IReadOnlyList<(string Node, IReadOnlyList<LogFileEntry> Log)> logs)
    {
        Dictionary<long, LogFileEntry>[] columns = [.. logs.Select(log => log.Log.ToDictionary(entry => entry.Index))];
        terminal.Table(
            [Column.Right("index"), .. logs.Select(log => log.Node)],
            columns.SelectMany(column => column.Keys).Distinct().Order(),
            index => [$"{index}", .. columns.Select(column => column.TryGetValue(index, out LogFileEntry? entry) ? Cell(entry) : "")]);
    }

    private static string Cell(LogFileEntry entry) =>
        $"t{entry.Term} {LogTable.CommandOf(entry)}{(entry.Committed == false ? " (open)" : "")}";
}
