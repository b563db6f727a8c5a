using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>What a command line asks of a recovery.</summary>
/// <param name="To">The file to write; null to prepare the first directory.</param>
internal sealed record RecoverRequest(string[] Directories, string? Cluster, string? To, bool IsConfirmed, string? Preferred);

/// <summary><c>recover</c>. The console starts without Orleans, so only <see cref="RecoveryDialog"/> names its types.</summary>
internal sealed class RecoverCommand : ICommandGroup
{
    private readonly Argument<string[]> _directories = new("directory")
    {
        Description = "The data directory of a silo; name all that you have, also damaged ones",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<string?> _cluster = new("--shared")
    {
        Description = "The directory of Raft:Cluster or Orleans:Clustering:Path, if it has moved",
        HelpName = "directory",
    };

    private readonly Option<string?> _to = new("--to") { Description = "Only write a backup to this file, and leave the directories as they are", HelpName = "file" };
    private readonly Option<bool> _yes = new("--yes") { Description = "Do not ask for a confirmation" };

    private readonly Option<string?> _prefer =
        new("--prefer") { Description = "Where a group has several histories, take that of this directory or disk", HelpName = "path" };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        Command recover = new("recover", "Continue from the files of the silos that have survived the loss of a majority")
        {
            _directories, _cluster, _prefer, _to, _yes,
        };
        yield return scope.Handle(recover, RunAsync);
    }

    private Task<int> RunAsync(Invocation run, CancellationToken cancellation)
    {
        run.Use.WarnIf(run.IsGiven(_to), "with --to, which asks nothing", _yes);
        RecoverRequest request = new(run.Get(_directories), run.Get(_cluster), run.Get(_to), run.Get(_yes), run.Get(_prefer));
        if (Array.Find(request.Directories, static directory => !Directory.Exists(directory)) is { } missing)
        {
            throw CommandException.Usage($"there is no directory '{missing}'");
        }

        if (request.To is "" or "-" || File.Exists(request.To))
        {
            throw CommandException.Usage($"--to is '{request.To}'; it must be the name of a new file");
        }

        if (request.To is { } to && Path.GetFileName(to) is var name
            && (name is Storage.SetAsideFiles.RecoveryArchive or Storage.SetAsideFiles.RecoveryPending || Storage.DamagedLog.IsOfLog(name))
            && request.Directories.Any(directory => Path.GetFullPath(Path.Combine(directory, name)) == Path.GetFullPath(to)))
        {
            throw CommandException.Usage($"--to is '{to}', which the silo would take for its own file; choose another name");
        }

        if (request.Preferred is "")
        {
            throw CommandException.Usage("--prefer is empty; it must be a directory or disk that the recovery reads");
        }

        OrleansAssemblies.Require("raft recover");
        return RecoveryDialog.RunAsync(run, request, cancellation);
    }
}
