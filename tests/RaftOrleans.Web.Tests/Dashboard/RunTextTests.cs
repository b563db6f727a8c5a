using System.Buffers.Text;
using System.IO.Compression;
using System.Text;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>Runs in addresses.</summary>
public sealed class RunTextTests
{
    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_short_run_stands_in_the_address_itself_and_a_long_one_is_kept()
    {
        await using SimulatedLab lab = SimulatedLab.Start(new SimulatedLabOptions { Seed = 42 });
        await lab.Clock.PauseAsync();
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default" });
        await lab.Stepping.SeekAsync(TimeSpan.FromSeconds(1));
        await lab.Group("default").CrashAsync(NodeId.Of(1));
        RunRecording run = await lab.GetRecordingAsync();
        SavedRuns runs = new();

        string text = runs.Save(run);
        Assert.False(SavedRuns.IsKept(text));
        Assert.InRange(text.Length, 100, 2_000);
        Assert.Equal(run.ToJson(), new SavedRuns().Load(text).ToJson());

        RunRecording busy = run with { Commands = [.. Enumerable.Repeat(run.Commands[^1], 50_000)] };
        string name = runs.Save(busy);
        Assert.True(SavedRuns.IsKept(name));
        Assert.Same(busy, runs.Load(name));
        Assert.Equal(LabFailure.NotFound, Assert.Throws<LabException>(() => new SavedRuns().Load(name)).Reason);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_link_goes_on_after_the_end_of_its_run_but_not_for_hours()
    {
        RunOpener opener = new(new SavedRuns(), new StateMachineRegistry());
        RunAddress late = new(null, "leader-crash", null, TimeSpan.FromMinutes(1));
        await using (OpenedWorld opened = await opener.OpenAsync(late))
        {
            Assert.Equal(late.Time, opened.Lab.Now);
        }

        LabException refused = await Assert.ThrowsAsync<LabException>(() => opener.OpenAsync(late with { Time = TimeSpan.FromHours(2) }));
        Assert.Equal(LabFailure.Invalid, refused.Reason);
    }

    [Fact]
    public async Task A_link_of_version_0_1_still_opens()
    {
        await using SimulatedLab lab = SimulatedLab.Start(new SimulatedLabOptions { Seed = 42 });
        RunRecording run = await lab.GetRecordingAsync();
        using MemoryStream packed = new();
        using (BrotliStream brotli = new(packed, CompressionLevel.Optimal, leaveOpen: true))
        {
            brotli.Write(Encoding.UTF8.GetBytes(run.ToJson()));
        }

        Assert.Equal(run.ToJson(), new SavedRuns().Load(Base64Url.EncodeToString(packed.ToArray())).ToJson());
    }

    [Theory]
    [InlineData("")]
    [InlineData(".")]
    [InlineData(".AAAA")]
    [InlineData("x")]
    [InlineData("no run at all")]
    [InlineData("AAAAAAAAAAAAAAAA")]
    public void What_is_no_run_is_refused(string text) =>
        Assert.Equal(LabFailure.Invalid, Assert.Throws<LabException>(() => RunText.Read(text)).Reason);

    [Fact]
    public void An_address_is_read_as_it_was_written()
    {
        RunAddress address = new("abc", null, -3, new TimeSpan(12_345_678_901));
        Dictionary<string, string?> parameters = address.ToParameters().ToDictionary();
        Assert.Equal("1234.5678901", parameters["time"]);
        Assert.Equal(address, RunAddress.From(name => parameters.GetValueOrDefault(name)));
        Assert.Equal(RunAddress.Live, RunAddress.From(static _ => null));
    }
}
