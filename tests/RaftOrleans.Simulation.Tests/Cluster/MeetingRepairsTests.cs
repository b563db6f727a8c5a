using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Simulation.Tests.Cluster;

/// <summary>Two reasons to change a group meet, and neither may hold up the other.</summary>
[Tier(Tier.Gate)]
public sealed class MeetingRepairsTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_that_has_stopped_for_its_copy_is_replaced_if_its_silo_is_then_lost(bool isRemoved)
    {
        Assert.Null(ScriptedCluster.Run(RunAsync));
        Assert.Contains("is away with its silo", ScriptedCluster.Run(RunAsync, bug: "repair-blocks-repair"), StringComparison.Ordinal);

        async Task RunAsync(ScriptedCluster cluster)
        {
            NodeId node = cluster.Followers[0];
            string silo = cluster.Group.HomeOf(node)!.Name;
            await cluster.DifferAsync(node);
            await cluster.StoredAsync(static record => !record.Differing.IsEmpty);
            cluster.Lose(node, isGone: true);
            await (isRemoved ? cluster.OrderAsync(keeper => keeper.MarkAsync(silo, SiloMark.Removed)) : cluster.UntilHealthSaysAsync($"waits for {node} to answer"));

            await cluster.UntilHealthyAsync();
            Assert.Contains(NodeId.Of(4), cluster.Group.History.Committed.Voters);
        }
    }

    [Fact]
    public void A_node_that_has_stopped_for_its_copy_gives_its_group_a_majority_during_a_move()
    {
        Assert.Null(ScriptedCluster.Run(RunAsync));
        Assert.Contains("it has no majority", ScriptedCluster.Run(RunAsync, bug: "move-blocks-majority"), StringComparison.Ordinal);

        static async Task RunAsync(ScriptedCluster cluster)
        {
            (NodeId moved, NodeId differing, NodeId lost) = (cluster.Followers[0], cluster.Followers[1], cluster.Group.Group.Leader!.Id);
            await cluster.StallMoveAsync(moved);
            await cluster.DifferAsync(differing);
            cluster.Lose(lost, isGone: true);
            cluster.SetStalled(false);
            cluster.AddSilo();

            await cluster.UntilHealthyAsync();
        }
    }

    [Fact]
    public void A_move_that_stalls_gives_way_to_a_lost_disk() => Assert.Null(ScriptedCluster.Run(static async cluster =>
    {
        (NodeId moved, NodeId lost) = (cluster.Followers[0], cluster.Followers[1]);
        await cluster.StallMoveAsync(moved);
        cluster.Lose(lost, isGone: false);

        await cluster.UntilAsync(_ => cluster.Group.History.Committed.IsVoter(lost.NextIncarnation()));
    }));

    [Fact]
    public void A_move_that_stalls_gives_way_to_an_operator_whose_replacement_ends_without_the_caller() => Assert.Null(ScriptedCluster.Run(static async cluster =>
    {
        (NodeId moved, NodeId replaced) = (cluster.Followers[0], cluster.Followers[1]);
        await cluster.StallMoveAsync(moved);
        await cluster.AskControlAsync(control => control.RenewAsync(replaced, isReplaced: true, static record => record));

        await cluster.UntilAsync(_ => cluster.Group.History.Committed.IsVoter(replaced.NextIncarnation()));
    }));

    [Fact]
    public void Maintenance_holds_the_replacement_of_a_copy_that_differs() => Assert.Null(ScriptedCluster.Run(static async cluster =>
    {
        NodeId node = cluster.Followers[0];
        await cluster.OrderAsync(static keeper => keeper.SetMaintenanceAsync(true));
        await cluster.DifferAsync(node);
        await cluster.UntilHealthSaysAsync("its repair waits for the end of maintenance");
        Assert.Equal(node, cluster.Group.Stored.Current(node.Number));

        await cluster.OrderAsync(static keeper => keeper.SetMaintenanceAsync(false));
        await cluster.UntilHealthyAsync();
        Assert.Contains(node.NextIncarnation(), cluster.Group.History.Committed.Voters);
    }));

    [Fact]
    public void A_keeper_learns_what_its_predecessor_has_stored_late() => Assert.Null(ScriptedCluster.Run(static async cluster =>
    {
        await cluster.OrderLateAsync(static keeper => keeper.SetMaintenanceAsync(true));

        await cluster.UntilAsync(static report => report.IsInMaintenance);
    }));
}
