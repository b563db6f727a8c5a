namespace RaftOrleans.Consensus.Tests.Sessions;

/// <summary>Commands that have an id instead of a session.</summary>
[Trait("Section", "D 6.3")]
public class CommandIdTests
{
    private ReplicatedState _state = new(new KeyValueStore(), SafetyRules.Standard);
    private TimeSpan _clock;
    private long _index;

    [Fact]
    public void A_repeated_command_gets_its_first_answer_even_after_a_snapshot_and_a_year()
    {
        ReadOnlyMemory<byte> command = KeyValueCommand.CompareAndSet("x", null, "1");
        AppliedResult first = Apply(new CommandId(5, 7), command);
        Restore();
        _clock = TimeSpan.FromDays(365);

        AppliedResult again = Apply(new CommandId(5, 7), command);

        Assert.Equal(KeyValueStatus.Ok, KeyValueResult.Parse(again.Result).Status);
        Assert.Equal(first.Result.ToArray(), again.Result.ToArray());
        Assert.Equal(KeyValueStatus.Mismatch, KeyValueResult.Parse(Apply(new CommandId(6, 7), command).Result).Status);
        Assert.Equal(0, _state.Sessions);
    }

    [Fact]
    public void Another_id_with_the_same_time_is_refused_and_not_taken_for_a_repetition()
    {
        Append(new CommandId(5, 7));

        Assert.Equal(ProposalOutcome.SessionExpired, Append(new CommandId(5, 8)).Outcome);
        Assert.Equal([5], Appended());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void No_command_is_applied_twice_however_late_it_comes_again(ulong seed)
    {
        DeterministicRandom random = new(seed);
        HashSet<long> applied = [];
        int refused = 0;
        for (int now = 1; now <= 4_000; now++)
        {
            long time = random.Chance(0.5) ? now : 1 + random.NextInt32(now);
            bool isApplied = Append(new CommandId(time, time)).Outcome == ProposalOutcome.Applied;
            Assert.True(isApplied || time <= now - ClientSession.MaxAnswers, $"id {time} is refused at {now}");
            refused += isApplied ? 0 : 1;
            applied.UnionWith(isApplied ? [time] : []);
            if (now % 500 == 0)
            {
                Restore();
            }
        }

        Assert.Equal(applied.Order(), Appended().Order());
        Assert.InRange(refused, 100, 2_000);
    }

    [Fact]
    public void No_client_can_use_or_close_the_session_that_keeps_the_ids()
    {
        Append(new CommandId(5, 7));
        SessionCommand intruder = new(long.MaxValue, 9, 9, KeyValueCommand.Append("x", "9"));

        Assert.Equal(ProposalOutcome.SessionExpired, Apply(EntryKind.SessionCommand, intruder).Outcome);
        Assert.Equal(ProposalOutcome.SessionExpired, Apply(EntryKind.CloseSession, intruder).Outcome);
        Assert.Equal(ProposalOutcome.Applied, Append(new CommandId(5, 7)).Outcome);
        Assert.Equal([5], Appended());
    }

    [Fact]
    public void The_formats_are_pinned()
    {
        CommandId id = new(300, 2);

        Assert.Equal("01" + "00" + "AC02" + "02" + "AA", Convert.ToHexString(SessionCommand.Of(id, new byte[] { 0xAA }).Encode().Span));
        Assert.True(CommandId.TryParse("300-2", out CommandId read));
        Assert.Equal((id, "300-2"), (read, id.ToString()));
    }

    [Theory]
    [InlineData("")]
    [InlineData("300")]
    [InlineData("0-2")]
    [InlineData("300-")]
    [InlineData("1-2-3")]
    [InlineData("1-9223372036854775808")]
    public void Other_texts_are_no_ids(string text) => Assert.False(CommandId.TryParse(text, out _));

    private AppliedResult Append(CommandId id) => Apply(id, KeyValueCommand.Append("x", $"{id.Time}"));

    private AppliedResult Apply(CommandId id, ReadOnlyMemory<byte> command) => Apply(EntryKind.SessionCommand, SessionCommand.Of(id, command));

    private AppliedResult Apply(EntryKind kind, SessionCommand command) => _state.Apply(new LogEntry(++_index, 1, _clock, kind, command.Encode()));

    private long[] Appended() =>
        System.Text.Json.JsonSerializer.Deserialize<long[]>(KeyValueResult.Parse(_state.Machine.Query(KeyValueQuery.Get("x"))).Value!)!;

    private void Restore()
    {
        ReadOnlyMemory<byte> snapshot = _state.WriteSnapshot();
        _state = new ReplicatedState(new KeyValueStore(), SafetyRules.Standard);
        _state.ReadSnapshot(snapshot);
    }
}
