using RaftOrleans.SystemTests.Storage;
using static RaftOrleans.SystemTests.AlertTimeline;

namespace RaftOrleans.SystemTests;

/// <summary>The alerts, on the metrics that processes give under real faults.</summary>
[Collection(Clusters.OnLoopback)]
[Tier(Tier.Long)]
public sealed class AlertTrialTests : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("alerts-").FullName;
    private readonly int[] _ports = TestPorts.Take(9);
    private readonly List<TestProcess> _started = [];
    private readonly AlertTimeline _timeline = new();

    private string Backups => Path.Combine(_directory, "backups");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_started.Select(static silo => silo.DisposeAsync().AsTask()));
        Directory.Delete(_directory, recursive: true);
    }

    [TrialFact]
    public async Task The_faults_of_three_hosts_raise_their_alerts_which_last_through_restarts()
    {
        await using SmallDisk disk = await SmallDisk.MountAsync(megabytes: 400);
        string[] data = [Path.Combine(disk.Path, "data"), Path.Combine(_directory, "1"), Path.Combine(_directory, "2")];
        TestProcess[] silos = await Task.WhenAll(data.Select(StartHostAsync));
        await silos[0].UntilAsync(
            () => Directory.Exists(Backups) && Directory.GetFiles(Backups, "*.backup").Length > 0, "a backup is saved");
        _timeline.Add(40, await ScrapeAsync(static text =>
            Sum(text, "raft_cluster_losses") == 1 && Sum(text, "raft_cluster_health") == 0 && Sum(text, "raft_backup_age") < 20));

        await PostAsync(silos[0], "cluster/maintenance", new { on = true });
        await PostAsync(silos[0], "silos/drain", new { silo = "silo-2" });
        await PostAsync(silos[0], "control/isolate", new { node = "follower" });
        Directory.Move(Backups, $"{Backups}.moved");
        await File.WriteAllTextAsync(Backups, "a file in the way");
        await File.WriteAllBytesAsync(
            Path.Combine(disk.Path, "ballast"), new byte[new DriveInfo(disk.Path).AvailableFreeSpace - (50 << 20)]);
        File.Delete(Directory.GetFiles(data[1], "*.log", SearchOption.AllDirectories).Max()!);
        await UntilAsync(silos[1], static text => Sum(text, "raft_storage_damaged") > 0);
        await UntilAsync(silos[0], static text => Sum(text, "raft_backup_age") > 20 && Sum(text, "raft_disk_free") is > 0 and < 60 << 20);
        string[] lasting =
        [
            "RaftMaintenanceLeftOn", "RaftRepairBlocked", "RaftNoLossSurvived", "RaftClusterDegraded", "RaftDiskNearlyFull",
            "RaftBackupOverdue", "RaftFileDamaged",
        ];
        _timeline.Add(
            245,
            await ScrapeAsync(static text => Sum(text, "raft_cluster_nodes_behind") > 0 && Sum(text, "raft_cluster_obstacles") > 0),
            [.. lasting, "RaftNodesBehind"]);

        await PostAsync(silos[0], "control/heal", new { });
        await silos[2].KillAsync();
        lasting = [.. lasting, "RaftSiloAway", "RaftNodesDown"];
        _timeline.Add(20, await ScrapeAsync(LacksOneSilo), lasting);

        await silos[1].KillAsync();
        string[] withoutLeader = [.. lasting, "RaftGroupWithoutLeader"];
        _timeline.Add(20, await ScrapeAsync(static text => Sum(text, "raft_cluster_silos.*running") == 1), withoutLeader);

        await silos[0].KillAsync();
        _timeline.Add(2, await ScrapeAsync(static _ => true), withoutLeader);
        silos = await Task.WhenAll(data[..2].Select(StartHostAsync));
        _timeline.Add(1, await ScrapeAsync(static _ => true), withoutLeader);
        await UntilAsync(silos[0], static text => Sum(text, "raft_disk_free") > 0 && Sum(text, "raft_backup_interval") > 0);
        _timeline.Add(20, await ScrapeAsync(LacksOneSilo), lasting);

        await Task.WhenAll(silos.Select(static silo => silo.KillAsync()));
        _timeline.Add(25, await ScrapeAsync(static _ => true), "RaftMetricsMissing", "RaftFileDamaged");
        await _timeline.AssertAsync(_directory);

        static bool LacksOneSilo(string text) => Sum(text, "raft_cluster_silos.*away") == 1 && Sum(text, "raft_cluster_obstacles") > 0
            && Sum(text, "raft_cluster_groups_leaderless") + Sum(text, "raft_cluster_nodes_behind") == 0;
    }

    [TrialFact]
    public async Task The_faults_of_an_application_raise_their_alerts()
    {
        TestProcess silo = await ReadyAsync(new TestProcess(Programs.Command(
            "RaftOrleans.RegisterSilo",
            $"--urls=http://127.0.0.1:0 --Trial=true --Raft:Data={_directory}/data --Raft:Port={_ports[0]} --Raft:GatewayPort={_ports[1]}"
            + " --Raft:Quotas:notes=65536 --Orleans:GrainDirectory:Default:ProviderType=Raft"
            + " --Orleans:GrainStorage:Default:ProviderType=Raft --Raft:StopWhenCopiesDiffer=false")));
        await silo.Client.GetStringAsync("/grain/a");
        _timeline.Add(40, await ScrapeAsync(static text => Sum(text, "raft_cluster_groups{") > 0 && Sum(text, "raft_cluster_health") == 0));

        silo.Freeze(isFrozen: true);
        await Task.Delay(TimeSpan.FromSeconds(20)); // The length of the stall.
        silo.Freeze(isFrozen: false);
        await silo.Client.GetStringAsync("/grain/a");
        _timeline.Add(
            5,
            await ScrapeAsync(static text => Sum(text, "raft_leases_lost") > 0 && Sum(text, "raft_cluster_health") == 0),
            "RaftLeaseLost");

        for (int note = 0; note < 29; note++)
        {
            await PostAsync(silo, "notes", new { });
        }

        _timeline.Add(
            20,
            await ScrapeAsync(static text => Sum(text, "raft_cluster_groups_differing") > 0 && Sum(text, "raft_quota_usage") > 0.8),
            "RaftCopiesDiffer", "RaftQuotaNearlyUsed");
        await _timeline.AssertAsync(_directory);
    }

    private static async Task PostAsync(TestProcess silo, string path, object body)
    {
        using HttpResponseMessage response = await silo.Client.PostAsJsonAsync($"/api/{path}", body);
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
    }

    private static async Task<string> UntilAsync(TestProcess silo, Predicate<string> isWanted)
    {
        string text = "";
        try
        {
            await silo.UntilAsync(async () => isWanted(text = await silo.Client.GetStringAsync("/metrics")), "the metrics show the fault");
        }
        catch (Exception failure)
        {
            IEnumerable<string> lines = text.Split('\n').Where(static line => line.Contains("raft_silo=", StringComparison.Ordinal));
            throw new InvalidOperationException($"the last scrape was\n{string.Join('\n', lines)}", failure);
        }

        return text;
    }

    private async Task<Dictionary<string, string>> ScrapeAsync(Predicate<string> isWanted) => (await Task.WhenAll(
        _started.Where(static silo => !silo.HasExited)
            .Select(async silo => ($"process-{silo.Id}", await UntilAsync(silo, isWanted))))).ToDictionary();

    private Task<TestProcess> StartHostAsync(string data, int silo) => ReadyAsync(Programs.StartHost(
        $"--port 0 --node-ports off --Raft:Name=silo-{silo} --Raft:Data={data}"
        + $" --Raft:Port={_ports[3 + silo]} --Raft:GatewayPort={_ports[6 + silo]}"
        + $" --Raft:Self=127.0.0.1:{_ports[silo]} --Raft:Members={string.Join(',', _ports[..3].Select(static port => $"127.0.0.1:{port}"))}"
        + (silo == 0 ? $" --Raft:Backup:Directory={Backups} --Raft:Backup:Interval=10s" : "")));

    private async Task<TestProcess> ReadyAsync(TestProcess silo)
    {
        _started.Add(silo);
        await silo.ReadyAsync();
        return silo;
    }

    [AttributeUsage(AttributeTargets.Method)]
    private sealed class TrialFactAttribute : FactAttribute
    {
        public TrialFactAttribute() => Skip = Tools.WhyNot("promtool") ?? new SmallDiskFactAttribute().Skip;
    }
}
