using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace RaftOrleans.Client;

/// <summary>
/// Prints <c>--help</c>: for <c>raft</c> one screen, or with <c>--all</c> the commands by task; for a command the parser's help with only the
/// options that it uses.
/// </summary>
internal sealed class HelpPrinter(CommandScope scope) : SynchronousCommandLineAction
{
    private const string WithoutHost = "Experiment without a host";
    private const string AboutConsole = "Learn the console";
    private const string SimulatedOnly = "Simulated world: ";

    /// <summary>It must fit 24 lines of 80 columns, with the prompt.</summary>
    private const string FirstScreen = """
        A laboratory for Raft: drive, break and watch a group of nodes.

        Usage: raft <command> [arguments] [--server <url>] [--group <name>] [--json]

          scenario list                List the experiments
          scenario run NAME --on host  Run one on the host, such as leader-crash
          scenario run NAME --runs 30  Measure it in a study; add --vary nodes=3,5
          scenario save FILE           Save what you did by hand as a scenario
          status                       Show every node, and the active faults
          events --follow              Show elections and faults as they happen
          log                          Show the logs of all nodes side by side
          set KEY VALUE, get KEY       Write a value, and read it
          crash leader                 Crash a node: n1, n2, ..., leader or follower
          restart crashed              Start nodes again from their disks
          partition n1,n2 n3           Split the network into sides
          heal                         Repair all links

        Start the host first: raft-silo, or raft-silo --preset paper to watch slowly.
          raft                         Start the interactive console
          raft < FILE                  Run the commands in a file
          raft help <command>          Explain one command
          raft --help --all            List all commands and options
        """;

    private static readonly (string Title, string Commands)[] Tasks =
    [
        ("See what happens", "status watch events log"),
        ("Read and write", "set get delete cas append state call ask session"),
        ("Break nodes and disks", "crash restart pause resume wipe disk clock slow"),
        ("Break the network", "partition isolate cut link clog release mend heal"),
        ("Elect leaders and change the group", "force transfer members replace snapshot options groups"),
        ("Operate a cluster of silos", "cluster silos states upgrade backup recover kept"),
        ("Hold and step", "world pause-world resume-world step pending deliver drop delay duplicate fire"),
        ("Control time in the simulated world", "speed seek rewind record"),
        (WithoutHost, "menu scenario fuzz fuzz-library replay shrink kills explore open figure course node maelstrom check diagram"),
        ("Demonstrate and measure", "demo bench"),
        (AboutConsole, "help version completion"),
    ];

    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        Command command = parseResult.CommandResult.Command;
        if (command is RootCommand root)
        {
            if (parseResult.UnmatchedTokens.Contains("--all"))
            {
                PrintTasks(root);
            }
            else
            {
                PrintFirstScreen();
            }

            return ExitCode.Done;
        }

        // Without a name of its own, an argument is shown as its completions, which are only some of its values.
        foreach (Argument argument in command.Subcommands.Append(command).SelectMany(static each => each.Arguments))
        {
            argument.HelpName ??= argument.Name;
        }

        // Every command accepts these, so only the list of all commands explains them.
        Option[] shared = [.. scope.Options.OfConnection];
        Array.ForEach(shared, static option => option.Hidden = true);
        try
        {
            int width = scope.Host.OutputIsTerminal ? Math.Max(40, scope.Host.Columns) : int.MaxValue;
            int exitCode = new HelpAction { MaxWidth = width }.Invoke(parseResult);
            if (RunsScenarios(command) || NeedsHost(command))
            {
                string group = RunsScenarios(command) ? "" : ", --group";
                scope.Terminal.Wrapped($"For --server{group} and other connection options, see: raft --help --all");
            }

            return exitCode;
        }
        finally
        {
            Array.ForEach(shared, static option => option.Hidden = false);
        }
    }

    /// <summary>Such a command may use a host, but always in a group of its own.</summary>
    private static bool RunsScenarios(Command command) => (command.Parents.Single().Name, command.Name) is ("scenario", "run") or (_, "menu");

    private static bool NeedsHost(Command command) => command.Parents.OfType<Command>().Single() switch
    {
        RootCommand => command.Name is not ("recover" or "kept")
            && !Tasks.Any(task => task.Title is WithoutHost or AboutConsole && task.Commands.Split(' ').Contains(command.Name)),
        { Name: "scenario" } => command.Name == "save",
        var parent => (parent.Name, command.Name) is not (("record", "show") or ("backup", "inspect")) && NeedsHost(parent),
    };

    /// <summary>A command, and those behind it that no task names. So a new command appears beside its neighbour.</summary>
    private static IEnumerable<Command> WithUnlisted(RootCommand root, string name) => root.Subcommands
        .SkipWhile(command => command.Name != name)
        .TakeWhile(command => command.Name == name
            || !(command.Hidden || Tasks.Any(task => task.Commands.Split(' ').Contains(command.Name))));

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

    private void PrintFirstScreen()
    {
        foreach (string line in FirstScreen.ReplaceLineEndings("\n").Split('\n'))
        {
            // In a narrow terminal, a meaning wraps within its column.
            int column = line.StartsWith(' ') ? line.LastIndexOf("  ", StringComparison.Ordinal) + 2 : 0;
            scope.Terminal.Wrapped(line[column..], line[..column]);
        }
    }

    private void PrintTasks(RootCommand root)
    {
        Terminal terminal = scope.Terminal;
        terminal.Wrapped(root.Description!);
        terminal.Line();
        terminal.Line("Usage:");
        terminal.Line("  raft <command> [arguments] [options]");
        terminal.Line("  raft help <command>");
        terminal.Line();
        terminal.Wrapped("A <node> is n1, n2 and so on, or leader, follower or random. Commands that take several nodes also take "
            + "lists such as n1,n2, and all, crashed, followers and others.");
        int width = root.Subcommands.Max(static command => UsageOf(command).Length);
        foreach ((string title, string names) in Tasks)
        {
            terminal.Line();
            terminal.Line($"{title}:");
            foreach (Command command in names.Split(' ').SelectMany(name => WithUnlisted(root, name)))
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
