namespace RaftOrleans.Grains;

/// <summary>
/// Decides how much the nodes of an overloaded silo slow their timers down (<see cref="RaftNode.Slowdown"/>). Without that, late messages cause
/// elections, which make messages later, and a silo with many groups never recovers.
/// </summary>
internal sealed class SiloLoad
{
    public const int MostSlowdown = 32;

    /// <summary>Fewer nodes do not overload a silo with their timers, so they keep their options unless the silo is starved.</summary>
    public const int FewestNodes = 200;

    /// <summary>The limit for a starved silo with fewer nodes.</summary>
    public const int MostSlowdownOfFew = 8;

    /// <summary>Beats without a need for the slowdown, after which it is halved.</summary>
    public const int CalmBeats = 10;

    /// <summary>How long work may wait for a thread at the usual timeouts. A round of messages waits about ten times.</summary>
    private static readonly TimeSpan UsualLag = TimeSpan.FromMilliseconds(10);

    /// <summary>A timer is about so late on an idle machine.</summary>
    private static readonly TimeSpan TimerLag = TimeSpan.FromMilliseconds(3);

    /// <summary>A single long pause must not count for much in the mean.</summary>
    private static readonly TimeSpan MaxCountedLag = TimeSpan.FromMilliseconds(100);

    /// <summary>A beat that waits longer adds to the arrears, and one that waits less pays them off.</summary>
    private static readonly TimeSpan BearableLag = TimeSpan.FromMilliseconds(50);

    /// <summary>With these arrears a silo is starved of processor time. They take a hundred late beats, so a pause is not enough.</summary>
    private static readonly TimeSpan StarvedArrears = TimeSpan.FromSeconds(5);

    private int _calm;
    private TimeSpan _arrears;
    private TimeSpan _meanLag;

    public int Slowdown { get; private set; } = 1;

    /// <summary>The highest slowdown of this silo and those that it hears.</summary>
    public int OfCluster { get; set; } = 1;

    /// <summary>See <see cref="LinkWindow.Slack"/>. A frame and its acknowledgement each wait for a thread at both ends.</summary>
    public TimeSpan Slack => _meanLag > TimerLag ? 4 * (_meanLag - TimerLag) : TimeSpan.Zero;

    /// <summary>A loop that gave up as early as usual would add calls faster than an overloaded cluster answers them.</summary>
    public TimeSpan Stretch(TimeSpan timeout) => timeout * OfCluster;

    /// <summary>Called with each beat.</summary>
    /// <param name="lag">How long the beat has waited for a thread.</param>
    public void Note(TimeSpan lag, int nodes)
    {
        TimeSpan counted = lag < MaxCountedLag ? lag : MaxCountedLag;
        _meanLag += (counted - _meanLag) / 8;
        _arrears = TimeSpan.FromTicks(Math.Clamp((_arrears + counted - BearableLag).Ticks, 0, 2 * StarvedArrears.Ticks));
        double needed = nodes >= FewestNodes ? lag / UsualLag
            : _arrears >= StarvedArrears ? Math.Min(lag / UsualLag, MostSlowdownOfFew)
            : 0;
        _calm = needed > Slowdown / 2.0 ? 0 : _calm + 1;
        if (needed > Slowdown)
        {
            Slowdown = Math.Min(Slowdown * 2, MostSlowdown);
        }
        else if (_calm == CalmBeats)
        {
            (Slowdown, _calm) = (Math.Max(Slowdown / 2, 1), 0);
        }
    }
}
