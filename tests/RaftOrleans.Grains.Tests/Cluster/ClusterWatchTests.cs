using Microsoft.Extensions.Hosting;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Cluster;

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
}
