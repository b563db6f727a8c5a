using Orleans.Configuration;

namespace RaftOrleans.Grains;

internal static class QuickMembership
{
    /// <summary>
    /// How often a silo writes that it lives. After three missed periods it counts as dead, so restarted silos do not wait for their own
    /// earlier lives. Orleans would wait for more than a minute, to spare a database.
    /// </summary>
    private static readonly TimeSpan SignOfLife = TimeSpan.FromSeconds(5);

    public static void DeclareLostAfter(this ISiloBuilder silo, RaftSiloOptions options) => silo.Configure<ClusterMembershipOptions>(membership =>
    {
        membership.NumMissedProbesLimit = options.MissedProbes;
        membership.ProbeTimeout = options.ProbeTimeout;

        // Orleans would shorten it to a half between fast silos, and so probe twice as often and give a silo up in half the time.
        membership.MinProbeTimeout = membership.MaxProbeTimeout = membership.ProbeTimeout;
    });

    public static void UseQuickMembership(this ISiloBuilder silo) => silo.Services.SetDefaults<ClusterMembershipOptions>(static membership =>
    {
        membership.IAmAliveTablePublishTimeout = SignOfLife;
        membership.TableRefreshTimeout = SignOfLife;
    });
}
