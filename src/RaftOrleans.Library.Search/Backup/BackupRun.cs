namespace RaftOrleans.Library.Search;

/// <summary>One run of <see cref="BackupWorkload"/>: an operator saves backups, meets a disaster, and restores or recovers.</summary>
internal sealed class BackupRun(ApplicationWorld run)
{
    public const string OneMoment = "one moment";
    public const string Acknowledged = "acknowledged";
    public const string VersionsRise = "versions rise";
    public const string LocksEnd = "locks end";

    /// <summary>A document that is written while a restore is repeated.</summary>
    private const string Later = "later/0";

    private readonly BackupRules _rules = run.Duties(BackupRules.Correct);
    private readonly DeterministicRandom _random = run.Random;
    private readonly string[] _others =
        [.. new[] { StateMachineRegistry.Locks, StateMachineRegistry.Counter }.Where((_, place) => run.Random.Chance(place == 0 ? 0.4 : 0.1))];
    private int _jobs;

    public async Task RunAsync()
    {
        RestorableCluster old = new(run, silos: _random.Chance(0.7) ? 3 : 5, _others);
        SimulatedVersions? versions = _random.Chance(0.15) ? new(old.Kept, SimulatedVersions.First, TimeSpan.FromSeconds(1)) : null;
        await old.CreateGroupsAsync();
        Task healed = old.StartAsync();
        Task upgraded = versions is null ? Task.CompletedTask : new UpgradeOperator(old.Kept, versions).RunAsync(healed);
        Task calm = Task.WhenAll(healed, upgraded);
        BackedUpApplication application = new(run, old);
        bool isAlive = true;
        Task counting = application.RunAsync(() => isAlive);

        // Copies of directories from any moments, and the disks that are left in the end.
        List<(SurvivingCopy Copy, string Group, long CommitIndex)> survivors = [];
        byte[]? backup = null;
        while (backup is null || (!calm.IsCompleted && _random.Chance(0.4)))
        {
            await run.DelayAsync(_random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(3)));
            backup = await SaveAsync(application, mayFail: !calm.IsCompleted) ?? backup;
            survivors.AddRange(_random.Chance(0.3) ? CopyAnySilo(old) : []);
        }

        await run.DelayAsync(_random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(1)));
        survivors.AddRange(CopyAnySilo(old));
        isAlive = false;
        await counting;
        await upgraded;
        bool replaces = _random.Chance(0.3);
        if (replaces)
        {
            await healed;
        }
        else
        {
            old.Kept.Destroy();
        }

        if (replaces && _random.Chance(0.6) && await TryUndoAsync(old, backup))
        {
            await CheckUndoneAsync(application);
            return;
        }

        await RestoreAsync(application, backup, replaces || _random.Chance(0.5) ? null : await RecoverAsync(old, survivors), replaces);
    }

    /// <summary>The count of each document in some images.</summary>
    private static long[] CountsIn(IEnumerable<GroupImage> storage)
    {
        IStateMachine[] stores = [.. storage.Select(static image => image.Replay(new DocumentStore()).Machine)];
        return [.. Enumerable.Range(0, BackedUpApplication.Documents).Select(document => stores
            .SelectMany(store => DocumentAnswer.Read(store.Query(DocumentCommand.Read(BackedUpApplication.NameOf(document)))).Documents)
            .Select(BackedUpApplication.CountIn).DefaultIfEmpty().Max())];
    }

    private static async Task<long[]> CountsInAsync(byte[] backup)
    {
        using ArchiveReader archive = await ArchiveReader.OpenAsync(new MemoryStream(backup), CancellationToken.None);
        List<GroupImage> images = [];
        foreach ((int place, _) in archive.Manifest.Groups.Index().Where(static one => one.Item.Specification!.StateMachine == StateMachineRegistry.Documents))
        {
            SnapshotBytes bytes = new();
            await archive.ReadAsync(place, piece => { bytes.Add(piece); return Task.CompletedTask; }, CancellationToken.None);
            images.Add(GroupImage.Read(bytes));
        }

        return CountsIn(images);
    }

    private static string Text(long[] counts) => string.Join(", ", counts);

    private SimulatedProcess NewProcess() => new(run.World, 100 + ++_jobs);

    private Guid NewId() => NumberedGuid.Of(++_jobs);

    /// <returns>Null if the backup has failed.</returns>
    private async Task<byte[]?> SaveAsync(BackedUpApplication application, bool mayFail)
    {
        (SimulatedProcess process, long[] before) = (NewProcess(), [.. application.Counts]);
        using MemoryStream file = new();
        try
        {
            SimulatedBackupCalls calls = new(application.Cluster.Kept, process, _rules) { Application = application.Cluster, Holding = application.Hurry };
            BackupJob job = new(calls, process.Time, CancellationToken.None);
            await job.SaveAsync(NewId(), file, _random.Chance(0.5) || !mayFail ? () => file.SetLength(0) : null);
        }
        catch (LabException failure) when (mayFail)
        {
            run.Note($"the backup has failed: {failure.Message}");
            return null;
        }

        long[] saved = await CountsInAsync(file.ToArray());
        run.Note($"the backup has the counts {Text(saved)}");
        run.Require(saved.Zip(before).All(static one => one.First >= one.Second), Acknowledged, () =>
            $"the backup has {Text(saved)}, and {Text(before)} were acknowledged before");
        run.Require(saved.SequenceEqual(saved.OrderDescending()) && saved[0] - saved[^1] <= 1, OneMoment, () => $"the counts were never {Text(saved)} at one moment");
        return file.ToArray();
    }

    private IEnumerable<(SurvivingCopy, string, long)> CopyAnySilo(RestorableCluster cluster)
    {
        KeptSilo silo = cluster.Kept.Silos[_random.NextInt32(cluster.Kept.Silos.Count)];
        return
        [
            .. from kept in cluster.Kept.Groups
               from disk in kept.CopyOf(silo)
               select (new SurvivingCopy(disk.Node, silo.Name, disk.State), kept.Name, kept.Group.Node(disk.Node).Core is { } core
                   ? Math.Min(core.CommitIndex, core.DurableIndex) : 0),
        ];
    }

    /// <summary>A recovery must have all that any surviving disk has of the committed entries.</summary>
    private async Task<byte[]> RecoverAsync(RestorableCluster old, List<(SurvivingCopy Copy, string Group, long CommitIndex)> survivors)
    {
        using MemoryStream file = new();
        SurvivingGroup[] groups =
        [
            .. from registered in old.Registered.OrderBy(static one => one.Name, StringComparer.Ordinal)
               let copies = survivors.Where(one => one.Group == registered.Name).Select(static one => one.Copy)
               select new SurvivingGroup(registered.Name, registered, SurvivingCopies.Choose([.. copies], _rules)),
        ];
        await RecoveredArchive.WriteAsync(groups, areAll: true, file, NewId(), origin: Guid.Empty, ClusterVersions.First, NewProcess().Time.GetUtcNow(), progress: null, CancellationToken.None);
        long[] recovered = await CountsInAsync(file.ToArray());
        long[] committed = CountsIn(
            from one in survivors
            where old.Storage.NumberOf(one.Group) > 0
            select GroupImage.Of(one.Copy.Disk with { Entries = [.. one.Copy.Disk.Entries.Where(entry => entry.Index <= one.CommitIndex)] }));
        run.Require(recovered.Zip(committed).All(static one => one.First >= one.Second), Acknowledged, () =>
            $"the recovery has {Text(recovered)}, and the disks {Text(committed)}");
        return file.ToArray();
    }

    /// <param name="recovery">Null to restore the backup.</param>
    private async Task RestoreAsync(BackedUpApplication application, byte[] backup, byte[]? recovery, bool replaces)
    {
        (long highest, long[] saved) = (application.Highest, await CountsInAsync(recovery ?? backup));
        bool isAtFirstStart = !replaces && _random.Chance(recovery is null ? 0.3 : 0.6);
        RestorableCluster cluster = application.Cluster = replaces ? application.Cluster : new RestorableCluster(run, silos: 1 + _random.NextInt32(5), _others);
        if (!replaces && !isAtFirstStart && _random.Chance(0.5))
        {
            await cluster.CreateGroupsAsync();
        }

        SimulatedFirstStart? firstStart = isAtFirstStart ? new(cluster, backup, recovery) : null;
        Task healed = cluster.StartAsync();
        (long later, bool isOver) = (0, false);
        Task writing = replaces ? Task.CompletedTask : WriteLaterAsync();
        await (firstStart?.RunAsync() ?? RestoreByCommandAsync(cluster, recovery ?? backup, replaces, healed));
        isOver = true;
        await writing;
        cluster.Kept.Calls.Lateness = 0;
        if (cluster.Storage.Groups.All(cluster.IsRenewed))
        {
            await CheckDocumentsAsync(application, saved, highest);
            long found = BackedUpApplication.CountIn(await application.ReadAsync(Later));
            run.Require(found >= later, Acknowledged, () => $"a repeated restore has undone writes: the count is {found} after {later}");
        }

        if (cluster.IsRenewed(RestorableCluster.Locks))
        {
            await healed;
            await CheckLockAsync(cluster, highest);
        }

        async Task WriteLaterAsync()
        {
            // A second write would hide the loss of the first.
            while (!isOver && later == 0)
            {
                await run.DelayAsync(_random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(1)));
                later += await application.WriteAsync(Later, later + 1, () => !isOver && cluster.IsRenewed(application.GroupOf(Later))) ? 1 : 0;
            }
        }
    }

    /// <summary>The operator's process may die at any time, and the next one repeats the command.</summary>
    private async Task RestoreByCommandAsync(RestorableCluster cluster, byte[] backup, bool replaces, Task healed)
    {
        while (!await TryAsync(cluster, job => job.RunAsync(new MemoryStream(backup), new RestoreOptions { Replace = replaces }), mayFail: !healed.IsCompleted))
        {
            await run.DelayAsync(_random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(2)));
        }
    }

    /// <summary>The operator breaks a restore off, perhaps tries it anew, and then wants the earlier data back.</summary>
    /// <returns>False if the restore had not begun, or had ended.</returns>
    private async Task<bool> TryUndoAsync(RestorableCluster cluster, byte[] backup)
    {
        Task healed = cluster.StartAsync();
        for (int restores = 1 + _random.NextInt32(4); restores > 0; restores--)
        {
            SimulatedProcess process = NewProcess();
            RestoreMark?[] before = Marks();
            RestoreJob job = new(new SimulatedBackupCalls(cluster.Kept, process, _rules) { Application = cluster }, NewId(), process.Time, _rules, CancellationToken.None);
            Task restore = job.RunAsync(new MemoryStream(backup), new RestoreOptions { Replace = true });
            int seeds = _random.NextInt32(before.Length);
            while (!restore.IsCompleted && (Marks().SequenceEqual(before) || cluster.Kept.Groups.Count(group => IsSeeded(group, before)) < seeds))
            {
                await run.DelayAsync(TimeSpan.FromMilliseconds(20));
            }

            process.Kill();
            await run.DelayAsync((3 * SimulatedCalls.MaxLatency) + _random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(6)));
            if (Array.TrueForAll(Marks(), static mark => mark is not { IsDone: false }) || Array.Exists(Marks(), static mark => mark is { Earlier: null }))
            {
                await healed;
                return false;
            }
        }

        while (Array.Exists(Marks(), static mark => mark?.Earlier is not null) && Array.Exists(Marks(), static mark => mark is { IsDone: false }))
        {
            await UndoAsync(cluster);
            await run.DelayAsync(_random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(2)));
        }

        await healed;
        return Array.Exists(Marks(), static mark => mark?.Backup == Guid.Empty);

        RestoreMark?[] Marks() => [.. cluster.Kept.Groups.Select(static group => group.Stored.Restore)];

        static bool IsSeeded(KeptGroup group, RestoreMark?[] before) => group.Stored.Restore is { } mark && Array.TrueForAll(before, old => old?.Identity != mark.Identity)
            && group.Node(mark.Seed) is var seed && seed.History.Identity == mark.Identity && seed.Server.Durable.LastIndex > 0;
    }

    private Task<bool> UndoAsync(RestorableCluster cluster)
    {
        foreach (KeptGroup group in cluster.Kept.Groups)
        {
            run.Require(
                group.Stored.Restore?.Earlier?.Disks.Any(disk => group.DiskOf(disk.Node, cluster.Kept.Find(disk.Silo)).LastIndex > 0) != false,
                Acknowledged,
                () => $"the restore of group '{group.Name}' has not ended, and no silo has its earlier data");
        }

        return TryAsync(cluster, static job => job.UndoAsync(), mayFail: true);
    }

    private async Task CheckUndoneAsync(BackedUpApplication application)
    {
        RestorableCluster cluster = application.Cluster;
        while (cluster.Kept.Groups.Exists(static group => group.Stored.Restore?.Earlier is not null))
        {
            await UndoAsync(cluster);
        }

        foreach ((int document, long count) in application.Counts.Index())
        {
            Document found = await application.ReadAsync(BackedUpApplication.NameOf(document));
            run.Require(BackedUpApplication.CountIn(found) >= count, Acknowledged, () =>
                $"after the undo {found.Name} is {BackedUpApplication.CountIn(found)}, and {count} was acknowledged before the restore");
        }
    }

    private async Task<bool> TryAsync(RestorableCluster cluster, Func<RestoreJob, Task> work, bool mayFail)
    {
        SimulatedProcess process = NewProcess();
        Task restore = work(new(new SimulatedBackupCalls(cluster.Kept, process, _rules) { Application = cluster }, NewId(), process.Time, _rules, CancellationToken.None));
        if (mayFail && _random.Chance(0.6) && await Task.WhenAny(restore, run.DelayAsync(_random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(2.5)))) != restore)
        {
            run.Note("the restore is killed");
            process.Kill();
            return false;
        }

        try
        {
            // The operator may also miss the answer.
            await restore;
            return !mayFail || _random.Chance(0.7);
        }
        catch (LabException failure) when (mayFail && failure.Reason != LabFailure.Invalid)
        {
            run.Note($"the restore has failed: {failure.Message}");
            return false;
        }
    }

    private async Task CheckDocumentsAsync(BackedUpApplication application, long[] saved, long highest)
    {
        foreach ((int document, long count) in saved.Index())
        {
            Document found = await application.ReadAsync(BackedUpApplication.NameOf(document));
            run.Require(BackedUpApplication.CountIn(found) == count, Acknowledged, () =>
                $"{found.Name} is {BackedUpApplication.CountIn(found)}, and {count} in the backup");
            run.Require(count == 0 || found.Version > highest, VersionsRise, () =>
                $"{found.Name} has version {found.Version}, and the old cluster has given {highest}");
        }
    }

    /// <summary>A client that has seen nothing and brings no floor gets the lock at once, with a higher token.</summary>
    private async Task CheckLockAsync(RestorableCluster cluster, long highest)
    {
        SimulatedProcess process = NewProcess();
        GroupClient client = process.NewClient(
            RestorableCluster.Locks, new SimulatedTransport(process, RestorableCluster.Locks, () => cluster.Find(RestorableCluster.Locks)),
            new ClientOptions());
        long held = BackedUpApplication.TokenIn((await client.AskWithoutLimitAsync("holder leader"u8.ToArray(), CancellationToken.None)).Result);
        run.Require(held == 0, LocksEnd, () => $"the lock still has its holder with token {held}");
        long token = BackedUpApplication.TokenIn(await client.SendAsync("take other 1 0"u8.ToArray(), CancellationToken.None));
        run.Require(token > highest, VersionsRise, () => $"a lock has token {token}, and the old cluster has given {highest}");
    }
}
