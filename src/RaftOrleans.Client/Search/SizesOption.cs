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
    public static int[]? Read(Invocation run, Option<string?> option) => run.Get(option)?.Split(',', StringSplitOptions.TrimEntries)
        .Select(text => ValueText.Whole(text) is >= 1 and <= QuorumProof.MaxVoters and long size
            ? (int)size
            : throw CommandException.Usage(
                $"{option.Name} is '{run.Get(option)}'; it must be numbers from 1 to {QuorumProof.MaxVoters}, such as 3,5"))
        .Distinct().ToArray();
}
