using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Declares a silo dead as soon as there is evidence that its process has ended. Mere silence is left to Orleans' probes.</summary>
/// <remarks>
/// The operating system keeps the connections and the port of a stalled process open, and closes both when the process ends. A firewall can
/// look the same to one silo, so a majority must see it, unless the port is on this machine.
/// </remarks>
internal sealed partial class ClosedPorts(
    IClusterMembershipService membership,
    IMembershipTable table,
    ILocalSiloDetails self,
    IOptions<ClusterMembershipOptions> options,
    ILogger<ClosedPorts> logger,
    [Clock] TimeProvider time,
    SiloLinks? links = null,
    SiloPosts? posts = null,
    DirectDialer? dialer = null,
    MachineNetwork? network = null)
    : SiloWorker(time)
{
    /// <summary>Each silo keeps links to so many of the next addresses, so that silos without nodes are watched too.</summary>
    public const int Neighbours = 2;

    /// <summary>The maximum pause between two looks at a silent silo.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan WitnessTimeout = TimeSpan.FromSeconds(2);

    private readonly ILogger _logger = new GuardedLogger(logger);
    private readonly ConcurrentDictionary<(SiloAddress, MembershipVersion), bool> _requested = new();

    /// <summary>A silo that is heard or still connected counts as open, whatever happens to new connections.</summary>
    public static async Task<PortState> LookAsync(SiloLink? link, Func<Task<PortState>> probe)
    {
        PortState port = IsThere() ? PortState.Open : await probe();

        // The address of a container goes with its process, so nothing is left to refuse a connection.
        return IsThere() ? PortState.Open : port == PortState.Unreached && link is { HasHungUp: true } ? PortState.Refused : port;

        bool IsThere() => link is { IsPresent: true } or { IsConnected: true };
    }

    /// <param name="seen">What this silo sees.</param>
    /// <param name="voters">The active silos, including this one and the silent one.</param>
    /// <param name="witnesses">Asks the others when it is enumerated. A failed call is no evidence; an earlier build does not know the question.</param>
    public static async Task<bool> HasEndedAsync(PortState seen, int voters, IEnumerable<Task<bool>> witnesses)
    {
        if (seen != PortState.Refused)
        {
            return seen == PortState.UnusedHere;
        }

        int votes = 1;
        List<Task<bool>> answers = [.. witnesses];
        answers.ForEach(static answer => answer.Ignore());
        await foreach (Task<bool> answer in Task.WhenEach(answers))
        {
            if (answer.IsCompletedSuccessfully && await answer && ++votes > voters / 2)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>What this silo sees of another one.</summary>
    public async Task<PortState> LookAsync(SiloAddress silo, CancellationToken cancellation) => membership.CurrentSnapshot.Members.ContainsKey(silo)
        ? await LookAsync(links?.Find(silo), () => PortProbe.RunAsync(silo.Endpoint, network, Time, cancellation))
        : PortState.Unreached;

    protected override async Task RunAsync(CancellationToken stop)
    {
        // With another transport, such as that of a test host, the port of a living silo is closed too.
        if (!options.Value.LivenessEnabled || links is null || dialer is not { UsesSockets: true })
        {
            return;
        }

        Task refresh = Task.CompletedTask;
        for (TimeSpan pause = SiloLinks.BeatPeriod; !stop.IsCancellationRequested;)
        {
            Task changed = links.Changed;
            SiloAddress[] others = [.. membership.CurrentSnapshot.Members.Values
                .Where(silo => silo.Status == SiloStatus.Active && !silo.SiloAddress.Equals(self.SiloAddress)).Select(static silo => silo.SiloAddress)];
            foreach (SiloAddress neighbour in others.OrderBy(silo => silo.CompareTo(self.SiloAddress) < 0).ThenBy(static silo => silo).Take(Neighbours))
            {
                links.To(neighbour);
            }

            SiloAddress[] silent = [.. links.Absent.Select(static link => link.Address)];
            await Task.WhenAll(silent.Select(silo => JudgeAsync(silo, others, stop)));
            if (silent.Length == 0)
            {
                _requested.Clear();
            }
            else if (refresh.IsCompleted && Array.Find(silent, HasBegunToStop) is { } leaving)
            {
                (refresh = LearnEndAsync(leaving, stop)).Ignore();
            }
            else if (pause == Period && refresh.IsCompleted && silent.Intersect(others).Any())
            {
                // No gossip tells that a silo was declared dead by its successor, or that this one is dead.
                (refresh = membership.Refresh(default, stop).AsTask()).Ignore();
            }

            // Witnesses may notice the end a beat later, so the first pauses are short.
            await changed.WaitAsync(silent.Length > 0 ? pause : Timeout.InfiniteTimeSpan, Time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            pause = changed.IsCompleted ? SiloLinks.BeatPeriod : pause * 4 < Period ? pause * 2 : Period;
        }
    }

    private bool HasBegunToStop(SiloAddress silo) =>
        membership.CurrentSnapshot.GetSiloStatus(silo) is SiloStatus.ShuttingDown or SiloStatus.Stopping;

    /// <summary>
    /// A silo that stops without the founders gossips a version of the list that it never stored (<see cref="LeavingDocuments"/>). Its
    /// death can get the same number, and Orleans would then never read it. So this raises the version once more.
    /// </summary>
    private async Task LearnEndAsync(SiloAddress silo, CancellationToken stop)
    {
        MembershipTableData list = await table.ReadAllAsync(stop);
        if (list.TryGet(silo) is ({ Status: SiloStatus.Dead } dead, var tag)
            && list.Version.Version <= membership.CurrentSnapshot.Version.Value && HasBegunToStop(silo))
        {
            await table.UpdateRowAsync(dead, tag, list.Version.Next(), stop);
        }

        await membership.Refresh(default, stop);
    }

    private async Task JudgeAsync(SiloAddress silo, SiloAddress[] others, CancellationToken stop)
    {
        SiloAddress[] witnesses = [.. others.Except([silo])];
        if (IsListed() && await HasEndedAsync(await LookAsync(silo, stop), witnesses.Length + 2, witnesses.Select(AskAsync)) && IsListed())
        {
            // Orleans queues the request. It is repeated if another change of the list comes first, but not while the list is unavailable.
            MembershipVersion version = membership.CurrentSnapshot.Version;
            if (_requested.TryAdd((silo, version), true))
            {
                LogEnded(silo);
                await membership.TryKill(silo).WaitAsync(stop);
            }
        }

        bool IsListed() => membership.CurrentSnapshot.GetSiloStatus(silo) is not (SiloStatus.Dead or SiloStatus.None);

        async Task<bool> AskAsync(SiloAddress witness) =>
            await posts!.Of(witness).SeesClosedPort(silo).WaitAsync(WitnessTimeout, Time, stop);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The silo {Silo} is declared dead, because its connection and its port are closed")]
    private partial void LogEnded(SiloAddress silo);
}
