namespace RaftOrleans.Grains;

/// <summary>Decides when a <see cref="BackupSchedule"/> saves.</summary>
internal sealed class BackupTimes(TimeSpan interval)
{
    public static readonly TimeSpan MaxPeriod = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan MaxWaitForGroups = TimeSpan.FromMinutes(10);

    /// <summary>The time for a backup that is due at the start, or whose interval is very short.</summary>
    private static readonly TimeSpan SaveWithin = TimeSpan.FromSeconds(20);

    /// <summary>The time between two looks at the directory.</summary>
    public TimeSpan Period => interval / 4 < MaxPeriod ? interval / 4 : MaxPeriod;

    public bool IsDue(DateTimeOffset now, DateTimeOffset? newest) => newest is null || now - newest >= interval;

    /// <summary>Whether two intervals have passed without a backup, and the next one has failed or does not come.</summary>
    public bool IsOverdue(DateTimeOffset now, DateTimeOffset started, DateTimeOffset? newest, bool hasFailed) =>
        now - (newest ?? started) > 2 * interval && (hasFailed || now - (newest > started ? newest.Value : started) > Period + SaveWithin);

    /// <remarks>A cluster that has just started is still creating its groups. One that cannot be created must not prevent all backups.</remarks>
    /// <param name="started">When the silo joined its cluster.</param>
    public bool MayBegin(DateTimeOffset now, DateTimeOffset started, DateTimeOffset? newest, bool lacksGroups) =>
        now - started >= (newest is null && lacksGroups ? MaxWaitForGroups : Period) && IsDue(now, newest);
}
