using MathNet.Numerics.Distributions;
using RaftOrleans.Consensus;

namespace RaftOrleans.Lab.Tests;

/// <summary>A 95 % interval contains the true value in 95 % of all samples, however small they are.</summary>
public sealed class ConfidenceIntervalTests
{
    [Theory]
    [InlineData(30)]
    [InlineData(1_000_000)]
    public void Without_a_success_the_share_may_be_as_high_as_chance_allows(int count)
    {
        ValueRange range = ConfidenceIntervals.OfShare(0, count, 0.95);

        Assert.Equal(0, range.Low);
        Assert.Equal(0.025, Math.Pow(1 - range.High, count), tolerance: 1e-4);
    }

    [Theory]
    [InlineData(5)]
    [InlineData(30)]
    public void Every_share_is_covered(int count)
    {
        ValueRange[] ranges = [.. Enumerable.Range(0, count + 1).Select(successes => ConfidenceIntervals.OfShare(successes, count, 0.95))];

        double lowest = Enumerable.Range(1, 999).Select(static step => step / 1_000.0).Min(
            share => ranges.Index().Where(one => one.Item.Contains(share)).Sum(one => Binomial.PMF(share, count, one.Index)));

        Assert.InRange(lowest, 0.95, 0.98);
    }

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData(0.5, ConfidenceIntervals.FewestForMedian, 0.98)]
    [InlineData(0.5, 30, 0.97)]
    [InlineData(0.5, 200, 0.97)]
    [InlineData(0.5, 3, 1)]
    [InlineData(0.1, 10, 1)]
    [InlineData(0.9, 30, 1)]
    [InlineData(0.99, 30, 1)]
    public void A_quantile_of_skewed_times_is_covered(double level, int count, double atMost) => Assert.InRange(
        Coverage(new Statistic("", StatisticKind.Quantile, level), count, static share => 100 - (30 * Math.Log(1 - share)), level),
        0.945,
        atMost);

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData(3)]
    [InlineData(30)]
    public void A_mean_is_covered(int count) =>
        Assert.InRange(Coverage(Statistic.Mean, count, static share => Normal.InvCDF(100, 10, share), 0.5), 0.94, 0.96);

    /// <summary>The true value is the distribution's quantile at <paramref name="level"/>.</summary>
    private static double Coverage(Statistic statistic, int count, Func<double, double> quantile, double level)
    {
        DeterministicRandom random = new(1);
        return Enumerable.Range(0, 4_000)
            .Select(_ => TrialSample.Of(Enumerable.Range(0, count).Select(_ => quantile(random.NextDouble())))!)
            .Average(sample => sample.Range(statistic, null, 0.95).Contains(quantile(level)) ? 1 : 0);
    }
}
