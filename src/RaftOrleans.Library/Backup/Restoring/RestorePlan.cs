namespace RaftOrleans.Library;

/// <summary>A group as it shall be after a restore.</summary>
/// <param name="Group">How to make it if it is missing.</param>
/// <param name="Sources">The places of its images in the archive.</param>
/// <param name="Storage">The storage whose states are spread anew; null if the group stays as it was.</param>
internal sealed record RestoreTarget(GroupSpecification Group, int[] Sources, StorageSpread? Storage = null)
{
    public string Name => Group.Name;
}

/// <summary>Decides which groups a backup gives an application. The application's own specifications count before the saved ones.</summary>
/// <param name="Skipped">Recovered groups whose state machine is unknown.</param>
internal sealed record RestorePlan(RestoreTarget[] Targets, string[] Skipped)
{
    private const string OthersRemedy = " Name the groups to restore if you want the others";

    /// <param name="wanted">The groups to restore; empty for all.</param>
    /// <exception cref="LabException">The backup does not fit the application, or lacks a wanted group.</exception>
    public static RestorePlan Of(BackupManifest backup, BackupSite site, IReadOnlyList<string> wanted)
    {
        if (backup.Format > BackupManifest.FormatAt(site.Version))
        {
            throw new LabException(
                LabFailure.Unsupported,
                $"the backup needs version {BackupManifest.VersionOf(backup.Format)} of the cluster. Upgrade all silos, and"
                + " run: raft upgrade finish");
        }

        Dictionary<string, GroupSpecification> registered =
            site.Registered.DistinctBy(static group => group.Name).ToDictionary(static group => group.Name, StringComparer.Ordinal);
        SortedSet<int> open = [.. Enumerable.Range(0, backup.Groups.Count)];
        List<RestoreTarget> targets = [];
        foreach (StorageSpread storage in site.Storages)
        {
            int[] sources = [.. open.Where(place => storage.NumberOf(backup.Groups[place].Name) > 0)];
            bool isSame = !backup.LacksGroups && storage.Groups.ToHashSet(StringComparer.Ordinal).SetEquals(sources.Select(place => backup.Groups[place].Name));
            if (sources.Length > 0 && !isSame)
            {
                targets.AddRange(storage.Groups.Select(group => new RestoreTarget(registered[group], sources, storage)));
                open.ExceptWith(sources);
            }
        }

        List<string> skipped = [];
        foreach (int place in open)
        {
            SavedGroup saved = backup.Groups[place];
            if ((registered.GetValueOrDefault(saved.Name) ?? saved.Specification
                ?? site.Configured?.FirstOrDefault(one => one.Name == saved.Name)) is { } group)
            {
                targets.Add(new RestoreTarget(group, [place]));
            }
            else
            {
                skipped.Add(saved.Name);
            }
        }

        if (wanted.Except(targets.Select(static target => target.Name), StringComparer.Ordinal).ToArray() is [_, ..] missing)
        {
            throw new LabException(
                LabFailure.Invalid,
                $"the backup has nothing for {ClusterCut.NameSome(missing)}; list its groups with `raft backup inspect`");
        }

        targets.RemoveAll(target => wanted.Count > 0 && !wanted.Contains(target.Name));
        targets.ForEach(target => RequireFit(backup, target, target.Group.StateMachine));
        return targets.Find(target => !site.Machines.Contains(target.Group.StateMachine)) is { } foreign
            ? throw new LabException(
                LabFailure.Invalid,
                $"the backup is of another application: group '{foreign.Name}' has the state machine '{foreign.Group.StateMachine}', which the silos do not know."
                + OthersRemedy)
            : new RestorePlan([.. targets], wanted.Count > 0 ? [] : [.. skipped]);
    }

    /// <exception cref="LabException">The group has another state machine than in the backup.</exception>
    public static void RequireFit(BackupManifest backup, RestoreTarget target, string machine)
    {
        if (target.Sources.Select(place => backup.Groups[place].Specification?.StateMachine)
            .FirstOrDefault(saved => saved is not null && saved != machine) is { } other)
        {
            throw new LabException(
                LabFailure.Invalid,
                $"the backup is of another application: group '{target.Name}' has the state machine '{other}' in the backup,"
                + $" and '{machine}' in the cluster.{OthersRemedy}");
        }
    }
}
