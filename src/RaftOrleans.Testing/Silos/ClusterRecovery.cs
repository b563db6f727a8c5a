using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Testing;

/// <summary>Brings all silos back after any faults, also after those whose methods have not completed. Thread-safe.</summary>
internal sealed class ClusterRecovery(FoundedCluster cluster)
{
    private readonly ConcurrentDictionary<Task, RaftTestSilo[]> _faults = new();

    /// <summary>Leaves some silos to a fault until its method has completed.</summary>
    public Task Follow(Task fault, params RaftTestSilo[] silos)
    {
        _faults[fault] = silos;
        return fault;
    }

    public void EndFaults()
    {
        cluster.Network.Heal();
        cluster.Silos.ToList().ForEach(silo => cluster.ProcessOf(silo)!.Resume());
    }

    /// <remarks>A silo may learn only later that it was declared dead, so each look starts those that have ended.</remarks>
    public Task RunAsync(Wait wait) => wait.UntilAsync("all silos to run, and all groups to have their nodes", async () =>
    {
        _faults.Keys.Where(static fault => fault.IsCompleted).ToList().ForEach(fault => _faults.TryRemove(fault, out _));
        foreach (int silo in cluster.Silos.Except(_faults.Values.SelectMany(static silos => silos).Select(static one => one.Number)))
        {
            if (cluster.ProcessOf(silo) is { Ended.IsCompleted: true })
            {
                cluster.LaunchAsync(silo).Ignore();
            }
        }

        wait.Reason = null;
        return _faults.IsEmpty && AllRun() && await cluster.Membership.TrySpreadAsync(wait) && await AreGroupsWholeAsync(wait) && AllRun();
    });

    private bool AllRun() => cluster.Running.Count() == cluster.Silos.Count();

    /// <summary>It does not ask for health, which a group of one node never has.</summary>
    private async Task<bool> AreGroupsWholeAsync(Wait wait)
    {
        ClusterReport report = await cluster.ProcessOf(0)!.Host.Services.GetRequiredService<IRaftCluster>().GetReportAsync(wait.Token);
        wait.Reason = report.Summary;
        return report is { GroupsWithoutLeader: 0, NodesDown: 0, NodesBehind: 0, Repairs.Count: 0 };
    }
}
