using System.Text;
using Microsoft.AspNetCore.Components.Forms;
using NSubstitute;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Simulation;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>What the Search page does when a stage of its search goes wrong or is interrupted.</summary>
public sealed class SearchPageTests
{
    private readonly FakeTab _tab = new();

    [Fact]
    public async Task A_reload_during_the_shrinking_keeps_the_finding()
    {
        FailingRun found = KnownRuns.Find(BrokenRule.Find("quorum-too-small")!)!;
        SearchSummary summary = new(SearchVerdict.Violated, "found", [], null) { Run = found.ToJson(), IsWhole = true };
        using (SearchDesk before = NewDesk(new Machine(() => summary, new TaskCompletionSource<FailingRun>().Task)))
        {
            before.Start(new SearchForm { Runs = 1 });
            await Deadlines.UntilAsync("the shrinking", () => before.Play!.Smallest is not null);
        }

        SearchPlay play = await ReloadAsync(new Machine(() => throw new NotSupportedException("again"), Task.FromResult(found)));

        Assert.Equal((null, found.EventHash, false), (play.Problem, play.Finding?.Run.EventHash, play.Summary!.IsWhole));
    }

    [Fact]
    public async Task A_search_that_has_failed_shows_its_failure_after_a_reload_and_does_not_start_again()
    {
        int starts = 0;
        Machine failing = new(() => throw new InvalidOperationException($"failure {++starts}"), Task.FromResult<FailingRun>(null!));
        using (SearchDesk before = NewDesk(failing))
        {
            before.Start(new SearchForm { Runs = 1 });
        }

        Assert.Equal("failure 1", (await ReloadAsync(failing)).Problem);
    }

    [Fact]
    public void Unsafe_quorums_that_no_scenario_shows_say_why_there_is_no_lesson()
    {
        new NeverVotes().Register();

        SearchSummary summary = SearchSummary.Search(new() { Variant = "never-votes", Nodes = "2" }, 1, static _ => { }, default);

        Assert.Equal((SearchVerdict.Violated, null), (summary.Verdict, summary.Scenario));
        Assert.Contains(GapScenario.WhyNone, Assert.Single(summary.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_upload_that_stalls_is_refused_and_does_not_fail_the_page()
    {
        IBrowserFile file = Substitute.For<IBrowserFile>();
        file.OpenReadStream(default, default).ReturnsForAnyArgs(_ => throw new TimeoutException());

        Assert.Equal(LabFailure.Invalid, (await Assert.ThrowsAsync<LabException>(() => Uploads.ReadTextAsync(file, 100, default))).Reason);
    }

    [Fact]
    public async Task An_upload_is_decoded_like_a_file()
    {
        Assert.Equal("Zoë", await UploadAsync([.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes("Zoë")]));

        LabException refusal = await Assert.ThrowsAsync<LabException>(() => UploadAsync(Encoding.Latin1.GetBytes("Zoë")));

        Assert.Equal("run.json, line 1, column 3: the byte EB is not UTF-8: save the file as UTF-8", refusal.Message);
    }

    private static Task<string> UploadAsync(byte[] bytes)
    {
        IBrowserFile file = Substitute.For<IBrowserFile>();
        file.Name.Returns("run.json");
        file.Size.Returns(bytes.Length);
        file.OpenReadStream(default, default).ReturnsForAnyArgs(_ => new MemoryStream(bytes));
        return Uploads.ReadTextAsync(file, 100, default);
    }

    private SearchDesk NewDesk(Machine machine) => new(new SearchPlays(machine, new SavedRuns(), new KeptFiles()), _tab);

    private async Task<SearchPlay> ReloadAsync(Machine machine)
    {
        using SearchDesk desk = NewDesk(machine);
        await desk.RestoreAsync();
        await Deadlines.UntilAsync("the end of the search", () => !desk.Play!.IsRunning);
        return desk.Play!;
    }

    private sealed class Machine(Func<SearchSummary> search, Task<FailingRun> small) : ISearchMachine
    {
        public Task<SearchSummary> SearchAsync(SearchForm form, Action<SwarmProgress> progress, CancellationToken stop) =>
            Task.FromResult(search());

        public Task<FailingRun> ShrinkAsync(FailingRun found, Action<int, SearchPlan> progress, CancellationToken stop) =>
            small.WaitAsync(stop);
    }

    private sealed class NeverVotes : RaftVariant
    {
        public override string Name => "never-votes";

        public override bool Elects(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) => 2 * nodes.Count >= voters.Count;

        public override bool Stands(VariantNode node) => false;

        public override bool Votes(VariantNode node, NodeId candidate) => false;
    }
}
