using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using Variants;

namespace RaftOrleans.Client.Tests;

/// <summary>What the console says of a host's group is true for its members and its variant.</summary>
[Tier(Tier.Gate)]
public sealed class VariantSessionTests : IDisposable
{
    private static readonly string Library = typeof(FlexibleQuorums).Assembly.Location;

    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_saved_session_keeps_its_variant_and_the_numbers_of_its_nodes()
    {
        await using SimulatedHost host = await StartAsync(new FlexibleQuorums(), "transfer n2", "crash n3 n4", "set x 1", "crash n2");
        string file = Path.Combine(_folder, "saved.yaml");

        Raft save = (await Raft.RunAsync(host.Options, "scenario", "save", file, "--group", "g", "--variants", Library)).Succeeds();

        Assert.Equal("", save.Error);
        Assert.Contains($"raft scenario run {file} --variants {Library}", save.Out, StringComparison.Ordinal);
        Assert.Matches(@"(?s)variant: .flexible-quorums.*crash: \[?n3.*crash: n2", await File.ReadAllTextAsync(file));
    }

    [Fact]
    public async Task A_recording_keeps_its_variant()
    {
        await using SimulatedHost host = await StartAsync(new FlexibleQuorums(), "set x 1");
        string file = Path.Combine(_folder, "run.json");

        (await Raft.RunAsync(host.Options, "record", "save", file)).Succeeds();

        Raft shown = (await Raft.RunAsync(new RunOptions(null), "record", "show", file)).Succeeds();
        Assert.Contains("variant 'flexible-quorums', seed", shown.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("crash follower", "only 3 of 4 voters are running")]
    [InlineData("isolate follower", "reaches only 3 of 4 voters")]
    public async Task Status_and_a_write_say_that_only_the_quorum_to_commit_is_missing(string fault, string count)
    {
        await using SimulatedHost host = await StartAsync(new AllStore(), fault);
        string lack = $"{count}, which is not a quorum of the variant 'store-on-all' to commit, though enough to elect a leader";

        Raft write = await Raft.RunAsync(host.Options, "set", "x", "2", "--group", "g", "--timeout", "500ms");

        Assert.Contains(lack, string.Join(' ', (await host.RaftAsync("status --group g")).Lines), StringComparison.Ordinal);
        Assert.Contains(lack, write.EndsWith(1).Error, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task Adding_a_voter_waits_until_it_votes_or_says_that_it_does_not()
    {
        await using SimulatedHost host = await StartAsync(new FlexibleQuorums(), "members add");
        Membership members = GroupMembers.Of((await host.Lab.Group("g").GetStatusAsync()).Nodes);

        await host.RaftAsync("members new --group g");
        await host.Lab.Group("g").SetDiskAsync(NodeId.Of(6), new DiskFaults { Stall = DiskFaults.UntilMended });
        Raft stalled = await host.RaftAsync("members add n6 --group g");

        Assert.True(members.IsVoter(NodeId.Of(5)));
        Assert.Contains("but n6 is still joining, and does not vote yet", stalled.Out, StringComparison.Ordinal);
    }

    /// <summary>Creates the group g with four nodes, waits for its first write, and types some commands.</summary>
    private static async Task<SimulatedHost> StartAsync(RaftVariant variant, params string[] commands)
    {
        variant.Register();
        SimulatedHost host = await SimulatedHost.StartAsync();
        await host.RaftAsync($"groups create g --nodes 4 --variant {variant.Name}");
        foreach (string command in commands.Prepend("set x 0"))
        {
            await host.RaftAsync($"{command} --group g");
        }

        return host;
    }

    private sealed class AllStore : RaftVariant
    {
        public override string Name => "store-on-all";

        public override bool Commits(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) => nodes.Count == voters.Count;
    }
}
