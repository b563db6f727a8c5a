using System.Net;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Watches the ports and keep-alives of listed silos while this one starts. For one caller at a time.</summary>
/// <remarks>
/// A failed connection proves nothing, because a firewall causes the same error. A silo has ended if this one has its endpoint, if its port on this
/// machine has no listener, or if it writes no keep-alive while this silo watches.
/// </remarks>
internal sealed partial class SiloWatch(
    ILocalSiloDetails self,
    IOptions<ClusterMembershipOptions> options,
    ILogger<SiloWatch> logger,
    [Clock] TimeProvider time,
    MachineNetwork? network = null)
{
    /// <summary>A silo with an open port may only stall, so it gets as much time as Orleans' probes would give it.</summary>
    private const int OpenPortFactor = 5;

    /// <summary>A longer time between two looks shows that the founders were away. No silo can write a keep-alive then.</summary>
    private static readonly TimeSpan Outage = TimeSpan.FromSeconds(5);

    private readonly ILogger _logger = new GuardedLogger(logger);
    private readonly Dictionary<SiloAddress, Seen> _seen = [];
    private long _lookedAt = time.GetTimestamp();

    /// <summary>The timestamp at which the last outage has ended. Silence counts from then on.</summary>
    public long Since { get; private set; } = time.GetTimestamp();

    public SiloAddress Self => self.SiloAddress;

    internal Func<IPEndPoint, CancellationToken, Task<PortState>> ProbeAsync { get; init; } =
        (endpoint, cancellation) => PortProbe.RunAsync(endpoint, network, time, cancellation);

    /// <param name="silos">Entries that are not dead, from a read that began after the last look and has just ended.</param>
    public async Task<SiloSigns[]> LookAsync(IReadOnlyList<MembershipEntry> silos, CancellationToken cancellation)
    {
        Since = time.GetElapsedTime(_lookedAt) >= Outage ? time.GetTimestamp() : Since;
        PortState[] ports = await Task.WhenAll(
            silos.Select(silo => HasOwnEndpoint(silo) ? Task.FromResult(PortState.UnusedHere) : ProbeAsync(silo.SiloAddress.Endpoint, cancellation)));
        SiloSigns[] signs = [.. silos.Zip(ports, Note)];
        _lookedAt = time.GetTimestamp();
        return signs;
    }

    public bool HasOwnEndpoint(MembershipEntry silo) => silo.SiloAddress.Endpoint.Equals(self.SiloAddress.Endpoint);

    private SiloSigns Note(MembershipEntry silo, PortState port)
    {
        bool isOpen = port == PortState.Open;
        if (!_seen.TryGetValue(silo.SiloAddress, out Seen seen) || seen.KeepAlive != silo.IAmAliveTime)
        {
            bool hasWritten = _seen.ContainsKey(silo.SiloAddress);
            seen = new Seen(silo.IAmAliveTime, time.GetTimestamp(), seen.WasOpen, new SiloSigns(isOpen, hasWritten, HasEnded: false));
            if (hasWritten && !isOpen && silo.Status == SiloStatus.Active)
            {
                LogUnreached(silo.SiloAddress.Endpoint);
            }
        }

        // Only active silos write keep-alives, and Orleans waits for no others. The list shows each one that was written before the last look ended.
        bool wasOpen = seen.WasOpen || isOpen;
        bool hasEnded = seen.Signs.HasEnded
            || HasOwnEndpoint(silo)
            || (port == PortState.UnusedHere && silo.HostName == self.DnsHostName)
            || ((silo.Status == SiloStatus.Active || wasOpen) && IsTooLong(time.GetElapsedTime(Math.Max(seen.Since, Since), _lookedAt), wasOpen));
        return (_seen[silo.SiloAddress] = seen with { WasOpen = wasOpen, Signs = seen.Signs with { IsOpen = isOpen, HasEnded = hasEnded } }).Signs;
    }

    /// <summary>A cluster that lets machines pause for longer gives them that time here, too.</summary>
    private bool IsTooLong(TimeSpan silence, bool wasOpen) =>
        silence >= options.Value.IAmAliveTablePublishTimeout * options.Value.NumMissedTableIAmAliveLimit * (wasOpen ? OpenPortFactor : 1)
        && silence >= options.Value.ProbeTimeout * options.Value.NumMissedProbesLimit;

    [LoggerMessage(
        Level = LogLevel.Warning, Message = "The silo {Endpoint} runs, but this silo cannot connect to it and waits. Does a firewall block that port?")]
    private partial void LogUnreached(IPEndPoint endpoint);

    /// <param name="Since">When this silo first saw that keep-alive.</param>
    private readonly record struct Seen(DateTime KeepAlive, long Since, bool WasOpen, SiloSigns Signs);
}
