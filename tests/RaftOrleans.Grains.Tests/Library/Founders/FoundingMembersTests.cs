namespace RaftOrleans.Grains.Tests.Founders;

[Tier(Tier.Gate)]
public class FoundingMembersTests
{
    private const string Secret = "sixteen letters!";

    [Fact]
    public void The_founder_of_this_machine_is_found_by_its_address()
    {
        FoundingMembers members = Of(["192.0.2.1:11110", "127.0.0.1:11110", "192.0.2.3:11110"], null, Secret);

        Assert.Equal(2, members.Self);
        Assert.Equal(0, Of(["192.0.2.1:11110"], null, Secret).Self);
        Assert.Equal(0, Of(["127.0.0.1:11110", "127.0.0.1:11111"], "none").Self);
        Assert.Equal(2, Of(["127.0.0.1:11110", "[::1]:11111"], "[::1]:11111").Self);
    }

    [Theory]
    [InlineData("", null, null, "has 0 founding silos; it must have 1 to 9")]
    [InlineData("127.0.0.1", null, null, "has '127.0.0.1'; each must be address:port")]
    [InlineData("127.0.0.1:0", null, null, "has '127.0.0.1:0'; each must be address:port")]
    [InlineData("127.0.0.1:5 127.0.0.1:5", null, null, "names 127.0.0.1:5 twice")]
    [InlineData("127.0.0.1:5 127.0.0.1:6", null, null, "Self is missing, and this machine has the addresses of 127.0.0.1:5 and 127.0.0.1:6")]
    [InlineData("127.0.0.1:5", "127.0.0.1:6", null, "Self is '127.0.0.1:6'; it must be 'none' or one of 127.0.0.1:5")]
    [InlineData("192.0.2.1:5", null, null, "Secret is missing, and other machines can reach 192.0.2.1:5")]
    [InlineData("192.0.2.1:5", null, "short", "Secret has 5 characters; it must have 16 or more")]
    public void Wrong_settings_are_named_with_what_is_allowed(string members, string? self, string? secret, string message)
    {
        OrleansConfigurationException error = Assert.Throws<OrleansConfigurationException>(
            () => Of(members.Split(' ', StringSplitOptions.RemoveEmptyEntries), self, secret));

        Assert.Contains(message, error.Message, StringComparison.Ordinal);
        Assert.StartsWith("Orleans:Clustering:", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_disk_in_the_place_of_another_founder_is_rejected()
    {
        FoundingMembers members = Of(["127.0.0.1:1", "127.0.0.1:2"], "127.0.0.1:2");

        OrleansConfigurationException error = Assert.Throws<OrleansConfigurationException>(
            () => members.RequireFit(new FoundingRecord(1, 0, [Guid.NewGuid(), Guid.NewGuid()])));

        Assert.Contains("number 2 of 2, and it has the disk of number 1 of 2", error.Message, StringComparison.Ordinal);
        Assert.Contains("If the list is right, Raft:Data is the directory of founding silo number 1", error.Message, StringComparison.Ordinal);
    }

    private static FoundingMembers Of(string[] members, string? self, string? secret = null) =>
        FoundingMembers.Of(new RaftClusteringOptions { Members = members, Self = self, Secret = secret }, isSilo: true, TimeProvider.System);
}
