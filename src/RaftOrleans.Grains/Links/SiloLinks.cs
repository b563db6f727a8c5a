using System.Collections.Concurrent;

namespace RaftOrleans.Grains;

/// <summary>
/// Finds out once for each pair of silos whether the other one is there, so that idle groups need no heartbeats. After a change it has the
/// nodes look at their peers again, a few at a time: thousands of elections at once would all time out.
/// </summary>
internal sealed class SiloLinks(SiloNodes nodes, SiloPosts posts, SiloInbox inbox, DirectDialer dialer, ISiloStatusOracle silos) : SiloWorker
{
    /// <summary>Most nodes that are woken and not asleep again, or start a peer. A node that is called does not wait for its turn.</summary>
    private const int WokenAtOnce = 32;

    /// <summary>How many beats a woken node keeps its place at most: its group may have work, or no leader.</summary>
    private const int MostBeatsAwake = 20;

    public static readonly TimeSpan BeatPeriod = LinkEnd.TickPeriod;

    private readonly ConcurrentDictionary<SiloAddress, SiloLink> _links = new();
    private readonly SiloLoad _load = new();
    private volatile int _version;
    private volatile TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>See <see cref="RaftNode.Slowdown"/>. All silos go by the one with the most load.</summary>
    public int Slowdown { get; private set; } = 1;

    /// <summary>Rises whenever a silo comes or goes.</summary>
    public int Version => _version;

    /// <summary>Completes when the next silo comes or goes.</summary>
    public Task Changed => _changed.Task;

    /// <summary>The other silos that are there, and are neighbours or have peers of this silo's nodes.</summary>
    public IEnumerable<SiloLink> Present => _links.Values.Where(static link => link.IsPresent);

    /// <summary>The other silos that are silent, although Orleans has not declared them dead.</summary>
    public IEnumerable<SiloLink> Absent => _links.Values.Where(static link => !link.IsPresent);

    public SiloLink? Find(SiloAddress silo) => _links.GetValueOrDefault(silo);

    /// <summary>The link to another silo, which is watched from now on.</summary>
    public SiloLink To(SiloAddress silo) => _links.TryGetValue(silo, out SiloLink? link)
        ? link
        : _links.GetOrAdd(silo, new SiloLink(silo, silos.TryGetSiloName(silo, out string? name) ? name : null, new SiloRoute(posts.Of(silo), silos.SiloAddress)));

    /// <summary>Grains still write while their silo stops, and a link that has lost a frame needs its ticks to continue.</summary>
    protected override int LastStage => ServiceLifecycleStage.RuntimeServices;

    /// <summary>Beats have their own thread. Waking the pool ten times a second would be most of the work of an idle silo.</summary>
    protected override Task RunAsync(CancellationToken stop) =>
        Task.Factory.StartNew(() => KeepBeating(stop), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private void KeepBeating(CancellationToken stop)
    {
        Task telling = Task.CompletedTask;
        int told = 0;
        PoolLag lag = new();
        using ManualResetEvent stopped = new(false);
        using CancellationTokenRegistration waking = stop.Register(() => stopped.Set());
        HashSet<SiloAddress> active = [];
        while (!stop.IsCancellationRequested)
        {
            bool hasChanged = !active.SetEquals(silos.GetActiveSilos());
            active = hasChanged ? [.. silos.GetActiveSilos()] : active;
            foreach ((_, SiloLink link) in _links)
            {
                hasChanged |= Beat(link, stop);
            }

            if (hasChanged)
            {
                _version++;
                Interlocked.Exchange(ref _changed, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
            }

            if (told != _version && !IsLeaving && telling.IsCompleted)
            {
                told = _version;
                telling = Parallel.ForEachAsync(nodes.All, new ParallelOptions { MaxDegreeOfParallelism = WokenAtOnce, CancellationToken = stop }, TellAsync);
            }

            long start = TimeProvider.System.GetTimestamp();
            stopped.WaitOne(BeatPeriod);
            _load.Note(TimeProvider.System.GetElapsedTime(start) - BeatPeriod + lag.Measure(), nodes.Count);
            Slowdown = Present.Select(static link => link.Slowdown).Append(_load.Slowdown).Max();
        }
    }

    /// <returns>Whether the silo has come or gone.</returns>
    private bool Beat(SiloLink link, CancellationToken stop)
    {
        if (!silos.IsDeadSilo(link.Address))
        {
            List<LinkItem> arrived = [];
            link.Traffic.Tick(_load.Slack, arrived);
            inbox.Deliver(link, arrived);
            inbox.ExpireCalls(link);
            if (IsLeaving)
            {
                // Without beats, the other silos wake the groups that are about to lose a node.
                return false;
            }

            bool hasChanged = link.Beat(_load.Slowdown);
            dialer.Maintain(link, stop);
            return hasChanged;
        }

        link.End();
        dialer.Forget(link);
        SiloInbox.Close(link);
        return _links.TryRemove(link.Address, out _);
    }

    private async ValueTask TellAsync(NodeServer node, CancellationToken stop)
    {
        bool hasWoken = await node.WatchPeersAsync();
        for (int beats = 0; (node.IsGreeting || (hasWoken && !node.IsAsleep)) && beats < MostBeatsAwake * Slowdown; beats++)
        {
            await DelayAsync(BeatPeriod, stop);
        }
    }
}
