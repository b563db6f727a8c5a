namespace RaftOrleans.Client;

/// <summary>Prints the first report at once, and then the latest every few seconds. It uses standard error, so that the output stays the summary alone.</summary>
internal sealed class ProgressPrinter(Terminal terminal, TimeProvider time) : IProgress<string>, IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private ITimer? _timer;
    private string? _latest;

    public void Report(string value)
    {
        lock (_lock)
        {
            _latest = value;
            if (_timer is null)
            {
                Print();
                _timer = time.CreateTimer(_ => Print(), state: null, Interval, Interval);
            }
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _latest = null;
            _timer?.Dispose();
        }
    }

    /// <summary>A tick may come after the end, and must not follow the summary.</summary>
    private void Print()
    {
        lock (_lock)
        {
            if (_latest is not null)
            {
                terminal.ErrorLine(Terminal.Clean(_latest));
            }
        }
    }
}
