namespace RaftOrleans.Core;

/// <summary>A number that the next ETag or fencing token must exceed, so that they rise even when the log of their group goes back. Thread-safe.</summary>
/// <remarks>
/// The floor is the highest version that this process has seen, or the wall clock in microseconds if that is higher. A group never lowers its
/// versions, so a wrong clock cannot harm it. The clock only covers versions of a lost history that the writing process has not seen.
/// </remarks>
internal sealed class VersionFloor(TimeProvider time, ClientDuties duties)
{
    private const long MicrosecondsPerSecond = 1_000_000;

    private long _seen;

    public long Current => duties.RaisesVersions() ? Math.Max(Volatile.Read(ref _seen), Clock) : 0;

    /// <summary>The clock's part. Whole seconds let most commands find the versions above the floor already.</summary>
    public long Clock => duties.RaisesVersions() ? time.GetUtcNow().ToUnixTimeSeconds() * MicrosecondsPerSecond : 0;

    public void Saw(long version)
    {
        long seen = Volatile.Read(ref _seen);
        while (version > seen)
        {
            seen = Interlocked.CompareExchange(ref _seen, version, seen);
        }
    }
}
