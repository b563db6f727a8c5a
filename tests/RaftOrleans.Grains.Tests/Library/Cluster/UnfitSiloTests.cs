using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RaftOrleans.Lab;
using RaftOrleans.Testing;
using static RaftOrleans.Grains.Tests.Cluster.KeptApplication;

namespace RaftOrleans.Grains.Tests.Cluster;

/// <summary>One silo founds the cluster, and only some silos register its typed group.</summary>
[Tier(Tier.Gate)]
[SuppressMessage("Design", "CA1001", Justification = "The test framework calls DisposeAsync.")]
public sealed class UnfitSiloTests : IAsyncLifetime
{
    private const string Group = "sum";
    private static readonly (string, string)[] Fit = [("HasSum", "true")];

    private readonly FoundedCluster _cluster = new(founders: 1, TestPorts.Take) { Application = AddSum };

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _cluster.DisposeAsync().AsTask();

    [Fact]
    public async Task A_group_is_created_beside_a_silo_without_its_class_and_gives_it_a_node_once_it_has_that()
    {
        // The list of groups and the keeper begin on this silo.
        await _cluster.StartAsync(0);
        await _cluster.Cluster.GetReportAsync();
        await _cluster.StartAsync(1, Fit);
        Assert.Equal(1, await IncrementAsync(1));
        await _cluster.StartAsync(2);

        ClusterReport report = await UntilNodesAsync(1, 3, 0);
        Assert.Equal(ClusterHealth.Degraded, report.Health);
        Assert.Matches("register the state machine '.*Sum' on the silos 'silo-0', 'silo-2'", report.Summary);

        await _cluster.StopAsync(2);
        await _cluster.StartAsync(2, Fit);
        await UntilNodesAsync(1, 2, 1);
        Assert.Equal(2, await IncrementAsync(2));
        Assert.DoesNotContain(_cluster.Logged, static line => line.Contains("there is no state machine", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_stopping_silo_hands_its_majority_to_the_fuller_silo_that_has_the_class()
    {
        await _cluster.StartAsync(0, Fit);
        await IncrementAsync(0);
        await Task.WhenAll(_cluster.StartAsync(1, Fit), _cluster.StartAsync(2, Fit), _cluster.StartAsync(3));
        await UntilNodesAsync(2, 1, 1, 0);

        await _cluster.StopAsync(2);
        await _cluster.StopAsync(1);

        Assert.Equal(2, await IncrementAsync(0));
        Assert.DoesNotContain(_cluster.Logged, static line => line.Contains("cannot take its place", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_group_waits_with_the_remedy_while_only_a_silo_that_holds_no_nodes_has_its_class()
    {
        await _cluster.StartAsync(0);
        await _cluster.StartAsync(1, [.. Fit, ("Raft:HoldsNodes", "false")]);
        await _cluster.UntilHealthAsync(0, RaftHealthChecks.Cluster, HealthStatus.Degraded, "register it on silo 'silo-0'");
        await _cluster.UntilHealthAsync(1, RaftHealthChecks.Ready, HealthStatus.Healthy);

        await _cluster.StartAsync(2, Fit);

        Assert.Equal(1, await IncrementAsync(1));
        await _cluster.UntilHealthAsync(0, RaftHealthChecks.Cluster, HealthStatus.Healthy, "on silo 'silo-0'");
    }

    [Fact]
    public async Task A_group_that_has_left_with_the_only_silo_of_its_class_holds_up_no_rollout_and_keeps_its_last_scheduled_backup()
    {
        string directory = Directory.CreateDirectory(_cluster.PathOf("backups")).FullName;
        await _cluster.StartAsync(0, [("Raft:Backup:Directory", directory), ("Raft:Backup:Interval", "1s"), ("Raft:Backup:Keep", "1")]);
        await _cluster.StartAsync(1, Fit);
        Assert.Equal(1, await IncrementAsync(1));
        await UntilSavedAsync(2);

        await _cluster.StopAsync(1);

        await _cluster.UntilAsync(static report => report is { MayStopSilo: true, WithdrawnGroups: [Group] }, "the group is withdrawn");
        await UntilSavedAsync(3);
        await _cluster.StopAsync(0);
        BackupInfo[] kept = await Task.WhenAll(Saved().Select(static path => BackupInfo.InspectAsync(path)));
        Assert.Equal(Group, Assert.Single(kept[0].Groups).Name);
        Assert.Contains($"group '{Group}' is not saved", Assert.Single(kept[^1].Losses), StringComparison.Ordinal);
        Assert.InRange(kept.Length, 2, 3);

        string[] Saved() => [.. Directory.GetFiles(directory, "*.backup").Order(StringComparer.Ordinal)];

        async Task UntilSavedAsync(int backups)
        {
            for (; backups > 0; backups--)
            {
                string? newest = Saved().LastOrDefault();
                await _cluster.UntilAsync(() => Saved().LastOrDefault() != newest, "another backup is saved");
            }
        }
    }

    private static void AddSum(HostApplicationBuilder builder)
    {
        if (builder.Configuration["HasSum"] is not null)
        {
            builder.Services.AddRaftGroup<Sum>(Group);
        }
    }

    private Task<long> IncrementAsync(int silo) =>
        _cluster[silo].Services.GetRequiredKeyedService<IRaftGroup<Sum>>(Group).SendAsync(new Increment());

    /// <summary>The founding seat counts as a node.</summary>
    private Task<ClusterReport> UntilNodesAsync(params int[] nodes) => _cluster.UntilAsync(
        report => report is { MayStopSilo: true, Repairs.Count: 0 } && report.Silos.Select(static silo => silo.Nodes).SequenceEqual(nodes),
        $"the silos have {string.Join(", ", nodes)} nodes");
}
