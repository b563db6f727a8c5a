using System.Text.Json;

namespace RaftOrleans.Client.Tests;

public sealed class KillCommandTests
{
    // A server that must never be asked.
    private static readonly RunOptions Nobody = new("http://127.0.0.1:1");

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_bug_is_found_and_its_smallest_run_is_written_and_can_be_replayed()
    {
        string directory = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        try
        {
            Raft run = (await RunAsync("kills", "--only", "12", "--masters", "2", "--out", directory)).Succeeds();
            Assert.Contains(run.Lines, line => line.Contains("quorum-too-small", StringComparison.Ordinal));

            // The page is of all bugs or none.
            string file = Assert.Single(Directory.GetFiles(directory, "*", SearchOption.AllDirectories));
            Assert.Equal("12-quorum-too-small.json", Path.GetFileName(file));
            Raft replay = await RunAsync("replay", file);
            replay.EndsWith(1);
            Assert.Contains("is broken on purpose: a quorum is n/2", replay.Out, StringComparison.Ordinal);
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_bug_that_is_not_found_is_a_failure()
    {
        Raft run = await RunAsync("kills", "--only", "commit-earlier-term,12", "--masters", "1", "--max-runs", "1", "--json");

        run.EndsWith(1);
        Assert.Equal(2, run.Json.GetProperty("bugs").GetArrayLength());
        JsonElement missed = run.Json.GetProperty("bugs").EnumerateArray().First();
        Assert.Equal(JsonValueKind.Null, missed.GetProperty("median").ValueKind);
    }

    [Fact]
    public async Task An_unwritable_directory_is_found_before_the_table_is_made() =>
        (await RunAsync("kills", "--out", Platform.UnwritablePath)).EndsWith(1).Says($"cannot write {Platform.UnwritablePath}");

    [Theory]
    [InlineData("--masters is 0; it must be 1 to 100", "--masters", "0")]
    [InlineData("--max-runs is 10000001; it must be 1 to 10000000", "--max-runs", "10000001")]
    [InlineData("--only names 'nope'", "--only", "4,nope")]
    [InlineData("--only names ''", "--only", "")]
    public async Task Wrong_input_is_refused_with_what_is_allowed(string reason, params string[] options) =>
        (await RunAsync(["kills", .. options])).EndsWith(2).Says(reason);

    private static Task<Raft> RunAsync(params string[] command) => Raft.RunAsync(Nobody, command);
}
