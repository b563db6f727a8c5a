namespace RaftOrleans.Grains;

/// <summary>Tells when a schedule began and when it last saved, as the wall clock counts now. Any thread may read it.</summary>
/// <remarks>The wall clock gives the age of a backup only at first sight. So a corrected clock neither delays nor hides the next.</remarks>
internal sealed class BackupAges(TimeProvider time, TimeSpan interval)
{
    private readonly long _startedAt = time.GetTimestamp();
    private volatile Sight? _newest;
    private bool _hasLooked;

    public DateTimeOffset Started => WallTimeOf(_startedAt);

    public DateTimeOffset? Newest => _newest is { } seen ? WallTimeOf(seen.At) - seen.Age : null;

    /// <summary>The time in the name of the next backup. Names rise with any clock, because they decide which backups are kept.</summary>
    public DateTimeOffset NextName => _newest?.Name.AddSeconds(1) is { } next && next > time.GetUtcNow() ? next : time.GetUtcNow();

    /// <param name="name">The latest time in the name of a backup; null if there is none.</param>
    /// <returns>Whether it has changed.</returns>
    public bool Note(DateTimeOffset? name)
    {
        bool isNew = name != _newest?.Name;
        if (isNew)
        {
            _newest = name is { } named ? new Sight(named, AgeOf(named), time.GetTimestamp()) : null;
        }

        _hasLooked = true;
        return isNew;
    }

    /// <summary>A backup from the future is new if it has appeared since the last look. Otherwise it may have any age.</summary>
    private TimeSpan AgeOf(DateTimeOffset name) => (time.GetUtcNow() - name) switch
    {
        { Ticks: >= 0 } age => age,
        _ => _hasLooked ? TimeSpan.Zero : interval,
    };

    private DateTimeOffset WallTimeOf(long timestamp)
    {
        TimeSpan elapsed = time.GetElapsedTime(timestamp);
        return time.GetUtcNow() - elapsed;
    }

    private sealed record Sight(DateTimeOffset Name, TimeSpan Age, long At);
}
