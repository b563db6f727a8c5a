using System.Text;
using Microsoft.Playwright;
using RaftOrleans.Lab;
using RaftOrleans.Simulation;

namespace RaftOrleans.Dashboard.Tests;

public sealed record Sell(int Seat) : ICommand<int>;

/// <summary>Counts sales, and takes one seat for two.</summary>
public sealed class Stalls : IApply<Sell, int>
{
    public int Sold { get; set; }

    public int Sales { get; set; }

    public int Apply(Sell command, long index)
    {
        Sales++;
        return Sold += command.Seat == 3 ? 2 : 1;
    }
}

/// <summary>Users open failing runs of their own classes, which the host does not have.</summary>
public sealed class RunFileTests : DashboardTest
{
    [BrowserFact]
    public async Task A_failing_run_of_a_class_is_opened_from_its_file_with_the_state_of_each_node()
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("runs-");
        try
        {
            RaftSimulationException failure = Assert.Throws<RaftSimulationException>(() => RaftSimulation.Check<Stalls>(
                seeds: 20, next: random => new Sell(random.Next(5)), invariant: stalls => stalls.Sold == stalls.Sales, traces: directory.FullName));
            await VisitAsync("?view=search");
            await Page.GetByText("A run from a file").ClickAsync();
            await Page.Locator("input[type=file]").SetInputFilesAsync(failure.Run!);
            await Assertions.Expect(Page.GetByRole(AriaRole.Article)).ToContainTextAsync("Sell {\"seat\":3} was applied at index ");
        }
        finally
        {
            directory.Delete(recursive: true);
        }

        ILocator finding = Page.GetByRole(AriaRole.Article);
        await Assertions.Expect(finding).ToContainTextAsync("the invariant does not hold since then");
        await finding.GetByRole(AriaRole.Link, new() { Name = "See it on the ring" }).ClickAsync();
        await Assertions.Expect(Page.Locator("svg.ring.placed")).ToBeVisibleAsync();
        await ShowPageAsync("Data");
        await Assertions.Expect(Page.Locator(".states")).ToContainTextAsync("sold");
    }

    [BrowserFact]
    public async Task A_recording_is_opened_on_the_ring_and_a_file_that_is_no_run_is_refused()
    {
        RunRecording? recording = null;
        SimulatedLab.Run(new SimulatedLabOptions { Seed = 77 }, async lab =>
        {
            await lab.CreateGroupAsync(new GroupSpecification { Name = "default", Nodes = 5 });
            await lab.DelayAsync(TimeSpan.FromSeconds(1));
            recording = await lab.GetRecordingAsync();
        });
        await VisitAsync("?view=search&break=file");
        await ChooseAsync("notes.json", "{}");
        await Assertions.Expect(Page.GetByText("not a run of the search")).ToBeVisibleAsync();
        await ChooseAsync("run.json", recording!.ToJson());

        await Assertions.Expect(Page.Locator("g.node")).ToHaveCountAsync(5);
        await Assertions.Expect(Page.Locator(".visit")).ToContainTextAsync("seed 77");

        Task ChooseAsync(string name, string text) => Page.Locator("input[type=file]").SetInputFilesAsync(
            new FilePayload { Name = name, MimeType = "application/json", Buffer = Encoding.UTF8.GetBytes(text) });
    }
}
