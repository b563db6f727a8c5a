using RaftOrleans.Lab;

namespace RaftOrleans;

/// <summary>Follows the <see cref="StopPlan"/> of a silo that stops in order. The silo runs it, and so does the simulator.</summary>
/// <remarks>
/// The silo's reports must say already that it stops. Of two silos that stop together, at least one then sees the other.
/// All calls come on one thread at a time.
/// </remarks>
/// <param name="survey">Gives null if the cluster does not answer in time.</param>
/// <param name="repair">Calls <see cref="GroupControl.RepairAsync"/>.</param>
internal sealed class MajorityHandover(
    string silo, Func<Task<ClusterView?>> survey, Func<NodeRepair, Task<RepairResult>> repair, TimeProvider time)
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(200);

    /// <returns>The last plan; null if the cluster has not answered.</returns>
    public async Task<StopPlan?> RunAsync(TimeSpan limit, CancellationToken cancellation)
    {
        long began = time.GetTimestamp();
        RepairQueue queue = new(TryAsync, static () => { }, time);
        StopPlan? plan = await PlanAsync();

        // The first pause lets silos that got the same signal say so, before any node moves to them.
        while (plan is { Awaited: > 0 } && time.GetElapsedTime(began) < limit && !cancellation.IsCancellationRequested)
        {
            await Task.Delay(Period, time, CancellationToken.None);
            plan = await PlanAsync() ?? plan;
            queue.Replace(plan.Moves);
        }

        queue.Replace([]);
        return plan;
    }

    private async Task<StopPlan?> PlanAsync() => await survey() is { } cluster ? new StopPlan(cluster, silo) : null;

    private async Task<RepairResult> TryAsync(NodeRepair move)
    {
        try
        {
            // The control may have abandoned an earlier move, which says nothing about this target.
            RepairResult result = await repair(move);
            return result == RepairResult.Abandoned ? RepairResult.Refused : result;
        }
        catch (Exception)
        {
            // The next plan has the move again.
            return RepairResult.Refused;
        }
    }
}
