namespace RaftOrleans.Client.Tests;

[Tier(Tier.Gate)]
public sealed class LibrarySearchCommandTests : IDisposable
{
    // A server that must never be asked.
    private static readonly RunOptions Nobody = new("http://127.0.0.1:1");
    private readonly string _directory = Directory.CreateTempSubdirectory("raft-library-search").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task A_search_without_a_failure_says_where_to_continue()
    {
        Raft run = (await Raft.RunAsync(Nobody, "fuzz-library", "--workload", "documents", "--runs", "3", "--seed", "7")).Succeeds();
        Assert.Contains("no guarantee was broken; continue with: raft fuzz-library --workload documents --seed 10", run.Lines);
    }

    [Fact]
    public async Task A_planted_bug_is_found_and_the_printed_command_repeats_it()
    {
        Raft found = await Raft.RunAsync(Nobody, "fuzz-library", "--break", "versions-by-index");
        found.EndsWith(1);
        string failure = Assert.Single(found.Lines, static line => line.Contains("'versions rise' fails", StringComparison.Ordinal));
        string[] command = found.Lines.Single(static line => line.Contains("repeat it with", StringComparison.Ordinal)).Split(": raft ")[1].Split(' ');
        string events = Path.Combine(_directory, command[^1]);

        Assert.Contains(failure, (await Raft.RunAsync(Nobody, [.. command[..^1], events])).Lines);
        Assert.Contains("fault: ", await File.ReadAllTextAsync(events), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--workload", "it must be one of commands")]
    [InlineData("--break", "raft fuzz-library --break list")]
    public async Task An_unknown_name_is_rejected_with_the_known_ones(string option, string hint)
    {
        Raft run = await Raft.RunAsync(Nobody, "fuzz-library", option, "nothing");
        run.EndsWith(2);
        Assert.Contains(hint, run.Error, StringComparison.Ordinal);
    }
}
