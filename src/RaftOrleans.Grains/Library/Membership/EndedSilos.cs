using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Declares silos dead whose processes have ended, before this one learns of them and before it listens itself.</summary>
/// <remarks>
/// A silo that believes in an earlier process of another one connects to the next process in its place, and uses the connection for both. Orleans
/// closes the connections to a dead silo after 10 s. Calls in flight then get no answer, and their callers wait for half a minute.
/// <para>This silo stays out of the list as long as it cannot reach an active one, because Orleans lets a joining silo vote.</para>
/// </remarks>
internal sealed class EndedSilos(IMembershipTable table, SiloWatch watch, IOptions<ClusterMembershipOptions> options, [Clock] TimeProvider time)
    : ISiloPart
{
    /// <summary>Silos that restart at new addresses wait for three periods. Orleans' periods are longer, to spare a database.</summary>
    private static readonly TimeSpan KeepAlivePeriod = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(200);

    private int _living;
    private bool _wasBelievedIn;

    public static void AddTo(IServiceCollection services)
    {
        services.AddSingleton<SiloWatch>().TryAddEnumerable(ServiceDescriptor.Singleton<ISiloPart, EndedSilos>());
        services.SetDefaults<ClusterMembershipOptions>(static membership => membership.IAmAliveTablePublishTimeout = membership.TableRefreshTimeout = KeepAlivePeriod);
        SiloGeneration.AddTo(services);
    }

    public void Join(SiloLifecycle lifecycle) => lifecycle.On(SiloSteps.EndedSilos, async cancellation =>
    {
        if (await DeclareDeadAsync(cancellation))
        {
            // The port refuses connections until the others have noticed: by their probes, or because they have read the table again.
            // Silos with a link to the earlier process do that often, and in a small cluster all have one.
            TimeSpan byProbes = options.Value.ProbeTimeout * options.Value.NumMissedProbesLimit;
            TimeSpan byTable = _living <= 2 * ClosedPorts.Neighbours ? ClosedPorts.Period * 1.5 : options.Value.TableRefreshTimeout * 1.1;
            await Task.Delay(byProbes < byTable ? byProbes : byTable, time, cancellation);
        }

        if (table is DocumentMembershipTable own)
        {
            await own.ForgetLaterGenerationsAsync(watch.Self).WaitAsync(cancellation);
        }
    });

    /// <summary>Completes when each active silo is dead or accepts connections.</summary>
    /// <returns>Whether silos live that may believe in an earlier process of this one.</returns>
    /// <exception cref="OrleansConfigurationException">A silo lives, and this one has not reached it in Orleans' time to join.</exception>
    public async Task<bool> DeclareDeadAsync(CancellationToken cancellation)
    {
        long began = time.GetTimestamp();
        while (true)
        {
            try
            {
                if (await LookAsync(cancellation) is not { } unreached)
                {
                    return _wasBelievedIn && _living > 0;
                }

                if (IsLate())
                {
                    throw new OrleansConfigurationException(
                        $"the silo cannot join: it cannot connect to the active silo {unreached.Endpoint}; let the firewalls pass that port between all silos");
                }
            }
            catch (IOException) when (!IsLate())
            {
                // The next look tries again.
            }

            await Task.Delay(LookAgainAfter, time, cancellation);
        }

        // While the founders are away no silo can join, so the time counts anew.
        bool IsLate() => time.GetElapsedTime(Math.Max(began, watch.Since)) >= options.Value.MaxJoinAttemptTime;
    }

    /// <returns>An active silo that this one cannot reach, or null.</returns>
    private async Task<SiloAddress?> LookAsync(CancellationToken cancellation)
    {
        while (true)
        {
            MembershipTableData found = await table.ReadAllAsync(cancellation);
            Tuple<MembershipEntry, string>[] listed = [.. found.Members.Where(static member => member.Item1.Status != SiloStatus.Dead)];

            // The own past comes first: other silos that start may wait for that.
            Tuple<MembershipEntry, string>? ended = Array.Find(listed, member => watch.HasOwnEndpoint(member.Item1));
            _wasBelievedIn |= ended is not null;
            SiloSigns[] signs = ended is null ? await watch.LookAsync([.. listed.Select(static member => member.Item1)], cancellation) : [];
            if ((ended ?? listed.Where((_, i) => signs[i].HasEnded).FirstOrDefault()) is not (MembershipEntry entry, string version))
            {
                _living = signs.Count(static seen => seen.IsOpen);
                return listed.Where((member, i) => member.Item1.Status == SiloStatus.Active && !signs[i].IsOpen).FirstOrDefault()?.Item1.SiloAddress;
            }

            // Where another silo has changed the table meanwhile, the next round sees it.
            entry.Status = SiloStatus.Dead;
            await table.UpdateRowAsync(entry, version, found.Version.Next(), cancellation);
        }
    }
}
