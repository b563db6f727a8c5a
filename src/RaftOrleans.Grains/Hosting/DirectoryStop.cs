namespace RaftOrleans.Grains;

/// <summary>Runs Orleans' distributed directory in the lifecycle of a silo, and makes sure that it stops.</summary>
/// <remarks>
/// <para>A silo that stops waits until other silos have taken its entries. When all silos stop together, each waits for the others until the
/// host's timeout. The wait only saves time, because the next owner can also collect the entries from the running silos.</para>
/// <para>If a silo is disposed after a failed start, the directory keeps a core busy for the rest of the process.</para>
/// </remarks>
internal sealed class DirectoryStop(ILifecycleParticipant<ISiloLifecycle> directory, IClusterMembershipService membership, TimeProvider time)
    : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private ILifecycleObserver? _running;

    public void Participate(ISiloLifecycle lifecycle) => directory.Participate(new Relay(lifecycle, this));

    public void Dispose() => Interlocked.Exchange(ref _running, null)?.OnStop(new CancellationToken(canceled: true)).Ignore();

    private IDisposable Subscribe(ISiloLifecycle lifecycle, string name, int stage, ILifecycleObserver observer)
    {
        if (stage == SiloSteps.Directory.Stage)
        {
            return lifecycle.Subscribe(name, stage, observer.OnStart, stop => HandOverAsync(observer, stop));
        }

        if (stage == SiloSteps.Runtime.Stage)
        {
            _running = observer;
            return lifecycle.Subscribe(name, stage, observer.OnStart, stop => Interlocked.Exchange(ref _running, null)?.OnStop(stop) ?? Task.CompletedTask);
        }

        return lifecycle.Subscribe(name, stage, observer);
    }

    private async Task HandOverAsync(ILifecycleObserver observer, CancellationToken stop)
    {
        using TimeLimit limit = new(SiloSteps.Directory.Limit, time, stop);
        Task handover = observer.OnStop(limit.Token);
        await Task.WhenAny(handover, UntilNoSiloIsActiveAsync(limit.Token));
        await limit.CancelAsync();
        await handover;
    }

    private async Task UntilNoSiloIsActiveAsync(CancellationToken cancellation)
    {
        await foreach (ClusterMembershipSnapshot silos in membership.MembershipUpdates.WithCancellation(cancellation))
        {
            if (!silos.Members.Values.Any(static silo => silo.Status == SiloStatus.Active))
            {
                return;
            }
        }
    }

    private sealed class Relay(ISiloLifecycle lifecycle, DirectoryStop owner) : ISiloLifecycle
    {
        public int HighestCompletedStage => lifecycle.HighestCompletedStage;

        public int LowestStoppedStage => lifecycle.LowestStoppedStage;

        public IDisposable Subscribe(string observerName, int stage, ILifecycleObserver observer) => owner.Subscribe(lifecycle, observerName, stage, observer);
    }
}
