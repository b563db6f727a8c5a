using System.Text.Json;
using System.Text.RegularExpressions;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Client.Tests;

/// <summary>The commands for a cluster, through the real routes.</summary>
public sealed class ClusterCommandTests(ScriptedClusterHost host) : IClassFixture<ScriptedClusterHost>
{
    private const string MayBeStopped = "silo 's4' is empty, and no group needs it: its process may be stopped";
    private const string NoRoom = "no other silo can take n2 of group 'orders'";

    private static readonly LabException Unreachable = new(LabFailure.Unavailable, "the cluster cannot be reached");

    private static readonly ClusterReport Healthy = new()
    {
        Health = ClusterHealth.Healthy,
        Summary = "all is well",
        MayStopSilo = true,
        Silos =
            [new("s1") { IsRunning = true, Zone = "east", Versions = new(1, 2), Nodes = 7, Leaders = 3, HasSeat = true, Engine = "RocksDb" }],
    };

    private static readonly ClusterReport Troubled = Healthy with
    {
        Health = ClusterHealth.Degraded,
        Summary = "s2 is away",
        MayStopSilo = false,
        GroupsInTrouble = 10_000,
        Silos = [.. Healthy.Silos, new("s2") { AwayFor = TimeSpan.FromSeconds(200), Nodes = 7, Mark = SiloMark.Drained, Obstacle = NoRoom }],
        Troubles = [.. Enumerable.Range(0, ClusterReport.MaxTroubles).Select(static i => new TroubledGroup($"g{i}", i > 0, 0, "n4 is away"))],
        Repairs = [new("orders", NodeId.Of(4), "s2", "s1", RepairReason.SiloAway)],
        RepairsWaiting = 12,
        Warnings = ["silo '[red]\u001b[2J': its disk is 95 % full"],
    };

    private ScriptedCluster Cluster => host.Cluster;

    [Fact]
    public async Task A_healthy_cluster_shows_only_its_silos()
    {
        Cluster.Script(Healthy with { ActiveVersion = 1, Upgrade = "version 2 waits" });

        Assert.Equal(
            [
                "healthy: all is well", "a rollout may stop the next silo", "version 1 is active; version 2 waits",
                "silo state zone nodes leaders founder versions engine", "s1 running east 7 3 yes 1 to 2 RocksDb",
            ],
            Squeezed((await host.RaftAsync("cluster")).Succeeds()));
    }

    [Fact]
    public async Task Ten_thousand_groups_in_trouble_fit_one_screen_and_give_exit_code_1()
    {
        Cluster.Script(Troubled);

        string[] lines = Squeezed((await host.RaftAsync("cluster")).EndsWith(1));

        Assert.InRange(lines.Length, 1, 24);
        Assert.Empty(new[]
        {
            "degraded: s2 is away", "a rollout must wait", "s2 away for 3 min, draining - 7 0 no - -", "g0 no majority n4 is away",
            "g9 0 lost silos n4 is away", "9990 more groups in trouble", "orders n4 s2 s1 its silo has stayed away", "12 more repairs waiting",
            $"warning: silo 's2': {NoRoom}", "warning: silo '[red]\uFFFD[2J': its disk is 95 % full",
        }.Except(lines));
    }

    [Fact]
    public async Task The_document_has_every_field_of_the_report_and_the_same_exit_code()
    {
        Cluster.Script(Troubled);

        JsonElement cluster = (await host.RaftAsync("cluster --json")).EndsWith(1).Json;

        Assert.Equal(
            typeof(ClusterReport).GetProperties().Select(static property => JsonNamingPolicy.SnakeCaseLower.ConvertName(property.Name)),
            cluster.EnumerateObject().Select(static field => field.Name));
        Assert.Equal("degraded", cluster.GetProperty("health").GetString());
        Assert.Equal(200_000, cluster.GetProperty("silos")[1].GetProperty("away_for_ms").GetInt32());
        Assert.Equal("silo_away", cluster.GetProperty("repairs")[0].GetProperty("reason").GetString());
        Assert.Equal(ClusterReport.MaxTroubles, cluster.GetProperty("troubles").GetArrayLength());
    }

    [Theory]
    [InlineData("cluster maintenance ON", "maintenance True", "maintenance is on")]
    [InlineData("cluster maintenance off", "maintenance False", "maintenance is off")]
    [InlineData("upgrade finish", "finish", "version 2 is active")]
    [InlineData("silos resume a/b", "resume a/b", "silo 'a/b' is neither drained nor removed now")]
    [InlineData("silos drain s4 --no-wait", "drain s4", "raft cluster shows when")]
    [InlineData("silos remove s4 --no-wait --json", "remove s4", "\"may_go\": false")]
    public async Task A_command_that_does_not_wait_reaches_the_cluster(string line, string command, string printed)
    {
        Cluster.Script(Unreachable);

        Assert.Contains(printed, (await host.RaftAsync(line)).Succeeds().Out, StringComparison.Ordinal);
        Assert.Equal([command], Cluster.Commands);
    }

    [Theory]
    [InlineData("cluster maintenance maybe", "it must be one of on, off")]
    [InlineData("silos drain \"\"", "silo is empty")]
    [InlineData("silos drain s4 --give-up-after soon", "it must be a duration from 0 to 24h")]
    public async Task Wrong_usage_changes_nothing(string line, string complaint)
    {
        Cluster.Script(Healthy);

        (await host.RaftAsync(line)).EndsWith(2).Says(complaint);
        Assert.Empty(Cluster.Commands);
    }

    [Fact]
    public async Task A_drain_prints_each_change_and_waits_until_the_silo_may_go()
    {
        Cluster.Script(Draining(2), Draining(2), Draining(0), Drained());

        Assert.Equal(
            ["silo 's4': 2 nodes left, 1 moving", "silo 's4': 0 nodes left, 0 moving", MayBeStopped],
            (await host.RaftAsync("silos drain s4")).Succeeds().Lines);
    }

    [Fact]
    public async Task A_removed_silo_that_has_vanished_is_done_but_not_by_a_report_with_doubts()
    {
        ClusterReport doubtful = Healthy with { Health = ClusterHealth.Degraded, MayStopSilo = false, Warnings = ["the marks cannot be read"] };
        Cluster.Script(Draining(2), doubtful);
        (await host.RaftAsync("silos remove s4 --give-up-after 2")).EndsWith(1).Says("do not stop silo 's4'");

        Cluster.Script(Draining(2), doubtful, Healthy);
        Assert.True((await host.RaftAsync("silos remove s4 --json")).Succeeds().Json.GetProperty("may_go").GetBoolean());
    }

    [Fact]
    public async Task An_obstacle_ends_the_wait_only_if_it_lasts_without_progress()
    {
        Cluster.Script(Draining(3, NoRoom), Draining(3, NoRoom), Draining(2, NoRoom), Draining(2, NoRoom), Draining(2), Draining(2, NoRoom), Drained());
        Assert.Equal(MayBeStopped, (await host.RaftAsync("silos drain s4 --give-up-after 2")).Succeeds().Lines[^1]);

        Cluster.Script(Draining(3, NoRoom));
        (await host.RaftAsync("silos drain s4 --give-up-after 2")).EndsWith(1).Says($"do not stop silo 's4': {NoRoom}", "raft silos resume s4");
    }

    [Fact]
    public async Task The_wait_ends_if_another_operator_has_resumed_the_silo()
    {
        Cluster.Script(Draining(3), Healthy with { Silos = [new("s4") { IsRunning = true, Nodes = 3 }] });

        (await host.RaftAsync("silos drain s4 --give-up-after 2")).EndsWith(1).Says("it was resumed");
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_short_outage_is_survived_and_a_long_one_gives_exit_code_3()
    {
        Cluster.Script(Draining(1), Unreachable, Unreachable, Draining(1), Unreachable, Unreachable, Drained());
        Cluster.Refusals.Enqueue(Unreachable);
        Assert.Equal(MayBeStopped, (await host.RaftAsync("silos drain s4 --give-up-after 2")).Succeeds().Lines[^1]);
        Assert.Equal(["drain s4", "drain s4"], Cluster.Commands);

        Cluster.Script(Draining(1), Unreachable);
        (await host.RaftAsync("silos drain s4 --give-up-after 2")).EndsWith(3).Says(Unreachable.Message, "repeat the command");
    }

    [Fact]
    public async Task An_unknown_silo_is_wrong_usage_also_after_a_retry()
    {
        LabException unknown = new(LabFailure.NotFound, "there is no silo 's4'");
        Cluster.Script(Healthy);
        Cluster.Refusals.Enqueue(unknown);
        (await host.RaftAsync("silos remove s4")).EndsWith(2).Says(unknown.Message);

        Cluster.Refusals.Enqueue(Unreachable);
        Cluster.Refusals.Enqueue(unknown);
        (await host.RaftAsync("silos remove s4")).EndsWith(2).Says(unknown.Message);
    }

    [Fact]
    public async Task An_interrupt_says_that_the_drain_continues()
    {
        using CancellationTokenSource interrupt = new();
        Cluster.Script(Draining(1));
        Cluster.OnReport = interrupt.Cancel;

        (await Raft.RunAsync(host.Options with { Cancellation = interrupt.Token }, "silos", "drain", "s4")).EndsWith(1).Says("the cluster continues");
    }

    [Fact]
    public async Task The_simulated_world_says_that_it_has_no_silos()
    {
        await using SimulatedHost simulated = await SimulatedHost.StartAsync(nodes: 1);

        foreach (string line in (string[])["cluster", "cluster maintenance on", "silos drain s4", "silos remove s4", "silos resume s4"])
        {
            (await Raft.RunAsync(simulated.Options, line.Split(' '))).EndsWith(1).Says("the simulated world has no silos");
        }
    }

    private static ClusterReport Draining(int nodes, string? obstacle = null) => Healthy with
    {
        Silos = [new("s4") { IsRunning = true, Mark = SiloMark.Drained, Nodes = nodes, Obstacle = obstacle }],
        Repairs = nodes > 0 ? [new("orders", NodeId.Of(2), "s4", "s1", RepairReason.Drain)] : [],
    };

    private static ClusterReport Drained() => Healthy with { Silos = [new("s4") { IsRunning = true, Mark = SiloMark.Drained, MayGo = true }] };

    private static string[] Squeezed(Raft run) => [.. run.Lines.Select(static line => Regex.Replace(line, " +", " "))];
}
