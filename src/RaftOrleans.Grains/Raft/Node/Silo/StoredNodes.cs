using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Starts the nodes whose disks this silo has. Their controls would do that too, but may be out of reach.</summary>
internal sealed partial class StoredNodes(
    WriteAheadLog log,
    FileDisks files,
    IGroupRecords records,
    SiloNodes nodes,
    IGrainFactory grains,
    ILocalSiloDetails silo,
    ILogger<StoredNodes> logger,
    [Clock] TimeProvider time)
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger = new GuardedLogger(logger);

    /// <summary>A database that fails does so for all nodes, so each kind of failure is logged once.</summary>
    private readonly ConcurrentDictionary<Type, bool> _logged = new();

    public async Task StartAsync(CancellationToken stop)
    {
        string[] disks = records.AreAtHome ? await log.AskAsync<string[]>(static all => [.. all.Streams.Where(IsOfNode)]) : [];
        ParallelOptions atOnce = new() { MaxDegreeOfParallelism = GroupWaker.AtOnce, CancellationToken = stop };
        await Parallel.ForEachAsync(disks.OrderByDescending(FileDisks.IsOfStorage), atOnce, async (key, _) =>
        {
            Backoff backoff = new(time, RetryAfter);
            while (!await TryStartAsync(key).WaitAsync(stop))
            {
                await Task.Delay(backoff.Pause, time, stop);
            }
        });
    }

    /// <summary>Documents, evidence and earlier disks have other names.</summary>
    private static bool IsOfNode(string stream) => stream.Split('/') is [var group, var node]
        && new GroupSpecification { Name = group }.Validate().Count == 0 && NodeId.TryParse(node, out NodeId id) && id.Incarnation == 0;

    /// <returns>False if the node, or the record of its group, does not answer.</returns>
    private async Task<bool> TryStartAsync(string key)
    {
        try
        {
            // The node may have been replaced, or its group deleted, while this silo was away.
            (string group, NodeId node) = GrainKeys.Parse(key);
            if (nodes.Find(key) is { Peers.Shape: not null })
            {
                return true;
            }

            if (await records.GetPlaceAsync(group, node) != silo.Name)
            {
                await files.DropDeletedAsync(key);
            }
            else if (nodes.Find(key) is null)
            {
                await grains.GetNode(key).Wake(planVersion: 0);
            }

            return true;
        }
        catch (Exception failure) when (failure is not ObjectDisposedException)
        {
            // One record that cannot be read must not keep the other nodes from starting.
            if (!GrainCall.IsOutOfReach(failure) && _logged.TryAdd(failure.GetType(), true))
            {
                LogFailed(key, failure);
            }

            return false;
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "This silo cannot start the node {Node} from its disk, and keeps trying")]
    private partial void LogFailed(string node, Exception failure);
}
