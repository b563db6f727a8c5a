using System.Net;
using DotNext.Net.Cluster.Consensus.Raft;

namespace RaftOrleans.Benchmarks;

/// <summary>Starts groups of dotNext nodes, and stops them together.</summary>
internal sealed class DotNextGroups : IAsyncDisposable
{
    private readonly List<DotNextNode> _nodes = [];

    public async Task<Write> StartAsync(DotNextLog log)
    {
        DotNextNode[] group =
            [.. Enumerable.Range(1, Workload.Nodes).Select(number =>
                new DotNextNode(new IPEndPoint(IPAddress.Loopback, number)) { AuditTrail = log.Open() })];
        _nodes.AddRange(group);
        await Task.WhenAll(group.Select(node => node.JoinAsync(group)));
        Array.ForEach(group, static node => node.StartElectionTimer());
        await Task.WhenAll(group.Select(static node => node.WaitForLeaderAsync(Workload.Patience, CancellationToken.None)));
        return _ => WriteAsync(group);
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_nodes.Select(static node => node.StopAsync(CancellationToken.None)));
        foreach (DotNextNode node in _nodes)
        {
            await node.DisposeAsync();
            if (node.AuditTrail is IAsyncDisposable files)
            {
                await files.DisposeAsync();
            }
        }
    }

    private static async ValueTask<bool> WriteAsync(DotNextNode[] group)
    {
        if (Array.Find(group, static node => node.Leader is { IsRemote: false }) is not { } leader)
        {
            return false;
        }

        try
        {
            await leader.ReplicateAsync(
                new BinaryLogEntry { Term = leader.AuditTrail.Term, Content = Workload.Payload }, CancellationToken.None);
            return true;
        }
        catch (NotLeaderException)
        {
            return false;
        }
    }
}
