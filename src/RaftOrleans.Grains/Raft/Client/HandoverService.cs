using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Hands leaderships over to other silos before this one stops, which saves an election timeout (dissertation, 3.10).</summary>
internal sealed partial class HandoverService(SiloLab groups, SiloNodes nodes, ISiloStatusOracle silo, ILogger<HandoverService> logger, [Clock] TimeProvider time)
    : ISiloPart
{
    private const int AtOnce = 32;

    /// <summary>A stopping silo has little time, and a group without its leader soon elects another one.</summary>
    private static readonly TimeSpan Patience = SiloSteps.Handover.Limit;

    private readonly ILogger _logger = new GuardedLogger(logger);

    public void Join(SiloLifecycle lifecycle) => lifecycle.On(SiloSteps.Handover, StopAsync);

    private async Task StopAsync(CancellationToken cancellation)
    {
        if (silo.CurrentStatus == SiloStatus.Dead)
        {
            return;
        }

        using TimeLimit limit = new(Patience, time, cancellation);
        ConcurrentDictionary<string, bool> untried =
            new(nodes.LedGroups.Distinct().Select(static group => KeyValuePair.Create(group, true)));
        ParallelOptions atOnce = new() { MaxDegreeOfParallelism = AtOnce, CancellationToken = limit.Token };
        await Parallel.ForEachAsync(untried.Keys, atOnce, TryAsync).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!untried.IsEmpty)
        {
            string names = string.Join(", ", untried.Keys.Order(StringComparer.Ordinal));
            LogNoTime(names);
        }

        ValueTask TryAsync(string group, CancellationToken token)
        {
            untried.TryRemove(group, out _);
            return HandOverAsync(group, token);
        }
    }

    private async ValueTask HandOverAsync(string group, CancellationToken cancellation)
    {
        try
        {
            await Handover.RunAsync(groups.Lab.Group(group), silo.SiloName, Patience, cancellation);
        }
        catch (Exception error) when (error is LabException or OrleansException or OperationCanceledException)
        {
            LogNotHandedOver(group, error.Message);
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Group '{Group}' has to elect a leader, because this silo stops: {Reason}")]
    private partial void LogNotHandedOver(string group, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "These groups have to elect a leader, because the stop has no time: {Groups}")]
    private partial void LogNoTime(string groups);
}

/// <summary>Hands the leadership of a group over from one silo to a voter on another (dissertation, section 3.10).</summary>
internal static class Handover
{
    /// <summary>Asks the voters elsewhere one after the other, the one with the longest log first, until one leads.</summary>
    /// <param name="silo">The silo that is to lead no more; where it does not, nothing happens.</param>
    /// <param name="within">How long one of them may take.</param>
    /// <exception cref="LabException">No other node has taken over the leadership.</exception>
    public static async Task RunAsync(IRaftGroup group, string silo, TimeSpan within, CancellationToken cancellation)
    {
        List<NodeId> asked = [];
        while (await group.GetStatusAsync(cancellation) is { Leader.IsMember: true } status && status.Node(status.Leader).Silo == silo)
        {
            if (FindHeir(status, silo, asked) is not { } heir)
            {
                if (asked.Count > 0)
                {
                    throw new LabException(LabFailure.Unavailable, $"{string.Join(", ", asked)} did not take over");
                }

                return;
            }

            asked.Add(heir);
            try
            {
                await group.TransferLeadershipAsync(heir, within, cancellation);
                return;
            }
            catch (LabException refusal) when (refusal.Reason == LabFailure.Conflict)
            {
                // It may be cut off from the leader, which continues to lead; the next one may be reachable.
            }
        }
    }

    private static NodeId? FindHeir(GroupStatus status, string silo, List<NodeId> asked)
    {
        Membership? membership = status.Node(status.Leader).Membership;
        return status.Nodes
            .Where(node => node.Health == NodeHealth.Running && node.Silo != silo
                && membership?.Voters.Contains(node.Id) == true && !asked.Contains(node.Id))
            .MaxBy(node => node.LastIndex)?.Id;
    }
}
