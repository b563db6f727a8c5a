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
        Description = $"Load the variants of Raft in this .cs file, project or assembly; also {Variable}",
        HelpName = "file",
    };

    public static Option<string?> CreateName() => new("--variant")
    {
        Description = "Run this variant of Raft, or standard; parameters follow as name:key=value [default: the only one of its file]",
        HelpName = "name",
    };

    /// <summary>Loads the file, if the command takes one.</summary>
    /// <exception cref="CommandException">It cannot be loaded.</exception>
    public static void Load(Invocation run, ParseResult parsed, Func<string, string?> variable)
    {
        Option? file = parsed.CommandResult.Command.Options.FirstOrDefault(static one => one.Name == FileOption);
        if (file is not Option<string?> option)
        {
            return;
        }

        if (run.Get(option) is { Length: > 0 } path)
        {
            Load(run, path);
        }
        else if (variable(Variable) is { Length: > 0 } ambient)
        {
            // The variable holds for all commands, so it chooses no variant.
            CommandException.AsUsage(() => VariantFiles.Load(ambient, run.Host.Error));
        }
    }

    /// <inheritdoc cref="Load(Invocation, ParseResult, Func{string, string})" path="/exception"/>
    public static CheckedVariant[] Load(Invocation run, string path)
    {
        CheckedVariant[] loaded = CommandException.AsUsage(() => VariantFiles.Load(path, run.Host.Error));
        run.NamedVariants = Array.ConvertAll(loaded, static one => one.Name);
        run.VariantsWords = $" {FileOption} {ShellWord.Quoted(path)}";
        return loaded;
    }

    /// <returns>The variant that the user has chosen; null for standard Raft.</returns>
    /// <param name="others">Options that change the nodes in another way.</param>
    /// <exception cref="CommandException">It is not loaded, the choice is open, or another option excludes it.</exception>
    public static string? Read(Invocation run, Option<string?> option, params Option<string?>[] others)
    {
        string? variant = KnownVariants.Read(run.Get(option) ?? Only(run));
        if (variant is not null && Array.Find(others, other => run.Get(other) is not null) is { } other)
        {
            throw CommandException.Usage($"{option.Name} cannot be combined with {other.Name}");
        }

        RequireOfNamedFile(run, variant);
        return KnownVariants.WhyNot(variant) is { } absent ? throw CommandException.Usage(absent) : variant;
    }

    /// <summary>The only variant of the file on the command line; null without such a file.</summary>
    /// <exception cref="CommandException">It has several.</exception>
    public static string? Only(Invocation run) => run.NamedVariants switch
    {
        [] => null,
        [var only] => only,
        var all => throw CommandException.Usage(
            $"the file has {all.Count} variants: {string.Join(", ", all.Order(StringComparer.Ordinal))}",
            $"choose one with --variant, or {KnownVariants.Standard}"),
    };

    /// <summary>Runs work that asks a variant, and tells code that is missing from a violation.</summary>
    /// <exception cref="CommandException">The variant has failed outside a run, or a part of it cannot be loaded.</exception>
    public static T Asking<T>(string? name, Func<T> work)
    {
        if (KnownVariants.Find(name) is not { } variant)
        {
            return work();
        }

        try
        {
            return VariantUse.Asking(name, work);
        }
        catch (LabException missing) when (variant.LoadFailure is not null)
        {
            throw CommandException.Usage(missing.Message);
        }
        catch (InvalidOperationException failure)
        {
            throw CommandException.Failed(failure.Message);
        }
    }

    /// <exception cref="CommandException">A part of its code has turned out to be missing, or no run of it can be repeated.</exception>
    public static void RequireUsable(CheckedVariant variant) => Asking(variant.Name, static () => true);

    /// <summary>At the prompt, the variants of earlier commands are still loaded.</summary>
    /// <exception cref="CommandException">The command names a file, and the variant is from another.</exception>
    public static void RequireOfNamedFile(Invocation run, string? variant)
    {
        if (run.NamedVariants is not [] && KnownVariants.Find(variant)?.File is { } file
            && !run.NamedVariants.Contains(KnownVariants.BareName(variant), StringComparer.Ordinal))
        {
            throw CommandException.Usage($"the variant '{variant}' is from {file}; this file has {string.Join(", ", run.NamedVariants)}");
        }
    }
}
