namespace RaftOrleans.Library;

/// <summary>The caller's side of one restore.</summary>
/// <remarks>
/// <para>1. It verifies the archive, checks that the states load and fit into the silos, and that the groups are empty. Nothing has changed yet.</para>
/// <para>2. It stops all groups (<see cref="RestoreMark"/>). So no caller ever sees restored groups beside old ones.</para>
/// <para>3. It seeds one group after the other, and then waits until each has a majority.</para>
/// <para>4. It has the silos forget what they have read before.</para>
/// <para>5. It lets the earlier data go. Until then, <see cref="UndoAsync"/> puts that back.</para>
/// <para>A repetition finds the marks of the interrupted run, and continues it.</para>
/// </remarks>
/// <param name="run">A random number.</param>
internal sealed partial class RestoreJob(IBackupCluster cluster, Guid run, TimeProvider time, BackupRules rules, CancellationToken cancellationToken)
{
    private const int GroupsAtOnce = 16;

    /// <summary>The followers of a seed get the whole state before they count. The time begins anew whenever they have more of it than ever before.</summary>
    private static readonly TimeSpan MajorityWithin = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan StalledAfter = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(100);

    private readonly JobSteps _steps = new(cluster, time, cancellationToken);
    private int _builds;

    public ByteProgress Progress { get => _steps.Progress; init => _steps.Progress = value; }

    public async Task<RestoreResult> RunAsync(Stream source, RestoreOptions options)
    {
        using ArchiveReader archive = await ArchiveReader.OpenAsync(source, cancellationToken);
        archive.Progress = Progress;
        Progress.Begin("verified", archive.Manifest.Groups.Sum(static group => group.Bytes));
        await archive.VerifyAsync(cancellationToken);
        try
        {
            RestorePlan plan = await _steps.RetryAsync(() => Task.FromResult(RestorePlan.Of(archive.Manifest, _steps.Site, options.Groups)));
            (Work[] groups, Work[] open) = await FindAsync(plan.Targets);
            Progress.Begin("test-loaded", total: 0);
            Guid own = await CheckAsync(archive, groups, options.Replace || !rules.ContinuesEarlierRun());
            await EndFinishedAsync(open);
            Progress.Begin("restored", groups.Where(group => !group.IsDoneBy(own)).Sum(group => ImagesOf(archive, group).Sum()));
            await RestoreAsync(SourceOf(archive), groups, own);
            ILookup<bool, string> names = groups.ToLookup(group => group.IsDoneBy(own), static group => group.Target.Name);
            return new RestoreResult(archive.Manifest.ToInfo(), [.. names[false]], [.. names[true]], plan.Skipped);
        }
        finally
        {
            await _steps.EndAsync();
        }
    }

    /// <returns>The targets, and all groups of the cluster that still have the data from before a restore.</returns>
    private async Task<(Work[] Groups, Work[] Open)> FindAsync(RestoreTarget[] targets)
    {
        string[] names = await _steps.RetryAsync(() => Task.FromResult(_steps.Site.Groups));
        IEnumerable<RestoreTarget> others = names.Except(targets.Select(static target => target.Name), StringComparer.Ordinal)
            .Select(static name => new RestoreTarget(new GroupSpecification { Name = name }, [0]));
        Work[] all = await ForEachAsync([.. targets, .. others], async (RestoreTarget target) => new Work(target, await cluster.FindAsync(target.Name)));
        return (all[..targets.Length], Array.FindAll(all, static group => group.Standing?.Mark?.Earlier is not null));
    }

    /// <returns>Their sizes.</returns>
    private static long[] ImagesOf(ArchiveReader archive, Work group) => Array.ConvertAll(group.Target.Sources, source => archive.Manifest.Groups[source].Bytes);

    private Source SourceOf(ArchiveReader archive) =>
        new(archive.Manifest.Id, archive.Manifest.Time, (_, image, take) => archive.ReadAsync(image, take, cancellationToken));

    /// <summary>Steps 2 to 5.</summary>
    private async Task RestoreAsync(Source source, Work[] all, Guid own)
    {
        Work[] groups = Array.FindAll(all, group => !group.IsDoneBy(own));
        SortedSet<int> unsure = [];
        try
        {
            // Too few silos may have the state machine of a missing group. That must show before any other group stops.
            await ForEachAsync(Array.FindAll(groups, static group => group is { Standing: null, IsBuiltIn: false }), BeginAsync);

            // A silo that starts meanwhile takes the highest group of a storage for its last.
            await ForEachAsync(Array.FindAll(groups, group => _steps.Site.Storages.Any(storage => storage.NumberOf(group.Target.Name) == storage.Count)), BeginAsync);
            RestoreMark[] marks = await ForEachAsync(groups, BeginAsync);
            foreach (int place in Enumerable.Range(0, groups.Length))
            {
                await _steps.RetryAsync(() => AdvanceAsync(marks, place));
            }

            foreach (int place in Enumerable.Range(0, groups.Length))
            {
                await WaitForMajorityAsync(groups[place], () => AdvanceAsync(marks, place));
            }

            string[] replaced = [.. all.Where(static group => group.Standing is not null).Select(static group => group.Target.Name)];
            if (replaced.Length > 0)
            {
                await _steps.ForgetAsync(replaced, grainTypes: null);
            }

            await ReleaseAsync(all.Where(group => group.IsDoneBy(own)).Select(static group => (group, group.Standing!.Mark!)).Concat(groups.Zip(marks)));
        }
        catch (LabException failure) when (failure.Reason is LabFailure.Unavailable or LabFailure.TimedOut or LabFailure.Invalid)
        {
            string remedy = source.Id == NoBackup ? ""
                : ". If most nodes of a group are lost for good, repeat it with --replace, which starts over"
                + ". To put the earlier data back, run `raft backup undo`";
            string what = $"the {(source.Id == NoBackup ? "undo" : "restore")} is incomplete";
            throw new LabException(
                failure.Reason,
                $"{Diagnostic.Because(what, failure.Message)}; repeat it through a running silo when most nodes run{remedy}",
                failure);
        }

        Task<RestoreMark> BeginAsync(Work group) =>
            cluster.BeginAsync(new RestoreOrder(group.Target.Group, source.Id, own, group.Standing?.Identity));

        // Seeds a group if it needs that.
        async Task<RestoreProgress> AdvanceAsync(RestoreMark[] marks, int place)
        {
            (Work group, RestoreMark mark) = (groups[place], marks[place]);
            if (unsure.Contains(place))
            {
                // The control chooses another seed if that one is lost.
                mark = marks[place] = await BeginAsync(group);
                unsure.Remove(place);
            }

            RestoreProgress progress = await cluster.FollowAsync(group.Target.Name, mark);
            if (progress is { IsSeeded: false, SeedSilo: { } silo })
            {
                IBackupSilo seed = _steps.Silo(silo);
                await seed.SeedAsync(await UploadAsync(source, group, seed), mark);
            }
            else if (!progress.IsSeeded)
            {
                unsure.Add(place);
                throw new LabException(LabFailure.Unavailable, $"node {mark.Seed} of group '{group.Target.Name}' does not run");
            }

            return progress;
        }
    }

    private async Task WaitForMajorityAsync(Work group, Func<Task<RestoreProgress>> advance)
    {
        (long movedAt, long highest) = (time.GetTimestamp(), 0);
        while (await _steps.RetryAsync(advance) is { IsDone: false } progress)
        {
            if (progress.Copied?.Received > highest)
            {
                (movedAt, highest) = (time.GetTimestamp(), progress.Copied.Received);
                Progress.Note($"the other nodes of group '{group.Target.Name}' have {progress.Copied}");
            }
            else if (time.GetElapsedTime(movedAt) > MajorityWithin)
            {
                throw new LabException(LabFailure.TimedOut, $"no majority of group '{group.Target.Name}' has stored its state");
            }
            else if (time.GetElapsedTime(movedAt) > StalledAfter)
            {
                Progress.Wait($"no majority of group '{group.Target.Name}' has stored its state yet");
            }

            await Task.Delay(LookAgainAfter, time, cancellationToken);
        }

        Progress.EndWait();
    }

    /// <returns>The number under which the silo has the state.</returns>
    private async Task<int> UploadAsync(Source source, Work group, IBackupSilo silo, long? trialRoom = null)
    {
        int build = ++_builds;
        RestoreFloor floor = RestoreFloor.At(time.GetUtcNow(), source.Time);
        await silo.BuildAsync(new StateOrder(build, group.Target.Name, group.Machine, floor, group.Target.Storage)
        {
            TrialRoom = trialRoom,
            AcceptsAnyResult =
                _steps.Site.Registered.Any(one => one.Name == group.Target.Name && one.Options.CompareInterval == TimeSpan.Zero),
        });
        foreach (int image in group.Target.Sources)
        {
            await source.ReadAsync(group, image, piece => silo.UploadAsync(build, piece));
            Progress.Note($"a silo builds the state of group '{group.Target.Name}'");
            await silo.AddAsync(build);
        }

        return build;
    }

    private async Task<TResult[]> ForEachAsync<T, TResult>(T[] items, Func<T, Task<TResult>> step)
    {
        List<TResult> results = [];
        foreach (T[] some in items.Chunk(GroupsAtOnce))
        {
            results.AddRange(await Task.WhenAll(some.Select(item => _steps.RetryAsync(() => step(item)))));
        }

        return [.. results];
    }

    /// <param name="ReadAsync">Hands over the pieces of one image of a group.</param>
    private sealed record Source(Guid Id, DateTimeOffset Time, Func<Work, int, Func<ReadOnlyMemory<byte>, Task>, Task> ReadAsync);

    /// <param name="Standing">The group before this restore; null if it was missing.</param>
    private sealed record Work(RestoreTarget Target, GroupStanding? Standing)
    {
        public string Machine => Standing?.StateMachine ?? Target.Group.StateMachine;

        public bool IsBuiltIn => Machine is StateMachineRegistry.Documents or StateMachineRegistry.Locks or StateMachineRegistry.KeyValue;

        public bool IsDoneBy(Guid run) => Standing?.Mark is { IsDone: true } mark && mark.Run == run;
    }
}
