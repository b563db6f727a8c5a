namespace RaftOrleans.Library;

/// <content>The way back from a restore that has not ended: another restore, whose source is the disks that the first has set aside.</content>
internal sealed partial class RestoreJob
{
    /// <summary>Stands for the backup in the marks of an undo.</summary>
    private static readonly Guid NoBackup = Guid.Empty;

    private int _searches;

    /// <returns>The groups that have their earlier data again.</returns>
    public async Task<string[]> UndoAsync()
    {
        try
        {
            (_, Work[] open) = await FindAsync([]);
            Work[] begun = Array.FindAll(open, static group => group.Standing!.Mark!.Backup == NoBackup);
            if (await EndFinishedAsync(open))
            {
                return begun.Length > 0
                    ? Array.ConvertAll(begun, static group => group.Target.Name)
                    : throw new LabException(
                        LabFailure.Conflict, "there is nothing to undo, because no unfinished restore holds earlier data");
            }

            Guid own = begun.FirstOrDefault()?.Standing!.Mark!.Run ?? run;
            foreach (Work group in open.Where(group => !group.IsDoneBy(own)))
            {
                await _steps.RetryAsync(() => FindEarlierAsync(group));
            }

            DateTimeOffset since = open.Min(static group => group.Standing!.Mark!.Earlier!.Since);
            Progress.Begin("put back", total: 0);
            await RestoreAsync(new Source(NoBackup, since, (group, _, take) => ReadEarlierAsync(group, take)), open, own);
            return Array.ConvertAll(open, static group => group.Target.Name);
        }
        finally
        {
            await _steps.EndAsync();
        }
    }

    /// <summary>Takes the last step of a restore whose caller has ended just before it. Its groups have served since, so no undo may go back behind them.</summary>
    /// <returns>False if a restore is incomplete.</returns>
    private async Task<bool> EndFinishedAsync(Work[] open)
    {
        bool isFinished = Array.TrueForAll(open, static group => group.Standing!.Mark!.IsDone);
        if (isFinished && open.Length > 0)
        {
            await _steps.ForgetAsync(Array.ConvertAll(open, static group => group.Target.Name), grainTypes: null);
        }

        await ReleaseAsync(isFinished ? open.Select(static group => (group, group.Standing!.Mark!)) : []);
        return isFinished;
    }

    private Task<bool[]> ReleaseAsync(IEnumerable<(Work Group, RestoreMark Mark)> done) => ForEachAsync(done.Where(static one => one.Mark.Earlier is not null).ToArray(), async one =>
    {
        await cluster.ReleaseAsync(one.Group.Target.Name, one.Mark);
        return true;
    });

    private async Task ReadEarlierAsync(Work group, Func<ReadOnlyMemory<byte>, Task> take)
    {
        if (await FindEarlierAsync(group) is not { } copy)
        {
            await take(GroupImage.Empty.ToBytes().ChunkAt(0));
            return;
        }

        for (long offset = 0; await _steps.Silo(copy.Silo).ReadAsync(copy.Image, offset) is { IsEmpty: false } piece; offset += piece.Length)
        {
            await take(piece);
            Progress.Add(piece.Length);
        }
    }

    /// <summary>The most recent of a majority of the disks has all that was acknowledged.</summary>
    /// <returns>Null if the restore has created the group.</returns>
    private async Task<EarlierCopy?> FindEarlierAsync(Work group)
    {
        (FormerMember[] disks, int search) = (group.Standing!.Mark!.Earlier!.Disks, ++_searches);
        Task<EarlierCopy?>[] asked = Array.ConvertAll(disks, async disk => await _steps.Silo(disk.Silo).OpenEarlierAsync(search, group.Target.Name, disk.Node));
        await ((Task)Task.WhenAll(asked)).ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        EarlierCopy[] copies = [.. asked.Where(static one => one.IsCompletedSuccessfully).Select(static one => one.Result).OfType<EarlierCopy>()];
        if (!rules.MayUndo(hasMajority: 2 * copies.Length > disks.Length) && Array.Find(asked, static one => !one.IsCompletedSuccessfully) is { } failed)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw failed.Exception?.InnerException is LabException failure
                ? new LabException(
                    failure.Reason,
                    $"no majority of the earlier disks of group '{group.Target.Name}' can be read: {failure.Message}. raft recover reads what is left",
                    failure)
                : failed.Exception!;
        }

        // An empty group would hide the loss.
        return copies.Length > 0 || disks.Length == 0
            ? copies.MaxBy(copy => rules.RankOf(new LogPosition(copy.Index, copy.Term)))
            : throw new LabException(
                LabFailure.Conflict, $"no silo has the earlier data of group '{group.Target.Name}'. Repeat the restore, or delete that group and undo the rest");
    }
}
