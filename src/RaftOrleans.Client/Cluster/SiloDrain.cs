namespace RaftOrleans.Client;

/// <summary>One run of <c>silos drain</c> or <c>silos remove</c>. The cluster does the work, so the command only marks the silo and watches.</summary>
/// <param name="verb"><c>drain</c> or <c>remove</c>.</param>
/// <param name="giveUpAfter">How long an obstacle or a failure may last.</param>
internal sealed class SiloDrain(Invocation run, string verb, string name, TimeSpan giveUpAfter)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private bool _mayBeMarked;
    private string? _lastLine;

    private string StillMarked =>
        $"the silo may still be marked; repeat the command to wait again, or take it back with `raft silos resume {name}`";

    public async Task<int> RunAsync(bool waits, CancellationToken cancellation)
    {
        await InsistAsync((connection, token) => connection.PostAsync<ControlAnswer>($"/api/silos/{verb}", new SiloRequest(name), token), cancellation);
        _mayBeMarked = true;
        if (!waits)
        {
            return Finish($"silo '{name}' takes no more nodes; raft cluster shows when its process may be stopped", mayGo: false);
        }

        try
        {
            return await WatchAsync(cancellation);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            throw CommandException.Failed("interrupted; the cluster continues to move the nodes", StillMarked);
        }
    }

    /// <summary>A report that lacks the stored marks could also lack a silo that is still needed. Such a report has a warning and allows no rollout.</summary>
    private static bool IsComplete(ClusterAnswer cluster) => cluster.MayStopSilo || cluster.Warnings.Count == 0;

    private async Task<int> WatchAsync(CancellationToken cancellation)
    {
        (long movedAt, int fewest) = (run.Time.GetTimestamp(), int.MaxValue);
        while (true)
        {
            ClusterAnswer cluster = await InsistAsync(
                static async (connection, token) => (await connection.GetAsync<ClusterAnswer>("/api/cluster", token)).Value, cancellation);
            ClusterSiloRow? silo = cluster.Silos.FirstOrDefault(silo => silo.Name == name);
            if (silo is null && IsComplete(cluster))
            {
                return Finish($"silo '{name}' has stopped, and the cluster has forgotten it", mayGo: true);
            }

            if (silo is { MayGo: true })
            {
                return Finish($"silo '{name}' is empty, and no group needs it: its process may be stopped", mayGo: true);
            }

            int moving = cluster.Repairs.Count(repair => repair.From == name);
            string? obstacle = ObstacleOf(cluster, silo, moving);
            string left = silo is null ? "not in the report" : $"{Plural.Of(silo.Nodes, "node")} left, {moving} moving";
            Progress($"silo '{name}': {left}{(obstacle is null ? "" : $"; {obstacle}")}");
            if (obstacle is null || silo?.Nodes < fewest)
            {
                (movedAt, fewest) = (run.Time.GetTimestamp(), silo?.Nodes ?? fewest);
            }

            if (obstacle is not null && run.Time.GetElapsedTime(movedAt) >= giveUpAfter)
            {
                throw CommandException.Failed($"do not stop silo '{name}': {obstacle}", StillMarked);
            }

            await Task.Delay(Interval, run.Time, cancellation);
        }
    }

    private static string? ObstacleOf(ClusterAnswer cluster, ClusterSiloRow? silo, int moving) => silo switch
    {
        { Obstacle: { } obstacle } => obstacle,
        { Mark: "none" } when IsComplete(cluster) => "it takes nodes again, because it was resumed",
        _ => moving + cluster.RepairsWaiting == 0 && cluster.Health != "healthy" ? cluster.Summary : null,
    };

    /// <summary>Repeats a request while the host or the cluster is unavailable. Both requests of this command are idempotent.</summary>
    private async Task<T> InsistAsync<T>(Func<RaftConnection, CancellationToken, Task<T>> request, CancellationToken cancellation)
    {
        long began = run.Time.GetTimestamp();
        while (true)
        {
            try
            {
                return await request(await run.ConnectAsync(cancellation), cancellation);
            }
            catch (RequestException failure) when (IsTransient(failure.Reason))
            {
                _mayBeMarked = true;
                if (run.Time.GetElapsedTime(began) >= giveUpAfter)
                {
                    throw CommandException.Unavailable(failure.Message, StillMarked);
                }

                Progress($"{failure.Message}; trying again");
            }

            // Orleans avoids a gateway for a while after it has failed, and a new client does not.
            await run.DisconnectAsync();
            await Task.Delay(Interval, run.Time, cancellation);
        }
    }

    /// <summary>A host that has never answered probably has another address.</summary>
    private bool IsTransient(RequestFailure reason) => reason is RequestFailure.NoServer or RequestFailure.Failed
        ? _mayBeMarked
        : reason is RequestFailure.TimedOut or RequestFailure.NoLeader or RequestFailure.Unavailable or RequestFailure.Unknown;

    private void Progress(string line)
    {
        if (!run.Json && line != _lastLine)
        {
            run.Terminal.Wrapped(Terminal.Clean(_lastLine = line));
        }
    }

    private int Finish(string line, bool mayGo) => run.Done(Terminal.Clean(line), new { action = verb, silo = name, mayGo });
}
