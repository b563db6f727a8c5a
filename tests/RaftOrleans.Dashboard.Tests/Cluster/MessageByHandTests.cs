using System.Text.RegularExpressions;
using Microsoft.Playwright;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;
using RaftOrleans.Simulation;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>A message on the ring is taken hold of, and the network does to it what a person wants.</summary>
public sealed class MessageByHandTests : DashboardTest
{
    private IWorldStepping Stepping => Host.Lab.Stepping;

    private ILocator What => Page.Locator(".selection .what");

    [BrowserFact]
    public async Task A_message_is_delivered_at_once()
    {
        PendingStep message = await ChooseAsync();
        long before = (await Host.Lab.Clock.GetStatusAsync()).Events;
        await ClickAsync("Deliver now");
        await DashboardHost.UntilAsync("it to arrive", async () => await FindAsync(message.Id) is null);
        Assert.Equal(before + 1, (await Host.Lab.Clock.GetStatusAsync()).Events);
        Assert.IsType<WorldCommand.Deliver>((await Stepping.GetRecordingAsync()).Commands[^1].Command);
    }

    [BrowserFact]
    public async Task A_message_is_lost()
    {
        PendingStep message = await ChooseAsync();
        await ClickAsync("Drop it");
        await DashboardHost.UntilAsync("it to be lost", async () => await FindAsync(message.Id) is null);
        await Assertions.Expect(Page.Locator(".selection")).ToContainTextAsync("It has already arrived or been lost");
        Assert.IsType<WorldCommand.Drop>((await Stepping.GetRecordingAsync()).Commands[^1].Command);
    }

    [BrowserFact]
    public async Task A_message_is_delayed_then_held_back_and_stays_on_the_ring_while_time_runs()
    {
        PendingStep message = await ChooseAsync();
        await ClickAsync("Delay it by 50 ms");
        PendingStep late = await FindLateAsync(message, TimeSpan.FromMilliseconds(50));
        await Assertions.Expect(Page).ToHaveURLAsync(new Regex($"[?&]message={late.Id}(&|$)", default, TimeSpan.FromSeconds(1)));
        await Assertions.Expect(What).ToHaveTextAsync(TimeTexts.What(message, null));
        await ClickAsync("Hold it back");
        PendingStep held = await FindLateAsync(late, IWorldStepping.LongestHold);

        await Assertions.Expect(Page.Locator(".selection")).ToContainTextAsync("It is delayed until you deliver it.");
        await Host.Lab.Clock.ResumeAsync();
        await OpenAsync();
        await Page.Locator($"[data-message='{held.Id}']").ClickAsync();
        await ClickAsync("Deliver now");
        await DashboardHost.UntilAsync("it to arrive", async () => await FindAsync(held.Id) is null);
    }

    [BrowserFact]
    public async Task A_message_comes_twice()
    {
        PendingStep message = await ChooseAsync();
        await ClickAsync("Duplicate it");
        await DashboardHost.UntilAsync(
            "its copy", async () => (await Stepping.GetPendingAsync()).Count(step => step.What == message.What && step.At == message.At) == 2);
        await Assertions.Expect(Page.Locator(".ring [data-message]")).ToHaveCountAsync(
            (await Stepping.GetPendingAsync()).Count(step => step.Message is not null));
    }

    [BrowserFact]
    public async Task A_message_that_has_arrived_can_still_be_read()
    {
        await OpenAsync();

        // It flies, so it is clicked where it is at that moment.
        await Page.EvaluateAsync(
            "() => new Promise(done => { const look = () => { const one = document.querySelector('.ring .message.heartbeat');"
            + " if (one) { one.dispatchEvent(new MouseEvent('click', { bubbles: true })); done(); } else { requestAnimationFrame(look); } }; look(); })");
        await Assertions.Expect(Page.Locator(".selection")).ToContainTextAsync("This message said");
        await Assertions.Expect(What)
            .ToContainTextAsync(new Regex(@"AppendEntries \(term \d+, prevLogIndex", default, TimeSpan.FromSeconds(1)));
    }

    /// <summary>Stops time while heartbeats are under way, and clicks one of them.</summary>
    private async Task<PendingStep> ChooseAsync()
    {
        await OpenAsync();
        await Host.Lab.Clock.PauseAsync();
        while (!(await Stepping.GetPendingAsync()).Any(step => step.Message == MessageKind.Heartbeat))
        {
            await Host.Lab.Clock.StepAsync();
        }

        PendingStep message = (await Stepping.GetPendingAsync()).First(step => step.Message is not null);
        await Page.Locator($"[data-message='{message.Id}']").ClickAsync();
        await Assertions.Expect(What).ToHaveTextAsync(TimeTexts.What(message, null));
        return message;
    }

    private async Task<PendingStep?> FindAsync(long id) => (await Stepping.GetPendingAsync()).FirstOrDefault(step => step.Id == id);

    private async Task<PendingStep> FindLateAsync(PendingStep message, TimeSpan by)
    {
        PendingStep? late = null;
        await DashboardHost.UntilAsync("it to take longer", async () => (late = (await Stepping.GetPendingAsync())
            .FirstOrDefault(step => step.What == message.What && step.At == message.At + by)) is not null);
        return late!;
    }
}
