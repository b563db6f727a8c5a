using System.Diagnostics;
using Xunit.Abstractions;

namespace RaftOrleans.SystemTests.Storage;

/// <summary>The host with its disks in files, killed, frozen, and out of space while clients write: what it has acknowledged stays.</summary>
[Tier(Tier.Long)]
public sealed class CrashTests(ITestOutputHelper output) : IDisposable
{
    private const int Clients = 8;

    /// <summary>How often the host is killed.</summary>
    private static readonly int Kills = LongTests.Count(1, 2, 20);

    private readonly string _directory = Directory.CreateTempSubdirectory("silo-data-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    [Tier(Tier.Gate)]
    public async Task However_often_it_is_killed_every_acknowledged_write_is_there()
    {
        Random random = new(LongTests.Seed);
        List<AppendingClient> all = [];
        TimeSpan longest = TimeSpan.Zero;
        long killed = 0;
        for (int round = 1; round <= Kills; round++)
        {
            await using TestProcess silo = Start();
            await silo.ReadyAsync();
            foreach (AppendingClient client in all.TakeLast(Clients))
            {
                await client.AssertKeptAsync(silo);
            }

            all.AddRange(Enumerable.Range(1, Clients).Select(client => new AppendingClient($"round-{round}-client-{client}")));
            await FirstWriteAsync(all[^1], silo);
            if (round > 1)
            {
                TimeSpan gap = Stopwatch.GetElapsedTime(killed);
                longest = gap > longest ? gap : longest;
            }

            using CancellationTokenSource stop = new();
            Task load = Task.WhenAll(all.TakeLast(Clients).Select(client => client.RunAsync(silo.Client, stop.Token)));
            await silo.UntilAsync(() => all.TakeLast(Clients).Sum(client => client.Acknowledged) > Clients, "the clients write");

            // When it is killed is what the test is about, not something that it waits for.
            await Task.Delay(random.Next(800));
            killed = Stopwatch.GetTimestamp();
            await silo.KillAsync();
            await stop.CancelAsync();
            await load;
        }

        await using TestProcess last = Start();
        await last.ReadyAsync();
        foreach (AppendingClient client in all)
        {
            await client.AssertKeptAsync(last);
        }

        int acknowledged = all.Sum(client => client.Acknowledged);
        Assert.True(acknowledged > Kills * Clients, $"only {acknowledged} writes were acknowledged in {Kills} rounds");
        output.WriteLine(
            $"{Kills} rounds, {acknowledged} writes acknowledged, all found; longest time from a kill to the next acknowledged write {longest.TotalSeconds:0.0} s");
    }

    [UnixFact]
    public async Task After_it_was_frozen_it_goes_on()
    {
        await using TestProcess silo = Start();
        await silo.ReadyAsync();
        AppendingClient[] clients = [.. Enumerable.Range(1, Clients).Select(client => new AppendingClient($"client-{client}"))];
        using CancellationTokenSource stop = new();
        Task load = Task.WhenAll(clients.Select(client => client.RunAsync(silo.Client, stop.Token)));
        for (int i = 0; i < 3; i++)
        {
            int before = clients.Sum(client => client.Acknowledged);
            await silo.UntilAsync(() => clients.Sum(client => client.Acknowledged) > before + 100, "writes are acknowledged");
            silo.Freeze(isFrozen: true);

            // Longer than any election timeout.
            await Task.Delay(TimeSpan.FromSeconds(1));
            silo.Freeze(isFrozen: false);
        }

        int frozen = clients.Sum(client => client.Acknowledged);
        await silo.UntilAsync(() => clients.Sum(client => client.Acknowledged) > frozen + 100, "writes are acknowledged again");
        await stop.CancelAsync();
        await load;
        foreach (AppendingClient client in clients)
        {
            await client.AssertKeptAsync(silo);
        }

        output.WriteLine(
            $"{clients.Sum(client => client.Acknowledged)} writes acknowledged, all found; longest gap {clients.Max(client => client.LongestGap).TotalSeconds:0.0} s");
    }

    [SmallDiskFact]
    public async Task When_its_disk_is_full_it_says_so_and_goes_on_when_there_is_room()
    {
        await using SmallDisk disk = await SmallDisk.MountAsync(megabytes: 64);
        string data = Path.Combine(disk.Path, "data");
        AppendingClient client = new("list", padding: 50_000);
        await using (TestProcess silo = Start(data))
        {
            await silo.ReadyAsync();
            await FirstWriteAsync(client, silo);
            disk.Fill();

            // The file of the log that is begun has its room already; the next one finds none.
            await silo.UntilAsync(async () => !await client.AppendAsync(silo.Client), "a write is refused");
            await silo.UntilAsync(
                () => silo.Errors.Contains("cannot write and stalls until it can", StringComparison.Ordinal),
                "the host says what is wrong");
            Assert.Contains("No space left on device", silo.Errors, StringComparison.Ordinal);

            disk.MakeRoom();
            await FirstWriteAsync(client, silo);
            await client.AssertKeptAsync(silo);
            Assert.Contains("can write again and runs", silo.Errors, StringComparison.Ordinal);
            await silo.KillAsync();
        }

        await using TestProcess again = Start(data);
        await again.ReadyAsync();
        await client.AssertKeptAsync(again);
        output.WriteLine($"{client.Acknowledged} writes acknowledged, all found");
    }

    private TestProcess Start(string? data = null) =>
        Programs.StartHost(
        $"--port 0 --node-ports off {Programs.FreeOrleansPorts} --world orleans --data {data ?? _directory}");

    private static Task FirstWriteAsync(AppendingClient client, TestProcess silo) =>
        silo.UntilAsync(() => client.AppendAsync(silo.Client), "a write is acknowledged");
}
