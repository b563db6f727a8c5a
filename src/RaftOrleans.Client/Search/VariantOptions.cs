using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>The options <c>--variants</c>, which loads a user's variants of Raft, and <c>--variant</c>, which chooses one.</summary>
internal static class VariantOptions
{
    /// <summary>The host reads the same variable.</summary>
    private const string Variable = "RAFT_VARIANTS";
    private const string FileOption = "--variants";

    public static Option<string?> CreateFile() => new(FileOption)
    {
        Description = $"Load the variants of Raft in this assembly; also {Variable}",
        HelpName = "file.dll",
    };

    public static Option<string?> CreateName() => new("--variant")
    {
        Description = $"Run this variant of Raft, which {FileOption} has loaded",
        HelpName = "name",
    };

    /// <summary>Loads the file, if the command takes one.</summary>
    /// <exception cref="CommandException">It cannot be loaded.</exception>
    public static void Load(Invocation run, ParseResult parsed, Func<string, string?> variable)
    {
        Option? file = parsed.CommandResult.Command.Options.FirstOrDefault(static one => one.Name == FileOption);
        if (file is Option<string?> option && (run.Get(option) ?? variable(Variable)) is { Length: > 0 } path)
        {
            CommandException.AsUsage(() =>
            {
                VariantFiles.Load(path);
                return path;
            });
            run.VariantsWords = run.Get(option) is null ? "" : $" {FileOption} {FileOutput.Quoted(path)}";
        }
    }

    /// <returns>The variant that the user has chosen; null for standard Raft.</returns>
    /// <param name="others">Options that change the nodes in another way.</param>
    /// <exception cref="CommandException">It is not loaded, or another option excludes it.</exception>
    public static string? Read(Invocation run, Option<string?> option, params Option<string?>[] others)
    {
        string? variant = KnownVariants.Read(run.Get(option));
        if (variant is not null && Array.Find(others, other => run.Get(other) is not null) is { } other)
        {
            throw CommandException.Usage($"{option.Name} cannot be combined with {other.Name}");
        }

        return KnownVariants.WhyNot(variant) is { } absent ? throw CommandException.Usage(absent) : variant;
    }
}
