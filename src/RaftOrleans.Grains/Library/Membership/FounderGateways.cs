using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Messaging;

namespace RaftOrleans.Grains;

/// <summary>Lets clients of Orleans find gateways by the list of silos.</summary>
internal sealed partial class FounderGateways(
    IMembershipTable silos, IOptions<GatewayOptions> options, IOptions<ClusterOptions> cluster, ILogger<FounderGateways> logger) : IGatewayListProvider
{
    public TimeSpan MaxStaleness => options.Value.GatewayListRefreshPeriod;

    public bool IsUpdatable => true;

    public Task InitializeGatewayListProvider() => Task.CompletedTask;

    public Task InitializeGatewayListProviderAsync(CancellationToken cancellationToken = default) => Task.CompletedTask;

    public Task<IList<Uri>> GetGateways() => GetGatewaysAsync(CancellationToken.None);

    public async Task<IList<Uri>> GetGatewaysAsync(CancellationToken cancellationToken = default)
    {
        MembershipTableData list = await silos.ReadAllAsync(cancellationToken);
        if (list.Members.Count == 0)
        {
            // Orleans keeps trying for minutes, and only says that it finds no gateway.
            LogUnknownCluster(new GuardedLogger(logger), cluster.Value.ClusterId, SettingNames.ClusterName);
        }

        return
        [
            .. list.Members
                .Select(static member => member.Item1)
                .Where(static silo => silo.Status == SiloStatus.Active && silo.ProxyPort > 0)
                .Select(static silo => SiloAddress.New(silo.SiloAddress.Endpoint.Address, silo.ProxyPort, silo.SiloAddress.Generation).ToGatewayUri()),
        ];
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The founding silos answer, but no silo has joined the cluster '{ClusterId}'. Set Orleans:ClusterId or ClusterOptions.ClusterId of this client"
            + " to that of the silos; theirs is '{DefaultId}' if they have Raft:Members and set none")]
    private static partial void LogUnknownCluster(ILogger logger, string clusterId, string defaultId);
}
