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
    [InlineData(59, false)]
    [InlineData(60, true)]
    public void A_later_backup_waits_only_for_its_interval(int ageInMinutes, bool begins)
    {
        DateTimeOffset now = Started.AddMinutes(1);

        Assert.Equal(begins, _hourly.MayBegin(now, Started, now.AddMinutes(-ageInMinutes), lacksGroups: true));
    }
}
