using System.Runtime.InteropServices;

namespace RaftOrleans.SideBySide;

/// <summary>Measured values in ascending order. Without values, every figure is NaN.</summary>
internal sealed class Sample(IEnumerable<double> values)
{
    private readonly double[] _values = [.. values.Order()];

    public int Count => _values.Length;

    public double Min => Percentile(0);

    public double Median => Count == 0 ? double.NaN : (_values[(Count - 1) / 2] + _values[Count / 2]) / 2;

    public double Max => Percentile(100);

    public static Sample OfLatencies(IEnumerable<Tally> tallies) =>
        new(tallies
            .SelectMany(static tally => MemoryMarshal.Cast<byte, float>(tally.Latencies).ToArray())
            .Select(static time => (double)time));

    public double Percentile(double percent) =>
        Count == 0 ? double.NaN : _values[Math.Max(0, (int)Math.Ceiling(Count * percent / 100) - 1)];

    public string MedianAndRange(int decimals) =>
        $"{Markdown.Figure(Median, decimals)} ({Markdown.Figure(Min, decimals)} to {Markdown.Figure(Max, decimals)})";
}
