namespace RaftOrleans.Library.Tests.Typed;

public sealed class CheckBudgetTests
{
    private readonly SetTime _time = new();

    [Theory]
    [InlineData(200, 100_000, 10_000)]
    [InlineData(100_000, 20, 10_000)]
    [InlineData(CheckBudget.MaxBytes, 2, 10_000)]
    [InlineData(CheckBudget.MaxBytes + 1, 1, 1)]
    [InlineData(CheckBudget.MaxBytesOfFirst + 1, 1, 0)]
    public void Every_command_is_checked_unless_the_state_is_large_or_busy(int stateBytes, int perSecond, int checks) =>
        Assert.Equal(checks, Checks(stateBytes, perSecond));

    [Fact]
    public void A_busy_state_is_checked_within_the_budget() => Assert.InRange(Checks(100_000, 10_000), 650, 700);

    [Fact]
    public void A_burst_counts_as_growth_before_the_group_has_reported_it()
    {
        CheckBudget budget = new(_time);

        Assert.InRange(Enumerable.Range(0, 20_000).Count(_ => budget.TrySpend("Add", 100)), 1_000, 1_300);
    }

    private int Checks(int stateBytes, int perSecond)
    {
        CheckBudget budget = new(_time);
        return Enumerable.Range(0, 10_000).Count(_ =>
        {
            _time.Ticks += TimeSpan.TicksPerSecond / perSecond;
            budget.ReportSize(stateBytes);
            return budget.TrySpend("Add", 50);
        });
    }

    private sealed class SetTime : TimeProvider
    {
        public long Ticks { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Ticks;
    }
}
