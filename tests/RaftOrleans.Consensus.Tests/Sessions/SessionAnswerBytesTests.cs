using System.Text;

namespace RaftOrleans.Consensus.Tests.Sessions;

/// <summary>Sessions limit the bytes of stored answers, so a snapshot is about as large as the state.</summary>
[Trait("Section", "D 6.3")]
public class SessionAnswerBytesTests
{
    private const int AnswerSize = 100_000;
    private const int SmallSize = 100;

    private readonly ReplicatedState _state = new(new AnsweringMachine(), SafetyRules.Standard);
    private long _index;

    [Fact]
    public void Large_answers_without_a_waiting_client_do_not_make_the_snapshot_large()
    {
        long session = Open();
        for (int sequence = 1; sequence <= 200; sequence++)
        {
            Assert.Equal(AnswerSize, Once(session, sequence, AnswerSize).Result.Length);
        }

        Assert.InRange(_state.WriteSnapshot().Length, 1, ClientSessions.MaxAnswerBytes + AnswerSize + 10_000);
    }

    [Fact]
    public void A_command_with_an_omitted_answer_is_not_applied_again_and_the_client_learns_why()
    {
        long session = Open();
        for (int sequence = 1; sequence <= 20; sequence++)
        {
            Once(session, sequence, AnswerSize);
        }

        AppliedResult again = Once(session, 1, AnswerSize);
        Assert.Equal((ProposalOutcome.Unknown, 0), (again.Outcome, again.Result.Length));
        Assert.Contains("too large", again.Reason, StringComparison.Ordinal);
        Assert.Equal(20, ((AnsweringMachine)_state.Machine).Applied);
    }

    [Fact]
    public void The_latest_answer_is_kept_at_any_size()
    {
        long session = Open();
        Once(session, 1, 2 * ClientSessions.MaxAnswerBytes);
        Assert.Equal(2 * ClientSessions.MaxAnswerBytes, Once(session, 1, 0).Result.Length);
        Once(session, 2, 3 * ClientSessions.MaxAnswerBytes);
        Assert.Equal(3 * ClientSessions.MaxAnswerBytes, Once(session, 2, 0).Result.Length);
        Assert.Equal(ProposalOutcome.Unknown, Once(session, 1, 0).Outcome);
    }

    [Fact]
    public void Sessions_with_small_answers_keep_them_when_another_has_large_ones()
    {
        long small = Open();
        for (int sequence = 1; sequence <= 100; sequence++)
        {
            Once(small, sequence, SmallSize);
        }

        long large = Open();
        for (int sequence = 1; sequence <= 30; sequence++)
        {
            Once(large, sequence, AnswerSize);
        }

        Assert.All(Enumerable.Range(1, 100), sequence => Assert.Equal(SmallSize, Once(small, sequence, 0).Result.Length));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void A_node_that_started_from_a_snapshot_omits_the_same_answers()
    {
        ReplicatedState other = new(new AnsweringMachine(), SafetyRules.Standard);
        long[] sessions = [Open(), Open(), Open()];
        for (int i = 0; i < 100; i++)
        {
            // Forgotten answers make room, so the original state has counted more than the restored one.
            int first = i < 25 ? (i / 3) + 1 : 1;
            LogEntry entry = Command(sessions[i % 3], (i / 3) + 1, first, 40_000 * ((i % 5) + 1));
            _state.Apply(entry);
            if (i == 20)
            {
                other.ReadSnapshot(_state.WriteSnapshot());
            }
            else if (i > 20)
            {
                other.Apply(entry);
                Assert.True(_state.WriteSnapshot().Span.SequenceEqual(other.WriteSnapshot().Span), $"the states differ after command {i}");
            }
        }
    }

    private long Open()
    {
        _state.Apply(new LogEntry(++_index, 1, TimeSpan.Zero, EntryKind.OpenSession, SessionOptions.Default.Encode()));
        return _index;
    }

    private AppliedResult Once(long session, long sequence, int answerSize) => _state.Apply(Command(session, sequence, 1, answerSize));

    private LogEntry Command(long session, long sequence, long firstOutstanding, int answerSize) => new(
        ++_index,
        1,
        TimeSpan.Zero,
        EntryKind.SessionCommand,
        new SessionCommand(session, sequence, firstOutstanding, BitConverter.GetBytes(answerSize)).Encode());

    /// <summary>A state machine whose answers have the length that the command names.</summary>
    private sealed class AnsweringMachine : IStateMachine
    {
        public int Applied { get; private set; }

        public ReadOnlyMemory<byte> Apply(long index, ReadOnlyMemory<byte> command)
        {
            Applied++;
            return new byte[BitConverter.ToInt32(command.Span)];
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public string Describe(ReadOnlyMemory<byte> command) => Encoding.ASCII.GetString(command.Span);

        public void WriteSnapshot(Stream output) => output.WriteByte((byte)Applied);

        public void ReadSnapshot(Stream input) => Applied = input.ReadByte();
    }
}
