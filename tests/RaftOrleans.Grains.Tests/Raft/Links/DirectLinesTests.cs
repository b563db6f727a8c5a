namespace RaftOrleans.Grains.Tests.Links;

public sealed class DirectLinesTests
{
    private readonly DirectLines _lines = new();

    [Fact]
    public void A_connection_that_is_heard_stays_the_only_one()
    {
        DirectLine first = Answered();

        Assert.All(Enumerable.Range(0, 200), _ =>
        {
            first.Heard();
            Assert.Null(_lines.Beat(isPresent: true, slowdown: 1));
        });
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void A_silent_connection_is_replaced_by_one_that_answers(int slowdown)
    {
        DirectLine dead = Answered();

        Assert.Empty(Dialed((DirectLines.RedialBeats * slowdown) - 1, slowdown));
        DirectLine fresh = Assert.Single(Dialed(1, slowdown));
        Assert.Null(_lines.Replaced);
        fresh.Heard();
        _lines.Beat(isPresent: false, slowdown);

        Assert.Equal((dead, fresh), _lines.Replaced);
    }

    [Fact]
    public void A_stalled_silo_keeps_its_connection_and_gets_few_attempts_that_all_stay_open()
    {
        const int thirtySeconds = 300;
        List<DirectLine> lines = [Answered()];
        for (int beat = 0; beat < thirtySeconds; beat++)
        {
            if (_lines.Beat(isPresent: false, slowdown: 1) is { } attempt)
            {
                attempt.State = LineState.Connected;
                lines.Add(attempt);
            }
        }

        Assert.Equal(5, lines.Count);
        Assert.DoesNotContain(lines, static line => line.Closed.IsCancellationRequested);
    }

    [Fact]
    public void Behind_a_cut_an_attempt_begins_every_second_and_ends_after_five()
    {
        DirectLine first = Answered();

        DirectLine[] attempts = Dialed(beats: 1_000, slowdown: 1);

        Assert.Equal((100, 5), (attempts.Length, attempts.Count(static line => !line.Closed.IsCancellationRequested)));
        Assert.False(first.Closed.IsCancellationRequested);
    }

    private DirectLine Answered()
    {
        DirectLine line = _lines.Beat(isPresent: true, slowdown: 1)!;
        line.Heard();
        return line;
    }

    private DirectLine[] Dialed(int beats, int slowdown) =>
        [.. Enumerable.Range(0, beats).Select(_ => _lines.Beat(isPresent: false, slowdown)).OfType<DirectLine>()];
}
