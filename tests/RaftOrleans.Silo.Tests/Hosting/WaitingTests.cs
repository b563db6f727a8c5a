using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Silo.Tests;

/// <summary>What the host says of settings that do not count, and of a group that has no leader.</summary>
public sealed class WaitingTests
{
    private static readonly GroupSpecification Wanted = new() { Name = "default", Nodes = 3 };

    [Fact]
    public void A_group_that_is_as_the_settings_say_is_not_mentioned() =>
        Assert.Empty(KeptSettings.Find(Wanted, Status(), RaftOptions.Default));

    [Fact]
    public void Settings_that_do_not_count_are_told_with_the_command_that_changes_the_group()
    {
        GroupSpecification wanted = Wanted with { Name = "g", Nodes = 5, StateMachine = "counter", Options = RaftOptions.Default with { SnapshotEntries = 77 } };

        Assert.Equal(
            [
                "g has 3 voters, not 5; to change it: raft members add --group g",
                "g replicates 'key-value', not 'counter'; only a new group can have another state machine",
                "g has SnapshotEntries 10000, not 77; to change it: raft options set SnapshotEntries=77 --group g",
            ],
            KeptSettings.Find(wanted, Status(), RaftOptions.Default));
    }

    [Fact]
    public void Options_that_limit_each_other_get_one_command()
    {
        RaftOptions slow = new() { ElectionTimeoutMin = TimeSpan.FromSeconds(1), ElectionTimeoutMax = TimeSpan.FromSeconds(2) };

        string line = Assert.Single(KeptSettings.Find(Wanted with { Options = slow }, Status(), RaftOptions.Default));

        Assert.EndsWith("raft options set ElectionTimeoutMin=1s ElectionTimeoutMax=2s", line, StringComparison.Ordinal);
    }

    [Fact]
    public void No_command_is_offered_that_the_group_would_refuse()
    {
        RaftOptions smaller = new() { SnapshotEntries = 77, MaxCommandBytes = 1_000 };
        RaftOptions larger = new() { MaxCommandBytes = RaftOptions.Default.MaxCommandBytes + 1 };

        Assert.EndsWith("; only a new group can have the wanted MaxCommandBytes", LineFor(smaller), StringComparison.Ordinal);
        Assert.Contains("raft options set MaxCommandBytes=", LineFor(larger), StringComparison.Ordinal);

        static string LineFor(RaftOptions options) =>
            Assert.Single(KeptSettings.Find(Wanted with { Options = options }, Status(), RaftOptions.Default));
    }

    [Fact]
    public void A_stored_stall_ends_the_wait_but_not_that_for_a_missing_silo()
    {
        static NodeStatus Stall(NodeStatus node) => node with { Disk = new DiskFaults(DiskFaults.UntilMended) };
        NetworkStatus sound = new([]);

        Assert.EndsWith("raft disk n2 --ok", Assert.Single(KeptSettings.Faults(Status(Stall), sound)), StringComparison.Ordinal);
        Assert.True(StartupAdvice.BlamesFaults(Status(Stall, Stall), sound, hasWaited: true));
        Assert.False(StartupAdvice.BlamesFaults(Status(Stall), sound, hasWaited: false));
        Assert.False(StartupAdvice.BlamesFaults(Status(Stall, node => node with { Health = NodeHealth.Unreachable }), sound, true));
    }

    [Fact]
    public void A_missing_leader_is_told_with_the_nodes_that_are_waited_for()
    {
        GroupStatus status = Status(
            node => node with { Health = NodeHealth.Unreachable, Silo = "silo-2" }, node => node with { Health = NodeHealth.Crashed, Failure = "its disk is damaged" });

        Assert.Equal(
            "only 1 of 3 voters is running, which is not a majority. Missing: n2 (silo 'silo-2' does not answer), n3 (its disk is damaged)",
            StartupAdvice.Explain(status));
    }

    [Fact]
    public void Only_where_a_majority_runs_the_election_timeouts_are_in_question() =>
        Assert.Contains("election timeouts", StartupAdvice.Explain(Status(node => node with { Health = NodeHealth.Crashed })), StringComparison.Ordinal);

    private static GroupStatus Status(params Func<NodeStatus, NodeStatus>[] changes) => new(
        "default",
        TimeSpan.FromMinutes(1),
        [
            .. Enumerable.Range(1, 3).Select(number => new NodeStatus { Id = NodeId.Of(number), Health = NodeHealth.Running })
                .Select((node, place) => place > 0 && place <= changes.Length ? changes[place - 1](node) : node),
        ]);
}
