using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Cluster;

/// <summary>An operator who only starts and stops processes, and believes what health says.</summary>
[Trait("Long", "true")]
public sealed class SelfRepairTests
{
    [Fact]
    public async Task Silos_that_lose_their_disks_in_turn_get_all_their_nodes_again()
    {
        await using KeptApplication application = new();
        await application.StartAsync(0, 1, 2);
        Assert.Equal(1, (await application.UntilHealthyAsync()).LossesSurvived);
        await application.WriteAsync(application[0]);

        await application.Cluster.SetMaintenanceAsync(isOn: true);
        await application.StopAsync(2);
        await application.UntilAsync(report => report is { Health: ClusterHealth.Degraded, LossesSurvived: 0 } && report.GroupsInTrouble == report.Groups, "all groups miss a node");
        Assert.Equal(HealthStatus.Degraded, await application.CheckAsync(RaftHealthChecks.Rollout));
        Directory.Delete(application.DataOf(2), recursive: true);
        await application.StartAsync(2);
        ClusterReport waiting = await application.UntilAsync(
            report => report.Troubles.Count(static group => group.Reason.Contains("on silo 'silo-2' has lost its disk", StringComparison.Ordinal))
                == Math.Min(report.Groups - 1, ClusterReport.MaxTroubles),
            "all groups but that of the founders report the disk");
        Assert.Equal((false, true, 0), (waiting.MayStopSilo, waiting.IsInMaintenance, waiting.Repairs.Count + waiting.RepairsWaiting));

        await application.UnderLoadAsync(0, async () =>
        {
            await application.Cluster.SetMaintenanceAsync(isOn: false);
            await application.UntilHealthyAsync();
            await application.StopAsync(1);
            Directory.Delete(application.DataOf(1), recursive: true);
            await application.StartAsync(1);
            await application.UntilHealthyAsync();
        });

        // Only the two new disks are left.
        await application.StopAsync(0);
        await application.WriteAsync(application[1]);
        Assert.Equal(HealthStatus.Healthy, await application.CheckAsync(RaftHealthChecks.Ready));
    }

    [Fact]
    public async Task A_silo_with_an_older_copy_of_its_files_gets_the_later_entries_again()
    {
        await using KeptApplication application = new();
        await application.StartAsync(0, 1, 2);
        await application.UntilHealthyAsync();
        await application.StopAsync(2);
        string copy = application.DataOf(3);
        Directory.CreateDirectory(copy);
        Array.ForEach(Directory.GetFiles(application.DataOf(2)), file => File.Copy(file, Path.Combine(copy, Path.GetFileName(file))));
        await application.StartAsync(2);
        await application.WriteAsync(application[0]);
        await application.UntilHealthyAsync();

        await application.StopAsync(2);
        Directory.Delete(application.DataOf(2), recursive: true);
        Directory.Move(copy, application.DataOf(2));
        await application.StartAsync(2);
        await application.UnderLoadAsync(0, application.UntilHealthyAsync);
        await application.UntilHealthyAsync();

        await application.StopAsync(1);
        await application.WriteAsync(application[2]);
    }

    [Fact]
    public async Task A_silo_that_stays_away_is_replaced_by_one_that_takes_nodes()
    {
        await using KeptApplication application = new(("Raft:ReplaceAfter", "2s"));
        await application.StartAsync(0, 1, 2);
        await application.UntilHealthyAsync();
        await application.StartAsync(3, [("Raft:HoldsNodes", "false")]);
        await application.WriteAsync(application[3]);

        await application.StopAsync(2);
        ClusterReport stuck = await application.UntilAsync(
            static report => report.Silos.Any(static silo => silo is { Name: "silo-2", Obstacle: not null }), "no silo can take the nodes");
        Assert.Equal(0, stuck.Silos.Single(static silo => silo.Mark == SiloMark.HoldsNone).Nodes);
        await application.StartAsync(4);
        ClusterReport replaced = await application.UntilHealthyAsync();

        Assert.Equal(replaced.Groups, replaced.Silos.Single(static silo => silo.Name == "silo-4").Nodes);
        await application.StopAsync(1);
        await application.WriteAsync(application[3]);
    }

    [Fact]
    public async Task A_cluster_grows_to_five_silos_and_shrinks_to_three_others()
    {
        await using KeptApplication application = new();
        await application.StartAsync(0, 1, 2);
        await application.UntilHealthyAsync();
        Assert.Equal(LabFailure.NotFound, (await Assert.ThrowsAsync<LabException>(() => application.Cluster.DrainAsync("silo-9"))).Reason);

        await application.UnderLoadAsync(2, async () =>
        {
            await application.StartAsync(3, 4);
            await application.UntilAsync(static report => report.Silos.Count(silo => silo.Nodes >= report.Groups / 3) == 5, "the new silos have their share");
            await application.Cluster.DrainAsync("silo-0");
            await application.Cluster.RemoveAsync("silo-1");
            await application.UntilAsync(static report => report.Silos.Count(static silo => silo.MayGo) == 2, "both may go");
            await Task.WhenAll(application.StopAsync(0), application.StopAsync(1));
        });
        await application.UntilAsync(static report => report.Silos.All(static silo => silo.Name != "silo-1"), "the removed silo is forgotten");

        await Task.WhenAll(Enumerable.Range(2, 3).Select(application.StopAsync));
        await application.StartAsync(2, 3, 4);
        ClusterReport report = await application.UntilHealthyAsync();
        Assert.Equal(
            [("silo-0", SiloMark.Drained, 0), ("silo-2", SiloMark.None, report.Groups), ("silo-3", SiloMark.None, report.Groups), ("silo-4", SiloMark.None, report.Groups)],
            report.Silos.Select(static silo => (silo.Name, silo.Mark, silo.Nodes)));
        await application.StopAsync(2);
        await application.WriteAsync(application[3]);
    }
}
