namespace RaftOrleans.Lab;

/// <summary>The caller's side of one restore.</summary>
/// <remarks>
/// <para>1. It verifies the archive, lets a silo load each state of the application on trial, and checks that the groups are empty. Nothing has changed yet.</para>
/// <para>2. It stops all groups (<see cref="RestoreMark"/>). So no caller ever sees restored groups beside old ones.</para>
/// <para>3. It seeds one group after the other, and then waits until each has a majority.</para>
/// <para>A repetition finds the marks of the interrupted run, and continues it.</para>
/// </remarks>
/// <param name="run">A random number.</param>
internal sealed class RestoreJob(IBackupCluster cluster, Guid run, TimeProvider time, BackupRules rules, CancellationToken cancellationToken)
{
    private const int GroupsAtOnce = 16;

    /// <summary>The followers of a seed get the whole state before they count.</summary>
    private static readonly TimeSpan MajorityWithin = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(100);

    private readonly JobSteps _steps = new(cluster, time, rules, cancellationToken);
    private int _builds;

    public async Task<RestoreResult> RunAsync(Stream source, RestoreOptions options)
    {
        using ArchiveReader archive = await ArchiveReader.OpenAsync(source, cancellationToken);
        await archive.VerifyAsync(cancellationToken);
        try
        {
            RestorePlan plan = await _steps.RetryAsync(() => Task.FromResult(RestorePlan.Of(archive.Manifest, _steps.Site, options.Groups)));
            Work[] groups = await ForEachAsync(plan.Targets, async target => new Work(target, await cluster.FindAsync(target.Name)));
            Guid own = await CheckAsync(archive, groups, options.Replace || !rules.ContinuesEarlierRun());
            await RestoreAsync(archive, Array.FindAll(groups, group => !group.IsDoneBy(own)), own);
            ILookup<bool, string> names = groups.ToLookup(group => group.IsDoneBy(own), static group => group.Target.Name);
            return new RestoreResult(archive.Manifest.ToInfo(), [.. names[false]], [.. names[true]], plan.Skipped);
        }
        finally
        {
            await _steps.EndAsync();
        }
    }

    /// <summary>Step 1.</summary>
    /// <returns>The run to continue, or a new one.</returns>
    private async Task<Guid> CheckAsync(ArchiveReader archive, Work[] groups, bool replaces)
    {
        Guid? earlier = groups.Select(static group => group.Standing?.Mark).FirstOrDefault(mark => mark?.Backup == archive.Manifest.Id)?.Run;

        // Runs that replace nothing share one number, so the late calls of an interrupted one do not hinder the next.
        Guid own = replaces ? run : earlier ?? archive.Manifest.Id;
        Work[] fresh = Array.FindAll(groups, group => group.Standing?.Mark?.Run != own);
        foreach (Work group in fresh)
        {
            RestorePlan.RequireFit(archive.Manifest, group.Target, group.Machine);
            if (group.Machine is not (StateMachineRegistry.Documents or StateMachineRegistry.Locks or StateMachineRegistry.KeyValue))
            {
                await _steps.RetryAsync(() => BuildAsync(archive, group, _steps.AnySilo(), mark: null));
            }
        }

        if (!replaces)
        {
            await RequireEmptyAsync(Array.FindAll(fresh, static group => group.Standing is not null));
        }

        return own;
    }

    private async Task RequireEmptyAsync(Work[] groups)
    {
        // A group that waits for another restore has no leader to ask.
        if (groups.Where(static group => group.Standing!.Mark is { IsDone: false }).Select(static group => group.Target.Name).ToArray() is [_, ..] waiting)
        {
            throw new LabException(
                LabFailure.Conflict, $"another restore of {ClusterCut.NameSome(waiting)} has not ended; repeat that one, or start anew with --replace");
        }

        if (groups.Length > 0 && await _steps.RetryAsync(() => FindUsedAsync(groups)) is [_, ..] used)
        {
            throw new LabException(
                LabFailure.Conflict,
                $"the cluster has data in {ClusterCut.NameSome(used)}, and nothing was restored. Save a backup if you may need that data, and then restore with --replace");
        }
    }

    private async Task<string[]> FindUsedAsync(Work[] groups)
    {
        List<string> used = [];
        foreach ((GroupSpecification group, string silo, _) in await _steps.CutAsync([.. groups.Select(static group => group.Target.Name)]))
        {
            used.AddRange(await _steps.Silo(silo).IsEmptyAsync(group.Name, group.StateMachine) ? [] : [group.Name]);
        }

        return [.. used.Order(StringComparer.Ordinal)];
    }

    /// <summary>Steps 2 and 3.</summary>
    private async Task RestoreAsync(ArchiveReader archive, Work[] groups, Guid own)
    {
        try
        {
            // A silo that starts meanwhile takes the highest group of a storage for its last.
            await ForEachAsync(Array.FindAll(groups, group => _steps.Site.Storages.Any(storage => storage.NumberOf(group.Target.Name) == storage.Count)), BeginAsync);
            RestoreMark[] marks = await ForEachAsync(groups, BeginAsync);
            foreach ((Work group, RestoreMark mark) in groups.Zip(marks))
            {
                await _steps.RetryAsync(() => AdvanceAsync(archive, group, mark));
            }

            foreach ((Work group, RestoreMark mark) in groups.Zip(marks))
            {
                for (long began = time.GetTimestamp(); !await _steps.RetryAsync(() => AdvanceAsync(archive, group, mark));
                    await Task.Delay(LookAgainAfter, time, cancellationToken))
                {
                    if (time.GetElapsedTime(began) > MajorityWithin)
                    {
                        throw new LabException(LabFailure.TimedOut, $"no majority of group '{group.Target.Name}' has stored its state");
                    }
                }
            }
        }
        catch (LabException failure) when (failure.Reason is LabFailure.Unavailable or LabFailure.TimedOut)
        {
            throw new LabException(
                failure.Reason,
                $"the restore is incomplete: {failure.Message}. Repeat it when the silos run. If a silo or a disk is lost for good, repeat it with --replace, which starts anew",
                failure);
        }

        Task<RestoreMark> BeginAsync(Work group) => cluster.BeginAsync(new RestoreOrder(group.Target.Group, archive.Manifest.Id, own, group.Standing?.Identity));
    }

    /// <summary>Seeds a group if it needs that.</summary>
    /// <returns>Whether a majority has its state.</returns>
    private async Task<bool> AdvanceAsync(ArchiveReader archive, Work group, RestoreMark mark)
    {
        RestoreProgress progress = await cluster.FollowAsync(group.Target.Name, mark);
        if (!progress.IsSeeded)
        {
            string silo = progress.SeedSilo ?? throw new LabException(LabFailure.Unavailable, $"node {mark.Seed} of group '{group.Target.Name}' does not run");
            await BuildAsync(archive, group, _steps.Silo(silo), mark);
        }

        return progress.IsDone;
    }

    private async Task<bool> BuildAsync(ArchiveReader archive, Work group, IBackupSilo silo, RestoreMark? mark)
    {
        int build = ++_builds;
        await silo.BuildAsync(new StateOrder(build, group.Target.Name, group.Machine, RestoreFloor.At(time.GetUtcNow(), archive.Manifest.Time), group.Target.Storage));
        foreach (int source in group.Target.Sources)
        {
            await archive.ReadAsync(source, piece => silo.UploadAsync(build, piece), cancellationToken);
            await silo.AddAsync(build);
        }

        await silo.SeedAsync(build, mark);
        return true;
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

    /// <param name="Standing">The group before this restore; null if it was missing.</param>
    private sealed record Work(RestoreTarget Target, GroupStanding? Standing)
    {
        public string Machine => Standing?.StateMachine ?? Target.Group.StateMachine;

        public bool IsDoneBy(Guid run) => Standing?.Mark is { IsDone: true } mark && mark.Run == run;
    }
}
