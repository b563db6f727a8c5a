using System.Collections.Concurrent;

namespace RaftOrleans.Grains;

/// <summary>Ends the calls of a stopping silo to groups without a majority, which would each wait for their whole timeout.</summary>
/// <remarks>It begins with the application's stop, because a request in such a call would use up the time in which grains can save.</remarks>
internal sealed class StoppingClients(SiloNodes nodes, StopStages stages, [Clock] TimeProvider time) : ISiloPart, IDisposable
{
    private const string Reason = "did not answer before this silo stopped";

    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    private readonly ConcurrentQueue<GroupClient> _clients = new();
    private readonly TimeLimit _creation = new(Timeout.InfiniteTimeSpan, time, CancellationToken.None);
    private volatile bool _hasDrained;

    /// <summary>Ends the wait for a group that does not exist yet.</summary>
    public CancellationToken Token => _creation.Token;

    public void Join(SiloLifecycle lifecycle)
    {
        lifecycle.On(SiloSteps.Work, () => GiveUpWithoutMajorityAsync().Ignore());
        lifecycle.On(SiloSteps.FirstRound, EndDrain);
    }

    public void Watch(GroupClient client)
    {
        _clients.Enqueue(client);
        if (stages.Begun.IsCompleted)
        {
            RestartSilence(client);
        }
    }

    public void Dispose() => _creation.Dispose();

    private void EndDrain()
    {
        _hasDrained = true;
        _creation.Restart(Silence);
    }

    /// <summary>Runs until the nodes stop. Until then, a group with a majority is only slow, and its silence does not count.</summary>
    private async Task GiveUpWithoutMajorityAsync()
    {
        await stages.Begun.ConfigureAwait(false);
        for (bool isFirst = true; isFirst || stages.Current < StopStage.NodesStop; isFirst = false)
        {
            foreach (GroupClient client in _clients.Where(client => isFirst || MayHaveMajority(client)))
            {
                RestartSilence(client);
            }

            await Task.Delay(Period, HostClock.Time);
        }

        // Without an active silo no node is left, and Orleans would log each further attempt as an error.
        foreach (GroupClient client in _clients.Where(_ => nodes.ActiveSilos.Count == 0))
        {
            client.Stop(Reason);
        }
    }

    /// <summary>While the application drains, only a node on this silo is proof enough to fail its requests.</summary>
    private bool MayHaveMajority(GroupClient client) => nodes.FindAny(client.Name)?.Peers.SeesMajority ?? !_hasDrained;

    /// <summary>A silo without a node of the group cannot see its majority, and allows more time instead.</summary>
    private void RestartSilence(GroupClient client) =>
        client.StopWhenSilent(nodes.FindAny(client.Name) is null && nodes.ActiveSilos.Count > 1 ? Silence * 2 : Silence, Reason);
}
