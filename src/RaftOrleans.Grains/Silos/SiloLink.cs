namespace RaftOrleans.Grains;

/// <summary>The way from this silo to another: whether that one is there, and the messages of all groups for it. Thread-safe.</summary>
/// <param name="name">The name of the other silo, if it is known.</param>
internal sealed class SiloLink(SiloAddress address, string? name, ISiloPost post, SiloAddress self)
{
    /// <summary>Beats without a sign of life, after which the silo is absent. A pause of this silo counts as one beat, however long it is.</summary>
    public const int MissedBeats = 5;

    private int _sinceHeard;
    private int _sinceAnswered;

    public SiloAddress Address => address;

    public string? Name => name;

    public ISiloPost Post => post;

    public SiloTraffic Traffic { get; } = new(post, self);

    /// <summary>Whether signs of life pass in both directions.</summary>
    public bool IsPresent { get; private set; } = true;

    /// <summary>Whether Orleans has declared the silo dead, which is final.</summary>
    public bool IsDead { get; private set; }

    /// <summary>What the load of the other silo asks for.</summary>
    public int Slowdown { get; private set; } = 1;

    public void Heard(bool hearsThisSilo, int slowdown)
    {
        Slowdown = slowdown;
        Volatile.Write(ref _sinceHeard, 0);
        if (hearsThisSilo)
        {
            Volatile.Write(ref _sinceAnswered, 0);
        }
    }

    /// <summary>Sends a sign of life.</summary>
    /// <returns>Whether <see cref="IsPresent"/> has changed.</returns>
    public bool Beat(int slowdown)
    {
        // An absent silo must not seem to be back only because the limit has risen.
        int limit = MissedBeats * (IsPresent ? Math.Max(slowdown, Slowdown) : 1);
        post.Beat(self, Interlocked.Increment(ref _sinceHeard) <= limit, slowdown, takesFrames: true).Ignore();
        bool wasPresent = IsPresent;
        IsPresent = Interlocked.Increment(ref _sinceAnswered) <= limit;
        return IsPresent != wasPresent;
    }

    public void End() => (IsPresent, IsDead) = (false, true);

    public void Send(Parcel parcel) => Traffic.Send(parcel);
}
