using System.Text;
using RaftOrleans.Consensus;

namespace RaftOrleans.Lab.Contract;

/// <summary>A state machine of an application that adds up the lengths of its commands, with the faults that a test gives it.</summary>
public class Tally(TallyFaults faults) : IStateMachine
{
    protected TallyFaults Faults { get; } = faults;

    protected long Sum { get; set; }

    public static long SumIn(ReadOnlyMemory<byte> bytes) => BitConverter.ToInt64(bytes.Span);

    public ReadOnlyMemory<byte> Apply(long index, ReadOnlyMemory<byte> command)
    {
        Faults.Applying?.Invoke(Encoding.UTF8.GetString(command.Span));
        Sum += command.Length + Faults.Drift;
        return BitConverter.GetBytes(Sum);
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        Faults.Asking?.Invoke(Encoding.UTF8.GetString(query.Span));
        return BitConverter.GetBytes(Sum);
    }

    public string Describe(ReadOnlyMemory<byte> command)
    {
        Faults.Describing?.Invoke();
        return Encoding.UTF8.GetString(command.Span);
    }

    public virtual void WriteSnapshot(Stream output) => Write(Sum, output);

    public void ReadSnapshot(Stream input)
    {
        // An exception leaves the state half changed.
        Sum = -1;
        Sum = ReadSum(input);
    }

    protected void Write(long sum, Stream output)
    {
        output.Write(BitConverter.GetBytes(sum));
        Faults.Writing?.Invoke();
        output.Write(new byte[Faults.Padding]);
    }

    protected long ReadSum(Stream input)
    {
        byte[] bytes = new byte[sizeof(long)];
        input.ReadExactly(bytes);
        Faults.Reading?.Invoke(SumIn(bytes));
        return SumIn(bytes);
    }
}

/// <summary>The same with a state that can be frozen.</summary>
public sealed class FreezableTally(TallyFaults faults) : Tally(faults), IFreezableStateMachine
{
    public IStateView Freeze()
    {
        Faults.Freezing?.Invoke();
        return new View(this, Sum);
    }

    public IStateView Read(Stream input) => new View(this, ReadSum(input));

    public void Use(IStateView state) => Sum = ((View)state).Sum;

    private sealed record View(FreezableTally Machine, long Sum) : IStateView
    {
        public long EstimatedBytes => sizeof(long) + Machine.Faults.Padding;

        public void Write(Stream output) => Machine.Write(Sum, output);
    }
}

/// <summary>What is wrong with a <see cref="Tally"/>. A test may change it while the node runs; the callbacks may throw.</summary>
public sealed class TallyFaults
{
    /// <summary>Added to the state with each command.</summary>
    public int Drift { get; set; }

    /// <summary>Bytes that make the snapshot large.</summary>
    public int Padding { get; set; }

    public Action<string>? Applying { get; set; }

    public Action<string>? Asking { get; set; }

    public Action? Describing { get; set; }

    public Action? Freezing { get; set; }

    public Action? Writing { get; set; }

    public Action<long>? Reading { get; set; }

    /// <summary>Throws what .NET throws at an absurd size.</summary>
    public static void RunOutOfMemory() => _ = new List<string>(int.MaxValue);
}
