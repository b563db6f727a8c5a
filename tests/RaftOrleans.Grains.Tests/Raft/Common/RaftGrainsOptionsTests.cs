namespace RaftOrleans.Grains.Tests.Silos;

public class RaftGrainsOptionsTests
{
    [Fact]
    public void The_defaults_are_allowed() => Assert.Empty(new RaftGrainsOptions().Validate());

    [Fact]
    public void Whatever_is_out_of_range_is_named_with_its_value_and_what_is_allowed()
    {
        RaftGrainsOptions options = new()
        {
            StorageProvider = "",
            SegmentEntries = 0,
            SegmentBytes = 5,
            NodeTimeout = TimeSpan.Zero,
            StatusTimeout = TimeSpan.FromHours(1),
            WakeInterval = TimeSpan.FromMilliseconds(1),
            Placement = (NodePlacement)7,
        };

        IReadOnlyList<string> errors = options.Validate();

        Assert.Equal(
            [
                "StorageProvider is ''; it must be the name of a grain storage provider",
                "SegmentEntries is 0; it must be 1 to 10000",
                "SegmentBytes is 5; it must be 1024 to 16777216 bytes",
                "NodeTimeout is 00:00:00; it must be 10 ms to 1 min",
                "StatusTimeout is 01:00:00; it must be 10 ms to 1 min",
                "Placement is 7; it must be Automatic, Home, Spread",
                "WakeInterval is 00:00:00.0010000; it must be 100 ms to 1 h",
            ],
            errors);
    }

    [Theory]
    [InlineData(NodePlacement.Automatic, false, NodePlacement.Spread)]
    [InlineData(NodePlacement.Automatic, true, NodePlacement.Home)]
    [InlineData(NodePlacement.Home, false, NodePlacement.Home)]
    public void Nodes_stay_with_their_files_unless_it_is_said_where_they_are(NodePlacement chosen, bool areDisksInFiles, NodePlacement used)
    {
        RaftGrainsOptions options = new() { Placement = chosen };

        options.ChoosePlacement(areDisksInFiles);

        Assert.Equal(used, options.Placement);
    }

    [Fact]
    public async Task A_silo_does_not_start_with_files_where_nodes_would_leave_them()
    {
        using TemporaryDirectory directory = new();
        Exception error = await Assert.ThrowsAnyAsync<Exception>(() => RaftCluster.StartAsync(
            1, options => options.Placement = NodePlacement.Spread, silo => silo.AddRaftFiles(WriteAheadLog.Open(directory.Path))));

        Assert.Contains($"Placement is Spread, and the disks of nodes are in {directory.Path}", error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_silo_does_not_start_with_a_provider_that_is_not_there()
    {
        Exception error = await Assert.ThrowsAnyAsync<Exception>(
            () => RaftCluster.StartAsync(1, options => options.StorageProvider = "nowhere"));

        Assert.Contains("'nowhere'", error.ToString(), StringComparison.Ordinal);
    }
}
