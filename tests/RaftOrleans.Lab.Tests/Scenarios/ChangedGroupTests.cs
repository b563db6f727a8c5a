namespace RaftOrleans.Lab.Tests.Scenarios;

/// <summary>A comparison changes the group of a world as <c>--set</c> changes that of a file.</summary>
public sealed class ChangedGroupTests
{
    [Theory]
    [InlineData("loss=1%")]
    [InlineData("delay=0ms")]
    [InlineData("bandwidth=1Mbit")]
    [InlineData("preVote=false")]
    public void A_setting_leaves_the_rest_of_the_network_alone(string setting)
    {
        Scenario file = ScenarioFile.Parse(
            """
            network: { delay: 50ms, jitter: 5ms, bandwidth: 100Mbit, regions: [us, eu], delays: { us: { eu: 60ms } } }
            steps: [wait: 1ms]
            """,
            "network.yaml");
        GroupSpecification expected = ScenarioChanges.Apply(file, false, ScenarioChanges.Read(file, [setting])).Group;

        GroupSpecification changed = ScenarioChanges.ApplyToGroup(file.Group, [setting]);

        Assert.Equal(expected.Network, changed.Network);
        Assert.Equal(expected.Layout!.BytesPerSecond, changed.Layout!.BytesPerSecond);
        Assert.Equal(expected.Layout.Delays, changed.Layout.Delays);
    }
}
