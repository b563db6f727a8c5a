using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests;

public sealed class TypedQuotaTests
{
    private const int Limit = 160_000;

    private readonly TypedMachine<Pile> _machine = new();
    private long _index;

    public TypedQuotaTests() => Apply(new QuotaNote(new LoggedQuota(Limit, 1), new MeasuredSize(0, -1)).ToCommand());

    private StateUse Use => ((IHasQuota)_machine).Use;

    [Fact]
    public void A_state_passes_its_quota_by_a_sixteenth_and_one_command_at_most_and_is_seldom_measured()
    {
        ReadOnlyMemory<byte> command = Command(new Put(new string('x', 1_000), 1));
        int trials = 0;
        for (QuotaTrial? trial = null; trial?.Growth is null; trials++)
        {
            while (Apply(command))
            {
                Assert.InRange(_machine.State.Values.Count * 1_000, 0, Limit + (Limit / 16) + 1_000);
            }

            trial = Try(command);
            Apply(new QuotaNote(null, trial.Size).ToCommand());
        }

        Assert.InRange(trials, 1, 3);
        Assert.InRange(Use.Bytes, Limit, Limit + (Limit / 16) + 1_010);
    }

    [Fact]
    public void A_trial_changes_nothing_and_tells_growing_from_shrinking()
    {
        Apply(Command(new Put(new string('x', 1_000), 200)));

        Assert.Equal((4, 0, -1_003), (Try(Command(new Put("x", 1))).Growth, Try(Command(new Put("x", 0))).Growth, Try(Command(new Put("", -1))).Growth));
        Assert.Equal(200, _machine.State.Values.Count);
    }

    [Fact]
    public void A_small_command_that_creates_much_has_the_state_measured()
    {
        Try(default);
        Assert.False(NeedsMeasurement());

        Apply(Command(new Put("0123456789", 20_000)));
        Assert.True(NeedsMeasurement());

        Try(default);
        Assert.True(Use is { IsNews: true, Bytes: > Limit });

        bool NeedsMeasurement() => new QuotaPolicy(long.MaxValue, 0).NeedsMeasurement(new LocalGroup([NodeId.Of(1)], IsTyped: true, Use, Limit));
    }

    [Fact]
    public void A_node_that_has_measured_its_state_decides_like_one_that_has_not()
    {
        TypedMachine<Pile> other = new();
        using MemoryStream snapshot = new();
        Apply(Command(new Put(new string('x', 1_000), 200)));
        _machine.WriteSnapshot(snapshot);
        snapshot.Position = 0;
        other.ReadSnapshot(snapshot);
        ReadOnlyMemory<byte> command = Command(new Put(new string('x', 100_000), 0));

        Assert.Equal([true, true, false], [Apply(command), Apply(command), Apply(command)]);
        Assert.Equal([false, false, true], Enumerable.Range(0, 3).Select(_ => other.Apply(++_index, command).Span.SequenceEqual(HandlerAnswer.Full.Span)));
    }

    private static ReadOnlyMemory<byte> Command(Put command) => TypedModel<Pile>.Instance.Encode(command);

    private bool Apply(ReadOnlyMemory<byte> command) => !_machine.Apply(++_index, command).Span.SequenceEqual(HandlerAnswer.Full.Span);

    private QuotaTrial Try(ReadOnlyMemory<byte> command) => HandlerAnswer.Read<QuotaTrial>(_machine.Query(QuotaTrial.ToQuery(command)));

    /// <summary>Adds a value several times. A negative number takes one value away.</summary>
    internal sealed record Put(string Value, int Times) : ICommand<int>;

    internal sealed class Pile : IApply<Put, int>
    {
        public List<string> Values { get; init; } = [];

        public int Apply(Put command, long index)
        {
            Values.AddRange(Enumerable.Repeat(command.Value, Math.Max(0, command.Times)));
            Values.RemoveRange(0, command.Times < 0 ? 1 : 0);
            return Values.Count;
        }
    }
}
