using System.Reflection;
using Orleans.Runtime.GrainDirectory;

namespace RaftOrleans.Grains;

/// <summary>Makes this silo forget where it has seen grains on a silo that is shutting down.</summary>
/// <remarks>
/// Orleans does that for its built-in directory. For any other it waits until the silo is dead, and the calls that reach the silo in its last moments fail.
/// Its cache is not public; if a later Orleans keeps it elsewhere, only those calls fail again.
/// </remarks>
internal sealed class LeavingSilos(IClusterMembershipService membership, IServiceProvider services, [Clock] TimeProvider time) : SiloWorker(time)
{
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(50);

    /// <summary>The cache may have a million entries, so the pause after a sweep is so many times as long as the sweep.</summary>
    private const int RestPerSweep = 10;

    /// <summary>Null if it is not where it is expected.</summary>
    public IGrainDirectoryCache? Cache =>
        typeof(IGrainDirectoryCache).Assembly.GetType("Orleans.Runtime.GrainDirectory.CachedGrainLocator") is { } type && services.GetService(type) is { } locator
            ? type.GetFields(BindingFlags.Instance | BindingFlags.NonPublic).Select(member => member.GetValue(locator)).OfType<IGrainDirectoryCache>().FirstOrDefault()
            : null;

    /// <summary>The leaving silo forwards calls, so it must forget its own grains too.</summary>
    protected override SiloStep LastStep => SiloSteps.EndLinks;

    protected override async Task RunAsync(CancellationToken stop)
    {
        if (Cache is not { } cache)
        {
            return;
        }

        await foreach (ClusterMembershipSnapshot _ in membership.MembershipUpdates.WithCancellation(stop))
        {
            // A grain that is still at work there is looked up and cached again.
            while (FindLeaving() is { Count: > 0 } leaving && !stop.IsCancellationRequested)
            {
                long start = Time.GetTimestamp();
                foreach (GrainAddress address in cache.KeyValues.Select(static entry => entry.ActivationAddress).Where(address => leaving.Contains(address.SiloAddress)))
                {
                    cache.Remove(address);
                }

                await DelayAsync(MinPause + (Time.GetElapsedTime(start) * RestPerSweep), stop);
            }
        }
    }

    private HashSet<SiloAddress?> FindLeaving() =>
    [
        .. membership.CurrentSnapshot.Members.Values
            .Where(silo => silo.Status is SiloStatus.ShuttingDown or SiloStatus.Stopping)
            .Select(static silo => silo.SiloAddress),
    ];
}
