using Microsoft.Extensions.Hosting;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Cluster;

[Trait("Category", "Slow")]
public sealed class ClusterWatchTests
{
    [Fact]
    public async Task A_group_that_is_created_during_a_survey_is_in_its_result()
    {
        HeldCreation creation = new();
        using IHost host = creation.Build(TestApplication.Lone());
        await host.StartAsync();

        creation.EndsDuringNextList = true;
        ClusterView view = await host.Get<ClusterWatch>().SurveyAsync();

        Assert.NotNull(view.Find(HeldCreation.Group));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_group_whose_deletion_waits_for_a_silo_does_not_make_the_cluster_unhealthy()
    {
        await using KeptApplication application = new();
        await application.StartAsync(0, 1, 2);
        await application.UntilHealthyAsync();
        IRaftGroups groups = application[0].Get<IRaftGroups>();
        GroupSpecification leaving = new() { Name = "leaving", Nodes = 3 };
        GroupSpecification returning = leaving with { Name = "returning" };
        await Task.WhenAll(groups.CreateGroupAsync(leaving), groups.CreateGroupAsync(returning));
        int all = (await application.UntilHealthyAsync()).Groups;
        await application.StopAsync(2);
        await application.UntilAsync(report => report is { Health: ClusterHealth.Degraded } && report.GroupsInTrouble == all, "all groups miss a node");

        Assert.Equal(LabFailure.Unavailable, (await Assert.ThrowsAsync<LabException>(() => groups.DeleteGroupAsync(leaving.Name))).Reason);
        Assert.Contains("repeat the deletion", (await Assert.ThrowsAsync<LabException>(() => groups.DeleteGroupAsync(returning.Name))).Message, StringComparison.Ordinal);

        await application.UntilAsync(report => report is { Health: ClusterHealth.Degraded } && report.Groups == all - 2, "health omits the groups");
        await application.StartAsync(2);
        await application.UntilHealthyAsync();
        await groups.DeleteGroupAsync(leaving.Name);
        await groups.CreateGroupAsync(leaving);
        await groups.CreateGroupAsync(returning);
        await application.UntilAsync(report => report is { Health: ClusterHealth.Healthy } && report.Groups == all, "the new group counts");
    }
}
