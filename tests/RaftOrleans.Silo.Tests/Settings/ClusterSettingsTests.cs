namespace RaftOrleans.Silo.Tests;

public sealed class ClusterSettingsTests
{
    [Fact]
    public void Without_settings_nodes_are_spread_and_nobody_is_waited_for() =>
        Assert.Equal(
            new ClusterSettings { Placement = SiloPlacement.Spread, Silos = 1, ProbeTimeout = TimeSpan.FromSeconds(5), MissedProbes = 3 }, Read());

    [Fact]
    public void All_of_them_can_be_set() => Assert.Equal(
        new ClusterSettings { Placement = SiloPlacement.Home, Silos = 5, ProbeTimeout = TimeSpan.FromMilliseconds(300), MissedProbes = 7 },
        Read(("Placement", "home"), ("Silos", "5"), ("ProbeTimeout", "300ms"), ("MissedProbes", "7")));

    [Theory]
    [InlineData("Placement", "near", "Spread or Home")]
    [InlineData("Silos", "0", "a number, 1 to 100")]
    [InlineData("ProbeTimeout", "1ms", "100ms to 1m")]
    [InlineData("ProbeTimeout", "2h", "100ms to 1m")]
    [InlineData("MissedProbes", "0", "a number, 1 to 100")]
    [InlineData("Silo", "3", "did you mean Cluster:Silos?")]
    public void What_is_wrong_is_said_with_what_is_allowed(string key, string value, string allowed)
    {
        SettingsException refused = Assert.Throws<SettingsException>(() => Read((key, value)));

        string error = Assert.Single(refused.Errors);
        Assert.Contains($"Cluster:{key} is ", error, StringComparison.Ordinal);
        Assert.Contains(allowed, error, StringComparison.Ordinal);
    }

    private static ClusterSettings Read(params (string Key, string Value)[] settings) =>
        Given.Settings([.. settings.Select(static setting => ($"Cluster:{setting.Key}", setting.Value))]).Cluster;
}
