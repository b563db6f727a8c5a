namespace RaftOrleans;

/// <summary>The section <c>Raft:Backup</c>: backups on a schedule, and a restore at the first start.</summary>
public sealed class RaftBackupOptions
{
    /// <summary>Where this silo saves backups; null for nowhere. It should be on another disk than the silo's data.</summary>
    public string? Directory { get; set; }

    /// <summary>The time between two backups; 1 s to 30 days. Default: 1 h.</summary>
    public TimeSpan Interval { get; set; } = TimeSpan.FromHours(1);

    /// <summary>How many backups of this cluster stay in the directory; 1 to 10,000. Default: 24.</summary>
    public int Keep { get; set; } = 24;

    /// <summary>A backup that this silo restores before the application can use a new cluster. Later starts do not read it.</summary>
    public string? Restore { get; set; }

    internal static IReadOnlyList<string> Names { get; } = [nameof(Directory), nameof(Interval), nameof(Keep), nameof(Restore)];

    /// <returns>A line for each value that is not allowed. It begins with the key.</returns>
    internal IEnumerable<string> Validate(string section)
    {
        if (Interval < TimeSpan.FromSeconds(1) || Interval > TimeSpan.FromDays(30))
        {
            yield return $"{section}:{nameof(Interval)} is '{Interval}'; it must be 1s to 30 days";
        }

        if (Keep is < 1 or > 10_000)
        {
            yield return FormattableString.Invariant($"{section}:{nameof(Keep)} is {Keep}; it must be 1 to 10000");
        }
    }
}
