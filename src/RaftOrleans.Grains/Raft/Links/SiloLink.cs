using System.Collections.Concurrent;

namespace RaftOrleans.Grains;

/// <summary>The way from this silo to another: whether that one is there, and the messages of all groups for it. Thread-safe.</summary>
/// <param name="name">The name of the other silo, if it is known.</param>
internal sealed class SiloLink(SiloAddress address, string? name, SiloRoute route, TimeProvider time)
{
    /// <summary>Beats without a sign of life, after which the silo is absent. A pause of this silo counts as one beat, however long it is.</summary>
    public const int MissedBeats = 5;

    /// <summary>A process that seems to have ended gets fewer beats, because Orleans logs each one that fails.</summary>
    private const int BeatsPerRetry = 10;

    private int _sinceHeard;
    private int _sinceAnswered;
    private int _connections;

    public SiloAddress Address => address;

    public string? Name => name;

    public SiloRoute Route => route;

    public ISiloPost Post => route.Post;

    public SiloTraffic Traffic { get; } = new(route, time);

    /// <summary>The calls of this silo that wait for an answer on the link, by number.</summary>
    public ConcurrentDictionary<long, LinkCall> OpenCalls { get; } = new();

    /// <summary>Whether signs of life pass in both directions.</summary>
    public bool IsPresent { get; private set; } = true;

    /// <summary>Whether a connection of the <see cref="DirectDialer"/> is open. It stays open while the other process stalls.</summary>
    public bool IsConnected => Volatile.Read(ref _connections) > 0;

    /// <summary>Whether the other end has closed a connection that was in use, since the dialer last connected.</summary>
    public bool HasHungUp { get; private set; }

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

    /// <summary>The other process has probably ended. Unless it is heard before, the next beat finds it absent.</summary>
    public void Doubt()
    {
        HasHungUp = true;
        Volatile.Write(ref _sinceAnswered, MissedBeats * SiloLoad.MostSlowdown);
    }

    public void Connected()
    {
        Interlocked.Increment(ref _connections);
        HasHungUp = false;
    }

    public void Disconnected() => Interlocked.Decrement(ref _connections);

    /// <summary>Sends a sign of life.</summary>
    /// <returns>Whether <see cref="IsPresent"/> has changed.</returns>
    public bool Beat(int slowdown)
    {
        // An absent silo must not seem to be back only because the limit has risen.
        int limit = MissedBeats * (IsPresent ? Math.Max(slowdown, Slowdown) : 1);
        int unheard = Interlocked.Increment(ref _sinceHeard);
        if (unheard <= limit || IsConnected || !HasHungUp || unheard % BeatsPerRetry == 0)
        {
            route.Beat(unheard <= limit, slowdown, isAlsoCall: !IsPresent);
        }

        bool wasPresent = IsPresent;
        IsPresent = Interlocked.Increment(ref _sinceAnswered) <= limit;
        if (wasPresent && !IsPresent)
        {
            // A direct connection that is stuck gives way to calls.
            route.Use(null);
        }

        return IsPresent != wasPresent;
    }

    public void End() => (IsPresent, IsDead) = (false, true);

    /// <summary>Removes a call from <see cref="OpenCalls"/>.</summary>
    /// <returns>Null if it has its answer or has failed.</returns>
    public LinkCall? TakeCall(long number) => OpenCalls.TryRemove(number, out LinkCall? call) ? call : null;

    /// <summary>Fails the calls that wait for the silo.</summary>
    /// <param name="reason">Follows the silo's name in the message.</param>
    public void AbandonCalls(string reason = "is dead")
    {
        foreach ((long number, _) in OpenCalls)
        {
            TakeCall(number)?.SetException(new SiloUnavailableException($"silo {name ?? address.ToString()} {reason}"));
        }
    }

    /// <summary>Fails the calls that have waited too long.</summary>
    public void ExpireCalls(TimeSpan timeout)
    {
        foreach ((long number, LinkCall call) in OpenCalls)
        {
            if (time.GetElapsedTime(call.SentAt) > timeout)
            {
                Traffic.Withdraw(call.Lane, number);
                TakeCall(number)?.SetException(new TimeoutException($"silo {name ?? address.ToString()} has not answered"));
            }
        }
    }
}
