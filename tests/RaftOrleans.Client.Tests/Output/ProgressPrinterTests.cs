namespace RaftOrleans.Client.Tests;

public sealed class ProgressPrinterTests
{
    [Fact]
    public void The_latest_report_is_printed_at_each_tick_until_the_end()
    {
        using StringWriter error = new() { NewLine = "," };
        TickedClock clock = new();
        using (ProgressPrinter printer = new(new Terminal(new ConsoleHost { Out = TextWriter.Null, Error = error }), clock))
        {
            Array.ForEach(["1", "2", "3"], printer.Report);
            clock.Tick!(null);
            clock.Tick(null);
            printer.Report("4");
        }

        clock.Tick(null);
        Assert.Equal("1,3,3,", error.ToString());
    }

    private sealed class TickedClock : TimeProvider
    {
        public TimerCallback? Tick { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Assert.InRange(period.TotalSeconds, 1, 5);
            Tick = callback;
            return System.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
        }
    }
}
