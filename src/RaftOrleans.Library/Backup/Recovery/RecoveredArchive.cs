namespace RaftOrleans.Library;

/// <summary>A group that surviving files know of.</summary>
/// <param name="Specification">Null if they do not have the record of its control.</param>
/// <param name="Copy">Its most recent copy; null if none has survived.</param>
internal sealed record SurvivingGroup(string Name, GroupSpecification? Specification, SurvivingCopy? Copy)
{
    /// <inheritdoc cref="SavedGroup.Life"/>
    public long Life { get; init; }

    public bool HasLosses { get; init; }

    /// <summary>What an earlier recovery has saved. It stands in for a missing <see cref="Copy"/>.</summary>
    public ArchivedCopy? Archived { get; init; }

    public bool HasData => Copy is not null || Archived is not null;

    public long Index => Copy?.Image.Last.Index ?? Archived?.Saved.Index ?? 0;

    public long Bytes => Copy?.Image.EstimatedBytes ?? Archived?.Saved.Bytes ?? 0;
}

/// <summary>Writes the images of surviving disks as a backup, so that a recovery ends like any restore.</summary>
internal static class RecoveredArchive
{
    /// <param name="areAll">Whether the cluster is known to have had no other groups.</param>
    public static async Task<BackupInfo> WriteAsync(
        IReadOnlyList<SurvivingGroup> groups, bool areAll, Stream output, Guid id, Guid origin, int version, DateTimeOffset now,
        ByteProgress? progress, CancellationToken cancellationToken, IReadOnlyList<string>? losses = null)
    {
        progress?.Begin("wrote", groups.Sum(static group => group.Bytes));
        await using ArchiveWriter archive = new(output)
        {
            Version = version,
            RecoveredFrom = origin,
            LacksGroups = !areAll || groups.Any(static group => !group.HasData),
            Losses = losses,
            Progress = progress,
            Lives = groups.ToDictionary(static group => group.Name, static group => group.Life),
        };
        foreach (SurvivingGroup group in groups)
        {
            if (group.Copy is { } copy)
            {
                await archive.AddAsync(group.Name, group.Specification, copy.Image, cancellationToken);
            }
            else if (group.Archived is { } archived)
            {
                await archive.AddAsync(archived, group.Specification, cancellationToken);
            }
        }

        return (await archive.FinishAsync(id, cluster: Guid.Empty, now, maxPause: TimeSpan.Zero, cancellationToken)).ToInfo();
    }
}
