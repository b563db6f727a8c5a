using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Orleans.Storage;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Cluster;

/// <summary>An operator who only starts and stops processes, and believes what health says.</summary>
[Tier(Tier.Gate)]
public sealed class SelfRepairTests
{
    [Fact]
    public async Task Silos_that_lose_their_disks_in_turn_get_all_their_nodes_again()
    {
        await using KeptApplication application = new();
        await application.StartAsync(0, 1, 2);
        Assert.Equal(1, (await application.UntilHealthyAsync()).LossesSurvived);
        await application.WriteAsync(application[0]);

        await application.CommandAsync(static cluster => cluster.SetMaintenanceAsync(isOn: true));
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
        await UntilRepairWaitsAsync(application, "the end of maintenance");

        await application.UnderLoadAsync(0, async () =>
        {
            await application.CommandAsync(static cluster => cluster.SetMaintenanceAsync(isOn: false));
            await application.UntilHealthyAsync();
            await application.StopAsync(1);
            Directory.Delete(application.DataOf(1), recursive: true);
            await application.StartAsync(1);
            await application.UntilHealthyAsync();
        });

        // Only the two new disks are left.
        await application.StopAsync(0);
        await application.WriteAsync(application[1]);
        await application.UntilAsync(async () => await application.CheckAsync(RaftHealthChecks.Ready) == HealthStatus.Healthy, "the silo may get traffic");
    }

    [Fact]
    public async Task A_silo_with_an_older_copy_of_its_files_gets_the_later_entries_again_but_keeps_a_disk_that_the_cluster_does_not_know()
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
        await AssertKeepsUnknownDiskAsync(application, stopped: 1);
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task A_silo_that_stays_away_is_replaced_by_one_that_takes_nodes_and_a_stalled_move_gives_way()
    {
        StalledMove move = new();
        await using KeptApplication application = new() { Application = move.AddTo };
        await application.StartAsync(0, 1, 2);
        await application.UntilHealthyAsync();
        await application.StartAsync(3, [("Raft:HoldsNodes", "false")]);
        await application.WriteAsync(application[3]);

        await application.StopAsync(2);
        TimeSpan half = new RaftSiloOptions().ReplaceAfter / 2;
        await UntilAwayAsync(TimeSpan.Zero);
        application.Time.Skip(half);
        Assert.Null((await UntilAwayAsync(half)).Obstacle);
        await UntilRepairWaitsAsync(application, "silo 'silo-2' to return, or for Raft:ReplaceAfter to pass");
        application.Time.Skip(half);
        ClusterReport stuck = await application.UntilAsync(
            static report => report.Silos.Count(static silo => silo is { Name: "silo-2", Obstacle: not null } or { Name: "silo-3", IsRunning: true }) == 2,
            "no silo can take the nodes");
        Assert.Equal(0, stuck.Silos.Single(static silo => silo.Mark == SiloMark.HoldsNone).Nodes);
        await UntilRepairWaitsAsync(application, "silo 'silo-2' to return, or for another silo that can take");
        await application.StartAsync(4);
        ClusterReport replaced = await application.UntilHealthyAsync();

        Assert.Equal(replaced.Groups, replaced.Silos.Single(static silo => silo.Name == "silo-4").Nodes);
        await application.StopAsync(1);
        await application.WriteAsync(application[3]);

        await application.StartAsync(1);
        await move.AssertGivesWayAsync(application, drained: 1, fresh: 5);

        async Task<ClusterSilo> UntilAwayAsync(TimeSpan time) => (await application.UntilAsync(
            report => report.Silos.Where(static silo => silo.AwayFor is not null).ToList() is [{ Name: "silo-2" } lost] && lost.AwayFor >= time,
            $"the keeper has missed the silo for {time}")).Silos.Single(static silo => silo.Name == "silo-2");
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task A_cluster_grows_to_five_silos_in_three_zones_shrinks_to_three_others_and_restarts()
    {
        await using KeptApplication application = new() { Zones = "xxyzz" };
        await application.StartAsync(0, 1, 2);
        await application.UntilHealthyAsync();
        LabException unknown = await Assert.ThrowsAsync<LabException>(() => application.CommandAsync(static cluster => cluster.DrainAsync("silo-9")));
        Assert.Equal(LabFailure.NotFound, unknown.Reason);
        await application.UntilAsync(() => application.HasDisksAsync(0), "the first silo has stored something");

        await application.UnderLoadAsync(2, async () =>
        {
            await application.StartAsync(3, 4);
            await application.UntilAsync(static report => report.Silos.Count(silo => silo.Nodes >= report.Groups / 3) == 5, "the new silos have their share");
            await application.UntilSeenAsync(
                static view => view.Groups.Where(static group => group.Name != ClusterView.Founders).All(group => ZonesOf(group, view) == "xyz"),
                "each group has one node in each zone");
            await application.CommandAsync(static cluster => cluster.DrainAsync("silo-0"));
            await application.CommandAsync(static cluster => cluster.RemoveAsync("silo-1"));
            await application.UntilAsync(static report => report.Silos.Count(static silo => silo.MayGo) == 2, "both may go");
            await application.UntilAsync(async () => !await application.HasDisksAsync(0), "the disks of the moved nodes are deleted");
            await Task.WhenAll(application.StopAsync(0), application.StopAsync(1));
        });
        await application.UntilAsync(static report => report.Silos.All(static silo => silo.Name != "silo-1"), "the removed silo is forgotten");

        await application.CommandAsync(static cluster => cluster.SetMaintenanceAsync(isOn: true));
        await application.UntilHealthyAsync();
        NodeId moved = await StoreMoveOfEarlierVersionAsync(application);
        await application.StopAsync();
        await application.StartAsync(2, 3, 4);
        await application.UntilSeenAsync(view => view.Find(KeptApplication.Groups[0])?.Membership.IsVoter(moved) == true, "the move is continued");
        ClusterReport report = await application.UntilHealthyAsync();
        Assert.True(report.IsInMaintenance);
        Assert.Equal(
            [("silo-0", SiloMark.Drained, 0), ("silo-2", SiloMark.None, report.Groups), ("silo-3", SiloMark.None, report.Groups), ("silo-4", SiloMark.None, report.Groups)],
            report.Silos.Select(static silo => (silo.Name, silo.Mark, silo.Nodes)));
        await application.StopAsync(2);
        await application.WriteAsync(application[3]);
    }

    private static Task UntilRepairWaitsAsync(KeptApplication application, string what) =>
        application.UntilHealthAsync(0, RaftHealthChecks.Cluster, HealthStatus.Degraded, $"its repair waits for {what}");

    private static string ZonesOf(SurveyedGroup group, ClusterView view) =>
        string.Concat(group.Members.Select(member => view.Report.Silos.FirstOrDefault(silo => silo.Name == member.Silo)?.Zone).Order(StringComparer.Ordinal));

    /// <summary>Leaves the record of a group as an earlier version did if it was stopped just after the wipe with which it began a move.</summary>
    /// <returns>The new member.</returns>
    private static async Task<NodeId> StoreMoveOfEarlierVersionAsync(KeptApplication application)
    {
        IGrainStorage storage = application.Any.Services.GetRequiredKeyedService<IGrainStorage>(RaftGrainsOptions.FileProvider);
        StoredDocument<ControlState> record = new(storage, "raft-control", GrainKeys.RecordsOfControl(KeptApplication.Groups[0]), static () => { });
        await application.UntilAsync(
            async () =>
            {
                await record.LoadAsync();
                return record.Value.Replacement is null;
            },
            "the last move has ended");
        ControlState state = record.Value;
        int number = state.Homes.Keys.First();
        NodeId next = new(number, state.Incarnations.GetValueOrDefault(number) + 1);
        await record.SaveAsync(state.With(next, NodeCondition.Crashed) with { Moved = [number], Incarnations = state.Incarnations.SetItem(number, next.Incarnation) });
        return next;
    }

    /// <summary>Gives a silo the disks of a group that the cluster has never had, and then creates a group with that name.</summary>
    private static async Task AssertKeepsUnknownDiskAsync(KeptApplication application, int stopped)
    {
        const string name = "stranger";
        string[] disks = [.. Enumerable.Range(1, 3).Select(static number => GrainKeys.Of(name, NodeId.Of(number)))];
        HardState vote = new(77, NodeId.Of(1));
        using (WriteAheadLog files = WriteAheadLog.Open(application.DataOf(stopped)))
        {
            foreach (FileNodeStorage disk in disks.Select(key => new FileNodeStorage(files, key)))
            {
                StorageBatch batch = new();
                batch.Add(new StorageWrite(1, vote, null, null, 0, []));
                await disk.OpenAsync();
                await disk.WriteAsync(batch);
            }
        }

        await application.StartAsync(stopped);
        await application.UntilHealthyAsync();
        IRaftGroups groups = application.Any.Get<IRaftGroups>();
        await Assert.ThrowsAsync<LabException>(() => groups.CreateGroupAsync(new GroupSpecification { Name = name, Nodes = 3, Options = TestGroup.Options }));
        ClusterView? seen = null;
        await application.UntilSeenAsync(
            view => (seen = view) is { Doubt: null } && view.Find(name) is { IsSettled: true } group
                && group.Members.Any(static member => member.Problem?.Contains("the cluster does not know", StringComparison.Ordinal) == true),
            "the other nodes have a leader, and the third reports its disk");

        Assert.DoesNotContain(new Keeper(new KeeperOptions()).Plan(seen!, TimeSpan.Zero).Repairs, static repair => repair.Group == name);
        foreach (string disk in disks)
        {
            Assert.Equal(vote, (await new FileNodeStorage(application[stopped].Get<WriteAheadLog>(), disk).PeekAsync()).HardState);
        }
    }
}
