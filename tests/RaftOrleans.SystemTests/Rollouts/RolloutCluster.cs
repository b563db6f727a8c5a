using System.Diagnostics;
using System.Net;
using System.Runtime.InteropServices;

namespace RaftOrleans.SystemTests.Rollouts;

/// <summary>Three silo processes behind a load balancer. Each runs one of the builds of RolloutSilo, with default settings.</summary>
internal sealed class RolloutCluster : IAsyncDisposable
{
    public const int Size = 3;

    private const string Application = "RaftOrleans.RolloutSilo";

    private readonly string _directory = Directory.CreateTempSubdirectory("rollout-").FullName;
    private readonly int[][] _ports = [.. TestPorts.Take(4 * Size).Chunk(4)];
    private readonly TestProcess[] _silos = new TestProcess[Size];
    private readonly List<TestProcess> _started = [];
    private volatile int _absent = -1;

    public HttpClient Http { get; } = new() { Timeout = TestProcess.Deadline };

    /// <summary>One line for each migration, such as "migrated plain from First to Added".</summary>
    public string[] Migrations =>
    [
        .. _started.SelectMany(static silo => silo.Output.Split('\n'))
            .Where(static line => line.StartsWith("migrated ", StringComparison.Ordinal)),
    ];

    /// <summary>The address of a path on a silo that takes requests.</summary>
    public Uri Route(string path)
    {
        int absent = _absent;
        int[] serving = [.. Enumerable.Range(0, Size).Where(silo => silo != absent)];
        return AddressOf(serving[Random.Shared.Next(serving.Length)], path);
    }

    public async Task StartAsync(string build)
    {
        await Task.WhenAll(Enumerable.Range(0, Size).Select(silo => StartAsync(silo, build)));
        await UntilProbesPassAsync();
    }

    /// <summary>One step of a rolling restart.</summary>
    public async Task ReplaceAsync(int silo, string build)
    {
        _absent = silo;
        _silos[silo].Signal(PosixSignal.SIGTERM);
        Assert.True(await _silos[silo].ExitAsync(within: TestProcess.Deadline * 3) == 0, _silos[silo].Printed);
        await StartAsync(silo, build);
        await UntilProbesPassAsync();
        _absent = -1;
    }

    /// <param name="findObstacle">Gives null when the wait is over.</param>
    public async Task UntilAsync(Func<Task<string?>> findObstacle)
    {
        long start = Stopwatch.GetTimestamp();
        while (await findObstacle() is { } obstacle)
        {
            if (Stopwatch.GetElapsedTime(start) > TestProcess.Deadline * 2 || Array.Exists(_silos, static silo => silo.HasExited))
            {
                IEnumerable<string> logs = _silos.Select(static silo => string.Concat(silo.Printed.TakeLast(8_000)));
                Assert.Fail(string.Join("\n\n", logs.Prepend(obstacle)));
            }

            await Task.Delay(200);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (TestProcess silo in _started)
        {
            await silo.DisposeAsync();
        }

        Http.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private Uri AddressOf(int silo, string path) => new($"http://127.0.0.1:{_ports[silo][0]}/{path}");

    private Task<string> StartAsync(int silo, string build)
    {
        int[] ports = _ports[silo];
        _silos[silo] = new TestProcess(
        [
            "dotnet", Path.Combine(RepositoryTop.OutputOf($"{Application}.{build}"), $"{Application}.dll"), $"--urls={AddressOf(silo, "")}",
            $"--Raft:Name=silo-{silo}", $"--Raft:Data={Path.Combine(_directory, $"silo-{silo}")}", $"--Raft:Port={ports[1]}",
            $"--Raft:GatewayPort={ports[2]}", $"--Raft:Self=127.0.0.1:{ports[3]}",
            $"--Raft:Members={string.Join(',', _ports.Select(static other => $"127.0.0.1:{other[3]}"))}",
            "--Orleans:GrainStorage:Default:ProviderType=Raft", "--Logging:LogLevel:Default=Warning",
            "--Logging:LogLevel:Microsoft.Hosting.Lifetime=Information",
        ]);
        _started.Add(_silos[silo]);
        return _silos[silo].ReadyAsync();
    }

    private Task UntilProbesPassAsync() => UntilAsync(async () =>
    {
        for (int silo = 0; silo < Size; silo++)
        {
            using HttpResponseMessage answer = await Http.GetAsync(AddressOf(silo, "probe/may-stop"));
            if (answer.StatusCode != HttpStatusCode.OK)
            {
                return $"silo {silo} may not stop";
            }
        }

        return null;
    });
}
