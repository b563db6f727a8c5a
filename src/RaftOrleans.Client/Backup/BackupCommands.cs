using System.CommandLine;
using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Client;

/// <summary><c>backup save</c>, <c>backup inspect</c>, <c>backup restore</c> and <c>backup undo</c>.</summary>
internal sealed class BackupCommands : ICommandGroup
{
    private readonly Argument<string> _file = new("file") { Description = "The archive" };
    private readonly Option<bool> _overwrite = new("--overwrite") { Description = "Replace the file if it exists" };
    private readonly Option<bool> _replace = new("--replace") { Description = "Overwrite groups that already have data" };
    private readonly Option<string[]> _only =
        new("--only") { Description = "Restore only this group; repeat it for several [default: all groups]", HelpName = "group" };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        yield return new Command("backup", "Save all groups of a running cluster at one moment, and restore them")
        {
            scope.Handle(new Command("save", "Write a backup") { _file, _overwrite }, (run, cancellation) => SaveAsync(run, scope, cancellation)),
            scope.Handle(new Command("inspect", "Verify every byte of a backup, and list its groups; needs no cluster") { _file }, InspectAsync),
            scope.Handle(
                new Command("restore", "Load a backup into empty groups, or continue an interrupted restore") { _file, _only, _replace },
                (run, cancellation) => RestoreAsync(run, scope, cancellation)),
            scope.Handle(
                new Command("undo", "Roll back an incomplete restore to the earlier data"),
                (run, cancellation) => UndoAsync(run, scope, cancellation)),
        };
    }

    private static async Task<T> CallAsync<T>(Invocation run, Func<IRaftBackup, Task<T>> call, CancellationToken cancellation)
    {
        try
        {
            using ProgressPrinter progress = new(run.Terminal, run.Time);
            return await call((await run.ConnectToGatewayAsync(cancellation)).GetRequiredService<IRaftBackup>().WithProgress(progress));
        }
        catch (LabException failure) when (failure.Reason is LabFailure.Unavailable or LabFailure.TimedOut)
        {
            throw CommandException.Unavailable(failure.Message, "run `raft cluster` to see the silos and the groups in trouble");
        }
    }

    private static async Task<int> UndoAsync(Invocation run, CommandScope scope, CancellationToken cancellation)
    {
        if (run.IsGiven(scope.Options.Group))
        {
            throw CommandException.Usage("all groups of the restore go back together, so the command takes no --group");
        }

        IReadOnlyList<string> groups = await CallAsync(run, backups => backups.UndoRestoreAsync(cancellation), cancellation);
        return run.Done($"put back the earlier data of {Plural.Of(groups.Count, "group")}", new { Groups = groups });
    }

    private async Task<int> SaveAsync(Invocation run, CommandScope scope, CancellationToken cancellation)
    {
        string path = PathOf(run);
        if (run.IsGiven(scope.Options.Group))
        {
            throw CommandException.Usage("a backup always holds all groups, so it takes no --group");
        }

        if (!run.Get(_overwrite) && File.Exists(path))
        {
            throw CommandException.Usage($"'{path}' exists", "choose another name, or replace it with --overwrite");
        }

        BackupInfo saved = await CallAsync(run, backups => backups.SaveAsync(path, cancellation), cancellation);
        string losses = string.Concat(saved.Losses.Select(static loss => $"; {loss}"));
        return run.Done(Terminal.Clean($"saved {BackupPrinter.Size(saved)} to {path}{losses}"), BackupPrinter.Document(path, saved));
    }

    private async Task<int> InspectAsync(Invocation run, CancellationToken cancellation)
    {
        string path = ExistingPathOf(run);
        BackupInfo backup = await BackupInfo.InspectAsync(path, cancellation);
        return run.Show(BackupPrinter.Document(path, backup), () => BackupPrinter.Print(run.Terminal, path, backup));
    }

    private async Task<int> RestoreAsync(Invocation run, CommandScope scope, CancellationToken cancellation)
    {
        // All other commands take --group for one group. To ignore it would replace them all.
        string path = ExistingPathOf(run);
        string[] group = run.IsGiven(scope.Options.Group) ? [run.Group] : [];
        RestoreOptions options = new() { Groups = [.. run.Get(_only) ?? [], .. group], Replace = run.Get(_replace) };
        RestoreResult result;
        try
        {
            result = await CallAsync(run, backups => backups.RestoreAsync(path, options, cancellation), cancellation);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            throw CommandException.Failed(
                "interrupted", "some groups may not answer until you repeat the command, or run `raft backup undo`");
        }

        string unchanged = result.Unchanged.Count == 0 ? ""
            : $"; left {Plural.Of(result.Unchanged.Count, "group")} that an earlier restore of this backup had finished "
                + "(--replace starts over)";
        run.Done(
            $"restored {Plural.Of(result.Restored.Count, "group")} to the state of {BackupPrinter.TimeOf(result.Backup)}"
                + $"{BackupPrinter.Caveat(result.Backup.Losses)}{unchanged}",
            new
            {
                File = path,
                result.Backup.Id,
                result.Backup.Time,
                result.Restored,
                result.Unchanged,
                result.Skipped,
                result.Backup.Losses,
            });
        if (result is { Restored.Count: 0, Skipped.Count: 0, Unchanged.Count: > 0 })
        {
            throw CommandException.Failed(
                "nothing was restored, because an earlier restore of this backup has finished, and the groups keep what was written since",
                "to go back to the backup again, add --replace");
        }

        return result.Skipped.Count == 0
            ? ExitCode.Done
            : throw CommandException.Failed(
                $"the state machines of these groups are unknown, so they were not restored: {string.Join(", ", result.Skipped)}",
                "add them to the application's groups or to the host's Groups, restart the silos, and repeat the command");
    }

    private string PathOf(Invocation run) => run.Get(_file) is not ("" or "-") and var path
        ? path
        : throw CommandException.Usage("raft backup needs the name of a file; it does not use standard input or output");

    private string ExistingPathOf(Invocation run)
    {
        string path = PathOf(run);
        using FileStream file = FileInput.Read(path, () => File.OpenRead(path));
        return file.CanSeek ? path : throw CommandException.Usage($"'{path}' is a pipe or a device; a backup is read twice, so it must be a file");
    }
}
