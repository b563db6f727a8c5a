using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

public sealed class GroupChartsTests
{
    [Theory]
    [InlineData(2, 0)]
    [InlineData(4, 0)]
    [InlineData(5, 7)]
    public async Task Charts_wait_for_two_points(int count, int charts)
    {
        await using SimulatedLab lab = SimulatedLab.Start();
        await lab.CreateGroupAsync(new GroupSpecification { Name = "g" });
        GroupStatus status = await lab.Group("g").GetStatusAsync();
        NetworkStatus network = await lab.Group("g").GetNetworkAsync();
        GroupSample[] samples =
        [
            .. Enumerable.Range(1, count)
                .Select(number => new GroupSample(number, status with { Time = number * GroupWatch.Period }, network, null, [], [])),
        ];

        Assert.Equal(charts, GroupCharts.Draw(samples, [], GroupPast.Of(samples)).Count);
    }
}
