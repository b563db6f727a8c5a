using System.IO.Compression;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Backup;

/// <summary>Silos with two groups and small log files, for tests with many starts. Numbered writes go to the groups in turn.</summary>
internal sealed class SmallCluster(int founders = 0) : FoundedCluster(founders, TestPorts.Take, ("Raft:Silos", $"{Math.Max(1, founders)}"))
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    public string[] Registered { get; set; } = ["a", "b"];

    public string Data => DataOf(0);

    public int Writes { get; set; }

    public static async Task<string> RecoverAsync(params string[] directories) =>
        await (await RaftRecovery.PlanAsync(directories)).ApplyAsync();

    /// <summary>Makes a finished restore look unfinished.</summary>
    public static void PutArchiveBack(string data, string aside) =>
        File.Move(Path.Combine(aside, SetAsideFiles.RestoredArchive), Path.Combine(data, SetAsideFiles.RecoveryArchive));

    public static async Task RequireWritesAsync(string backup, int writes)
    {
        Assert.Equal(["a", "b"], (await BackupInfo.InspectAsync(backup)).Groups.Select(static group => group.Name));
        await using ZipArchive zip = await ZipFile.OpenReadAsync(backup);
        for (int write = 0; write < writes; write++)
        {
            using StreamReader image = new(await zip.GetEntry(BackupManifest.FileOf(write % 2))!.OpenAsync());
            Assert.Contains($"write-{write}", await image.ReadToEndAsync(), StringComparison.Ordinal);
        }
    }

    /// <summary>Starts all silos, checks all earlier writes, adds one to each group, and stops.</summary>
    public async Task ServeAsync(params (string, string)[] settings)
    {
        await StartAndCheckAsync(settings);
        await WriteAsync();
        await WriteAsync();
        await this.UntilAsync(async () => !await Any.Get<StartRestore>().IsPendingAsync(default), "the restore has ended");
        await StopAsync();
    }

    public async Task StartAndCheckAsync(params (string, string)[] settings)
    {
        await Task.WhenAll(Enumerable.Range(0, Math.Max(1, Founders)).Select(silo => this.StartAsync(silo, settings)));
        await this.UntilGroupsExistAsync();
        for (int write = 0; write < Writes; write++)
        {
            KeyValueClient client = new(Any.Get<OrleansLab>(), GroupOf(write));
            Assert.Equal("1", (await client.GetAsync($"write-{write}", within: Timeout)).Value);
        }
    }

    public async Task WriteAsync()
    {
        ProposalAnswer answer = await GroupOf(Writes).ProposeAsync(KeyValueCommand.Set($"write-{Writes}", "1"), within: Timeout);
        Assert.Equal(ProposalOutcome.Applied, answer.Outcome);
        Writes++;
    }

    /// <summary>Requires that the start of the first silo throws a refusal, or that the silo stops with its exit code.</summary>
    public async Task RefusesAsync(string pattern, params (string, string)[] settings)
    {
        if (await Record.ExceptionAsync(() => this.StartAsync(0, settings)) is OrleansConfigurationException refusal)
        {
            Assert.Matches(pattern, refusal.Message);
            return;
        }

        await this.UntilAsync(() => ProcessOf(0)!.RefusalCode == 2, "the silo is refused");
        Assert.Matches(pattern, this.Logged.Last(static line => line.Contains("The application stops", StringComparison.Ordinal)));
        await StopAsync(0);
    }

    protected override void Configure(HostApplicationBuilder builder, int silo)
    {
        builder.AddRaftSilo(static options => options.Files = new() { SegmentBytes = 64 << 10 });
        builder.Services.AddSingleton<OrleansLab>();
        Array.ForEach(Registered, name => builder.Services.AddRaftGroup(new() { Name = name, Nodes = Math.Max(1, Founders) }));
    }

    private ILabGroup GroupOf(int write) => Any.Get<OrleansLab>().Group(write % 2 == 0 ? "a" : "b");
}
