using System.Collections.Concurrent;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>
/// Finds out once for each pair of silos whether the other one is there, so that idle groups need no heartbeats. After a change it has the
/// nodes look at their peers again.
/// </summary>
internal sealed class SiloLinks(
    ILinkReceiver nodes,
    SiloPosts posts,
    DirectDialer dialer,
    SiloLoad load,
    ISiloStatusOracle silos,
    IOptions<SiloMessagingOptions> messaging,
    [Clock] TimeProvider time)
    : SiloWorker(time)
{
    public static readonly TimeSpan BeatPeriod = LinkEnd.TickPeriod;

    private readonly ConcurrentDictionary<SiloAddress, SiloLink> _links = new();
    private volatile int _version;
    private volatile TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>See <see cref="RaftNode.Slowdown"/>. All silos go by the one with the most load.</summary>
    public int Slowdown => load.OfCluster;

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
        : _links.GetOrAdd(silo, new SiloLink(
            silo, silos.TryGetSiloName(silo, out string? name) ? name : null, new SiloRoute(posts.Of(silo), silos.SiloAddress), Time));

    /// <summary>Grains still write while their silo stops, and a link that has lost a frame needs its ticks to continue.</summary>
    protected override SiloStep LastStep => SiloSteps.EndLinks;

    /// <summary>Beats have their own thread. Waking the pool ten times a second would be most of the work of an idle silo.</summary>
    protected override Task RunAsync(CancellationToken stop) =>
        Task.Factory.StartNew(() => KeepBeating(stop), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private void KeepBeating(CancellationToken stop)
    {
        Task telling = Task.CompletedTask;
        int told = 0;
        PoolLag lag = new();

        // A late beat counts as load, so it must not wait for the system's tick.
        using PreciseWait pause = new();
        using CancellationTokenRegistration waking = stop.Register(pause.Wake);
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
                telling = nodes.WatchPeersAsync(this, stop);
            }

            long start = TimeProvider.System.GetTimestamp();
            pause.Wait(BeatPeriod);
            load.Note(TimeProvider.System.GetElapsedTime(start) - BeatPeriod + lag.Measure(), nodes.Count);
            load.OfCluster = Present.Select(static link => link.Slowdown).Append(load.Slowdown).Max();
        }
    }

    /// <returns>Whether the silo has come or gone.</returns>
    private bool Beat(SiloLink link, CancellationToken stop)
    {
        if (!silos.IsDeadSilo(link.Address))
        {
            List<LinkItem> arrived = [];
            link.Traffic.Tick(load.Slack, arrived);
            nodes.Deliver(link, arrived);
            link.ExpireCalls(messaging.Value.ResponseTimeout);
            if (IsLeaving)
            {
                // Without beats, the other silos wake the groups that are about to lose a node.
                return false;
            }

            bool hasChanged = link.Beat(load.Slowdown);
            dialer.Maintain(link, Slowdown, stop);
            return hasChanged;
        }

        link.End();
        dialer.Forget(link);
        link.AbandonCalls();
        return _links.TryRemove(link.Address, out _);
    }
}
