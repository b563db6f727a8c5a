using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;

namespace RaftOrleans.Grains;

/// <summary>Recognizes the directory entries of an earlier list of silos. A lone silo has a new list at each start. Thread-safe.</summary>
/// <remarks>
/// Orleans takes an unknown silo for dead if the entry has an older version of the list. Otherwise it goes by the silo's generation,
/// which is a wall clock. An entry is still replaced only after its lease.
/// </remarks>
internal sealed class UnlistedSilos(
    IClusterMembershipService cluster, IMembershipTable table, TimeProvider time, IHostApplicationLifetime? host = null)
{
    /// <summary>The entries of a silo that has just joined must serve while the list does not answer.</summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<SiloAddress, bool> _unlisted = new();

    /// <returns>The entry, with the first version of the list if its silo is not listed.</returns>
    public async ValueTask<GrainAddress> BackdateAsync(GrainAddress entry, CancellationToken cancellation)
    {
        (ClusterMembershipSnapshot known, SiloAddress silo) = (cluster.CurrentSnapshot, entry.SiloAddress!);
        bool isUndecided = entry.MembershipVersion >= known.Version && known.GetSiloStatus(silo) == SiloStatus.None;
        return isUndecided && (_unlisted.ContainsKey(silo) || await IsUnlistedAsync(silo).WaitAsync(cancellation))
            ? new() { GrainId = entry.GrainId, ActivationId = entry.ActivationId, SiloAddress = silo, MembershipVersion = new(0) }
            : entry;
    }

    /// <summary>A silo is listed before it writes an entry, so a read that begins after the entry was found is proof.</summary>
    private async Task<bool> IsUnlistedAsync(SiloAddress silo)
    {
        using CancellationTokenSource late = new(ReadTimeout, time);
        await OtherLeases.TryAsync(async () =>
        {
            // A silo that stops may get the list as it has last read it.
            MembershipTableData list = await table.ReadRowAsync(silo, late.Token).WaitAsync(late.Token);
            if (list.TryGet(silo) is null && host is not { ApplicationStopping.IsCancellationRequested: true })
            {
                _unlisted[silo] = true;
            }
        });
        return _unlisted.ContainsKey(silo);
    }
}
