using System.Diagnostics;

namespace RaftOrleans.Storage;

/// <summary>
/// Learns how many writes come together, so that the first one waits for the others and one synchronisation serves all. A leader and its
/// followers in one process write the same entry within microseconds. Without waiting, the followers would wait for a synchronisation
/// without their data, and then for their own.
/// </summary>
/// <remarks>The wait is much shorter than a synchronisation. After a wait in vain it pauses for some writes.</remarks>
internal sealed class Companions
{
    private const int LongestRest = 256;
    private static readonly TimeSpan LongestPatience = TimeSpan.FromMicroseconds(500);

    private int _expected = 1;
    private int _rest;
    private int _nextRest = 1;
    private double _syncMicroseconds = 100;

    private TimeSpan Patience
    {
        get
        {
            TimeSpan half = TimeSpan.FromMicroseconds(_syncMicroseconds / 2);
            return half < LongestPatience ? half : LongestPatience;
        }
    }

    /// <summary>Waits until the expected number of writes has arrived, or for as long as that pays.</summary>
    public void Await(Func<int> count)
    {
        if (_rest > 0)
        {
            _rest--;
            return;
        }

        if (count() >= _expected)
        {
            return;
        }

        // The wait is too short for a timer. Other threads can use the processor meanwhile.
        long start = Stopwatch.GetTimestamp();
        TimeSpan patience = Patience;
        SpinWait wait = default;
        while (count() < _expected)
        {
            if (Stopwatch.GetElapsedTime(start) > patience)
            {
                _rest = _nextRest;
                _nextRest = Math.Min(_nextRest * 2, LongestRest);
                return;
            }

            wait.SpinOnce(sleep1Threshold: -1);
        }

        _nextRest = 1;
    }

    /// <summary>Learns from a synchronisation.</summary>
    /// <param name="together">How many writes it served.</param>
    /// <param name="meanwhile">How many more had arrived when it was done.</param>
    /// <param name="took">How long it took.</param>
    public void Learn(int together, int meanwhile, TimeSpan took)
    {
        _expected = together + meanwhile;
        _syncMicroseconds += (took.TotalMicroseconds - _syncMicroseconds) / 16;
    }
}
