using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Chooses the address of a silo from the founding silos, if no setting and no code names one.</summary>
/// <remarks>
/// The silo takes a member's address that this machine has, or else the address from which it reaches a member. So its own name need not
/// resolve yet. Orleans reads the address in constructors, so the wait for the first name has to block.
/// </remarks>
/// <param name="members">The founders, with <paramref name="self"/> first.</param>
/// <param name="self">The founder that the settings name as this silo, or null.</param>
internal sealed class SiloAddressFinder(
    IReadOnlyList<FounderAddress> members,
    FounderAddress? self,
    bool listensElsewhere,
    MachineNetwork network,
    ILogger logger,
    TimeProvider time,
    CancellationToken stopping)
    : IPostConfigureOptions<EndpointOptions>
{
    public static void AddTo(IServiceCollection services, RaftSiloOptions options)
    {
        FounderAddress? self = FounderAddress.TryParse(options.Self ?? "");
        FounderAddress[] members = [.. options.Members.Select(FounderAddress.TryParse).OfType<FounderAddress>().OrderBy(member => member != self)];

        // Before Orleans' own step, which takes any address of the machine.
        services.Insert(0, ServiceDescriptor.Singleton<IPostConfigureOptions<EndpointOptions>>(provider => new SiloAddressFinder(
            [.. members.Union(StoredSeats(provider))],
            self,
            options.Listen is not null,
            provider.GetService<MachineNetwork>() ?? MachineNetwork.Real,
            new GuardedLogger(provider.GetRequiredService<ILogger<SiloAddressFinder>>()),
            provider.GetClock(),
            provider.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? CancellationToken.None)));
    }

    /// <exception cref="OperationCanceledException">The application stops before any name resolves.</exception>
    public void PostConfigure(string? name, EndpointOptions options)
    {
        StartProgress progress = new(logger, time);
        while (options.AdvertisedIPAddress is null)
        {
            IPAddress[][] hosts = network.ResolveAsync(members, stopping).GetAwaiter().GetResult();

            // A silo that listens elsewhere is behind a translation of addresses, and its name has the outer one.
            IPAddress? outer = self is not null && (listensElsewhere || options.SiloListeningEndpoint is not null) ? hosts[0].FirstOrDefault() : null;
            if ((outer ?? Choose([.. hosts.SelectMany(static host => host)])) is { } address)
            {
                options.AdvertisedIPAddress = address;
                return;
            }

            progress.Waits(
                $"until one of the founding silos {string.Join(", ", members)} resolves to a reachable address, which tells it its own;"
                + $" {SettingNames.Section}:{nameof(RaftSiloOptions.Address)} can name that instead");
            Task.Delay(FoundingMembers.ResolveAgainAfter, time, stopping).GetAwaiter().GetResult();
        }
    }

    /// <summary>The names in the settings may all be gone since the seats have moved.</summary>
    private static IEnumerable<FounderAddress> StoredSeats(IServiceProvider services) =>
        new FounderFiles(services.GetService<WriteAheadLog>()).Read().Seats.Seats.Select(static seat => FounderAddress.TryParse(seat.Address)!);

    private IPAddress? Choose(IPAddress[] found)
    {
        ILookup<bool, IPAddress> isLocal = found.ToLookup(network.IsLocal);

        // Many systems resolve their own name to loopback, where the other machines would not find the silo.
        return isLocal[true].FirstOrDefault(address => !IPAddress.IsLoopback(address) || !isLocal.Contains(false))
            ?? isLocal[false].Select(network.SourceFor).FirstOrDefault(static source => source is not null);
    }
}
