using System.Runtime.InteropServices;
using System.Text.Json;

namespace RaftOrleans.SystemTests;

/// <summary><c>Logs:Path</c>: files with the nodes' logs that are current while the host runs.</summary>
[Tier(Tier.Long)]
public sealed class LogFilesTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("silo-logs-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [UnixFact]
    public Task They_follow_the_logs() => FollowAsync("auto");

    [UnixFact]
    public Task And_in_the_simulated_world() => FollowAsync("simulated");

    [UnixFact]
    public async Task Where_they_cannot_be_written_the_host_says_so_and_runs()
    {
        string file = Path.Combine(_directory, "file");
        await File.WriteAllTextAsync(file, "");
        await using TestProcess silo = Programs.StartSimulated($"--Logs:Path={file}");
        await silo.ReadyAsync();

        await silo.UntilAsync(() => silo.Errors.Contains($"cannot be written to {file}", StringComparison.Ordinal), "it complains");
        Assert.True((await silo.Client.PostAsJsonAsync("/api/set", new { key = "x", value = 5 })).IsSuccessStatusCode);
    }

    private async Task FollowAsync(string world)
    {
        await using TestProcess silo = Programs.StartFree($"--world {world} --Logs:Path={_directory}");
        await silo.ReadyAsync();
        Assert.Contains($"kept current in {_directory}", silo.Output, StringComparison.Ordinal);
        for (int value = 1; value <= 2; value++)
        {
            await PostAsync(silo, "/api/set", new { key = "x", value });

            // A busy machine may cause an election at any time, and the entry of the new leader then follows the write.
            string wanted = $"SET x {value}\n";
            await silo.UntilAsync(
                () => Texts(_directory) is [var text, _, _] texts && texts.TrueForAll(text.Equals) && text.Contains(wanted, StringComparison.Ordinal),
                $"three equal files hold {wanted}");
        }

        // The host writes this file after the other one.
        JsonElement Json() => JsonElement.Parse(File.ReadAllText(Path.Combine(_directory, "n2.json")));
        await silo.UntilAsync(() => Json().GetProperty("state_machine").TryGetProperty("x", out JsonElement x) && x.GetInt32() == 2, "n2.json has x = 2");
        Assert.Equal("n2", Json().GetProperty("node_id").GetString());

        // What came just before the end is there, too.
        await PostAsync(silo, "/api/groups", new { name = "other", nodes = 1 });
        await PostAsync(silo, "/api/groups/other/set", new { key = "y", value = 3 });
        silo.Signal(PosixSignal.SIGTERM);
        Assert.Equal(0, await silo.ExitAsync());
        Assert.EndsWith("SET y 3\n", Assert.Single(Texts(Path.Combine(_directory, "other"))), StringComparison.Ordinal);
    }

    private static List<string> Texts(string directory) => [.. Directory.GetFiles(directory, "*.txt").Select(File.ReadAllText)];

    private static async Task PostAsync(TestProcess silo, string path, object body)
    {
        using HttpResponseMessage response = await silo.Client.PostAsJsonAsync(path, body);
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
    }
}
