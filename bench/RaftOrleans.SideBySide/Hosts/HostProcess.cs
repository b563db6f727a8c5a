using System.Diagnostics;
using System.Text.Json;

namespace RaftOrleans.SideBySide;

/// <summary>A host in a process of its own on loopback, which can be killed and started again with the same arguments.</summary>
/// <param name="processes">The owner of its files and ports.</param>
/// <param name="name">The name of its log.</param>
/// <param name="program">The path of the published program <c>RaftOrleans.Silo</c>.</param>
/// <param name="arguments">Its command line, without ports.</param>
internal sealed class HostProcess(ProcessSet processes, string name, string program, params string[] arguments) : IDisposable
{
    private readonly int _siloPort = processes.Workspace.Ports.Next();
    private Child? _child;

    public HttpClient Http { get; } = new() { BaseAddress = new Uri($"http://127.0.0.1:{processes.Workspace.Ports.Next()}") };

    public long Megabytes => Current.WorkingSet64 >> 20;

    public TimeSpan ProcessorTime => Current.TotalProcessorTime;

    private Process Current
    {
        get
        {
            _child!.Process.Refresh();
            return _child.Process;
        }
    }

    public static string GroupName(int group) => $"g{group:00000}";

    /// <summary>Does something for each of many groups, 16 at a time.</summary>
    public static Task ForGroupsAsync(int groups, Func<int, Task> work) =>
        Parallel.ForAsync(0, groups, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (group, _) => await work(group));

    /// <summary>Completes when the host says that it is ready.</summary>
    public async Task StartAsync()
    {
        string[] ports = ["--port", $"{Http.BaseAddress!.Port}", "--node-ports", "off", $"--Orleans:Endpoints:SiloPort={_siloPort}", "--Orleans:Endpoints:GatewayPort=0"];
        _child = processes.Workspace.Start($"{processes.Name}-{name}", processes.Home, [program, .. ports, .. arguments], isRead: true);
        while (await _child.Process.StandardOutput.ReadLineAsync().WaitAsync(Worker.Timeout) is { } line)
        {
            if (line.StartsWith("ready", StringComparison.Ordinal))
            {
                return;
            }
        }

        throw _child.Failure("has exited before it was ready");
    }

    public void Kill() => _child?.Stop();

    public Task CreateGroupsAsync(int groups) => ForGroupsAsync(groups, group => PostAsync("/api/groups", new { name = GroupName(group) }));

    /// <exception cref="HttpRequestException">The write is not acknowledged.</exception>
    public Task SetAsync(int group, long value) => PostAsync($"/api/groups/{GroupName(group)}/set", new { key = "x", value });

    /// <summary>Waits until the leaders on the silos are as wanted.</summary>
    public async Task<(int All, int Asleep)[]> UntilLeadersAsync(Func<(int All, int Asleep)[], bool> condition)
    {
        string last = "";
        for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < Worker.Timeout; await Task.Delay(250))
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

        throw new TimeoutException($"the leaders are not as wanted after {Worker.Timeout}: {last}");
    }

    public void Dispose()
    {
        Kill();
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
