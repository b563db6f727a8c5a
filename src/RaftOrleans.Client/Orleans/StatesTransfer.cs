using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Client;

/// <summary>Runs an export or an import through a gateway, and prints its progress and its summary.</summary>
internal static class StatesTransfer
{
    private const string Repeat = "repeat the command to continue";

    public static async Task<int> ExportAsync(Invocation run, IServiceProvider gateway, StatesRequest request, CancellationToken cancellation)
    {
        using RecordProgress progress = new(run, "exported", file: null);
        RaftExportOptions options = new()
        {
            Storages = request.Storages,
            Reminders = request.Reminders,
            Overwrite = request.Overwrite,
            Progress = progress,
        };
        try
        {
            RaftTransferSummary summary = await gateway.GetRequiredService<IRaftTransfer>().ExportAsync(request.Path, options, cancellation);
            progress.Dispose();
            return run.Done(Terminal.Clean($"exported {Records(summary)} to {request.Path}"), new { File = request.Path, summary.States, summary.Reminders });
        }
        catch (Exception failure) when (failure is RaftException or TimeoutException)
        {
            throw new CommandException(ExitCodeOf(failure), Diagnostic.Because("no file was written", failure.Message));
        }
    }

    public static async Task<int> ImportAsync(Invocation run, IServiceProvider gateway, StatesRequest request, Stream file, CancellationToken cancellation)
    {
        using RecordProgress progress = new(run, request.DryRun ? "compared" : "imported", file);
        RaftImportOptions options = new()
        {
            Storages = request.Storages,
            Reminders = request.Reminders,
            Overwrite = request.Overwrite,
            Into = request.Into,
            DryRun = request.DryRun,
            Progress = progress,
        };
        try
        {
            RaftTransferSummary summary = await gateway.GetRequiredService<IRaftTransfer>().ImportAsync(file, options, cancellation);
            progress.Dispose();
            return Print(run, request, summary);
        }
        catch (ImportFormatException problem)
        {
            throw CommandException.Usage($"{request.Path}: {problem.Message}", "nothing was imported" + problem.Field switch
            {
                "storage" => "; --into names another storage, and --storage chooses some of the file's",
                "earlier" => "; --overwrite gives that permission",
                _ => "",
            });
        }
        catch (TransferStoppedException stop)
        {
            throw new CommandException(
                ExitCodeOf(stop.InnerException!),
                $"{request.Path}: {stop.Message}",
                request.DryRun ? null : $"{Records(stop.Summary)} are done; remove the cause, and {Repeat}");
        }
        catch (Exception failure) when (failure is RaftException or TimeoutException)
        {
            throw new CommandException(ExitCodeOf(failure), failure.Message);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested && !request.DryRun)
        {
            throw CommandException.Failed("interrupted", $"some records may be stored; {Repeat}");
        }
    }

    private static int Print(Invocation run, StatesRequest request, RaftTransferSummary summary)
    {
        run.Done(
            $"{Records(summary)}: {summary.Written} {(request.DryRun ? "would be written" : "written")}, {summary.Unchanged} unchanged, {summary.Kept} different and kept",
            new { File = request.Path, request.DryRun, summary.States, summary.Reminders, summary.Written, summary.Unchanged, summary.Kept, summary.FirstKept });
        foreach (string kept in summary.FirstKept)
        {
            run.Narration.Line($"  kept: {Terminal.Clean(kept)}");
        }

        if (summary.Kept > summary.FirstKept.Count)
        {
            run.Narration.Line($"  and {summary.Kept - summary.FirstKept.Count} more");
        }

        return summary.Kept == 0
            ? ExitCode.Done
            : throw CommandException.Failed($"the cluster differs from the file in {Plural.Of(summary.Kept, "record")}", "--overwrite replaces what the cluster has");
    }

    private static string Records(RaftTransferSummary summary) => $"{Plural.Of(summary.States, "state")} and {Plural.Of(summary.Reminders, "reminder")}";

    private static int ExitCodeOf(Exception failure) => failure switch
    {
        TimeoutException or LabException { Reason: LabFailure.TimedOut or LabFailure.Unavailable } => ExitCode.Unavailable,
        LabException { Reason: LabFailure.NotFound } => ExitCode.Usage,
        _ => ExitCode.Failed,
    };

    /// <param name="file">The input of an import. Its position shows how far the check is, before the number of records is known.</param>
    private sealed class RecordProgress(Invocation run, string verb, Stream? file) : IProgress<RaftTransferProgress>, IDisposable
    {
        private readonly ProgressPrinter _printer = new(run.Terminal, run.Time);

        public void Report(RaftTransferProgress value) => _printer.Report(
            file is null ? $"{verb} {Plural.Of(value.Done, "record")}"
            : value.Done == 0 ? $"checked {Plural.Of(value.Checked, "record")}, {file.Position >> 20} of {file.Length >> 20} MiB"
            : $"{verb} {value.Done} of {Plural.Of(value.Checked, "record")}");

        public void Dispose() => _printer.Dispose();
    }
}
