using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Xunit.Abstractions;

namespace RaftOrleans.SystemTests;

/// <summary>
/// Real processes are killed and frozen under load, one after the other and all at once; PostgreSQL, or files alone, hold the members of the
/// cluster and the nodes' disks.
/// </summary>
[Collection(Clusters.OnLoopback)]
[Tier(Tier.Long)]
public sealed partial class CrashTests(ITestOutputHelper output)
{
    private const int Clients = 6;

    /// <summary>The kinds of fault in <see cref="StrikeAsync"/>.</summary>
    private const int Faults = 3;

    private static readonly int Rounds = FaultRounds.For(Faults);

    [PostgreSqlFact]
    public async Task Whatever_is_killed_or_frozen_nothing_acknowledged_is_lost()
    {
        await using SiloCluster cluster = await SiloCluster.StartAsync(ClusterSettingsText.OnPostgreSql("Spread"));
        await RunAsync(cluster, "PostgreSQL");
    }

    [UnixFact]
    public async Task Nor_is_it_with_files_alone()
    {
        string directory = Directory.CreateTempSubdirectory("silo-cluster-").FullName;
        await using (SiloCluster cluster = await SiloCluster.StartAsync(ClusterSettingsText.OnFiles(Path.Combine(directory, "shared")), directory))
        {
            await RunAsync(cluster, "files");
        }

        Directory.Delete(directory, recursive: true);
    }

    [UnixFact]
    [Tier(Tier.Gate)]
    public async Task Nor_is_it_where_an_application_holds_groups_through_the_library()
    {
        string directory = Directory.CreateTempSubdirectory("silo-library-").FullName;
        string settings = ClusterSettingsText.OfLibrary(Path.Combine(directory, "shared"));
        await using (SiloCluster cluster = await SiloCluster.StartLibraryAsync(settings, directory))
        {
            await RunAsync(cluster, "files of the library");
        }

        Directory.Delete(directory, recursive: true);
    }

    [UnixFact]
    public async Task Nor_is_it_where_silos_share_nothing()
    {
        string directory = Directory.CreateTempSubdirectory("silo-founders-").FullName;
        await using (SiloCluster cluster = await SiloCluster.StartFoundersAsync(directory))
        {
            await RunAsync(cluster, "files, and founding silos");
        }

        Directory.Delete(directory, recursive: true);
    }

    private async Task RunAsync(SiloCluster cluster, string disks)
    {
        ClusterClient[] clients = [.. Enumerable.Range(1, Clients).Select(number => new ClusterClient(number, cluster.Addresses))];
        TimeSpan longest = TimeSpan.Zero;
        Tell($"Disks: {disks}. Three silos, {Clients} clients, {Rounds} rounds.\n");
        Tell("| round | what was done | silos started again | writes acknowledged so far | longest without an answer (s) | round took (s) |");
        Tell("|---|---|---|---|---|---|");
        for (int round = 0; round < Rounds; round++)
        {
            using CancellationTokenSource stop = new();
            long begin = Stopwatch.GetTimestamp();
            Task[] load = [.. clients.Select(client => Task.Run(() => client.RunAsync(round, stop.Token)))];
            await Task.Delay(500);
            string deed = await StrikeAsync(cluster, round);
            int started = await cluster.SettledAsync();
            await stop.CancelAsync();
            await Task.WhenAll(load);

            FaultRounds.AssertLinearizable(clients.SelectMany(client => client.History), $"round {round + 1}, {deed}");
            Array.ForEach(clients, client => client.History.Clear());

            // The longest time in which no client at all was served.
            TimeSpan gap = FaultRounds.LongestGap(begin, clients.SelectMany(client => client.Successes), Stopwatch.GetTimestamp());
            Array.ForEach(clients, client => client.Successes.Clear());
            longest = gap > longest ? gap : longest;
            int acknowledged = clients.Sum(client => client.Acknowledged.Count);
            Tell(string.Create(
                CultureInfo.InvariantCulture,
                $"| {round + 1} | {deed} | {started} | {acknowledged} | {gap.TotalSeconds:0.0} | {Stopwatch.GetElapsedTime(begin).TotalSeconds:0} |"));
        }

        Dictionary<string, int> acknowledgedWrites = clients.SelectMany(client => client.Acknowledged).ToDictionary();
        int found = await CountFoundAsync(cluster, acknowledgedWrites);
        Tell("\n| disks | rounds | writes acknowledged | writes found | longest without an answer (s) |\n|---|---|---|---|---|");
        Tell(string.Create(
            CultureInfo.InvariantCulture, $"| {disks} | {Rounds} | {acknowledgedWrites.Count} | {found} | {longest.TotalSeconds:0.0} |\n"));
        Array.ForEach(clients, client => client.Dispose());
        Assert.True(acknowledgedWrites.Count > Rounds, "hardly anything was acknowledged");
        Assert.Equal(acknowledgedWrites.Count, found);
        AssertOneLeaderPerTerm(cluster);
    }

    private static async Task<string> StrikeAsync(SiloCluster cluster, int round)
    {
        int silo = round / Faults % SiloCluster.Size;
        switch (round % Faults)
        {
            case 0:
                await cluster.KillAsync(silo);
                return $"killed silo-{silo + 1}";
            case 1:
                await cluster.KillAsync([.. Enumerable.Range(0, SiloCluster.Size)]);
                return "killed all silos";
            default:
                TimeSpan frozen = TimeSpan.FromSeconds(round / Faults % 2 == 0 ? 2 : 9);
                cluster.Freeze(silo);
                await Task.Delay(frozen);
                cluster.Unfreeze(silo);
                return string.Create(CultureInfo.InvariantCulture, $"froze silo-{silo + 1} for {frozen.TotalSeconds} s");
        }
    }

    private static async Task<int> CountFoundAsync(SiloCluster cluster, Dictionary<string, int> acknowledged)
    {
        int found = 0;
        string? after = "c";
        while (after is not null)
        {
            JsonElement page = await cluster.ReadAsync(0, $"/api/state_machine?prefix=c&after={Uri.EscapeDataString(after)}");
            found += page.GetProperty("state_machine").EnumerateObject()
                .Count(key => acknowledged.TryGetValue(key.Name, out int value) && key.Value.GetInt32() == value);
            after = page.GetProperty("next").GetString();
        }

        return found;
    }

    private static void AssertOneLeaderPerTerm(SiloCluster cluster)
    {
        List<(string Term, string Node)> leaders = [.. cluster.Errors
            .Select(line => LeaderLine().Match(line))
            .Where(match => match.Success)
            .Select(match => (match.Groups["term"].Value, match.Groups["node"].Value))
            .Distinct()];
        Assert.NotEmpty(leaders);
        Assert.All(leaders.GroupBy(leader => leader.Term), term => Assert.Single(term));
    }

    private void Tell(string line) => FaultRounds.Tell(output, line);

    [GeneratedRegex("Node (?<node>n[0-9]+) of group 'default' leads in term (?<term>[0-9]+)")]
    private static partial Regex LeaderLine();
}
