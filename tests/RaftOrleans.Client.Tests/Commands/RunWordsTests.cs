using System.Text.RegularExpressions;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Client.Tests;

/// <summary>What a run prints of many links, of its history, of lost records, and of a crashed node's vote.</summary>
[Tier(Tier.Gate)]
[Collection(nameof(GrainHost))]
public sealed class RunWordsTests(GrainHost host) : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("from: all, to: all", "All links are clogged.")]
    [InlineData("from: n1, to: [n2, n3]", "The links from n1 to n2 and n3 (and back) are clogged.")]
    [InlineData("from: n1, to: all", "The links from n1 to n2 and n3 (and back) are clogged.")]
    [InlineData("from: n1, to: n2, oneWay: true", "The link n1 -> n2 is clogged.")]
    public async Task A_clog_of_many_links_does_not_list_each(string links, string sentence) =>
        Assert.Contains(sentence, (await RunAsync($"steps: [{{ clog: {{ {links} }} }}]")).Out, StringComparison.Ordinal);

    [Fact]
    public async Task The_history_of_a_run_on_grains_counts_from_its_start()
    {
        const string file = "steps: [{ when: { leader: agreed } }, { set: { key: x, value: 1 } }]";
        (await RunAsync(file, "--on", "host", "--report", _directory.Path)).EndsWith(0);

        string history = await File.ReadAllTextAsync(Directory.GetFiles(_directory.Path, "*history*").Single());

        // Ticks since 1970 have 17 digits, and those of a quarter of an hour 10.
        Assert.Contains("write", history, StringComparison.Ordinal);
        Assert.Empty(Regex.Matches(history, @"\d{11,}"));
    }

    [Theory]
    [InlineData("simulated")]
    [InlineData("host")]
    public async Task A_crashed_node_shows_its_last_vote_and_a_restarted_one_that_of_its_disk(string world) => (await RunAsync(
        """
        byHand: true
        group: { nodes: 3, preset: paper }
        steps:
          - fire: n1
          - deliver: { from: n1, to: n2, kind: RequestVote }
          - crash: n2
          - { expect: { vote: { of: n2, is: n1 } }, within: 0s }
          - restart: n2
          - { expect: { vote: { of: n2, is: none } }, within: 0s }
        """,
        "--on",
        world)).EndsWith(0);

    [Fact]
    public void The_event_of_lost_records_is_a_sentence() => Assert.Equal(
        "n2 has lost its records in the grain storage",
        Narrator.Story(LabEvents.LostRecords(TimeSpan.Zero, NodeId.Of(2)), Membership.None));

    private async Task<Raft> RunAsync(string text, params string[] options)
    {
        string file = Path.Combine(_directory.Path, "run.yaml");
        await File.WriteAllTextAsync(file, text);
        return await Raft.RunAsync(host.Options, ["scenario", "run", file, .. options]);
    }
}
