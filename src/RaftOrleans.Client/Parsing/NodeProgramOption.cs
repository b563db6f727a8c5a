using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>The option <c>--node</c>: a program of the user in place of the node of this project.</summary>
internal static class NodeProgramOption
{
    private const string Out = "--out";
    private const string Lag = "--node-lag";

    public static Option<string?> Create() => new("--node")
    {
        Description = "Use your own node: a program that speaks lines of JSON, such as \"python3 node.py\"",
        HelpName = "command",
    };

    public static Option<string?> CreateLag() => new(Lag)
    {
        Description = "With --node: how much longer than its virtual time a run may wait for the program [default: 60s]",
        HelpName = "time",
    };

    /// <summary>The option <c>--out</c> of a command that writes no other files.</summary>
    public static Option<string> CreateOut() => new(Out)
    {
        Description = "With --node: directory for what the nodes wrote to standard error in a failed run",
        DefaultValueFactory = _ => ".",
        HelpName = "dir",
    };

    /// <summary>The programs that the option names, or null where it is absent.</summary>
    /// <exception cref="CommandException">The program cannot be started.</exception>
    public static NodePool? Open(Invocation run, Option<string?> option, CancellationToken cancellation)
    {
        if (run.Get(option) is not { } text)
        {
            return null;
        }

        // Commands read it only after a failed run, but it is not given in vain.
        run.Use.NoteUsed(run.Parsed.CommandResult.Command.Options.Where(static other => other.Name == Out));
        Option<string?> lag = run.Parsed.CommandResult.Command.Options.OfType<Option<string?>>().Single(static other => other.Name == Lag);
        TimeSpan maxLag = run.Duration(lag, "s", "above 0 and at most 24h, for example 5m", DurationArgument.UpTo(TimeSpan.FromDays(1)))
            ?? ProgramLimits.DefaultMaxLag;
        NodePool pool = new(LineTokenizer.SplitProgram(text)) { Limits = new ProgramLimits(maxLag, cancellation) };
        try
        {
            pool.Check();
            return pool;
        }
        catch (LabException failure)
        {
            throw CommandException.Usage($"--node: {failure.Message}");
        }
    }
}
