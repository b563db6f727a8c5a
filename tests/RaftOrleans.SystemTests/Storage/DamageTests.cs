using System.Text.Json;
using RaftOrleans.Silo;

namespace RaftOrleans.SystemTests.Storage;

/// <summary>A host whose files have changed while it was stopped.</summary>
[Tier(Tier.Gate)]
public sealed class DamageTests : IDisposable
{
    private const string Settings = """{ "Raft": { "SnapshotEntries": 10, "SnapshotTrailing": 0 } }""";

    private readonly string _directory = Directory.CreateTempSubdirectory("silo-damage-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task A_node_with_a_damaged_snapshot_gets_its_state_from_the_others_and_stays_the_same_member()
    {
        await using (TestProcess silo = Start())
        {
            await silo.ReadyAsync();
            for (int value = 0; value < 30; value++)
            {
                await silo.Client.WriteAsync("/api/set", new { key = "k", value });
            }

            // One for each node: none is still being written, or is about to go because a later one has taken its place.
            await silo.UntilAsync(() => Directory.GetFiles(_directory, "*.snapshot").Length == 3, "each node has its one snapshot");
            await silo.KillAsync();
        }

        Flip(Directory.GetFiles(_directory, "*.snapshot").Order(StringComparer.Ordinal).Last(), offset: 30);
        await using TestProcess again = Start();
        await again.ReadyAsync();
        await again.UntilAsync(() => again.Errors.Contains("has got its state", StringComparison.Ordinal), "the node is refilled");
        await again.Client.WriteAsync("/api/set", new { key = "k", value = 42 });

        string[] members = ["n1", "n2", "n3"];
        foreach (string name in members)
        {
            await again.UntilAsync(() => HasWriteAsync(again, name), $"{name} has applied the write");
        }

        JsonElement voters = (await again.Client.ReadAsync("/api/members")).GetProperty("voters");
        Assert.Equal(members, voters.EnumerateArray().Select(voter => voter.GetString()));
    }

    [Fact]
    public async Task A_damaged_log_is_refused_with_file_and_byte()
    {
        await using (TestProcess silo = Start())
        {
            await silo.ReadyAsync();
            await silo.KillAsync();
        }

        string log = Path.Combine(_directory, "00000001.log");
        Flip(log, offset: 50);
        await using TestProcess again = Start();

        Assert.Equal(SiloExitCode.Failed, await again.ExitAsync());
        Assert.Contains($"{log} is damaged at byte 0: ", again.Errors, StringComparison.Ordinal);
        Assert.Contains("docs/library/storage.md lists the remedies", again.Errors, StringComparison.Ordinal);
    }

    private TestProcess Start() => Programs.StartFree($"--world orleans --data {_directory}", Settings);

    private static void Flip(string file, int offset)
    {
        byte[] bytes = File.ReadAllBytes(file);
        bytes[offset] ^= 1;
        File.WriteAllBytes(file, bytes);
    }

    /// <summary>A node that is still opening its disk answers with an error.</summary>
    private static async Task<bool> HasWriteAsync(TestProcess silo, string node)
    {
        using HttpResponseMessage answer = await silo.Client.GetAsync(new Uri($"/api/nodes/{node}/get/k", UriKind.Relative));
        return answer.IsSuccessStatusCode && (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("value").GetInt32() == 42;
    }
}
