namespace RaftOrleans.Benchmarks;

/// <summary>The committed writes a second of several runs.</summary>
internal sealed class Throughput
{
    private readonly List<double> _rates = [];

    public long Failed { get; private set; }

    public double Median => (_rates[(_rates.Count - 1) / 2] + _rates[_rates.Count / 2]) / 2;

    public void Add((double Rate, long Failed) run)
    {
        _rates.Add(run.Rate);
        _rates.Sort();
        Failed += run.Failed;
    }

    public override string ToString() => $"{Median:N0} ({_rates[0]:N0} to {_rates[^1]:N0})";
}
