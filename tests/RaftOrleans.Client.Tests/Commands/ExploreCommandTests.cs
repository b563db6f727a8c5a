using System.Text.Json;

namespace RaftOrleans.Client.Tests;

public sealed class ExploreCommandTests : IDisposable
{
    // A server that must never be asked.
    private static readonly RunOptions Nobody = new("http://127.0.0.1:1");
    private static readonly string[] Small = ["explore", "--terms", "1", "--writes", "0", "--crashes", "0"];
    private readonly string _directory = Directory.CreateTempSubdirectory("raft-explore").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task The_real_node_violates_nothing_within_the_bounds()
    {
        Raft run = (await RunAsync(Small)).Succeeds();

        Assert.Contains(" states of 3 nodes, 1 term, 0 writes, 0 crashes in ", run.Lines[0], StringComparison.Ordinal);
        Assert.StartsWith("no property was violated in any order of events within these bounds", run.Lines[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_broken_rule_is_found_and_its_way_can_be_drawn()
    {
        string trace = Path.Combine(_directory, "way.ndjson");
        Raft run = await RunAsync([.. Small, "--break", "quorum-too-small", "--trace", trace]);

        run.EndsWith(1);
        Assert.Contains(run.Lines, line => line.Contains("1 n1 hears no leader and starts an election", StringComparison.Ordinal));
        Assert.Contains("this violates CommittedOnQuorum:", run.Lines);
        Assert.Contains("<svg", (await RunAsync("diagram", trace)).Succeeds().Out, StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_search_that_gives_up_claims_nothing()
    {
        Raft run = await RunAsync("explore", "--states", "50", "--json");

        run.EndsWith(4);
        Assert.Equal("TooManyStates", run.Json.GetProperty("ending").GetString());
        Assert.Equal(JsonValueKind.Null, run.Json.GetProperty("violation").ValueKind);
    }

    [Fact]
    public async Task An_interrupted_search_says_so()
    {
        Raft run = await Raft.RunAsync(Nobody with { Cancellation = new CancellationToken(canceled: true) }, Small);

        Assert.Contains("the search ended because of Ctrl+C", run.EndsWith(1).Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--nodes is 6; it must be 1 to 5", "--nodes", "6")]
    [InlineData("--break is 'nope'", "--break", "nope")]
    [InlineData("--time is 'soon'", "--time", "soon")]
    public async Task A_wrong_option_is_rejected(string message, params string[] options) =>
        (await RunAsync(["explore", .. options])).EndsWith(2).Says(message);

    private static Task<Raft> RunAsync(params string[] arguments) => Raft.RunAsync(Nobody, arguments);
}
