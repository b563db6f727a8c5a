namespace RaftOrleans.Client;

/// <summary>Says what a recovery will do and what may be lost, asks, and does it. With <c>--json</c> the words go to standard error.</summary>
internal static class RecoveryDialog
{
    private const int MaxListed = 30;

    public static async Task<int> RunAsync(Invocation run, RecoverRequest request, CancellationToken cancellation)
    {
        Action<string> say = run.Json ? text => run.Terminal.ErrorLine(Terminal.Clean(text)) : text => run.Terminal.Line(Terminal.Clean(text));
        RaftRecovery recovery = request.Preferred is { } preferred
            ? await RaftRecovery.PlanPreferringAsync(preferred, request.Directories, request.Cluster)
            : await RaftRecovery.PlanAsync(request.Directories, request.Cluster);
        bool hasLosses = recovery.Losses.Count > 0;
        PrintPlan(say, recovery);
        if (request.To is { } path)
        {
            await WriteAsync(() => recovery.SaveAsync(path, cancellation));
            return run.Done(
                Terminal.Clean($"wrote {path}{BackupPrinter.Caveat(recovery.Losses)}; raft backup restore loads it"),
                new
                {
                    File = path,
                    recovery.Groups,
                    recovery.Damages,
                    hasLosses,
                    recovery.Losses,
                    recovery.Unused,
                    recovery.KnowsAllGroups,
                });
        }

        string directory = request.Directories[0];
        string? lackOfRoom = recovery.FindLackOfRoom();
        if (lackOfRoom is not null)
        {
            throw CommandException.Failed($"nothing was changed, because {lackOfRoom}");
        }

        say($"The files in {directory} will move to a subdirectory; nothing is deleted. Its silo will then found a new cluster, which no silo of the old one can join.");
        if (!request.IsConfirmed)
        {
            say("All silos of the old cluster must have stopped for good. Type 'recover' to continue:");
            if ((await run.Host.In.ReadLineAsync(cancellation))?.Trim() != "recover")
            {
                throw CommandException.Failed("nothing was changed", "type 'recover', or add --yes");
            }
        }

        string aside = await WriteAsync(() => recovery.ApplyAsync(cancellation));
        return run.Done(
            Terminal.Clean($"{(hasLosses ? "Recovered WITH THE LOSSES above. " : "")}The old files are in {aside}. Now start this silo,")
                + " and the others with new directories. If the silos share a directory, move that away first."
                + " Otherwise, this silo can run alone if Raft:Members names only itself."
                + " Keep all old directories: they may have data that this recovery lacks.",
            new
            {
                Directory = directory,
                OldFiles = aside,
                recovery.Groups,
                recovery.Damages,
                hasLosses,
                recovery.Losses,
                recovery.Unused,
                recovery.KnowsAllGroups,
                LackOfRoom = lackOfRoom,
            });

        async Task<T> WriteAsync<T>(Func<Task<T>> write)
        {
            using ProgressPrinter progress = new(run.Terminal, run.Time);
            recovery.Progress = progress;
            return await write();
        }
    }

    private static void PrintPlan(Action<string> say, RaftRecovery recovery)
    {
        RecoveredGroup[] found = [.. recovery.Groups.Where(static group => group.Directory is not null)];
        say($"Found {Plural.Of(found.Length, "group")}:");
        foreach (RecoveredGroup group in found.Take(MaxListed))
        {
            say($"  {group.Name}: up to entry {group.Index}, from {group.Directory}{(group.HasLosses ? ", WITH LOSSES" : "")}");
        }

        if (found.Length > MaxListed)
        {
            say($"  and {found.Length - MaxListed} more");
        }

        say("What may be lost:");
        say("  - Writes that only the lost silos had, even acknowledged ones. A write whose outcome was unknown may take effect.");
        say("  - The groups may end at different moments, so a transaction may be applied in part. A backup has one moment.");
        say("  - All sessions and locks.");
        if (!recovery.KnowsAllGroups)
        {
            say("  - Any group that had no node in these directories.");
        }

        PrintList(
            say,
            "These files lack the state machines of some groups. The silo starts only if it registers or configures them:",
            [.. found.Where(static group => group.StateMachine is null).Select(static group => group.Name).Take(MaxListed)]);
        PrintList(say, "What is not used:", recovery.Unused);
        PrintList(say, "What is damaged:", recovery.Damages);
        PrintList(say, "What these files have lost:", recovery.Losses);
    }

    private static void PrintList(Action<string> say, string title, IReadOnlyList<string> lines)
    {
        foreach (string line in lines.Count == 0 ? [] : lines.Select(static line => $"  - {line}").Prepend(title))
        {
            say(line);
        }
    }
}
