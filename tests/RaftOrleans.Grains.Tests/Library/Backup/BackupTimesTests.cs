namespace RaftOrleans.Grains.Tests.Backup;

public sealed class BackupTimesTests
{
    private static readonly DateTimeOffset Started = DateTimeOffset.UnixEpoch;

    private readonly BackupTimes _hourly = new(TimeSpan.FromHours(1));

    [Theory]
    [InlineData(59, false, false)]
    [InlineData(60, false, true)]
    [InlineData(599, true, false)]
    [InlineData(600, true, true)]
    public void The_first_backup_waits_at_most_ten_minutes_for_groups(int seconds, bool lacksGroups, bool begins) =>
        Assert.Equal(begins, _hourly.MayBegin(Started.AddSeconds(seconds), Started, newest: null, lacksGroups));

    [Theory]
    [InlineData(120, null, true, false)]
    [InlineData(121, null, false, true)]
    [InlineData(130, 10, true, false)]
    [InlineData(131, 10, false, true)] // it hangs
    [InlineData(1, -600, false, false)] // the cluster was down
    [InlineData(1, -600, true, true)]
    [InlineData(2, -600, false, true)]
    public void Backups_are_overdue_after_two_intervals_and_a_chance_to_save(int minute, int? newest, bool hasFailed, bool isOverdue) =>
        Assert.Equal(isOverdue, _hourly.IsOverdue(Started.AddMinutes(minute), Started, newest is null ? null : Started.AddMinutes(newest.Value), hasFailed));

    [Theory]
    [InlineData(59, false)]
    [InlineData(60, true)]
    public void A_later_backup_waits_only_for_its_interval(int ageInMinutes, bool begins)
    {
        DateTimeOffset now = Started.AddMinutes(1);

        Assert.Equal(begins, _hourly.MayBegin(now, Started, now.AddMinutes(-ageInMinutes), lacksGroups: true));
    }
}
