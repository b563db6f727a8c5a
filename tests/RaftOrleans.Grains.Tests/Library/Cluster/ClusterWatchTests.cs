using Microsoft.Extensions.Hosting;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Cluster;

[Tier(Tier.Gate)]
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
    public async Task A_deletion_ends_without_an_absent_silo_which_deletes_only_those_disks_when_it_returns()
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

        await groups.DeleteGroupAsync(leaving.Name);
        await groups.DeleteGroupAsync(returning.Name);

        await application.UntilAsync(report => report is { Health: ClusterHealth.Degraded } && report.Groups == all - 2, "health omits the groups");
        await groups.CreateGroupAsync(returning);
        Assert.Contains(DisksOfAbsent(), IsOfLeaving);

        await application.StartAsync(2);
        await application.UntilAsync(() => !DisksOfAbsent().Any(IsOfLeaving), "the silo has deleted its disk");
        await groups.CreateGroupAsync(leaving);
        await application.UntilAsync(report => report is { Health: ClusterHealth.Healthy } && report.Groups == all, "the new group counts");
        Assert.DoesNotContain(DisksOfAbsent(), FormerDisks.IsKept);
        Assert.All(KeptApplication.Groups, sum => Assert.Equal(0, application[2].Get<SiloNodes>().FindAny(sum)!.Core!.Id.Incarnation));

        IEnumerable<string> DisksOfAbsent() => LogInspection.Of(application.DataOf(2)).Nodes.Select(static node => node.Name);

        static bool IsOfLeaving(string disk) => disk.StartsWith("leaving/", StringComparison.Ordinal);
    }
}
