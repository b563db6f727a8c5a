using Microsoft.Playwright;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>What people do on the page Data happens to the group, and what its nodes hold is seen there.</summary>
public sealed class KeysPageTests : DashboardTest
{
    private int _asked;

    private ILocator Form => Page.Locator(".key-form");

    private ILocator Answers => Page.GetByRole(AriaRole.Log).Locator("p");

    private ILocator Sessions => Page.Locator(".sessions li");

    [BrowserFact]
    public async Task A_key_is_set_compared_read_and_deleted()
    {
        await OpenDataAsync();
        await AskAsync("Set", "was applied", ("Value", "1"));
        Assert.Equal("1", await HeldAsync());

        await AskAsync("Compare and set", "nothing changed", ("Only if it is", "2"), ("Value", "3"));
        Assert.Equal("1", await HeldAsync());
        await AskAsync("Compare and set", "was applied", ("Only if it is", "1"), ("Value", "3"));
        Assert.Equal("3", await HeldAsync());

        await AskAsync("Get", "it answers 3");
        await AskAsync("Append", "nothing changed, because 'x' holds no array", ("Value", "4"));
        await AskAsync("Delete", "was applied");
        Assert.Null(await HeldAsync());
    }

    [BrowserFact]
    public async Task Who_is_cut_off_has_old_data_which_only_a_stale_read_answers()
    {
        GroupStatus status = await OpenDataAsync();
        NodeId follower = status.Nodes.First(node => node.Id != status.Leader).Id;
        await AskAsync("Set", "was applied", ("Value", "old"));
        long last = (await Group.GetStatusAsync()).Node(status.Leader).LastIndex;
        await Host.GroupAsync("all to have applied it", now => now.Nodes.All(node => node.LastApplied >= last));
        await Group.PartitionAsync([[follower]]);
        await AskAsync("Set", "was applied", ("Value", "new"));

        await Form.GetByText("Get", new() { Exact = true }).First.ClickAsync();
        await Form.GetByLabel("The answer is").SelectOptionAsync("Stale");
        await AskAsync("Get", "it answers \"new\"");
        await Form.GetByLabel("Ask").SelectOptionAsync(follower.ToString());
        await AskAsync("Get", "it answers \"old\"");

        ILocator row = Page.Locator(".states tr.different");
        await Assertions.Expect(row).ToContainTextAsync("nodes differ");
        await Assertions.Expect(row.Locator("td.odd")).ToHaveTextAsync("\"old\"");
        await Group.HealAsync();
        await Assertions.Expect(row).ToHaveCountAsync(0);
        await Assertions.Expect(Page.Locator(".states td")).ToHaveTextAsync(["\"new\"", "\"new\"", "\"new\""]);
    }

    [BrowserFact]
    public async Task In_a_session_a_write_that_is_sent_twice_is_applied_once()
    {
        await OpenDataAsync();
        await ClickAsync("Open a session");
        long session = long.Parse(await Sessions.Locator("strong").InnerTextAsync(), System.Globalization.CultureInfo.InvariantCulture);
        await Form.GetByLabel("In session").SelectOptionAsync($"{session}");
        await AskAsync("Append", "was applied", ("Value", "1"));
        await AskAsync("Append", "was applied", ("as number", "1"), ("Value", "1"));
        await Assertions.Expect(Answers.First).ToContainTextAsync("this is a retry");
        Assert.Equal("[1]", await HeldAsync());
        await AskAsync("Append", "was applied", ("Value", "1"));
        Assert.Equal("[1,1]", await HeldAsync());

        await ClickAsync($"Close {session}");
        await Assertions.Expect(Sessions).ToHaveCountAsync(0);
        LabException closed = await Assert.ThrowsAsync<LabException>(() => Group.KeepSessionAliveAsync(session));
        Assert.Equal(LabFailure.SessionExpired, closed.Reason);

        // What was chosen is gone, and whoever writes on does so without a session.
        await AskAsync("Append", "was applied", ("Value", "2"));
        Assert.Equal("[1,1,2]", await HeldAsync());
    }

    [BrowserFact]
    public async Task A_long_value_is_written_whole()
    {
        await OpenDataAsync();
        await AskAsync("Set", "was applied", ("Value", "short"));
        string value = string.Concat(Enumerable.Repeat("äbc ", 50_000));
        await AskAsync("Set", "was applied", ("Value", value));
        Assert.Equal(value, System.Text.Json.JsonSerializer.Deserialize<string>((await HeldAsync())!));
    }

    [BrowserFact]
    public async Task What_nobody_can_tell_is_not_called_empty()
    {
        GroupStatus status = await OpenDataAsync();
        await AskAsync("Set", "was applied", ("Value", "1"));
        foreach (NodeStatus node in status.Nodes)
        {
            await Group.CrashAsync(node.Id);
        }

        await Assertions.Expect(Page.Locator(".states")).ToContainTextAsync("No node is running, so there is nothing to show");
    }

    [BrowserFact]
    public async Task What_is_asked_while_time_stands_still_waits_and_says_so()
    {
        await OpenDataAsync();
        await Host.Lab.Clock.PauseAsync();
        await Assertions.Expect(Page.GetByRole(AriaRole.Button, new() { Name = "Let time run" })).ToBeVisibleAsync();
        await AskAsync("Set", "time is stopped or slow", ("Value", "1"));
        await Host.Lab.Clock.ResumeAsync();
        await Assertions.Expect(Answers.First).ToContainTextAsync("was applied");
        await Assertions.Expect(Answers).ToHaveCountAsync(1);
    }

    private async Task<GroupStatus> OpenDataAsync()
    {
        GroupStatus status = await Host.GroupAsync("a leader", status => !status.Leader.IsNone);
        await VisitAsync("?view=data");
        await Assertions.Expect(Page.Locator(".states table")).ToBeVisibleAsync();
        return status;
    }

    /// <summary>Fills the form in, sends it and waits for its answer.</summary>
    private async Task AskAsync(string operation, string answer, params (string Label, string Text)[] fields)
    {
        await Form.GetByRole(AriaRole.Radiogroup).GetByText(operation, new() { Exact = true }).ClickAsync();
        foreach ((string label, string text) in fields)
        {
            await Form.GetByLabel(label, new() { Exact = true }).FillAsync(text);
        }

        await Form.GetByRole(AriaRole.Button, new() { Name = operation, Exact = true }).ClickAsync();
        await Assertions.Expect(Answers).ToHaveCountAsync(++_asked);
        await Assertions.Expect(Answers.First).ToContainTextAsync(answer);
    }

    /// <summary>What the group itself holds under the key of the form.</summary>
    private async Task<string?> HeldAsync() => KeyValueResult.Parse((await Group.ReadAsync(KeyValueQuery.Get("x"))).Result).Value;
}
