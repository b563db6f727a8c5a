namespace RaftOrleans.Silo.Tests;

public sealed class LogFilesTests
{
    [Theory]
    [InlineData(1, 200)]
    [InlineData(100, 900)]
    [InlineData(7_000, 5_000)]
    public void One_slow_round_does_not_leave_them_outdated_for_long(int round, int pause) =>
        Assert.Equal(TimeSpan.FromMilliseconds(pause), LogFiles.PauseAfter(TimeSpan.FromMilliseconds(round)));
}
