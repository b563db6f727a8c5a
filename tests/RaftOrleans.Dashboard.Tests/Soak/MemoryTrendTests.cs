namespace RaftOrleans.Dashboard.Tests;

[Tier(Tier.Gate)]
public sealed class MemoryTrendTests
{
    private const int Minutes = 60;

    [Theory]
    [InlineData(0, 0, false)]
    [InlineData(0, 40, false)]
    [InlineData(0.25, 0, false)]
    [InlineData(1, 0, true)]
    [InlineData(1, 40, true)]
    public void What_fills_up_or_goes_up_and_down_is_no_leak(double leakPerMinute, double wave, bool isLeak)
    {
        // 100 MB that are there after ten minutes, a log that is compacted every seven, and what leaks.
        double[] samples =
            [.. Enumerable.Range(0, Minutes).Select(minute => Math.Min(100, 10 * (minute + 1)) + (wave * (minute % 7) / 7) + (leakPerMinute * minute))];
        Assert.Equal(isLeak, MemoryTrend.GrowthOf(samples) > MemoryTrend.AllowedGrowth);
    }
}
