using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RaftOrleans.Consensus;
using RaftOrleans.Grains.Tests.Typed;

namespace RaftOrleans.Grains.Tests.Storage;

[Tier(Tier.Gate)]
public sealed class FileWatchTests
{
    private const long MiB = 1 << 20;

    [Theory]
    [InlineData(99, 1_000, 16, true)]
    [InlineData(100, 1_000, 16, false)]
    [InlineData(2_048, 1_000_000, 16, false)]
    [InlineData(2_047, 1_000_000, 16, true)]
    [InlineData(500, 1_000, 300, true)]
    public void A_disk_is_nearly_full_without_a_reserve_or_without_room_for_its_largest_file(long free, long total, long largest, bool isNearlyFull) =>
        Assert.Equal(
            isNearlyFull ? $"its disk is nearly full: {free} MiB of {total} MiB are free" : null,
            DiskWatch.WarningOf(free * MiB, total * MiB, largest * MiB));

    [Fact]
    public async Task A_silo_restarts_with_all_its_data_after_bits_were_flipped_while_it_ran()
    {
        using TemporaryDirectory directory = new();
        WatchedLog log = new();
        using (IHost first = await StartAsync(directory, log))
        {
            await first.Get<IRaftGroup<Hall>>().SendAsync(new Reserve("A1", "eve"));
            IRaftGroup raw = first.Get<IRaftGroups>().Group("opera");
            await raw.TakeSnapshotAsync(NodeId.Of(1));
            await Providers.ApplicationCluster.UntilAsync(() => Directory.GetFiles(directory.Path, "*.snapshot").Length > 0, "the snapshot is written");
            await first.Get<IRaftGroup<Hall>>().SendAsync(new Reserve("A2", "bob"));

            foreach (string file in (string[])["*.snapshot", "*.log"])
            {
                string path = Damage(directory, file);
                Assert.StartsWith("Warning: A damaged file was written anew", await log.UntilAsync(path), StringComparison.Ordinal);
            }

            await first.StopAsync();
        }

        using IHost second = await StartAsync(directory, log);
        Assert.Equal(["A1", "A2"], (await second.Get<IRaftGroup<Hall>>().AskAsync(new WhatIsSold())).Keys);
        await second.StopAsync();
    }

    [Fact]
    public async Task A_silo_reports_the_files_of_another_log_and_leaves_them_alone_when_it_stops()
    {
        using TemporaryDirectory directory = new(), volume = new();
        WriteAheadLog.Open(volume.Path).Dispose();
        WatchedLog log = new();
        using (IHost silo = await StartAsync(directory, log))
        {
            await silo.Get<IRaftGroup<Hall>>().SendAsync(new Reserve("A1", "eve"));
            File.Copy(volume.At("log.end"), directory.At("arriving"));
            File.Move(directory.At("arriving"), directory.At("log.end"), overwrite: true);

            await log.UntilAsync($"Critical: {directory.Path}: the data directory now holds the log");
            Assert.NotEqual(HealthStatus.Healthy, (await silo.Get<HealthCheckService>().CheckHealthAsync()).Status);
            await silo.StopAsync();
        }

        Assert.Equal(await File.ReadAllBytesAsync(volume.At("log.end")), await File.ReadAllBytesAsync(directory.At("log.end")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_emptied_directory_is_written_again_within_seconds_even_without_verification(bool looksBetweenDeletions)
    {
        using TemporaryDirectory directory = new();
        WatchedLog log = new();
        using IHost silo = await StartAsync(directory, log, verifyInterval: "0s");
        await silo.Get<IRaftGroup<Hall>>().SendAsync(new Reserve("A1", "eve"));

        string end = directory.At("log.end");
        string[] others = [.. Directory.GetFiles(directory.Path).Except([end, directory.At(DirectoryFiles.LockName)])];
        List<string> unrepaired = [end, directory.At("00000001.log")];

        File.Delete(end);
        if (looksBetweenDeletions)
        {
            await log.UntilAsync($"{end} is missing");
            unrepaired.Remove(end);
        }

        Array.ForEach(others, File.Delete);
        while (unrepaired.Count > 0)
        {
            string line = await log.UntilAsync("A damaged file was written anew");
            unrepaired.RemoveAll(file => line.Contains(file, StringComparison.Ordinal));
        }

        LogInspection files = LogInspection.Of(directory.Path);
        Assert.Null(files.Damage);
        Assert.Contains(files.Nodes, static node => node.Name == "opera/n1");
        await silo.StopAsync();
    }

    private static string Damage(TemporaryDirectory directory, string pattern)
    {
        string path = Directory.GetFiles(directory.Path, pattern).Max(StringComparer.Ordinal)!;
        if (OperatingSystem.IsWindows())
        {
            // Windows does not let a second writer open the current file.
            File.Delete(path);
            return path;
        }

        using FileStream file = new(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, bufferSize: 0) { Position = 30 };
        int value = file.ReadByte();
        file.Position--;
        file.WriteByte((byte)(value ^ 1));
        return path;
    }

    private static async Task<IHost> StartAsync(TemporaryDirectory directory, WatchedLog log, string verifyInterval = "100ms")
    {
        HostApplicationBuilder builder = TestApplication.Lone(("Raft:Name", "alone"), ("Raft:Data", directory.Path), ("Raft:VerifyInterval", verifyInterval));
        builder.AddRaftSilo();
        builder.Services.AddRaftGroup<Hall>("opera", nodes: 1);
        builder.Logging.AddProvider(log);
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }
}
