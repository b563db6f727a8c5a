using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Verification;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>What the pages know of a group belongs to that group, and to no other of its name.</summary>
[Tier(Tier.Gate)]
public sealed class GroupLifeTests
{
    [Fact]
    public async Task A_group_that_is_created_again_while_no_page_looks_inherits_nothing()
    {
        await using SimulatedLab lab = await PageBehind.StartWorldAsync();
        await using PageBehind page = new(lab);
        await page.LookAsync();
        await page.Activity.Clients.WriteAsync(OperationFunction.Write, "owner", "1");
        page.Activity.Sessions.Add(7);
        await page.State.Group.RestartAsync(NodeId.Of(2));
        await PageBehind.SettledAsync(lab);
        await page.LookAsync();
        long first = page.Watch.Life;

        await lab.DeleteGroupAsync("default");
        TimeSpan created = lab.Now;
        await PageBehind.CreateGroupAsync(lab);
        await page.State.Group.ProposeAsync(KeyValueCommand.Set("other", "2"));
        await PageBehind.SettledAsync(lab);
        await page.LookAsync();
        await page.Activity.Clients.ReadAsync("owner", new ReadRequest(default, ReadConsistency.Linearizable));
        await page.LookAsync();

        Assert.NotEqual(first, page.Watch.Life);
        Assert.Equal(["other"], page.Activity.Latest.States!.Rows.Select(static row => row.Name));
        Assert.Null(page.Activity.Latest.FirstViolation);
        Assert.Empty(page.Activity.Sessions.All);
        Assert.All(page.Watch.Latest!.Story, line => Assert.True(line.Time >= created, $"{line}"));
        Assert.All(page.Watch.History, sample => Assert.True(sample.Time >= created));
    }

    [Fact]
    public async Task A_rewind_undoes_a_write_although_time_has_passed_it_again_before_the_next_look()
    {
        await using SimulatedLab lab = await PageBehind.StartWorldAsync();
        await using PageBehind page = new(lab);
        await page.LookAsync();
        TimeSpan before = lab.Now - TimeSpan.FromTicks(1);
        await page.Activity.Clients.WriteAsync(OperationFunction.Write, "x", "1");
        await lab.Clock.PauseAsync();
        await page.LookAsync();

        await lab.Stepping.SeekAsync(before);
        await lab.Stepping.SeekAsync(page.Activity.Latest.Time + TimeSpan.FromSeconds(1));
        await page.LookAsync();

        Assert.Empty(page.Activity.Latest.Clients.Operations);
        Assert.Empty(page.Activity.Latest.States!.Rows);
    }

    [Fact]
    public async Task A_removed_node_counts_on_no_page()
    {
        await using SimulatedLab lab = await PageBehind.StartWorldAsync(nodes: 4);
        await using PageBehind page = new(lab);
        GroupStatus status = await PageBehind.SettledAsync(lab);
        await page.Actions.RemoveAsync(status.Nodes.First(node => node.Id != status.Leader).Id);
        await page.Actions.WriteAsync();
        status = await PageBehind.SettledAsync(lab);
        await page.LookAsync();

        await using ApiHost api = await ApiHost.StartAsync(lab);
        JsonElement listed = (await api.GetAsync("/api/groups")).GetProperty("groups")[0];
        Assert.Equal((3, 3), (listed.GetProperty("nodes").GetInt32(), listed.GetProperty("alive").GetInt32()));
        Assert.Equal("3", GroupTexts.Running(status));
        Assert.False(Assert.Single(page.Activity.Latest.States!.Rows).IsDifferent);
        Assert.EndsWith("3 of 3 members", LogTexts.Stored([.. status.Nodes.Select(static node => node.Id)], GroupMembers.Of(status.Nodes)));
    }

    [Fact]
    public void A_file_stays_as_long_as_its_page_holds_it_whatever_others_keep()
    {
        KeptFiles files = new();
        KeptFile mine = files.Keep("mine.json", "{}");

        KeptFile[] others = [.. Enumerable.Range(0, 100).Select(number => files.Keep($"{number}", KeptFiles.MaxGraceBytes, () => ""))];
        GC.Collect();

        Assert.All(others.Append(mine), file => Assert.Same(file, files.Find(file.Key)));
    }

    [Theory]
    [InlineData(59, 1, true)]
    [InlineData(60, 1, false)]
    [InlineData(0, KeptFiles.MaxGraceBytes, false)]
    public void A_file_that_no_page_holds_stays_for_an_hour_if_there_is_room(int minutes, long otherBytes, bool stays)
    {
        FakeTimeProvider time = new();
        KeptFiles files = new(time);
        string key = KeepAndForget(files);

        time.Advance(TimeSpan.FromMinutes(minutes));
        files.Keep("other.json", otherBytes, static () => "{}");
        GC.Collect();

        Assert.Equal(stays, files.Find(key) is not null);

        [MethodImpl(MethodImplOptions.NoInlining)]
        static string KeepAndForget(KeptFiles files) => files.Keep("mine.json", "{}").Key;
    }

    [Fact]
    public void The_long_runs_of_one_browser_push_out_only_its_own()
    {
        SavedRuns runs = new();
        (Guid mine, Guid busy) = (Guid.NewGuid(), Guid.NewGuid());
        Random random = new(1);
        string[] kept = [.. Enumerable.Range(0, 10).Select(_ => runs.SaveScenario(random.GetHexString(20_000), mine))];

        string[] others = [.. Enumerable.Range(0, 100).Select(_ => runs.SaveScenario(random.GetHexString(20_000), busy))];

        Assert.All(kept.Concat(others[^40..]), name => Assert.Equal(20_000, runs.LoadScenario(name)!.Length));
        Assert.Throws<LabException>(() => runs.LoadScenario(others[^41]));
    }

    [Theory]
    [InlineData("nodes=3,5", "", false)]
    [InlineData("", "7", false)]
    [InlineData("", "", true)]
    public async Task Another_example_asks_before_it_takes_typed_fields_or_a_study_away(string vary, string runs, bool isStarted)
    {
        await using SimulatedLab lab = SimulatedLab.Start();
        await using PageBehind page = new(lab);
        (StudyDesk desk, PageDialogs dialogs) = (page.Get<StudyDesk>(), page.Get<PageDialogs>());
        Assert.True(await desk.OpenAsync("mine.yaml", "steps: [wait: 1ms]"));
        (desk.Form!.Vary, desk.Form.Runs) = (vary, runs);
        if (isStarted)
        {
            desk.Start();
        }

        Task<bool> opening = desk.OpenExampleAsync("failover");
        dialogs.Close(isYes: false);

        Assert.False(await opening.Within("the answer"));
        Assert.Equal((vary, runs, isStarted), (desk.Form.Vary, desk.Form.Runs, desk.Play is { IsStopped: false }));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Another_example_asks_before_it_replaces_edited_text_and_takes_the_old_answer_away(bool isYes)
    {
        await using SimulatedLab lab = SimulatedLab.Start();
        await using PageBehind page = new(lab);
        (StudyDesk desk, PageDialogs dialogs) = (page.Get<StudyDesk>(), page.Get<PageDialogs>());
        Assert.True(await desk.OpenAsync("mine.yaml", "steps: [wait: 1ms]"));
        (desk.Form!.Text, desk.Form.Runs) = ("steps: [wait: 2ms]", "1");
        desk.Start();

        Task<bool> opening = desk.OpenExampleAsync("failover");
        Assert.NotNull(dialogs.Open);
        dialogs.Close(isYes);

        Assert.Equal(isYes, await opening.Within("the answer"));
        Assert.Equal((isYes ? "failover.yaml" : "mine.yaml", isYes), (desk.Form.FileName, desk.Play is null));
    }

    [Fact]
    public async Task A_search_and_its_finding_survive_a_reload_of_their_own_tab()
    {
        await using SimulatedLab lab = SimulatedLab.Start();
        FakeTab tab = new();
        await using (PageBehind before = new(lab, tab: tab))
        {
            // It is left at once, so the next page has to run it.
            before.Get<SearchDesk>().Start(new SearchForm { Broken = "quorum-too-small", Runs = 50 });
        }

        SearchPlay[] plays = [await ReloadAsync(tab), await ReloadAsync(tab)];

        Assert.Equal(plays[0].Finding!.Run.ToJson(), plays[1].Finding!.Run.ToJson());
        Assert.Equal(plays[0].Summary!.Lines, plays[1].Summary!.Lines);
        Assert.Null(plays[1].Progress);
        await using PageBehind other = new(lab);
        await other.Get<SearchDesk>().RestoreAsync();
        Assert.Null(other.Get<SearchDesk>().Play);

        async Task<SearchPlay> ReloadAsync(FakeTab own)
        {
            await using PageBehind page = new(lab, tab: own);
            SearchDesk desk = page.Get<SearchDesk>();
            await desk.RestoreAsync();
            await Deadlines.UntilAsync("the finding", () => !desk.Play!.IsRunning);
            return desk.Play!;
        }
    }
}
