using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>The option <c>--node</c>: a program of the user in place of the node of this project.</summary>
internal static class NodeProgramOption
{
    private const string Out = "--out";

    public static Option<string?> Create() => new("--node")
    {
        Description = "Use your own node: a program that speaks lines of JSON, such as \"python3 node.py\"",
        HelpName = "command",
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
    public static NodePool? Open(Invocation run, Option<string?> option)
    {
        if (run.Get(option) is not { } text)
        {
            return null;
        }

        // Commands read it only after a failed run, but it is not given in vain.
        run.Use.NoteUsed(run.Parsed.CommandResult.Command.Options.Where(static other => other.Name == Out));
        NodePool pool = new(LineTokenizer.SplitProgram(text));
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
