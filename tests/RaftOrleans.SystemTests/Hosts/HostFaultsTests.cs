using System.Diagnostics;
using System.Globalization;
using Xunit.Abstractions;

namespace RaftOrleans.SystemTests;

/// <summary>
/// Silos on three hosts are killed, frozen and cut off while clients on each host use ordinary grains and a group.
/// </summary>
[Collection(nameof(Alone))]
[Tier(Tier.Long)]
public sealed class HostFaultsTests(ITestOutputHelper output)
{
    /// <summary>The kinds of fault in <see cref="StrikeAsync"/>.</summary>
    private const int Faults = 5;

    private static readonly int Rounds = FaultRounds.For(Faults);

    private static readonly string[] Kinds = ["group", "grain"];

    /// <summary>Longer than it takes the others to find out, about as long, and shorter.</summary>
    private static readonly double[] FaultSeconds = [5, 2, 1, 1.5];

    [NetworkNamespaceFact]
    public async Task Whatever_happens_to_a_host_nothing_acknowledged_is_lost_and_no_grain_is_active_twice()
    {
        // The subject is a silo that is declared dead while it still runs.
        await using RegisterCluster cluster = new("--Raft:LostAfter=1.5s");
        try
        {
            await RunAsync(cluster);
        }
        catch (Exception)
        {
            // What the silos have written may be the only trace of a rare failure.
            Tell(cluster.Output);
            throw;
        }
    }

    private async Task RunAsync(RegisterCluster cluster)
    {
        await cluster.SettledAsync();

        // While silos start, the group may have no majority.
        AssertLeasesKept(cluster, [.. Enumerable.Range(0, TestHosts.Count)], "at the start");
        RegisterClient[] clients =
        [
            .. Enumerable.Range(0, 12).Select(number => new RegisterClient(
                number + 1, number % TestHosts.Count, Kinds[number / TestHosts.Count % Kinds.Length], cluster.HttpOf(number % TestHosts.Count))),
        ];
        Dictionary<string, double> longest = Kinds.ToDictionary(static kind => kind, static _ => 0.0);
        Tell("| round | what was done | silos started again | writes acknowledged | longest silence on living silos, group (s) | grains (s) | round took (s) |");
        Tell("|---|---|---|---|---|---|---|");
        for (int round = 0; round < Rounds; round++)
        {
            long begin = Stopwatch.GetTimestamp();
            using CancellationTokenSource stop = new();
            Task[] load = [.. clients.Select(client => Task.Run(() => client.RunAsync(round, stop.Token)))];
            await Task.Delay(1_000);
            (string deed, int[] struck) = await StrikeAsync(cluster, round);
            int started = await cluster.SettledAsync();
            await stop.CancelAsync();
            await Task.WhenAll(load);
            long end = Stopwatch.GetTimestamp();

            AssertOneActivation(clients, $"round {round + 1}, {deed}");
            AssertLeasesKept(cluster, struck, $"round {round + 1}, {deed}");
            Array.ForEach(Kinds, kind => FaultRounds.AssertLinearizable(
                clients.Where(client => client.Kind == kind).SelectMany(client => client.History), $"round {round + 1}, {deed}, {kind}"));
            Array.ForEach(clients, static client => client.History.Clear());
            await Task.WhenAll(clients.Select(client => client.AssertNothingLostAsync()));
            double[] silences = [.. Kinds.Select(kind => clients
                .Where(client => client.Kind == kind && !struck.Contains(client.Host))
                .Select(client => FaultRounds.LongestGap(begin, client.Successes, end).TotalSeconds).DefaultIfEmpty().Max())];
            for (int kind = 0; kind < Kinds.Length; kind++)
            {
                longest[Kinds[kind]] = Math.Max(longest[Kinds[kind]], silences[kind]);
            }

            Tell(string.Create(
                CultureInfo.InvariantCulture,
                $"| {round + 1} | {deed} | {started} | {clients.Sum(client => client.Writes)} | {silences[0]:0.0} | {silences[1]:0.0} | {Stopwatch.GetElapsedTime(begin).TotalSeconds:0} |"));
            Array.ForEach(clients, static client => client.Successes.Clear());
        }

        Tell(string.Create(CultureInfo.InvariantCulture, $"Longest silences: group {longest["group"]:0.0} s, grains {longest["grain"]:0.0} s"));
        Assert.True(clients.Sum(client => client.Writes) > Rounds * 10, "hardly anything was acknowledged");
    }

    /// <returns>What was done, and the hosts whose clients cannot be served meanwhile.</returns>
    private static async Task<(string Deed, int[] Struck)> StrikeAsync(RegisterCluster cluster, int round)
    {
        int host = round / Faults % TestHosts.Count;
        int other = (host + 1) % TestHosts.Count;

        TimeSpan time = TimeSpan.FromSeconds(FaultSeconds[round / Faults % FaultSeconds.Length]);
        string seconds = string.Create(CultureInfo.InvariantCulture, $"for {time.TotalSeconds} s");
        switch (round % Faults)
        {
            case 0:
                await cluster.KillAsync(host);
                return ($"killed host {host + 1}", [host]);
            case 1:
                cluster.Hosts.SetLink(host, isUp: false);
                await Task.Delay(time);
                cluster.Hosts.SetLink(host, isUp: true);
                return ($"cut off host {host + 1} {seconds}", [host]);
            case 2:
                cluster.SetFrozen(host, true);
                await Task.Delay(time);
                cluster.SetFrozen(host, false);
                return ($"froze host {host + 1} {seconds}", [host]);
            case 3:
                cluster.Hosts.SetRoute(host, other, isOpen: false);
                await Task.Delay(time);
                cluster.Hosts.SetRoute(host, other, isOpen: true);
                return ($"hid hosts {host + 1} and {other + 1} from each other {seconds}", [host, other]);
            default:
                await cluster.KillAsync([.. Enumerable.Range(0, TestHosts.Count)]);
                return ("killed all hosts", [.. Enumerable.Range(0, TestHosts.Count)]);
        }
    }

    /// <summary>The silos have the default lease, and only those that were struck may lose it.</summary>
    private static void AssertLeasesKept(RegisterCluster cluster, int[] struck, string when)
    {
        for (int host = 0; host < TestHosts.Count; host++)
        {
            string[] losses = cluster.TakeLostLeases(host);
            Assert.True(losses.Length == 0 || struck.Contains(host), $"{when}: host {host + 1} was not struck: {string.Join('\n', losses)}");
        }
    }

    /// <summary>Once another activation of a grain has answered, the one before must not answer any more.</summary>
    private static void AssertOneActivation(RegisterClient[] clients, string when)
    {
        foreach (var grain in clients.SelectMany(client => client.Answers).GroupBy(answer => answer.Key))
        {
            var activations = grain.GroupBy(answer => answer.Activation)
                .Select(answers => (First: answers.Min(answer => answer.At), Last: answers.Max(answer => answer.At)))
                .Order().ToList();
            Assert.All(
                activations.Zip(activations.Skip(1)),
                pair => Assert.True(
                    pair.First.Last < pair.Second.First,
                    $"{when}: grain {grain.Key} had two activations for {Stopwatch.GetElapsedTime(pair.Second.First, pair.First.Last).TotalMilliseconds} ms"));
        }

        Array.ForEach(clients, static client => client.Answers.Clear());
    }

    private void Tell(string line) => FaultRounds.Tell(output, line);
}
