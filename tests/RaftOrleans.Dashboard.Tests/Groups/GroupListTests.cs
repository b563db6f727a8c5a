using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

[Tier(Tier.Gate)]
public sealed class GroupListTests
{
    [Fact]
    public void Groups_are_listed_by_their_numbers_and_those_in_trouble_are_found() => SimulatedLab.Run(new SimulatedLabOptions(), async lab =>
    {
        foreach (string name in (string[])["g100", "g10", "g2", "g1"])
        {
            await lab.CreateGroupAsync(new GroupSpecification { Name = name });
        }

        await lab.DelayAsync(TimeSpan.FromSeconds(1));
        await lab.Group("g2").CrashAsync(NodeId.Of(1));
        await lab.Group("g100").CrashAsync(NodeId.Of(1));
        Assert.Equal("g1 g2 g10 ...", await ListAsync(isTroubleOnly: false, page: 0, rows: 3));
        Assert.Equal("g100", await ListAsync(isTroubleOnly: false, page: 1, rows: 3));
        Assert.Equal("g2 ...", await ListAsync(isTroubleOnly: true, page: 0, rows: 1));
        Assert.Equal("g100", await ListAsync(isTroubleOnly: true, page: 1, rows: 1));

        async Task<string> ListAsync(bool isTroubleOnly, int page, int rows)
        {
            GroupList list = await GroupList.ReadAsync(lab, "", isTroubleOnly, page, rows);
            return string.Join(' ', list.Groups.Select(static group => group.Group)) + (list.HasMore ? " ..." : "");
        }
    });

    [Theory]
    [InlineData("SnapshotBytes", "67108864", "64 MiB")]
    [InlineData("MaxCommandBytes", "1 to 262144 bytes", "1 to 256 KiB")]
    [InlineData("SnapshotEntries", "10000", "10,000")]
    [InlineData("ElectionTimeoutMax", "1500ms", "1500ms")]
    public void Large_numbers_of_options_are_readable(string option, string text, string expected) =>
        Assert.Equal(expected, GroupTexts.Amount(option, text));
}
