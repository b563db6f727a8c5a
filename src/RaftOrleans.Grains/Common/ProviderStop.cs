namespace RaftOrleans.Grains;

/// <summary>Stops the grains of the application before the nodes of Raft groups, which they need to write their last state.</summary>
internal sealed class ProviderStop(IGrainFactory grains, ISiloStatusOracle silo, [Clock] TimeProvider time) : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private readonly TimeLimit _stop = new(Timeout.InfiniteTimeSpan, time, CancellationToken.None);
    private readonly CancellationTokenSource _nodesStop = new();

    /// <summary>Ends the wait for a group that does not exist yet.</summary>
    public CancellationToken Token => _stop.Token;

    /// <summary>
    /// Lets a client give up once its group falls silent: the nodes of this silo stop, and there may be no majority without them. As long as the
    /// group answers, grains that still work keep their lease and can write their state.
    /// </summary>
    public void Watch(GroupClient client) =>
        _nodesStop.Token.UnsafeRegister(_ => client.StopWhenSilent(Patience, "did not answer before this silo stopped"), null);

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(ProviderStop), ServiceLifecycleStage.Active, static _ => Task.CompletedTask, StopAsync);

    public void Dispose()
    {
        _stop.Dispose();
        _nodesStop.Dispose();
    }

    private async Task StopAsync(CancellationToken cancellation)
    {
        // This ends all grains that are idle. Nodes are never idle, and grains that still work are stopped together with them.
        Task collection = silo.CurrentStatus == SiloStatus.Dead || cancellation.IsCancellationRequested
            ? Task.CompletedTask
            : grains.GetGrain<IManagementGrain>(0).ForceActivationCollection([silo.SiloAddress], TimeSpan.Zero, cancellation);
        await collection.WaitAsync(Patience, time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Restart(Patience);
        await _nodesStop.CancelAsync();
    }
}
