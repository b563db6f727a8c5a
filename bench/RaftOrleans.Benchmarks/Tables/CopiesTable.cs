using System.Diagnostics;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Benchmarks;

/// <summary>One typed group on three silos, with and without the comparison of its copies.</summary>
internal static class CopiesTable
{
    private const int Callers = 256;
    private const int LineLength = 100;

    private static readonly StateMachineDefinition Typed = TypedMachine.Define<Ledger>();
    private static long _hashingTicks;

    public static StateMachineDefinition Machine { get; } = Typed with { Create = static () => new TimedMachine((IComparableStateMachine)Typed.Create()) };

    public static async Task WriteAsync(TextWriter output, Schedule schedule, string disk)
    {
        await output.WriteLineAsync($"""
            Commands of {Callers} callers a second, and the share of a node's time that its digests take while the group compares.

            | state | compared | not compared | ratio | digests |
            |---:|---:|---:|---:|---:|
            """);
        await using SiloCluster cluster = new(Workload.Nodes);
        using ScratchDirectory files = new(disk);
        IRaftGroups groups = await cluster.StartAsync(files);
        foreach (int kilobytes in (int[])[10, 1_000, 10_000])
        {
            await output.WriteLineAsync(await MeasureRowAsync(schedule, groups, kilobytes));
        }
    }

    private static async Task<string> MeasureRowAsync(Schedule schedule, IRaftGroups groups, int kilobytes)
    {
        // Snapshots of a large state would hide what the comparison costs.
        RaftOptions compared = new()
        {
            ElectionTimeoutMin = 3 * Workload.ElectionTimeout,
            ElectionTimeoutMax = 6 * Workload.ElectionTimeout,
            SnapshotEntries = 500_000,
        };
        string name = $"ledger-{kilobytes}";
        await groups.CreateGroupAsync(new() { Name = name, StateMachine = Machine.Name, Options = compared });
        IRaftGroup group = groups.Group(name);
        await group.ProposeAsync(Machine.EncodeCommand(["Fill", $$"""{"lines":{{kilobytes * 1000 / LineLength}}}"""]), within: Workload.Patience);
        ReadOnlyMemory<byte> command = Machine.EncodeCommand(["Book", """{"amount":1}"""]);
        RaftOptions? inForce = null;
        Stopwatch comparing = new();

        Write[] contenders = [With(compared), With(compared with { CompareInterval = TimeSpan.Zero })];
        await schedule.WarmUpAsync(contenders[..1], Callers);
        _hashingTicks = 0;
        comparing.Reset();
        inForce = null;
        Throughput[] results = await schedule.MeasureAsync(contenders, Callers);
        double share = (double)_hashingTicks / Workload.Nodes / comparing.ElapsedTicks;
        await groups.DeleteGroupAsync(name);
        return $"| {kilobytes:N0} KB | {results[0]} | {results[1]} | {results[0].Median / results[1].Median:F3} | {share:P2} |";

        Write With(RaftOptions options) => async caller =>
        {
            if (caller == 0 && !ReferenceEquals(inForce, options))
            {
                inForce = options;
                await group.ChangeOptionsAsync(options);
                (ReferenceEquals(options, compared) ? (Action)comparing.Start : comparing.Stop)();
            }

            return (await group.ProposeAsync(command)).Outcome == ProposalOutcome.Applied;
        };
    }

    public sealed record Fill(int Lines) : ICommand<int>;

    public sealed record Book(int Amount) : ICommand<long>;

    public sealed record Line(int Number, string Text);

    public sealed class Ledger : IApply<Fill, int>, IApply<Book, long>
    {
        public long Total { get; set; }

        public List<Line> Lines { get; set; } = [];

        public int Apply(Fill command, long index)
        {
            Lines.AddRange(Enumerable.Range(0, command.Lines).Select(static number => new Line(number, new string('x', LineLength - 25))));
            return Lines.Count;
        }

        public long Apply(Book command, long index) => Total += command.Amount;
    }

    private sealed class TimedMachine(IComparableStateMachine inner) : IComparableStateMachine
    {
        public ReadOnlyMemory<byte> Apply(long index, ReadOnlyMemory<byte> command) => inner.Apply(index, command);

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => inner.Query(query);

        public string Describe(ReadOnlyMemory<byte> command) => inner.Describe(command);

        public void WriteSnapshot(Stream output) => inner.WriteSnapshot(output);

        public void ReadSnapshot(Stream input) => inner.ReadSnapshot(input);

        public void WriteParts(Func<string, Stream> part)
        {
            long began = Stopwatch.GetTimestamp();
            inner.WriteParts(part);
            Interlocked.Add(ref _hashingTicks, Stopwatch.GetTimestamp() - began);
        }
    }
}
