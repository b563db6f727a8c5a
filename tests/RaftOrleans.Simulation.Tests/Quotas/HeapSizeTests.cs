using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests;

public sealed class HeapSizeTests
{
    private const int Count = 5_000;

    /// <summary>Each creates its objects without garbage, so the runtime tells their size.</summary>
    private static readonly Dictionary<string, Func<object>> Shapes = new(StringComparer.Ordinal)
    {
        ["tree"] = static () => Fill(new SortedSet<int>(), static (set, i) => set.Add(i)),
        ["chain"] = static () => Fill(new LinkedList<long>(), static (list, i) => list.AddLast(i)),
        ["texts in structs"] = static () => Fill(new Dictionary<int, (string, int)?>(Count), static (map, i) => map[i] = (new string('x', i % 9), i)),
        ["spare capacity"] = static () => Fill(new List<List<decimal>>(Count), static (lists, _) => lists.Add(new List<decimal>(16))),
        ["boxes"] = static () => Fill(new List<object>(Count), static (list, i) => list.Add(i)),
    };

    public static TheoryData<string> Names => [.. Shapes.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void The_size_is_what_the_runtime_has_allocated(string shape)
    {
        Shapes[shape]();
        long before = GC.GetAllocatedBytesForCurrentThread();
        object value = Shapes[shape]();
        long allocated = GC.GetAllocatedBytesForCurrentThread() - before;

        Assert.InRange(HeapSize.Of(value), allocated * 95 / 100, allocated * 105 / 100);
    }

    [Fact]
    public void A_callback_does_not_lead_to_the_rest_of_the_process()
    {
        byte[] foreign = new byte[1 << 20];

        Assert.InRange(HeapSize.Of(new object[] { () => foreign.Length, typeof(string), Task.FromResult(foreign) }), 1, 1_000);
    }

    /// <summary>Drives a group as a silo does, and compares its last state with the budget.</summary>
    [Theory]
    [Tier(Tier.Long)]
    [InlineData("texts")]
    [InlineData("counts")]
    [InlineData("objects")]
    [InlineData("buffers")]
    [InlineData("texts, then objects")]
    public void The_default_quota_refuses_within_the_budget_whatever_the_shape(string shape)
    {
        const long budget = 40 << 20;
        TypedMachine<Store> machine = new();
        long index = 0;
        for (int round = 0; ; round++)
        {
            StateUse use = ((IHasQuota)machine).Use;
            (QuotaPolicy policy, LocalGroup group) = (new(budget, QuotaPolicy.MemoryOf(use, isTyped: true)), new([NodeId.Of(1)], IsTyped: true, use, null));
            if (policy.Decide(group) is var quota && (quota is not null || use.IsNews))
            {
                machine.Apply(++index, new QuotaNote(quota, new MeasuredSize(use.Bytes + (use.Quota is null ? use.Unmeasured : 0), use.MeasuredAt)).ToCommand());
            }

            if (policy.NeedsMeasurement(group))
            {
                machine.Query(QuotaTrial.ToQuery(default));
            }

            ReadOnlyMemory<byte> command = TypedModel<Store>.Instance.Encode(Add.Of(shape == "texts, then objects" ? round < 40 ? "texts" : "objects" : shape));
            if (machine.Apply(++index, command).Span.SequenceEqual(HandlerAnswer.Full.Span))
            {
                QuotaTrial trial = HandlerAnswer.Read<QuotaTrial>(machine.Query(QuotaTrial.ToQuery(command)));
                if (trial.Growth > 0)
                {
                    Assert.InRange((2 * HeapSize.Of(machine.State)) + trial.Size.Bytes, budget * 3 / 4, budget * 5 / 4);
                    return;
                }

                machine.Apply(++index, new QuotaNote(null, trial.Size).ToCommand());
            }

            Assert.InRange(round, 0, 1_000);
        }
    }

    private static T Fill<T>(T collection, Action<T, int> add)
    {
        for (int i = 0; i < Count; i++)
        {
            add(collection, i);
        }

        return collection;
    }

    internal sealed record Add(string? Text, int Counts, List<List<int>>? Objects, int Buffers) : ICommand<bool>
    {
        public static Add Of(string shape) => new(
            shape == "texts" ? new string('x', 100_000) : null,
            shape == "counts" ? 3_000 : 0,
            shape == "objects" ? [.. Enumerable.Range(0, 3_000).Select(static i => new List<int> { i % 10 })] : null,
            shape == "buffers" ? 20 : 0);
    }

    internal sealed class Store : IApply<Add, bool>
    {
        public List<string?> Texts { get; init; } = [];

        public SortedDictionary<int, int> Counts { get; init; } = [];

        public List<List<int>> Lists { get; init; } = [];

        public bool Apply(Add command, long index)
        {
            Texts.Add(command.Text);
            Lists.AddRange(command.Objects ?? []);
            Lists.AddRange(Enumerable.Range(0, command.Buffers).Select(static _ => new List<int>(2_000)));
            for (int i = 0; i < command.Counts; i++)
            {
                Counts[Counts.Count] = 1;
            }

            return true;
        }
    }
}
