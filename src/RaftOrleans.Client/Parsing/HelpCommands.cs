using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>The commands about the console itself: <c>help</c>, <c>version</c> and <c>completion</c>.</summary>
internal sealed class HelpCommands(CommandLine line) : ICommandGroup
{
    public const string Help = "help";

    private readonly Argument<string[]> _topic = new("command")
    {
        Description = "The command to explain, such as crash or scenario run",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private readonly Option<bool> _all = new("--all") { Description = "Without a command: list all commands and options" };

    private readonly Argument<string> _shell = new("shell")
    {
        Description = "bash, zsh, fish or powershell",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _line = new("--line")
    {
        Description = "Print the words that can end this command line; the scripts call it",
        HelpName = "text",
    };

    public static string Version => typeof(CommandLine).Assembly.GetName().Version!.ToString(3);

    public IEnumerable<Command> Create(CommandScope scope)
    {
        _shell.AcceptOnly([.. ShellScripts.Shells]);
        yield return scope.Handle(new Command(Help, "Explain the console, or one command") { _topic, _all }, HelpAsync);
        yield return scope.Handle(
            new Command("version", "Print the version of the console"),
            static (run, _) => Task.FromResult(run.Done(Version, new { Version })));
        yield return scope.Handle(
            new Command("completion", "Print the script that completes commands in a shell; its head says how to load it")
            {
                _shell, _line,
            },
            (run, _) => Task.FromResult(Complete(run)));
    }

    private async Task<int> HelpAsync(Invocation run, CancellationToken cancellation)
    {
        string[] topic = run.Get(_topic);
        ParseResult named = line.Parse(topic);
        if (named.CommandResult.Command.Subcommands.Count > 0 && named.UnmatchedTokens.Count > 0)
        {
            return line.ComplainOfUsage(named);
        }

        string[] all = topic.Length == 0 && run.Get(_all) ? [_all.Name] : [];
        return await line.Parse([.. topic, "--help", .. all]).InvokeAsync(new() { Output = run.Host.Out }, cancellation);
    }

    private int Complete(Invocation run)
    {
        if (run.Get(_line) is { } typed)
        {
            // A shell replaces whole words, and its line begins with the program.
            string words = string.Concat(typed.TrimStart().SkipWhile(static letter => !char.IsWhiteSpace(letter)));
            Completion found = new CommandCompleter(line.Root, builtIns: []).Complete(words, words.Length);
            string head = words[(words.LastIndexOfAny([' ', '\t']) + 1)..found.Start];
            string[] candidates = [.. found.Candidates.Select(candidate => head + candidate)];
            return run.Show(new { candidates }, () => Array.ForEach(candidates, run.Terminal.Verbatim));
        }

        string shell = run.Get(_shell)
            ?? throw CommandException.Usage("'completion' needs the argument 'shell'", $"name one of {Prose.List(ShellScripts.Shells)}");
        string script = ShellScripts.Of(shell);
        return run.Show(new { shell, script }, () => run.Terminal.Verbatim(script));
    }
}
