namespace RaftOrleans.Grains;

/// <summary>Hands leaderships over to silos that have far fewer, such as one that has come back. No group is without a leader for a timeout.</summary>
/// <remarks>The leaders of each grain storage even out exactly, because they share its load.</remarks>
internal sealed class LeaderBalancer(SiloNodes nodes, SiloLinks links, StorageLeaders leaders, [Clock] TimeProvider time)
    : SiloWorker(time)
{
    /// <summary>So many leaders more, or a twentieth, are no reason to act. In a small cluster, leaders stay where users have put them.</summary>
    public const int Tolerance = RaftGrainsOptions.LabTolerance;

    private const int MostPerRound = 200;
    private const int AtOnce = 8;
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(10);

    private readonly HashSet<string> _spread =
        [.. leaders.Storages.Where(static storage => storage.Groups.Length > 1).SelectMany(static storage => storage.Groups)];

    /// <summary>A silo that keeps losing a leadership, perhaps because of its disk, gets it back less and less often.</summary>
    private readonly Dictionary<(string Group, SiloAddress To), (long At, TimeSpan Pause)> _given = [];

    protected override async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await DelayAsync(Period, stop);
            while (leaders.Storages.Length > 0 && nodes.ActiveSilos.Count > 1 && await TrySpreadAsync(stop))
            {
                // The next move follows at once, before many grains are placed.
            }

            foreach (SiloLink link in links.Present)
            {
                await BalanceAsync(link, stop);
            }
        }
    }

    /// <returns>Whether this silo has handed a leadership over.</returns>
    private async Task<bool> TrySpreadAsync(CancellationToken stop)
    {
        _given.Where(one => Time.GetElapsedTime(one.Value.At) > 2 * MaxPause).ToList().ForEach(old => _given.Remove(old.Key));
        Dictionary<SiloAddress, StorageRoles> survey = await leaders.SurveyAsync(stop);
        bool hasMoved = false;
        foreach (StorageLayout storage in leaders.Storages)
        {
            if (LeaderSpread.NextMove(storage.Groups, survey.Values) is { } move
                && leaders.FindLeader(move.Group) is { } leader
                && links.Present.FirstOrDefault(link => survey.GetValueOrDefault(link.Address)?.Silo == move.To) is { } heir)
            {
                hasMoved |= await TryGiveAsync(leader, heir).WaitAsync(stop);
            }
        }

        return hasMoved;
    }

    private async Task<bool> TryGiveAsync(NodeServer leader, SiloLink heir)
    {
        bool isRepeated = _given.TryGetValue((leader.Group, heir.Address), out (long At, TimeSpan Pause) last);
        if ((isRepeated && Time.GetElapsedTime(last.At) < last.Pause) || !await leader.Peers.TryHandOverAsync(heir))
        {
            return false;
        }

        TimeSpan pause = isRepeated ? last.Pause * 4 : FirstPause;
        _given[(leader.Group, heir.Address)] = (Time.GetTimestamp(), pause < MaxPause ? pause : MaxPause);
        return true;
    }

    private async Task BalanceAsync(SiloLink link, CancellationToken stop)
    {
        try
        {
            int own = nodes.CountLeaders().All;
            int surplus = own <= Tolerance ? 0 : own - (await link.Post.CountLeaders().WaitAsync(Period, Time, stop)).All;
            if (surplus <= Math.Max(Tolerance, own / 20)
                || (await link.Post.GetTraits().WaitAsync(Period, Time, stop)).Stop != StopStage.Running)
            {
                return;
            }

            // The other silos give their shares at the same time.
            int left = Math.Min(surplus / (links.Present.Count() + 1), MostPerRound);
            await Parallel.ForEachAsync(
                nodes.All.Where(node => node.IsLeader && !_spread.Contains(node.Group)).TakeWhile(_ => Volatile.Read(ref left) > 0),
                new ParallelOptions { MaxDegreeOfParallelism = Math.Clamp(left, 1, AtOnce), CancellationToken = stop },
                async (node, _) => Interlocked.Add(ref left, await node.Peers.TryHandOverAsync(link).WaitAsync(stop) ? -1 : 0));
        }
        catch (Exception failure) when (failure is TimeoutException or OrleansException or OperationCanceledException)
        {
            // One of the two silos is busy or stops.
        }
    }
}
