namespace RaftOrleans.Library.Search;

/// <summary>The backups, restores and recoveries of a careless operator in one cluster. The library's jobs do the work.</summary>
internal sealed class CarelessRestores(DataCenter center, Deployment site)
{
    /// <summary>The operator restores the backup after so many undos have failed.</summary>
    private const int MaxUndos = 4;

    private static readonly TimeSpan GivesUpAfter = TimeSpan.FromSeconds(8);

    private readonly ApplicationWorld _run = center.Run;
    private readonly DeterministicRandom _random = center.Run.Random;
    private readonly BackupRules _rules = center.Run.Duties(BackupRules.Correct);

    /// <summary>The latest archive, with the protected writes that it must have.</summary>
    private (byte[] File, string[] Writes) _backup = ([], []);

    /// <summary>The latest restore that has reached all groups.</summary>
    private Guid _ended;

    /// <summary>Whether a group waits for its data, or keeps that from before a restore.</summary>
    public bool IsOpen => Array.Exists(Marks, static mark => mark is { IsDone: false } or { Earlier: not null });

    private RestoreMark?[] Marks => [.. site.Kept.Groups.Select(static group => group.Stored.Restore)];

    /// <summary>Called when a control has stored its record.</summary>
    public void Follow()
    {
        if (Marks is [{ } first, ..] marks && first.Run != _ended && first.Backup != Guid.Empty && Array.TrueForAll(marks, mark => mark is { IsDone: true } && mark.Run == first.Run))
        {
            _ended = first.Run;
            center.Checks.Replaced(site.Kept, _backup.Writes);
        }
    }

    /// <summary>Breaks a restore off several times, and mostly wants the earlier data back. The undo may at first find only a silo that has missed writes.</summary>
    public async Task InterruptAsync()
    {
        await SaveAsync();
        KeptSilo[] lagging = _random.Chance(0.4) ? [site.Silos[_random.NextInt32(site.Silos.Length)]] : [];
        Array.ForEach(lagging, site.Stop);
        await site.WriteToAllAsync();
        center.Checks.Restoring(site.Kept, isRunning: true);
        Guid ended = _ended;
        for (int restores = 1 + _random.NextInt32(lagging is [] ? 5 : 2); restores > 0 && _ended == ended; restores--)
        {
            (RestoreMark? before, KeptGroup first) = (Marks[0], site.Kept.Groups[0]);
            bool waitsForSeed = Marks.Length > 1 && _random.Chance(0.8);
            await TryAsync(RestoreAsync, () => first.Stored.Restore is { } mark && mark.Identity != before?.Identity
                && (!waitsForSeed || (first.Node(mark.Seed) is var seed && seed.History.Identity == mark.Identity && seed.Server.Durable.LastIndex > 0)));
            await _run.DelayAsync(_random.NextTime(3 * SimulatedCalls.MaxLatency, TimeSpan.FromSeconds(3)));
        }

        if (lagging is [var silo])
        {
            KeptSilo[] others = Array.FindAll(site.Silos, other => other != silo);
            Array.ForEach(others, site.Stop);
            site.Start(silo);
            await TryAsync(UndoAsync);
            Array.ForEach(others, other => site.Start(other));
        }

        await FinishAsync(undoes: _random.Chance(0.8));
    }

    /// <summary>Restores a backup while the disks are nearly full.</summary>
    public async Task RestoreWithoutRoomAsync()
    {
        await SaveAsync();
        center.Checks.Restoring(site.Kept, isRunning: true);
        site.Kept.FreeBytes = _random.NextInt32(300);
        await TryAsync(RestoreAsync);
        await _run.DelayAsync(3 * SimulatedCalls.MaxLatency);
        site.Kept.FreeBytes = long.MaxValue;
        await FinishAsync(undoes: true);
    }

    /// <summary>Makes an archive of the disks that are left, also of those that are set aside, and restores it. A group without any begins empty.</summary>
    public async Task RecoverAsync()
    {
        _run.Note($"the operator recovers {site}");
        center.Checks.Restoring(site.Kept, isRunning: true);
        SurvivingGroup[] groups =
        [
            .. from kept in site.Kept.Groups
               let copies = center.Checks.DisksOf(kept).Select(static disk => new SurvivingCopy(disk.Member, "a directory", disk.State))
               select new SurvivingGroup(kept.Name, kept.Stored.Group, SurvivingCopies.Choose([.. copies], _rules) ?? new(NodeId.None, "nowhere", PersistentState.Empty)),
        ];
        using MemoryStream file = new();
        string[] writes = center.Checks.WritesOf(site.Kept);
        await RecoveredArchive.WriteAsync(
            groups, areAll: true, file, center.NewId(), origin: Guid.Empty, ClusterVersions.Limits, center.NewProcess().Time.GetUtcNow(), progress: null, CancellationToken.None);
        _backup = (file.ToArray(), writes);
        await site.RepeatAsync("the recovery cannot be restored", () => TryAsync(RestoreAsync));
        await FinishAsync(undoes: false);
    }

    /// <summary>Ends an open restore, one way or the other.</summary>
    public async Task FinishAsync(bool undoes)
    {
        center.Checks.Restoring(site.Kept, isRunning: true);
        int undos = undoes ? MaxUndos : 0;
        await site.RepeatAsync("a restore is still open", async () => !IsOpen || (await TryAsync(undos-- > 0 ? UndoAsync : RestoreAsync) && !IsOpen));
        center.Checks.Restoring(site.Kept, isRunning: false);
        site.Faults.Weaken();
    }

    private async Task SaveAsync()
    {
        using MemoryStream file = new();
        string[] writes = center.Checks.WritesOf(site.Kept);
        await site.RepeatAsync("no backup can be saved", () => TryAsync((calls, time) =>
            new BackupJob(calls, time, CancellationToken.None).SaveAsync(center.NewId(), file, () => file.SetLength(0))));
        _backup = (file.ToArray(), writes);
    }

    private Task RestoreAsync(SimulatedBackupCalls calls, TimeProvider time)
    {
        _run.Note($"the operator restores {site}");
        return new RestoreJob(calls, center.NewId(), time, _rules, CancellationToken.None).RunAsync(new MemoryStream(_backup.File), new RestoreOptions { Replace = true });
    }

    private Task UndoAsync(SimulatedBackupCalls calls, TimeProvider time)
    {
        _run.Note($"the operator undoes the restore of {site}");
        return new RestoreJob(calls, center.NewId(), time, _rules, CancellationToken.None).UndoAsync();
    }

    /// <param name="interrupts">Whether the operator kills the job now.</param>
    /// <returns>Whether the job has succeeded.</returns>
    private async Task<bool> TryAsync(Func<SimulatedBackupCalls, TimeProvider, Task> job, Func<bool>? interrupts = null)
    {
        SimulatedProcess process = center.NewProcess();
        Task work = job(new SimulatedBackupCalls(site.Kept, process, _rules), process.Time);
        for (TimeSpan end = _run.Now + GivesUpAfter; !work.IsCompleted && _run.Now < end && interrupts?.Invoke() != true;)
        {
            await _run.DelayAsync(TimeSpan.FromMilliseconds(interrupts is null ? 250 : 20));
        }

        process.Kill();
        _run.Note($"the job {(work.IsCompletedSuccessfully ? "has succeeded" : work.Exception is { } failed ? $"has failed: {failed.InnerException!.Message}" : "is killed")}");
        return work.IsCompleted && await SimulatedCalls.TryAsync(SimulatedCalls.DoneAsync(work));
    }
}
