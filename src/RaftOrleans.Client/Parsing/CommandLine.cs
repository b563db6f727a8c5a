using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;

namespace RaftOrleans.Client;

/// <summary>The command line of <c>raft</c>: all commands, and how one line is parsed and run.</summary>
internal sealed class CommandLine
{
    private static readonly ParserConfiguration Parser = new()
    {
        EnablePosixBundling = false,
        // '@home' is a value like any other, not a file with further arguments.
        ResponseFileTokenReplacer = null,
    };

    private readonly CommandScope _scope;

    /// <summary>Makes the command line.</summary>
    /// <param name="scope">What the commands share.</param>
    /// <param name="groups">The commands.</param>
    public CommandLine(CommandScope scope, IEnumerable<ICommandGroup> groups)
    {
        _scope = scope;
        Root = new RootCommand(
            "A laboratory for Raft: drive, break and watch a group of nodes. Without a command on a terminal: interactive.")
        {
            HelpName = "raft",
        };
        Root.Options.OfType<VersionOption>().Single().Action = new VersionAction(scope);
        Root.Options.OfType<HelpOption>().Single().Action = new HelpPrinter(scope);
        foreach (Option option in scope.Options.All)
        {
            Root.Add(option);
        }

        foreach (Command command in groups.Append(new HelpCommands(this)).SelectMany(group => group.Create(scope)))
        {
            Root.Add(command);
        }
    }

    /// <summary>The command without a name, with all others in it.</summary>
    public RootCommand Root { get; }

    public ParseResult Parse(IReadOnlyList<string> words) => Root.Parse(WithKnownNames(words), Parser);

    /// <summary>Runs a line that was parsed.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        _scope.Terminal.Typed = [.. parsed.Tokens.Select(static token => token.Value)];
        _scope.Terminal.Output = new CommandOutput();
        int exitCode = parsed.Action is null or ParseErrorAction ? ComplainOfUsage(parsed) : await InvokeAsync(parsed, cancellation);
        if (parsed.GetResult(_scope.Options.Json) is { Implicit: false } json && json.Tokens.All(static one => !one.Value.IsWord("false")))
        {
            _scope.Terminal.ErrorsAsJson(exitCode);
        }

        return exitCode;
    }

    private async Task<int> InvokeAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var configuration = new InvocationConfiguration
        {
            Output = _scope.Host.Out,
            Error = _scope.Host.Error,
            EnableDefaultExceptionHandler = false,
            // Program.cs handles interrupts: a scenario on the host may need longer than a fixed limit to tidy up.
            ProcessTerminationTimeout = null,
        };

        // A closed pipe interrupts a command at its next line; at once if it only watches, and never if it operates a cluster.
        string? name = Upwards(parsed.CommandResult).LastOrDefault(command => command != Root)?.Name;
        CancellationToken closed = name is "events" or "watch" ? _scope.Host.OutputClosed : default;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation, closed);
        _scope.Terminal.Output.OnLost = name is "silos" or "states" or "upgrade" or "backup" or "recover" or "kept" ? null : stop.Cancel;
        WarnOfUnknownOptions(parsed);
        int exitCode = await parsed.InvokeAsync(configuration, stop.Token);
        _scope.Terminal.Output.OnLost = null;
        return exitCode;
    }

    /// <summary>The parser takes a mistyped option for an argument if one is missing. Scripts may rely on that, so it is not refused.</summary>
    private void WarnOfUnknownOptions(ParseResult parsed)
    {
        Token[] beforeDashes = [.. parsed.Tokens.TakeWhile(static token => token.Type != TokenType.DoubleDash)];
        IEnumerable<string> warnings =
            from argument in parsed.CommandResult.Children.OfType<ArgumentResult>()
            from token in argument.Tokens.Intersect(beforeDashes)
            where token.Value is ['-', '-', >= 'a' and <= 'z', ..] or ['-', >= 'a' and <= 'z', ..]
            select $"there is no option '{token.Value}', so it counts as the {argument.Argument.Name}";
        foreach (string warning in warnings)
        {
            _scope.Terminal.Warn(warning, "put '--' before it if you mean that");
        }
    }

    /// <summary>Spells the names of commands as the parser knows them, which minds the case. Keys and values stay as they were typed.</summary>
    private string[] WithKnownNames(IReadOnlyList<string> typed)
    {
        string[] words = [.. typed];
        Command command = Root;
        for (int i = 0; i < words.Length; i++)
        {
            string word = words[i];
            if (word.StartsWith('-') && word != "--")
            {
                // The value of an option is no command.
                i += command.Options.Concat(Root.Options).Any(option => option.Name == word && option.Arity.MinimumNumberOfValues > 0) ? 1 : 0;
            }
            else if (command.Subcommands.FirstOrDefault(inner => inner.Aliases.Append(inner.Name).Any(word.IsWord)) is { } inner)
            {
                (command, words[i]) = (inner, inner.Name);
            }
            else
            {
                break;
            }
        }

        return words;
    }

    // The library's own action ends without a line feed.
    private sealed class VersionAction(CommandScope scope) : SynchronousCommandLineAction
    {
        public override int Invoke(ParseResult parseResult)
        {
            scope.Terminal.Line(HelpCommands.Version);
            return ExitCode.Done;
        }
    }

    /// <returns><see cref="ExitCode.Usage"/>.</returns>
    public int ComplainOfUsage(ParseResult parsed)
    {
        Command command = parsed.CommandResult.Command;
        string path = string.Join(' ', Upwards(parsed.CommandResult).Reverse().Select(static each => each is RootCommand ? "raft" : each.Name));
        string help = $"run `{path} --help` to see the usage";
        string? unknown = parsed.UnmatchedTokens.Count > 0 ? parsed.UnmatchedTokens[0] : null;
        if (unknown is not null && command.Subcommands.Count > 0 && !unknown.StartsWith('-'))
        {
            string? meant = NearMisses.OfCommand(command, unknown);
            string scope = command == Root ? "" : $"{command.Name} ";
            return _scope.Complain(
                ExitCode.Usage,
                $"there is no command '{scope}{unknown}'" + (meant is null ? "" : $"; did you mean '{meant}'?"),
                help);
        }

        IEnumerable<Token> afterDashes = parsed.Tokens.SkipWhile(static token => token.Type != TokenType.DoubleDash);
        if (unknown is not null && unknown.StartsWith('-') && afterDashes.Any(token => token.Value == unknown))
        {
            return _scope.Complain(ExitCode.Usage, $"'{unknown}' follows '--', so it is not an option; put options before '--'", help);
        }

        if (unknown is not null && unknown.StartsWith('-'))
        {
            IEnumerable<Option> known = Upwards(parsed.CommandResult).SelectMany(static each => each.Options);
            string? meant =
                NearMisses.OfOption(unknown, [.. known.Where(static option => !option.Hidden).Select(static option => option.Name)]);
            return _scope.Complain(
                ExitCode.Usage, $"{path} has no option '{unknown}'" + (meant is null ? "" : $"; did you mean '{meant}'?"), help);
        }

        string message = parsed.Errors.Count == 0 ? "a command is missing" : Reword(parsed.Errors[0].Message);
        bool isBare = !parsed.CommandResult.Children.OfType<ArgumentResult>().Any(static argument => argument.Tokens.Count > 0);
        return _scope.Complain(ExitCode.Usage, message, (isBare ? NearMisses.OfBare(command) : null) ?? help);
    }

    /// <summary>The command and those above it, up to the root.</summary>
    private static IEnumerable<Command> Upwards(CommandResult? result) =>
        result is null ? [] : Upwards(result.Parent as CommandResult).Prepend(result.Command);

    // The library's messages are terse, and name .NET types.
    private static string Reword(string message) => message.Split('\'') switch
    {
        ["Required argument ", var name, " missing for command: ", var command, _] => $"'{command}' needs the argument '{name}'",
        ["Required argument missing for option: ", var option, _] => $"{option} needs a value",
        ["Unrecognized command or argument ", var word, _] => $"the argument '{word}' is not expected here",
        ["Cannot parse argument ", var value, " for option ", var option, _, var type, _] when KindOf(type) is { } kind =>
            $"{option} is '{value}'; it must be {kind}",
        ["Cannot parse argument ", .. var value, _, _, _, var type, _] when KindOf(type) is { } kind =>
            $"'{string.Join('\'', value)}' is not {kind}",
        _ => Prose.Clause(message.Replace('\n', ' ')),
    };

    private static string? KindOf(string type) => type switch
    {
        _ when type.Contains("System.Int", StringComparison.Ordinal) => "a whole number",
        _ when type.Contains("System.Double", StringComparison.Ordinal) => "a number",
        _ => null,
    };
}
