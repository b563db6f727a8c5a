using System.Net;
using System.Text.Json;
using RaftOrleans.Silo;

namespace RaftOrleans.SystemTests;

/// <summary>Three silos that have nothing but files: a directory that they share, and one of its own for each.</summary>
[Collection(Clusters.OnLoopback)]
[Tier(Tier.Long)]
public sealed class FilesTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("silo-files-").FullName;

    private string Shared => Path.Combine(_directory, "shared");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [UnixFact]
    public async Task When_all_were_killed_groups_homes_and_data_are_there_again()
    {
        await using SiloCluster cluster = await SiloCluster.StartAsync(ClusterSettingsText.OnFiles(Shared), _directory);
        using HttpClient http = new() { BaseAddress = cluster.Addresses[1], Timeout = TestProcess.Deadline };
        await PostAsync(http, "/api/groups", new { name = "other", nodes = 3 });
        await http.WriteAsync("/api/groups/other/set", new { key = "k", value = 42 });
        List<string> homes = await HomesAsync(cluster);

        await cluster.KillAsync(0, 1, 2);
        Assert.Equal(SiloCluster.Size, await cluster.SettledAsync());

        Assert.Equal(homes, await HomesAsync(cluster));
        JsonElement found = await cluster.ReadAsync(2, "/api/groups/other/get/k");
        Assert.Equal(42, found.GetProperty("value").GetInt32());
    }

    [UnixFact]
    public async Task A_silo_with_damaged_files_costs_its_nodes_only_and_they_come_back_from_the_others()
    {
        await using SiloCluster cluster = await SiloCluster.StartAsync(ClusterSettingsText.OnFiles(Shared), _directory);
        using HttpClient http = new() { BaseAddress = cluster.Addresses[0], Timeout = TestProcess.Deadline };
        await http.WriteAsync("/api/set", new { key = "k", value = 1 });

        await cluster.KillAsync(1);
        await AssertRefusesFilesOfAnotherAsync();
        string log = Path.Combine(_directory, "silo-2", "00000001.log");
        byte[] bytes = await File.ReadAllBytesAsync(log);
        bytes[50] ^= 1;
        await File.WriteAllBytesAsync(log, bytes);
        await cluster.StartMissingAsync();

        string? name = null;
        await cluster.UntilAsync(
            async () => (name = (await cluster.ReadAsync(0, "/api/members")).GetProperty("voters").EnumerateArray()
                .Select(voter => voter.GetString()!).SingleOrDefault(voter => voter.Contains('.'))) is not null,
            "a new member replaces the node without its disk");
        Assert.Contains(cluster.Errors, line => line.Contains($"{log} is damaged at byte 0", StringComparison.Ordinal));
        Assert.Matches("(?m)^raft_storage_damaged_total{.*} 1$", await http.GetStringAsync(new Uri(cluster.Addresses[1], "/metrics")));

        await http.WriteAsync("/api/set", new { key = "k", value = 2 });
        await cluster.UntilAsync(
            async () => (await cluster.GetAsync(1, $"/api/nodes/{name}/get/k")).GetProperty("value").GetInt32() == 2, "the new member has applied the write");
        await cluster.UntilAsync(
            () => Task.FromResult(!Directory.Exists(Path.Combine(_directory, "silo-2", "damaged"))), "the damaged log is deleted");
    }

    private async Task AssertRefusesFilesOfAnotherAsync()
    {
        await using TestProcess wrong = Programs.StartHost(
            $"--port 0 --node-ports off {Programs.FreeOrleansPorts} --Orleans:Name=silo-3 --data {Path.Combine(_directory, "silo-2")}",
            ClusterSettingsText.OnFiles(Shared));

        Assert.Equal(SiloExitCode.WrongUsage, await wrong.ExitAsync());
        Assert.Contains("belongs to the silo 'silo-", wrong.Errors, StringComparison.Ordinal);
    }

    private static async Task<List<string>> HomesAsync(SiloCluster cluster)
    {
        List<string> homes = [];
        foreach (string group in (string[])["default", "other"])
        {
            JsonElement status = await cluster.ReadAsync(0, $"/api/groups/{group}/status");
            homes.AddRange(status.GetProperty("nodes").EnumerateArray()
                .Select(node => $"{group}/{node.GetProperty("node_id")} {node.GetProperty("silo")}"));
        }

        Assert.Equal(SiloCluster.Size * 2, homes.Distinct().Count());
        return homes;
    }

    private static async Task PostAsync(HttpClient http, string path, object body)
    {
        using HttpResponseMessage response = await http.PostAsJsonAsync(path, body);
        Assert.True(response.StatusCode is HttpStatusCode.OK or HttpStatusCode.Created, await response.Content.ReadAsStringAsync());
    }
}
