using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Client;

/// <summary>Finds the gateway of a host, for commands that need an Orleans client.</summary>
internal static class HostGateway
{
    private const string NameIt = "name the gateway of a silo with --gateway host:port";

    /// <exception cref="CommandException">No host answers, or it has no gateway.</exception>
    public static async Task<GatewayAnswer> FindAsync(ConnectionSettings settings, TimeProvider time, CancellationToken cancellation)
    {
        await using RaftConnection host = RaftConnection.ToServer(settings, time);
        try
        {
            GatewayAnswer found = (await host.GetAsync<GatewayAnswer>("/api/gateway", cancellation)).Value;
            return System.Net.IPEndPoint.TryParse(found.Gateway ?? "", out _) ? found : throw CommandException.Failed($"{host.Target} names no gateway", NameIt);
        }
        catch (RequestException failure) when (failure.Reason == RequestFailure.NoServer)
        {
            throw CommandException.Unavailable(failure.Message, $"name a running host with --server; for an application, {NameIt}");
        }
    }

    /// <summary>
    /// Connects, and checks that the host's silo is in that cluster. Behind a tunnel or in a container, the address of the host's gateway may
    /// lead to another cluster on this machine, which a restore would overwrite.
    /// </summary>
    public static async Task<IServiceProvider> ConnectAsync(GatewayAnswer found, Func<Task<RaftConnection>> open, CancellationToken cancellation)
    {
        const string advice = $"the host has named this gateway; run the command on the host's machine, or {NameIt}";
        try
        {
            IServiceProvider services = (await open()).GatewayServices!;
            return await HasSiloAsync(services, found.Silo, cancellation)
                ? services
                : throw CommandException.Failed($"from here, gateway {found.Gateway} leads to a different cluster from the host's", advice);
        }
        catch (RequestException failure) when (failure.Reason == RequestFailure.NoServer)
        {
            throw CommandException.Unavailable(failure.Message, advice);
        }
    }

    // A method of its own, because the console starts without Orleans.
    private static async Task<bool> HasSiloAsync(IServiceProvider services, string silo, CancellationToken cancellation)
    {
        try
        {
            IManagementGrain management = services.GetRequiredService<IGrainFactory>().GetGrain<IManagementGrain>(0);
            return (await management.GetHosts(onlyActive: true, cancellation).WaitAsync(cancellation)).Keys.Any(active => active.ToParsableString() == silo);
        }
        catch (Exception failure) when (failure is OrleansException or TimeoutException)
        {
            throw CommandException.Unavailable(
                Diagnostic.Because("the host's gateway does not answer", failure.Message), "run `raft cluster` to see the silos");
        }
    }
}
