using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Rehearsal;

/// <summary>Answers the driver's orders inside a silo.</summary>
internal sealed class Answers(IServiceProvider services, Calls calls, SteadyLoad load)
{
    private IRaftCluster Cluster => services.GetRequiredService<IRaftCluster>();

    private IRaftGroups Groups => services.GetRequiredService<IRaftGroups>();

    private IRaftBackup Backup => services.GetRequiredService<IRaftBackup>();

    public async Task<object> AnswerAsync(Order order) => order.Question switch
    {
        Question.Health => await CheckAsync(order.Names.Single()),
        Question.Report => await Cluster.GetReportAsync() with { Troubles = [], Repairs = [] },
        Question.Groups => await Groups.GetGroupsAsync(),
        Question.Copies => (await Task.WhenAll(order.Names.Select(FindCopiesAsync))).OfType<GroupCopies>().ToArray(),
        Question.Read => await Task.WhenAll(order.Names.Select(key => calls.ReadAsync(order.Kind, key))),
        Question.StartLoad => await ConfirmAsync(load.StartAsync()),
        Question.StopLoad => await ConfirmAsync(load.StopAsync()),
        Question.Drain => await ConfirmAsync(Cluster.DrainAsync(order.Names.Single())),
        Question.Remove => await ConfirmAsync(Cluster.RemoveAsync(order.Names.Single())),
        Question.FinishUpgrade => await Cluster.FinishUpgradeAsync(),
        Question.Fill => await ConfirmAsync(new Ballast(services, order.Names).FillAsync()),
        Question.Verify => await new Ballast(services, order.Names).CountDifferentAsync(),
        Question.Save => await ConfirmAsync(Backup.SaveAsync(order.Names.Single())),
        Question.Restore => await ConfirmAsync(Backup.RestoreAsync(order.Names.Single())),
        Question.Insist => await calls.InsistAsync(),
        _ => throw new ArgumentOutOfRangeException(nameof(order)),
    };

    private static async Task<bool> ConfirmAsync(Task work)
    {
        await work;
        return true;
    }

    /// <summary>A silo on PostgreSQL has no checks, so it is healthy once it has started.</summary>
    private async Task<Verdict> CheckAsync(string name)
    {
        HealthReport report = await services.GetRequiredService<HealthCheckService>().CheckHealthAsync(check => check.Name == name);
        return new Verdict(report.Status == HealthStatus.Healthy, report.Entries.GetValueOrDefault(name).Description);
    }

    /// <returns>Null if the group does not answer, or no running node knows the members.</returns>
    private async Task<GroupCopies?> FindCopiesAsync(string group)
    {
        GroupStatus status;
        try
        {
            status = await Groups.Group(group).GetStatusAsync();
        }
        catch (LabException)
        {
            return null;
        }

        NodeStatus[] running = [.. status.Nodes.Where(static node => node.Health == NodeHealth.Running)];
        return running.MaxBy(static node => (node.Term, node.MembershipIndex))?.Membership is { IsEmpty: false } members
            ? new GroupCopies(
                group,
                running.Max(static node => node.CommitIndex),
                members.IsJoint ? [Describe(members.Voters), Describe(members.Outgoing)] : [Describe(members.Voters)])
            : null;

        Copy[] Describe(IEnumerable<NodeId> voters) =>
        [
            .. from voter in voters
               let node = Array.Find(running, node => node.Id == voter)
               select new Copy($"{voter}", node?.Silo, node is not null, node?.DurableIndex ?? 0),
        ];
    }
}
