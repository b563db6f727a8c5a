namespace RaftOrleans.Core;

/// <summary>
/// The clock of a node's process. It may be ahead and run fast or slow, but it never goes back. It counts whole ticks and millionths, so
/// the moment at which it shows a given time is exact.
/// </summary>
/// <param name="worldTime">Reads the world's clock, by which networks, disks and reports go.</param>
internal sealed class LocalClock(Func<TimeSpan> worldTime)
{
    private const int Millionths = 1_000_000;

    private TimeSpan _worldOrigin;
    private TimeSpan _localOrigin;
    private long _rate = Millionths;

    public TimeSpan Now => LocalTimeOf(worldTime());

    /// <summary>How many millionths it runs faster than the world's; negative for slower.</summary>
    public int Drift => (int)(_rate - Millionths);

    /// <summary>How far it was set forward in all.</summary>
    public TimeSpan Ahead { get; private set; }

    /// <summary>The first moment of the world at which it shows a time, or the end of time.</summary>
    public TimeSpan WorldTimeOf(TimeSpan local)
    {
        if (local == TimeSpan.MaxValue)
        {
            return local;
        }

        if (_rate == Millionths)
        {
            return _worldOrigin + (local - _localOrigin);
        }

        (long whole, bool hasRest) = Scale((local - _localOrigin).Ticks, Millionths, _rate);
        return _worldOrigin + new TimeSpan(hasRest ? whole + 1 : whole);
    }

    /// <summary>From now on it runs so much faster than the world's clock.</summary>
    /// <param name="millionths">Above -1,000,000; negative for slower.</param>
    public void SetDrift(int millionths)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(millionths, -Millionths);
        SetForward(TimeSpan.Zero);
        _rate = Millionths + millionths;
    }

    /// <summary>Sets the clock forward.</summary>
    /// <param name="by">Zero or more.</param>
    public void SetForward(TimeSpan by)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(by, TimeSpan.Zero);
        Ahead += by;
        Skip(by);
    }

    /// <summary>Lets time pass on this clock alone. Unlike an offset, that is no fault in force.</summary>
    public void Skip(TimeSpan by)
    {
        TimeSpan now = worldTime();
        (_localOrigin, _worldOrigin) = (LocalTimeOf(now) + by, now);
    }

    /// <summary>Sets the clock forward by what it is not ahead yet, and sets its drift.</summary>
    public void Apply(TimeSpan ahead, int driftMillionths)
    {
        SetForward(ahead > Ahead ? ahead - Ahead : TimeSpan.Zero);
        SetDrift(driftMillionths);
    }

    public TimeSpan LocalTimeOf(TimeSpan time) => _localOrigin + (_rate == Millionths
        ? time - _worldOrigin
        : new TimeSpan(Scale((time - _worldOrigin).Ticks, _rate, Millionths).Whole));

    /// <summary>Multiplies and divides exactly. 128-bit division is as dear as the rest of an event, so small numbers do without.</summary>
    private static (long Whole, bool HasRest) Scale(long ticks, long factor, long divisor)
    {
        const long few = long.MaxValue / (Millionths * 2L);
        if (ticks is > -few and < few && factor <= Millionths * 2L)
        {
            long product = ticks * factor;
            long whole = product / divisor;
            return (whole, whole * divisor < product);
        }

        Int128 wide = (Int128)ticks * factor;
        Int128 wideWhole = wide / divisor;

        // By a clock that almost stands still, a deadline can lie beyond the range of times.
        return ((long)Int128.Clamp(wideWhole, long.MinValue / 2, long.MaxValue / 2), wideWhole * divisor < wide);
    }
}
