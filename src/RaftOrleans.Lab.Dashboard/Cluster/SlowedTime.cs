using System.Runtime.CompilerServices;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>
/// The speed of a world while pages show something slowly. Several may do so at once, in any groups: the slowest of them counts, and the last
/// one gives the usual speed back.
/// </summary>
internal sealed class SlowedTime
{
    private static readonly ConditionalWeakTable<IWorldClock, SlowedTime> All = [];

    private readonly Lock _lock = new();
    private readonly IWorldClock _clock;

    /// <summary>The speeds that pages want, by what they show.</summary>
    private readonly Dictionary<SlowMotion, double> _wanted = [];

    /// <summary>The speeds that were set here. Any other is a choice of a user, and stays.</summary>
    private readonly HashSet<double> _set = [];

    /// <summary>The speed before; null while no page shows anything slowly.</summary>
    private double? _usual;

    private SlowedTime(IWorldClock clock) => _clock = clock;

    public static SlowedTime Of(IWorldClock clock) => All.GetValue(clock, static clock => new SlowedTime(clock));

    /// <summary>Asks for a speed, in place of the one that the same page wanted before.</summary>
    /// <returns>False if a user has set another speed meanwhile.</returns>
    public async Task<bool> SlowAsync(SlowMotion shown, double speed)
    {
        double now = (await _clock.GetStatusAsync()).Speed;
        double slowest;
        lock (_lock)
        {
            _usual ??= now;
            if (_wanted.ContainsKey(shown) && !_set.Contains(now))
            {
                return false;
            }

            _wanted[shown] = speed;
            slowest = _wanted.Values.Min();
            _set.Add(slowest);
        }

        if (slowest != now)
        {
            await _clock.SetSpeedAsync(slowest);
        }

        return true;
    }

    public async Task EndAsync(SlowMotion shown)
    {
        lock (_lock)
        {
            if (!_wanted.Remove(shown) || _wanted.Count > 0)
            {
                return;
            }
        }

        double now = (await _clock.GetStatusAsync()).Speed;
        double? usual;
        lock (_lock)
        {
            usual = _set.Contains(now) ? _usual : null;
        }

        if (usual is { } before)
        {
            await _clock.SetSpeedAsync(before);
        }

        lock (_lock)
        {
            if (_wanted.Count == 0)
            {
                _usual = null;
                _set.Clear();
            }
        }
    }
}
