using System.Collections.Concurrent;

namespace RaftOrleans.Grains;

/// <summary>
/// Finds out once for each pair of silos whether the other one is there, so that idle groups need no heartbeats. After a change it has the
/// nodes look at their peers again, a few at a time: thousands of elections at once would all time out.
/// </summary>
internal sealed class SiloLinks(SiloNodes nodes, SiloPosts posts, SiloInbox inbox, ISiloStatusOracle silos) : SiloWorker
{
    /// <summary>Most nodes that are woken and not asleep again, or start a peer. A node that is called does not wait for its turn.</summary>
    private const int WokenAtOnce = 32;

    /// <summary>How many beats a woken node keeps its place at most: its group may have work, or no leader.</summary>
    private const int MostBeatsAwake = 20;

    public static readonly TimeSpan BeatPeriod = LinkEnd.TickPeriod;

    private readonly ConcurrentDictionary<SiloAddress, SiloLink> _links = new();
    private readonly SiloLoad _load = new();
    private volatile int _version;

    /// <summary>See <see cref="RaftNode.Slowdown"/>. All silos go by the one with the most load.</summary>
    public int Slowdown { get; private set; } = 1;

    /// <summary>Rises whenever a silo comes or goes.</summary>
    public int Version => _version;

    /// <summary>The other silos that are there and have peers of this silo's nodes.</summary>
    public IEnumerable<SiloLink> Present => _links.Values.Where(static link => link.IsPresent);

    /// <summary>The link to another silo, which is watched from now on.</summary>
    public SiloLink To(SiloAddress silo) => _links.TryGetValue(silo, out SiloLink? link)
        ? link
        : _links.GetOrAdd(silo, new SiloLink(silo, silos.TryGetSiloName(silo, out string? name) ? name : null, posts.Of(silo), silos.SiloAddress));

    protected override Task RunAsync(CancellationToken stop) => Task.Run(() => BeatAsync(stop), CancellationToken.None);

    private async Task BeatAsync(CancellationToken stop)
    {
        Task telling = Task.CompletedTask;
        int told = 0;
        HashSet<SiloAddress> active = [.. silos.GetActiveSilos()];
        while (!stop.IsCancellationRequested)
        {
            bool hasChanged = !active.SetEquals(silos.GetActiveSilos());
            active = hasChanged ? [.. silos.GetActiveSilos()] : active;
            foreach ((_, SiloLink link) in _links)
            {
                hasChanged |= Beat(link);
            }

            _version += hasChanged ? 1 : 0;
            if (told != _version && telling.IsCompleted)
            {
                told = _version;
                telling = Parallel.ForEachAsync(nodes.All, new ParallelOptions { MaxDegreeOfParallelism = WokenAtOnce, CancellationToken = stop }, TellAsync);
            }

            // A timer is served before other work, so the beat queues up once more.
            long start = TimeProvider.System.GetTimestamp();
            await DelayAsync(BeatPeriod, stop);
            await Task.Yield();
            _load.Note(TimeProvider.System.GetElapsedTime(start) - BeatPeriod, nodes.Count);
            Slowdown = Present.Select(static link => link.Slowdown).Append(_load.Slowdown).Max();
        }
    }

    /// <returns>Whether the silo has come or gone.</returns>
    private bool Beat(SiloLink link)
    {
        if (!silos.IsDeadSilo(link.Address))
        {
            List<LinkItem> arrived = [];
            link.Traffic.Tick(_load.Slack, arrived);
            inbox.Deliver(link, arrived);
            return link.Beat(_load.Slowdown);
        }

        link.End();
        inbox.Close(link);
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
