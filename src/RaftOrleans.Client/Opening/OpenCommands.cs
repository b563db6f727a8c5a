using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>A saved run, gone on with by hand: <c>open</c>. It needs no server.</summary>
internal sealed class OpenCommands : ICommandGroup
{
    private const int KeptEvents = 1_000;

    private readonly Argument<string> _file = new("file")
    {
        Description = "A recording of raft record save, or a run that fuzz, shrink or a test has written",
    };

    private readonly Option<string?> _until = new("--until")
    {
        Description = "The moment of virtual time at which it is opened, such as 1.2s [default: its end, or its violation]",
        HelpName = "time",
    };

    private readonly Option<string[]> _do = new("--do")
    {
        Description = "Do this instead of asking for commands, such as 'deliver 12'; may be repeated",
        HelpName = "command",
    };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        yield return scope.Handle(
            new Command("open", "Open a saved run at a moment, and continue by hand: deliver, drop, fire, step; no server is needed")
            {
                _file, _until, _do, VariantOptions.CreateFile(),
            },
            OpenAsync);
    }

    private Task<int> OpenAsync(Invocation run, CancellationToken cancellation)
    {
        string[] commands = run.Get(_do) ?? [];
        bool isInteractive = commands.Length == 0 && run.Host is { Keyboard: not null, OutputIsTerminal: true } && !run.Json;
        var events = new TraceTail(KeptEvents, until: null);
        OpenedSession session = new(Open(run, events), events, run.Narration, run.Get(_file));
        if (isInteractive)
        {
            Ask(run, session, cancellation);
            return Task.FromResult(ExitCode.Done);
        }

        foreach (string command in commands)
        {
            cancellation.ThrowIfCancellationRequested();
            session.Do([.. LineTokenizer.Split(command)]);
        }

        if (run.Json)
        {
            run.Terminal.Json(session.Document());
        }
        else if (commands.Length == 0)
        {
            session.Do(["status"]);
        }

        return Task.FromResult(ExitCode.Done);
    }

    private OpenedRun Open(Invocation run, TraceTail events)
    {
        string path = run.Get(_file);
        TimeSpan? until = run.Duration(_until, "s", "from 0 to 24h, for example 1.2s or 350ms");
        return CommandException.AsUsage(() => OpenedRun.Open(FileInput.ReadText(path), until, events), path);
    }

    private static void Ask(Invocation run, OpenedSession session, CancellationToken cancellation)
    {
        var history = new LineHistory();
        var editor = new LineEditor(run.Host, history, static (line, cursor) => Complete(line, cursor));
        run.Terminal.Line($"{session.Where()}. help lists the commands, exit quits.");
        while (!cancellation.IsCancellationRequested && editor.ReadLine("run> ") is { } line)
        {
            history.Add(line);
            if (line.Trim().ToLowerInvariant() is "exit" or "quit")
            {
                return;
            }

            try
            {
                session.Do([.. LineTokenizer.Split(line)]);
            }
            catch (Exception failure) when (failure is CommandException or LabException)
            {
                run.Terminal.Complain(failure.Message);
            }
        }
    }

    private static Completion Complete(string line, int cursor)
    {
        string typed = line[..cursor].TrimStart();
        return typed.Contains(' ', StringComparison.Ordinal)
            ? new Completion(cursor, [])
            : new Completion(cursor - typed.Length, [.. OpenedSession.Known.Where(word => word.StartsWith(typed, StringComparison.OrdinalIgnoreCase))]);
    }
}
