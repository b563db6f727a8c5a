using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>The option <c>--nodes</c> of the random searches.</summary>
internal static class SizesOption
{
    public static Option<string?> Create() => new("--nodes")
    {
        Description = $"Only groups of these sizes, 1 to {QuorumProof.MaxVoters}, whose members stay [default: drawn]",
        HelpName = "3,5",
    };

    /// <exception cref="CommandException">A size is invalid.</exception>
    public static int[]? Read(Invocation run, Option<string?> option) =>
        run.Get(option) is { } text ? CommandException.AsUsage(() => SearchAccount.ReadSizes(option.Name, text)) : null;
}
