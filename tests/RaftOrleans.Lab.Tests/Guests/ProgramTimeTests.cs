namespace RaftOrleans.Lab.Tests.Guests;

/// <summary>When a run stops waiting for a user's program.</summary>
public sealed class ProgramTimeTests
{
    private readonly ProgramLimits _limits = new(ProgramLimits.DefaultMaxLag, CancellationToken.None);

    [Theory]
    [InlineData(59, 0, false)]
    [InlineData(62, 1, true)]
    [InlineData(3_600, 7_200, false)]
    public void A_run_may_fall_a_minute_behind_its_virtual_time(int waited, int virtualTime, bool isOver)
    {
        ProgramTime time = new(_limits);

        time.Add(TimeSpan.FromSeconds(waited));

        Assert.Equal(isOver, time.Refusal(TimeSpan.FromSeconds(virtualTime))?.Contains("--node-lag", StringComparison.Ordinal) == true);
        Assert.Equal(isOver, time.IsOver);
    }

    [Fact]
    public void A_program_that_has_never_answered_is_not_awaited_again()
    {
        _limits.NoteTimeout();

        Assert.Contains("raft maelstrom", new ProgramTime(_limits).Refusal(TimeSpan.Zero), StringComparison.Ordinal);
    }

    [Fact]
    public void A_program_that_hangs_in_one_run_gets_the_next()
    {
        _limits.NoteAnswer();
        _limits.NoteTimeout();

        Assert.Null(new ProgramTime(_limits).Refusal(TimeSpan.Zero));
    }
}
