using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>What the commands of one program share. It turns their failures into words and exit codes.</summary>
internal sealed class CommandScope(ConsoleHost host, ConnectionSettings? defaults)
{
    public GlobalOptions Options { get; } = new();

    public ConsoleHost Host => host;

    public Terminal Terminal { get; } = new(host);

    /// <summary>The sessions of the interactive mode, or null outside it.</summary>
    public SessionKeeper? Sessions { get; init; }

    /// <summary>Names of nodes that the completion offers; the interactive mode keeps them.</summary>
    public IReadOnlyList<string> KnownNodes { get; set; } = [];

    /// <summary>Sets what a command does.</summary>
    /// <param name="run">Does it and gives the exit code.</param>
    /// <returns>The same command.</returns>
    public Command Handle(Command command, Func<Invocation, CancellationToken, Task<int>> run)
    {
        command.SetAction((parsed, cancellation) => RunAsync(parsed, run, cancellation));
        return command;
    }

    public async Task<int> RunAsync(ParseResult parsed, Func<Invocation, CancellationToken, Task<int>> run, CancellationToken cancellation)
    {
        try
        {
            FileOutput.KeepInputs(parsed);
            await using var invocation = new Invocation(host, Terminal, Options, parsed, defaults) { Sessions = Sessions };
            VariantOptions.Load(invocation, parsed, host.Variable);
            int exitCode = await run(invocation, cancellation);
            if (exitCode != ExitCode.Usage)
            {
                invocation.Use.WarnOfUnused();
            }

            return exitCode;
        }
        catch (CommandException failure)
        {
            Terminal.Complain(failure);
            return failure.ExitCode;
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            return host.OutputClosed.IsCancellationRequested ? ExitCode.Failed : Complain(ExitCode.Failed, "interrupted", null);
        }
        catch (OutOfMemoryException)
        {
            return Complain(ExitCode.Failed, "the command ran out of memory", "make its input smaller, or use fewer --cores");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or LabException)
        {
            Terminal.Complain(failure);
            return ExitCode.Failed;
        }
    }

    /// <summary>Prints what is wrong and what to do, a line each.</summary>
    /// <returns>The same exit code.</returns>
    public int Complain(int exitCode, string message, string? advice)
    {
        Terminal.Complain(message, advice);
        return exitCode;
    }
}

/// <summary>
/// Commands of one concern, in a file of their own in Commands/. A new group is listed in <see cref="CommandGroups"/>, and each of its
/// commands under a task in <see cref="HelpPrinter"/>.
/// </summary>
internal interface ICommandGroup
{
    /// <summary>Makes the group's commands.</summary>
    /// <param name="scope">Runs a command's action with its connection and its errors handled.</param>
    IEnumerable<Command> Create(CommandScope scope);
}

/// <summary>All groups of commands.</summary>
internal static class CommandGroups
{
    /// <summary>New instances, because arguments and options belong to one command line.</summary>
    public static IReadOnlyList<ICommandGroup> All =>
    [
        new StatusCommands(),
        new KeyValueCommands(),
        new SessionCommands(),
        new StateMachineCommands(),
        new StatesCommands(),
        new ProcessCommands(),
        new MemberCommands(),
        new NetworkCommands(),
        new DiskCommands(),
        new LogCommands(),
        new EventCommands(),
        new GroupCommands(),
        new ClusterCommands(),
        new BackupCommands(),
        new RecoverCommand(),
        new KeptCommand(),
        new OptionCommands(),
        new WorldCommands(),
        new SteppingCommands(),
        new OpenCommands(),
        new BenchCommands(),
        new ScenarioCommands(),
        new MenuCommands(),
        new SearchCommands(),
        new LibrarySearchCommand(),
        new ExploreCommands(),
        new JudgeCommand(),
        new FigureCommands(),
        new KillCommands(),
        new CourseCommands(),
        new NodeCommands(),
        new MaelstromCommands(),
        new CheckCommands(),
        new DiagramCommands(),
    ];

    /// <summary>The groups that a command line needs. Scripts run some commands in loops, and those should not pay for all others.</summary>
    public static IReadOnlyList<ICommandGroup> For(IReadOnlyList<string> arguments) => arguments switch
    {
        ["set" or "write" or "get" or "read" or "delete" or "cas" or "append", ..] => [new KeyValueCommands()],
        ["status", ..] => [new StatusCommands()],
        _ when arguments.Any(static word => word.Contains("figure", StringComparison.OrdinalIgnoreCase)) => All,

        // Some figures are read from files.
        _ => [.. All.Select(static group => group is FigureCommands ? new FigureCommands { HasFigures = false } : group)],
    };
}
