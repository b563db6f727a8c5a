using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Orleans.Storage;
using RaftOrleans.Lab;
using RaftOrleans.Testing;
using static RaftOrleans.Grains.Tests.Cluster.KeptApplication;

namespace RaftOrleans.Grains.Tests.Cluster;

/// <summary>Three founding silos get a release that adds a typed group, and lose it again.</summary>
[Tier(Tier.Gate)]
[SuppressMessage("Design", "CA1001", Justification = "The test framework calls DisposeAsync.")]
public sealed class NewGroupReleaseTests : IAsyncLifetime
{
    private const string Group = "sum";
    private static readonly (string, string)[] Old = [], New = [("HasSum", "true")];
    private static readonly (string, string) Storage = ("Orleans:GrainStorage:Default:ProviderType", "Raft");
    private static readonly string[] Probes = ["ready", "started", "may-stop"];

    private readonly FoundedCluster _cluster = new(founders: 3, TestPorts.Take) { Application = AddSum };

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _cluster.DisposeAsync().AsTask();

    [Fact]
    public async Task Calls_wait_for_a_second_silo_while_the_rollout_continues_and_survive_the_loss_of_a_disk()
    {
        await StartAllAsync([Storage]);
        await DeployAsync(2, [Storage, .. New]);

        await _cluster.UntilHealthAsync(0, RaftHealthChecks.Cluster, HealthStatus.Degraded, "on the silos 'silo-0', 'silo-1'");
        Assert.Equal(HealthStatus.Degraded, (await _cluster.HealthAsync(2, $"raft {Group}")).Status);
        Assert.DoesNotContain(Group, await _cluster[2].Get<IRaftGroups>().GetGroupsAsync());
        await Assert.ThrowsAsync<LabException>(() => _cluster[2].Get<IRaftGroups>().CreateGroupAsync(
            _cluster[2].Services.GetServices<GroupSpecification>().Single(static group => group.Name == Group)));
        Assert.Empty((await _cluster[2].Get<IRaftBackup>().SaveAsync(_cluster.PathOf("canary.backup"))).Losses);

        Task<long> waiting = IncrementAsync(2);
        await _cluster.StopAsync(1);
        Assert.Equal(HealthStatus.Healthy, (await _cluster.HealthAsync(2, RaftHealthChecks.Ready)).Status);
        Assert.False(waiting.IsCompleted);
        await DeployAsync(1, [Storage, .. New]);
        Assert.Equal(1, await waiting);
        await UntilRolloutMayContinueAsync();
        GroupStatus status = await _cluster[2].Get<IRaftGroups>().Group(Group).GetStatusAsync();
        Assert.Equal(["silo-0", "silo-1", "silo-2"], status.Nodes.Select(static node => node.Silo).Order());

        // The node that has never run must not count as a copy.
        await _cluster.StopAsync(2);
        Directory.Delete(_cluster.DataOf(2), recursive: true);
        await _cluster.StartAsync(2, [Storage, .. New]);
        await _cluster.UntilAsync(static report => report.Troubles is [{ Name: Group }], "all other groups are repaired");
        await DeployAsync(0, [Storage, .. New]);
        Assert.Equal(2, await IncrementAsync(0));
    }

    [Fact]
    public async Task A_group_that_is_rolled_back_holds_up_no_probe_and_no_backup_and_returns_with_its_data()
    {
        (string before, string after) = (_cluster.PathOf("before.backup"), _cluster.PathOf("after.backup"));
        await StartAllAsync([Storage, .. New]);
        Assert.Equal(1, await IncrementAsync(0));
        await _cluster[0].Get<IRaftBackup>().SaveAsync(before);
        foreach (int silo in _cluster.Silos.Reverse())
        {
            await DeployAsync(silo, [Storage]);
        }

        ClusterReport report = await _cluster.Cluster.GetReportAsync();
        Assert.Equal((ClusterHealth.Degraded, Group), (report.Health, Assert.Single(report.WithdrawnGroups)));
        await StateAsync(write: "saved");
        BackupInfo saved = await _cluster[0].Get<IRaftBackup>().SaveAsync(after);
        Assert.Contains($"group '{Group}' is not saved", Assert.Single(saved.Losses), StringComparison.Ordinal);
        await StateAsync(write: "later");
        RestoreResult restored = await _cluster[0].Get<IRaftBackup>().RestoreAsync(after, new RestoreOptions { Replace = true });
        Assert.Equal(saved.Losses, restored.Backup.Losses);
        Assert.Equal(3, _cluster.Logged.Count(static line => line.Contains("This silo lacks the state machine", StringComparison.Ordinal)));
        Assert.DoesNotContain(_cluster.Logged, static line => line.Contains($"of group '{Group}' has failed", StringComparison.Ordinal));

        await DeployAsync(0, [Storage, .. New]);
        LabException refusal = await Assert.ThrowsAsync<LabException>(
            () => _cluster[0].Get<IRaftBackup>().RestoreAsync(before, new RestoreOptions { Replace = true }));
        Assert.Equal((LabFailure.Invalid, "saved"), (refusal.Reason, await StateAsync()));

        await DeployAsync(1, [Storage, .. New]);
        Assert.Equal(2, await IncrementAsync(0));
    }

    [Fact]
    public async Task The_only_group_of_an_application_holds_up_neither_a_startup_task_nor_its_own_return()
    {
        _cluster.Application += static builder =>
            builder.UseOrleans(static silo => silo.AddStartupTask(static (_, _) => Task.CompletedTask));
        await StartAllAsync(Old);
        await DeployAsync(0, New).WaitAsync(SiloSteps.StartupTasks.Limit / 2);
        await DeployAsync(1, New);
        Assert.Equal(1, await IncrementAsync(0));

        await DeployAsync(1, Old);

        Assert.Equal(HealthStatus.Degraded, (await _cluster.HealthAsync(0, $"raft {Group}")).Status);
    }

    private static void AddSum(HostApplicationBuilder builder)
    {
        if (builder.Configuration["HasSum"] is not null)
        {
            builder.Services.AddRaftGroup<Sum>(Group).Configure<RaftGroupOptions>(static calls => calls.Timeout = TimeSpan.FromMinutes(2));
        }
    }

    private async Task StartAllAsync((string, string)[] build)
    {
        await Task.WhenAll(Enumerable.Range(0, 3).Select(silo => _cluster.StartAsync(silo, build)));
        await UntilRolloutMayContinueAsync();
    }

    private async Task DeployAsync(int silo, (string, string)[] build)
    {
        await _cluster.StopAsync(silo);
        await _cluster.StartAsync(silo, build);
        await UntilRolloutMayContinueAsync();
    }

    private async Task UntilRolloutMayContinueAsync()
    {
        foreach (int silo in _cluster.Running)
        {
            await _cluster.UntilHealthAsync(silo, RaftHealthChecks.Rollout, HealthStatus.Healthy);
            foreach (string probe in Probes)
            {
                await _cluster.UntilAsync(
                    async () => (await _cluster[silo].Get<RaftProbes>().AnswerAsync(probe, TimeSpan.FromHours(1))).StatusCode == 200,
                    $"'{probe}' of silo {silo} passes");
            }
        }
    }

    private Task<long> IncrementAsync(int silo) =>
        _cluster[silo].Services.GetRequiredKeyedService<IRaftGroup<Sum>>(Group).SendAsync(new Increment());

    private async Task<string?> StateAsync(string? write = null)
    {
        IGrainStorage storage = _cluster[0].Services.GetRequiredKeyedService<IGrainStorage>("Default");
        (GrainState<List<string>> state, GrainId grain) = (new([]), GrainId.Create("note", "one"));
        await storage.ReadStateAsync("note", grain, state);
        if (write is not null)
        {
            state.State = [write];
            await storage.WriteStateAsync("note", grain, state);
        }

        return state.State?.SingleOrDefault();
    }
}
