using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace RaftOrleans.Client;

/// <summary>Prints <c>--help</c>: for <c>raft</c> the commands by task, for a command the parser's help with only the options that it uses.</summary>
internal sealed class HelpPrinter(CommandScope scope) : SynchronousCommandLineAction
{
    private const string WithoutHost = "Experiment without a host";
    private const string SimulatedOnly = "Simulated world: ";

    /// <summary>The headings are those of docs/laboratory/console.md.</summary>
    private static readonly (string Title, string Commands)[] Tasks =
    [
        ("See what happens", "status watch events log"),
        ("Read and write", "set get delete cas append state call ask session"),
        ("Break nodes and disks", "crash restart pause resume wipe disk clock slow"),
        ("Break the network", "partition isolate cut link clog release mend heal"),
        ("Elect leaders and change the group", "force transfer members replace snapshot options groups"),
        ("Operate a cluster of silos", "cluster silos states upgrade backup recover"),
        ("Control time in the simulated world", "world speed pause-world resume-world step seek rewind pending deliver drop hold duplicate fire record"),
        (WithoutHost, "menu scenario fuzz fuzz-library replay shrink kills explore open figure course node maelstrom check diagram"),
        ("Demonstrate and measure", "demo bench"),
    ];

    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        Command command = parseResult.CommandResult.Command;
        if (command is RootCommand root)
        {
            PrintTasks(root);
            return ExitCode.Done;
        }

        // Without a name of its own, an argument is shown as its completions, which are only some of its values.
        foreach (Argument argument in command.Subcommands.Append(command).SelectMany(static each => each.Arguments))
        {
            argument.HelpName ??= argument.Name;
        }

        // The commands accept these options all the same, so that a script can give them to every command.
        Option[] unused = NeedsHost(command) ? [] : [.. scope.Options.All.Except([scope.Options.Json])];
        Array.ForEach(unused, static option => option.Hidden = true);
        try
        {
            return new HelpAction { MaxWidth = scope.Host.OutputIsTerminal ? Math.Max(40, scope.Host.Width()) : int.MaxValue }.Invoke(parseResult);
        }
        finally
        {
            Array.ForEach(unused, static option => option.Hidden = false);
        }
    }

    private static bool NeedsHost(Command command) => command.Parents.OfType<Command>().Single() switch
    {
        RootCommand => !Tasks.Single(static task => task.Title == WithoutHost).Commands.Split(' ').Contains(command.Name),
        var parent => (parent.Name, command.Name) is not ("record", "show") && NeedsHost(parent),
    };

    private static string UsageOf(Command command)
    {
        IEnumerable<string> arguments = command.Arguments.Select(static argument =>
            (argument.Arity.MinimumNumberOfValues == 0 ? $"[{argument.Name}]" : $"<{argument.Name}>")
            + (argument.Arity.MaximumNumberOfValues > 1 ? "..." : ""));
        return string.Join(' ', [command.Name, .. command.Subcommands.Count > 0 ? ["..."] : arguments]);
    }

    /// <summary>The first clause of a description, without what the heading says.</summary>
    private static string SummaryOf(Command command)
    {
        string clause = command.Description!.Replace(SimulatedOnly, "", StringComparison.Ordinal).Split([";", ". ", " (exit code 1"], 2, StringSplitOptions.None)[0];
        string aliases = command.Aliases.Count == 0 ? "" : $" (also: {string.Join(", ", command.Aliases)})";
        return char.ToUpperInvariant(clause[0]) + clause[1..] + aliases;
    }

    private void PrintTasks(RootCommand root)
    {
        Terminal terminal = scope.Terminal;
        terminal.Wrapped(root.Description!);
        terminal.Line();
        terminal.Line("Usage:");
        terminal.Line("  raft <command> [arguments] [options]");
        terminal.Line("  raft <command> --help");
        terminal.Line();
        terminal.Wrapped("A <node> is n1, n2 and so on, or leader, follower or random. Commands that take several nodes also take all and crashed.");
        int width = root.Subcommands.Max(static command => UsageOf(command).Length);
        foreach ((string title, string names) in Tasks)
        {
            terminal.Line();
            terminal.Line($"{title}:");
            foreach (Command command in names.Split(' ').SelectMany(name => root.Subcommands.Where(command => command.Name == name)))
            {
                Row(UsageOf(command), SummaryOf(command));
            }
        }

        terminal.Line();
        terminal.Line("Options:");
        foreach (Option option in scope.Options.All.Concat(root.Options).Distinct())
        {
            Row(option.HelpName is null ? option.Name : $"{option.Name} <{option.HelpName}>", option.Description!);
        }

        void Row(string usage, string meaning) => terminal.Wrapped(meaning, $"  {usage.PadRight(width)}  ");
    }
}
