using System.Diagnostics;
using System.Text.Json;

namespace RaftOrleans.SideBySide;

/// <summary>Three hosts with files and many groups. One after the other is killed and started again while a client writes.</summary>
internal sealed class SiloLossTable(TextWriter output, HostProcess[] hosts, int groups)
{
    private const int Writers = 4;

    /// <summary>The terms of every so many groups are added up, to count elections.</summary>
    private const int Sample = 50;

    private readonly long[] _acknowledged = new long[groups];
    private long _lastValue;
    private int _writes;
    private int _failures;

    public static async Task WriteAsync(TextWriter output, Workspace workspace, string program, int groups, TimeSpan time)
    {
        using ProcessSet processes = new(workspace, "losses");
        string[] members = Array.ConvertAll(processes.NextPorts(3), static port => $"127.0.0.1:{port}");
        string[] shared =
        [
            "--Cluster:Placement=Home", "--Cluster:Silos=3", "--Orleans:Clustering:ProviderType=Raft",
            .. members.Select(static (member, place) => $"--Orleans:Clustering:Members:{place}={member}"),
        ];
        HostProcess[] hosts =
        [
            .. members.Select((member, place) => new HostProcess(
                processes, $"{place + 1}", program,
                [.. shared, $"--Orleans:Clustering:Self={member}", $"--Orleans:Name=silo-{place + 1}", "--data", Path.Combine(processes.Home, $"{place}")])),
        ];
        try
        {
            await new SiloLossTable(output, hosts, groups).RunAsync(time);
        }
        finally
        {
            Array.ForEach(hosts, static host => host.Dispose());
        }
    }

    private async Task RunAsync(TimeSpan time)
    {
        await Task.WhenAll(hosts.Select(static host => host.StartAsync()));
        Stopwatch watch = Stopwatch.StartNew();
        await hosts[0].CreateGroupsAsync(groups);
        output.WriteLine($"{groups:N0} groups created in {watch.Elapsed.TotalSeconds:0} s; leaders: {await UntilEvenAsync(hosts[0])}\n");
        output.WriteLine("| round | all led again, s | even after the start, s | leaders | new terms per group | writes | not acknowledged | MB |");
        output.WriteLine("|---:|---:|---:|---|---:|---:|---:|---|");
        watch.Restart();
        for (int round = 0; watch.Elapsed < time; round++)
        {
            await RunRoundAsync(round);
        }

        await HostProcess.ForGroupsAsync(groups, CheckAsync);
        output.WriteLine($"\nAll {_acknowledged.Count(static value => value > 0):N0} groups that were written have their last acknowledged write.");
    }

    private async Task RunRoundAsync(int round)
    {
        (HostProcess lost, HostProcess living) = (hosts[round % hosts.Length], hosts[(round + 1) % hosts.Length]);
        double terms = await MeanTermAsync(living);
        using CancellationTokenSource stop = new();
        Task load = Task.WhenAll(Enumerable.Range(0, Writers).Select(writer => LoadAsync(living, writer, stop.Token)));
        await Task.Delay(1_000);
        lost.Kill();
        Stopwatch watch = Stopwatch.StartNew();
        await living.UntilLeadersAsync(AreAllLed);
        double led = watch.Elapsed.TotalSeconds;
        await lost.StartAsync();
        string leaders = await UntilEvenAsync(living);
        double even = watch.Elapsed.TotalSeconds - led;
        await stop.CancelAsync();
        await load;
        output.WriteLine(
            $"| {round + 1} | {led:0} | {even:0} | {leaders} | {await MeanTermAsync(living) - terms:0.00} | {_writes} | {_failures} "
            + $"| {string.Join(", ", hosts.Select(static host => host.Megabytes))} |");
    }

    /// <summary>The hosts have the group 'default', too.</summary>
    private bool AreAllLed((int All, int Asleep)[] silos) => silos.Sum(static silo => silo.All) > groups;

    /// <summary>Waits until the leaders are spread, and so many groups sleep that no wave of starts is under way.</summary>
    private async Task<string> UntilEvenAsync(HostProcess host)
    {
        (int All, int Asleep)[] even = await host.UntilLeadersAsync(silos => silos.Length == hosts.Length && AreAllLed(silos)
            && silos.Min(static silo => silo.All) >= (groups / hosts.Length * 0.95) - 16 && silos.Sum(static silo => silo.All - silo.Asleep) <= 3 * Writers);
        return string.Join(", ", even.Select(static silo => silo.All));
    }

    private async Task LoadAsync(HostProcess host, int writer, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            // Each group has one writer, so its values rise.
            int group = (Random.Shared.Next(groups / Writers) * Writers) + writer;
            long value = Interlocked.Increment(ref _lastValue);
            try
            {
                await CheckAsync(host, group);
                await host.SetAsync(group, value);
                _acknowledged[group] = value;
                Interlocked.Increment(ref _writes);
            }
            catch (Exception failure) when (failure is HttpRequestException or System.Net.Sockets.SocketException)
            {
                Interlocked.Increment(ref _failures);
            }

            await Task.Delay(100, CancellationToken.None);
        }
    }

    private Task CheckAsync(int group) => CheckAsync(hosts[0], group);

    private async Task CheckAsync(HostProcess host, int group)
    {
        if (_acknowledged[group] > 0)
        {
            JsonElement answer = await host.Http.GetFromJsonAsync<JsonElement>($"/api/groups/{HostProcess.GroupName(group)}/state_machine");
            if (!answer.GetProperty("state_machine").TryGetProperty("x", out JsonElement found) || found.GetInt64() < _acknowledged[group])
            {
                throw new InvalidOperationException($"group {group} has lost the write of {_acknowledged[group]}: {answer}");
            }
        }
    }

    private async Task<double> MeanTermAsync(HostProcess host)
    {
        List<long> terms = [];
        for (int group = 0; group < groups; group += Sample)
        {
            JsonElement status = await host.Http.GetFromJsonAsync<JsonElement>($"/api/groups/{HostProcess.GroupName(group)}");
            terms.Add(status.GetProperty("nodes").EnumerateArray().Max(static node => node.GetProperty("term").GetInt64()));
        }

        return terms.Average();
    }
}
