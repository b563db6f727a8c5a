namespace RaftOrleans.Client;

/// <summary>Runs the lines of the interactive console or of a script: all commands, and those that only make sense between lines.</summary>
internal sealed class Interpreter
{
    public static readonly IReadOnlyList<string> BuiltIns = ["exit", "help", "history", "quit", "use", "wait"];

    private readonly ConsoleHost _host;
    private readonly SessionKeeper? _sessions;

    /// <param name="sessions">The sessions that writes share; null to give each write an id, as a single command does.</param>
    public Interpreter(ConsoleHost host, ConnectionSettings settings, SessionKeeper? sessions)
    {
        (_host, _sessions) = (host, sessions);
        (Settings, Scope, Commands) = Prepare(settings);
    }

    public ConnectionSettings Settings { get; private set; }

    public CommandScope Scope { get; private set; }

    public CommandLine Commands { get; private set; }

    public LineHistory History { get; } = new();

    /// <summary>Whether every command prints JSON.</summary>
    public bool Json { get; init; }

    public bool HasExited { get; private set; }

    /// <param name="split">Splits the line into words.</param>
    /// <returns>The exit code of the line.</returns>
    public async Task<int> RunAsync(string line, Func<string, IReadOnlyList<string>> split, CancellationToken cancellation)
    {
        History.Add(line);
        Scope.Terminal.Output = new CommandOutput();
        try
        {
            return await RunAsync(Normalize([.. split(line)]), cancellation);
        }
        catch (CommandException failure)
        {
            return Complain(failure.ExitCode, failure.Message, failure.Advice);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            return Complain(ExitCode.Failed, "interrupted", null);
        }
    }

    private int Complain(int exitCode, string message, string? advice)
    {
        Scope.Terminal.Complain(message, advice);
        if (Json)
        {
            Scope.Terminal.ErrorsAsJson(exitCode);
        }

        return exitCode;
    }

    private static string[] Normalize(string[] words)
    {
        // A line copied from the manual begins with the program's name.
        words = words is ["raft", .. var others] ? others : words;
        if (words.Length > 0 && BuiltIns.FirstOrDefault(words[0].IsWord) is { } builtIn)
        {
            words[0] = builtIn;
        }

        // The parser knows nothing of the commands that only make sense between lines.
        return words is ["help"] || (words is ["help", var topic] && BuiltIns.Any(topic.IsWord)) ? ["--help"] : words;
    }

    private async Task<int> RunAsync(string[] words, CancellationToken cancellation)
    {
        switch (words)
        {
            case []:
                break;
            case ["exit" or "quit"]:
                HasExited = true;
                break;
            case ["history"]:
                for (int i = 0; i < History.Lines.Count; i++)
                {
                    Scope.Terminal.Verbatim($"{i + 1,4}  {History.Lines[i]}");
                }

                break;
            case ["use", var group and not "--help"]:
                (Settings, Scope, Commands) = Prepare(Settings with { Group = group });
                break;
            case ["use", ..]:
                throw CommandException.Usage("use takes the name of one group", "for example: use default (see: groups)");
            case ["wait" or "sleep", var text] when DurationArgument.TryParse(text, "s", out TimeSpan time):
                await Task.Delay(time, _host.Time, cancellation);
                break;
            case ["wait" or "sleep", ..]:
                throw CommandException.Usage($"{words[0]} takes one duration from 0 to 24h", $"try `{words[0]} 500ms`");
            case ["--help"]:
                await Commands.RunAsync(Commands.Parse(words), cancellation);
                Scope.Terminal.Line("Also available here: help <command>, use <group>, wait <time>, history, exit.");
                break;
            default:
                string[] all = Json && !words.Contains("--json") ? ["--json", .. words] : words;
                return await Commands.RunAsync(Commands.Parse(all), cancellation);
        }

        return ExitCode.Done;
    }

    private (ConnectionSettings Settings, CommandScope Scope, CommandLine Commands) Prepare(ConnectionSettings settings)
    {
        var scope = new CommandScope(_host, settings) { Sessions = _sessions };
        return (settings, scope, new CommandLine(scope, CommandGroups.All));
    }
}
