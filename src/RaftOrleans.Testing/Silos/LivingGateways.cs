using System.Net;
using Orleans.Messaging;

namespace RaftOrleans.Testing;

/// <summary>Gives a client the gateways of the silos that are active, as the list of silos does in production.</summary>
internal sealed class LivingGateways(FoundedCluster cluster) : IGatewayListProvider
{
    /// <summary>A client in production asks once a minute, which a test would have to wait for.</summary>
    public static readonly TimeSpan RefreshPeriod = TimeSpan.FromMilliseconds(100);

    private IList<Uri> _last = [];
    private int _reads;

    public TimeSpan MaxStaleness => RefreshPeriod;

    public bool IsUpdatable => true;

    public Task InitializeGatewayListProvider() => Task.CompletedTask;

    public Task<IList<Uri>> GetGateways()
    {
        Uri[] active =
            [.. cluster.Membership.Active.Select(silo => new IPEndPoint(IPAddress.Loopback, cluster.GatewayOf(silo)).ToGatewayUri())];
        _last = active.Length > 0 ? active : _last;
        Interlocked.Increment(ref _reads);
        return Task.FromResult(_last);
    }

    /// <summary>Waits until the client uses the present list. It asks again only after it has dealt with an answer.</summary>
    public Task FollowAsync(Wait wait)
    {
        int goal = Volatile.Read(ref _reads) + 3;
        return wait.UntilAsync("a client to learn the gateways", () => Task.FromResult(Volatile.Read(ref _reads) >= goal));
    }
}
