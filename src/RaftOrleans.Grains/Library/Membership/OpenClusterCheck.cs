using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Refuses a silo with protected ports before it enters the list of a cluster with open ones.</summary>
/// <remarks>It could reach none of them, and Orleans would retry for minutes and let it vote them dead.</remarks>
internal sealed partial class OpenClusterCheck(
    PortSecret secret, ISiloStatusOracle silos, DirectDialer dialer, ILogger<OpenClusterCheck> logger) : ISiloPart
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(3);

    private readonly ILogger _logger = new GuardedLogger(logger);

    public void Join(SiloLifecycle lifecycle)
    {
        if (secret.Value is not null)
        {
            lifecycle.On(SiloSteps.OpenCluster, CheckAsync);
        }
    }

    /// <summary>Active silos reach each other, so the first answer stands for all.</summary>
    private async Task CheckAsync(CancellationToken cancellation)
    {
        IEnumerable<SiloAddress> others = silos.GetActiveSilos().Where(silo => !silo.Endpoint.Equals(silos.SiloAddress.Endpoint));
        await foreach (Task<bool> answer in Task.WhenEach(others.Select(silo => IsProtectedAsync(silo, cancellation))))
        {
            if (await answer)
            {
                return;
            }
        }
    }

    /// <returns>False if the silo gives no answer.</returns>
    private async Task<bool> IsProtectedAsync(SiloAddress silo, CancellationToken cancellation)
    {
        using TimeLimit limit = new(AnswerWithin, HostClock.Time, cancellation);
        try
        {
            await dialer.ShakeHandsAsync(silo, limit.Token);
            return true;
        }
        catch (OpenPortException)
        {
            throw LateRefusal.AtStart(
                $"its secret protects its ports, but those of the running silo {silo.Endpoint} are open;"
                + $" set {PortProtection.Setting}=false for a rolling upgrade, and remove that line at the next stop of all silos");
        }
        catch (Exception failure)
        {
            LogNoAnswer(_logger, silo, failure);
            return false;
        }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "Silo {Silo} does not show whether its ports are protected")]
    private static partial void LogNoAnswer(ILogger logger, SiloAddress silo, Exception failure);
}
