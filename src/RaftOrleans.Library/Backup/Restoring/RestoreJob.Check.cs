namespace RaftOrleans.Library;

/// <content>What a restore finds out before it changes anything.</content>
internal sealed partial class RestoreJob
{
    /// <returns>The run to continue, or a new one.</returns>
    private async Task<Guid> CheckAsync(ArchiveReader archive, Work[] groups, bool replaces)
    {
        Guid? earlier = groups.Select(static group => group.Standing?.Mark).FirstOrDefault(mark => mark?.Backup == archive.Manifest.Id)?.Run;

        // Runs that replace nothing share one number, so the late calls of an interrupted one do not hinder the next.
        Guid own = replaces ? run : earlier ?? archive.Manifest.Id;
        Work[] fresh = Array.FindAll(groups, group => group.Standing?.Mark?.Run != own);
        Array.ForEach(fresh, group => RestorePlan.RequireFit(archive.Manifest, group.Target, group.Machine));
        if (fresh.Select(static group => group.Target.Name).Intersect(_steps.Withdrawn).ToArray() is [_, ..] withdrawn)
        {
            throw new LabException(
                LabFailure.Invalid,
                $"nothing was restored, because too few silos have the state machine of {ClusterCut.NameSome(withdrawn)};"
                    + " register it on the others, or name the other groups with --only");
        }

        if (rules.ChecksRoom() && fresh.Length > 0)
        {
            await RequireRoomAsync(archive, fresh);
        }

        if (!replaces)
        {
            await RequireEmptyAsync(fresh);
        }

        return own;
    }

    /// <summary>A built-in state is no larger than its images, whose logs may be most of them. So it is loaded on trial only if that bound does not fit.</summary>
    private async Task RequireRoomAsync(ArchiveReader archive, Work[] groups)
    {
        long[][] images = Array.ConvertAll(groups, group => ImagesOf(archive, group));
        RestoreRoom room = await _steps.RetryAsync(() => MeasureAsync(groups, Array.ConvertAll(images, static sizes => sizes.Sum())));
        StateWeight[] bounds = [.. groups.Select((group, place) => images[place].Sum() / (group.Target.Storage?.Count ?? 1)).Select(static bytes => new StateWeight(bytes, bytes))];
        StateWeight[] known = Array.ConvertAll(groups, static _ => StateWeight.None);
        foreach (int place in Enumerable.Range(0, groups.Length).OrderBy(place => groups[place].IsBuiltIn).ThenByDescending(place => bounds[place].Disk))
        {
            if (groups[place].IsBuiltIn && room.FindLack(bounds) is null)
            {
                return;
            }

            // Without the room for a trial, the bound counts. The seed loads the image later, when the present states have stopped.
            (Work group, long image) = (groups[place], images[place].Max());
            bounds[place] = known[place] = await _steps.RetryAsync(async () => room.FindTrialSilo(place, image, copies: group.IsBuiltIn ? 2 : 1) is not { } best
                ? bounds[place]
                : await WeighAsync(group, _steps.Site.Silos.ContainsKey(best) ? _steps.Silo(best) : _steps.AnySilo(), group.IsBuiltIn ? null : room.Spare - image));
            if (room.FindLack(known) is { } lack)
            {
                throw new LabException(
                    LabFailure.Invalid, $"the backup is too large for this cluster, and nothing has changed, because {lack}");
            }
        }

        async Task<StateWeight> WeighAsync(Work group, IBackupSilo silo, long? trialRoom) =>
            await silo.WeighAsync(await UploadAsync(SourceOf(archive), group, silo, trialRoom));
    }

    private async Task<RestoreRoom> MeasureAsync(Work[] groups, long[] uploads)
    {
        string[] names = Array.ConvertAll(groups, static group => group.Target.Name);
        return new RestoreRoom(
            await Task.WhenAll(_steps.Site.Silos.Keys.Select(async silo => (silo, await _steps.Silo(silo).MeasureAsync(names)))),
            Array.ConvertAll(groups, static group => group.Target.Group.Nodes),
            uploads);
    }

    private async Task RequireEmptyAsync(Work[] all)
    {
        Work[] groups = Array.FindAll(all, static group => group.Standing is not null);

        // A group that waits for another restore has no leader to ask.
        if (groups.Where(static group => group.Standing!.Mark is { IsDone: false }).Select(static group => group.Target.Name).ToArray() is [_, ..] waiting)
        {
            throw new LabException(
                LabFailure.Conflict,
                $"another restore of {ClusterCut.NameSome(waiting)} has not ended; "
                + "repeat that one, start over with --replace, or run raft backup undo");
        }

        if (groups.Length > 0 && await _steps.RetryAsync(() => FindUsedAsync(groups)) is [_, ..] used)
        {
            // After a mistaken deletion, --replace would also take the other groups back.
            string[] missing = [.. all.Where(static group => group.Standing is null).Select(static group => group.Target.Name)];
            string first = missing.Length == 0 ? "" : $"name the missing {ClusterCut.NameSome(missing)} with --only, or ";
            throw new LabException(
                LabFailure.Conflict,
                $"the cluster has data in {ClusterCut.NameSome(used)}, so nothing was restored; {first}"
                + "save a backup if you may need that data, and then restore with --replace");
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
}
