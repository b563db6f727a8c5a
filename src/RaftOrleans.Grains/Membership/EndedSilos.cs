using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Declares silos dead whose processes have ended, before this one learns of them and before it listens itself.</summary>
/// <remarks>
/// A silo that believes in an earlier process of another one connects to the next process in its place, and uses the connection for both. Orleans
/// closes the connections to a dead silo after 10 s. Calls in flight then get no answer, and their callers wait for half a minute.
/// <para>
/// A failed connection proves nothing, because a firewall causes the same error. A silo has ended if this one has its endpoint, if its port on this
/// machine has no listener, or if it also writes no keep-alive while this silo watches. This silo stays out of the list as long as it cannot
/// reach an active one, because Orleans lets a joining silo vote.
/// </para>
/// </remarks>
internal sealed partial class EndedSilos(
    IMembershipTable table, ILocalSiloDetails silo, IOptions<ClusterMembershipOptions> options, ILogger<EndedSilos> logger, [Clock] TimeProvider time)
    : ILifecycleParticipant<ISiloLifecycle>
{
    /// <summary>The founding silos are there by then, and the silo listens in the next stage.</summary>
    private const int Stage = ServiceLifecycleStage.RuntimeInitialize - 2;

    /// <summary>Silos that restart at new addresses wait for three periods. Orleans' periods are longer, to spare a database.</summary>
    private static readonly TimeSpan KeepAlivePeriod = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(200);

    /// <summary>A call to the list that takes this long shows that the founders were away.</summary>
    private static readonly TimeSpan Outage = TimeSpan.FromSeconds(5);

    private readonly ILogger _logger = new GuardedLogger(logger);
    private readonly HashSet<SiloAddress> _living = [];

    /// <summary>The last keep-alive of each silo that accepts no connection, and when this silo first saw it.</summary>
    private readonly Dictionary<SiloAddress, (DateTime KeepAlive, long Since)> _unreached = [];
    private bool _wasBelievedIn;
    private long _joiningSince;

    internal Func<IPEndPoint, CancellationToken, Task<PortState>> ProbeAsync { get; init; } =
        (endpoint, cancellation) => PortProbe.RunAsync(endpoint, time, cancellation);

    public static void AddTo(IServiceCollection services)
    {
        services.TryAddEnumerable(ServiceDescriptor.Singleton<ILifecycleParticipant<ISiloLifecycle>, EndedSilos>());
        services.SetDefaults<ClusterMembershipOptions>(static membership => membership.IAmAliveTablePublishTimeout = membership.TableRefreshTimeout = KeepAlivePeriod);
    }

    public void Participate(ISiloLifecycle lifecycle) => lifecycle.Subscribe(nameof(EndedSilos), Stage, async cancellation =>
    {
        if (await DeclareDeadAsync(cancellation))
        {
            // The port refuses connections until the others have noticed: by their probes, or because they have read the table again.
            // Silos with a link to the earlier process do that often, and in a small cluster all have one.
            TimeSpan byProbes = options.Value.ProbeTimeout * options.Value.NumMissedProbesLimit;
            TimeSpan byTable = _living.Count <= 2 * ClosedPorts.Neighbours ? ClosedPorts.Period * 1.5 : options.Value.TableRefreshTimeout * 1.1;
            await Task.Delay(byProbes < byTable ? byProbes : byTable, time, cancellation);
        }
    });

    /// <summary>Completes when each active silo is dead or accepts connections.</summary>
    /// <returns>Whether silos live that may believe in an earlier process of this one.</returns>
    /// <exception cref="OrleansConfigurationException">A silo lives, and this one has not reached it in Orleans' time to join.</exception>
    public async Task<bool> DeclareDeadAsync(CancellationToken cancellation)
    {
        _joiningSince = time.GetTimestamp();
        while (true)
        {
            try
            {
                if (await LookAsync(cancellation) is not { } unreached)
                {
                    return _wasBelievedIn && _living.Count > 0;
                }

                if (IsLate())
                {
                    throw new OrleansConfigurationException(
                        $"the silo cannot join: it cannot connect to the active silo {unreached.Endpoint}; let the firewalls pass that port between all silos");
                }
            }
            catch (IOException) when (!IsLate())
            {
                // Other silos cannot write their keep-alives either, so their silence counts anew.
                _unreached.Clear();
            }

            await Task.Delay(LookAgainAfter, time, cancellation);
        }

        bool IsLate() => time.GetElapsedTime(_joiningSince) >= options.Value.MaxJoinAttemptTime;
    }

    /// <summary>Waits for the list. While the founders are away no silo can write a keep-alive or join, so both times count anew.</summary>
    private async Task<T> CallAsync<T>(Task<T> call, long began)
    {
        T result = await call;
        if (time.GetElapsedTime(began) >= Outage)
        {
            _unreached.Clear();
            _joiningSince = time.GetTimestamp();
        }

        return result;
    }

    /// <returns>An active silo that this one cannot reach, or null.</returns>
    private async Task<SiloAddress?> LookAsync(CancellationToken cancellation)
    {
        while (true)
        {
            // The list shows each keep-alive that was written before this moment, however long the read and the probes take.
            long asked = time.GetTimestamp();
            MembershipTableData found = await CallAsync(table.ReadAllAsync(cancellation), asked);
            Tuple<MembershipEntry, string>[] open =
                [.. found.Members.Where(member => member.Item1.Status != SiloStatus.Dead && !_living.Contains(member.Item1.SiloAddress))];

            // The own past comes first: other silos that start may wait for that.
            Tuple<MembershipEntry, string>? ended = Array.Find(open, member => member.Item1.SiloAddress.Endpoint.Equals(silo.SiloAddress.Endpoint));
            _wasBelievedIn |= ended is not null;
            if (ended is null)
            {
                PortState[] ports = await Task.WhenAll(open.Select(member => ProbeAsync(member.Item1.SiloAddress.Endpoint, cancellation)));
                ended = open.Where((member, i) => HasEnded(member.Item1, ports[i], asked)).FirstOrDefault();
            }

            if (ended is not (MembershipEntry entry, string version))
            {
                return Array.Find(open, member => member.Item1.Status == SiloStatus.Active && !_living.Contains(member.Item1.SiloAddress))?.Item1.SiloAddress;
            }

            // Where another silo has changed the table meanwhile, the next round sees it.
            entry.Status = SiloStatus.Dead;
            long began = time.GetTimestamp();
            await CallAsync(table.UpdateRowAsync(entry, version, found.Version.Next(), cancellation), began);
        }
    }

    private bool HasEnded(MembershipEntry other, PortState port, long asked)
    {
        if (port == PortState.Open)
        {
            _living.Add(other.SiloAddress);
            return false;
        }

        if (port == PortState.UnusedHere && other.HostName == silo.DnsHostName)
        {
            return true;
        }

        // Only active silos write keep-alives. Orleans does not wait for the others.
        if (other.Status != SiloStatus.Active)
        {
            return false;
        }

        bool isKnown = _unreached.TryGetValue(other.SiloAddress, out (DateTime KeepAlive, long Since) seen);
        if (isKnown && seen.KeepAlive == other.IAmAliveTime)
        {
            // A cluster that lets machines pause for longer gives them that time here, too.
            TimeSpan silence = time.GetElapsedTime(seen.Since, asked);
            return silence >= options.Value.IAmAliveTablePublishTimeout * options.Value.NumMissedTableIAmAliveLimit
                && silence >= options.Value.ProbeTimeout * options.Value.NumMissedProbesLimit;
        }

        if (isKnown)
        {
            LogUnreached(other.SiloAddress.Endpoint);
        }

        _unreached[other.SiloAddress] = (other.IAmAliveTime, time.GetTimestamp());
        return false;
    }

    [LoggerMessage(
        Level = LogLevel.Warning, Message = "The silo {Endpoint} runs, but this silo cannot connect to it and waits. Does a firewall block that port?")]
    private partial void LogUnreached(IPEndPoint endpoint);
}
