using System.Collections.Concurrent;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Measures on this silo's monotonic clock for how long other silos have been joining. Thread-safe.</summary>
/// <remarks>
/// Orleans compares the start of a joining silo with the wall clock of an active one. It would declare a silo dead at once whose clock
/// is five minutes behind. Silos pass their rows on, so the start that Orleans sees must give the same verdict on every clock.
/// </remarks>
internal sealed class JoiningSilos(IOptions<ClusterMembershipOptions> options, [Clock] TimeProvider time)
{
    private static readonly DateTime InTime = new(3000, 1, 1, 0, 0, 0, DateTimeKind.Utc);
    private static readonly DateTime TooLate = new(1900, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private readonly ConcurrentDictionary<SiloAddress, long> _firstSeen = new();

    public void Adjust(MembershipEntry silo)
    {
        if (silo.Status != SiloStatus.Joining)
        {
            _firstSeen.TryRemove(silo.SiloAddress, out _);
            return;
        }

        TimeSpan joining = time.GetElapsedTime(_firstSeen.GetOrAdd(silo.SiloAddress, time.GetTimestamp()));
        silo.StartTime = joining > options.Value.MaxJoinAttemptTime ? TooLate : InTime;
    }
}
