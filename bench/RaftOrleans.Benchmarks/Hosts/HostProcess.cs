using System.Diagnostics;
using System.Text.Json;

namespace RaftOrleans.Benchmarks;

/// <summary>A host in a process of its own on loopback, which can be killed and started again with the same arguments.</summary>
/// <param name="program">The path of the published program <c>RaftOrleans.Silo</c>.</param>
/// <param name="arguments">Its command line, without ports.</param>
internal sealed class HostProcess(string program, params string[] arguments) : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private static readonly LoopbackPorts Ports = new(first: 9_001);

    private readonly int _siloPort = FreePort();
    private Process? _process;

    public HttpClient Http { get; } = new() { BaseAddress = new Uri($"http://127.0.0.1:{FreePort()}") };

    public long Megabytes => Current.WorkingSet64 >> 20;

    public TimeSpan ProcessorTime => Current.TotalProcessorTime;

    private Process Current
    {
        get
        {
            _process!.Refresh();
            return _process;
        }
    }

    public static int FreePort() => Ports.Next();

    public static string GroupName(int group) => $"g{group:00000}";

    /// <summary>Does something for each of many groups, 16 at a time.</summary>
    public static Task ForGroupsAsync(int groups, Func<int, Task> work) =>
        Parallel.ForAsync(0, groups, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (group, _) => await work(group));

    /// <summary>Completes when the host says that it is ready.</summary>
    public async Task StartAsync()
    {
        string[] ports = ["--port", $"{Http.BaseAddress!.Port}", "--node-ports", "off", $"--Orleans:Endpoints:SiloPort={_siloPort}", "--Orleans:Endpoints:GatewayPort=0"];
        _process?.Dispose();
        _process = Process.Start(new ProcessStartInfo(program, [.. ports, .. arguments]) { RedirectStandardOutput = true, UseShellExecute = false })!;
        while (await _process.StandardOutput.ReadLineAsync().WaitAsync(Patience) is { } line)
        {
            if (line.StartsWith("ready", StringComparison.Ordinal))
            {
                return;
            }
        }

        throw new InvalidOperationException("the host ended before it was ready");
    }

    public void Kill()
    {
        _process?.Kill();
        _process?.WaitForExit();
    }

    public Task CreateGroupsAsync(int groups) => ForGroupsAsync(groups, group => PostAsync("/api/groups", new { name = GroupName(group) }));

    /// <exception cref="HttpRequestException">The write is not acknowledged.</exception>
    public Task SetAsync(int group, long value) => PostAsync($"/api/groups/{GroupName(group)}/set", new { key = "x", value });

    /// <summary>Waits until the leaders on the silos are as wanted.</summary>
    public async Task<(int All, int Asleep)[]> UntilLeadersAsync(Func<(int All, int Asleep)[], bool> condition)
    {
        string last = "";
        for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < Patience; await Task.Delay(250))
        {
            using HttpResponseMessage response = await Http.GetAsync("/api/groups?after=~&timeout_ms=2000");
            last = await response.Content.ReadAsStringAsync();
            (int, int)[] leaders = !response.IsSuccessStatusCode ? [] :
            [
                .. JsonElement.Parse(last).GetProperty("leaders").EnumerateArray()
                    .Select(static silo => (silo.GetProperty("leaders").GetInt32(), silo.GetProperty("asleep").GetInt32())),
            ];
            if (leaders.Length > 0 && condition(leaders))
            {
                return leaders;
            }
        }

        throw new TimeoutException($"the leaders are not as wanted after {Patience}: {last}");
    }

    public void Dispose()
    {
        Kill();
        _process?.Dispose();
        Http.Dispose();
    }

    private async Task PostAsync(string path, object body)
    {
        using StringContent content = new(JsonSerializer.Serialize(body), null, "application/json");
        using HttpResponseMessage response = await Http.PostAsync(path, content);
        if (!response.IsSuccessStatusCode)
        {
            throw new HttpRequestException(await response.Content.ReadAsStringAsync());
        }
    }
}
