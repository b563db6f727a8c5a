using System.Net.Sockets;

namespace RaftOrleans.SystemTests;

/// <summary>A silo on each of three hosts. They share nothing, and clients on a host reach its silo whatever happens to the network.</summary>
internal sealed class RegisterCluster : IAsyncDisposable
{
    private const int Kill = 9;
    private const int DeclaredDead = 75;
    private static readonly TimeSpan Patience = TestProcess.Deadline * 3;

    private readonly string _directory = Directory.CreateTempSubdirectory("hosts-").FullName;
    private readonly TestProcess?[] _silos = new TestProcess?[TestHosts.Count];
    private readonly string _settings;
    private readonly HttpClient[] _http;
    private readonly int[] _takenLosses = new int[TestHosts.Count];
    private readonly List<string>[] _endedLosses = [.. Enumerable.Range(0, TestHosts.Count).Select(static _ => new List<string>())];

    public RegisterCluster(string settings) => (_settings, _http) = (settings, [.. Enumerable.Range(0, TestHosts.Count).Select(ClientOf)]);

    public TestHosts Hosts { get; } = new();

    public bool HasRaftDirectory { get; init; } = true;

    public bool HasEnded(int host) => _silos[host]!.HasExited;

    /// <summary>Calls the silo of a host.</summary>
    public HttpClient HttpOf(int host) => _http[host];

    public string DataOf(int host) => Path.Combine(_directory, $"host-{host + 1}");

    /// <summary>Ends silos as a loss of power would.</summary>
    public Task KillAsync(params int[] hosts) => Task.WhenAll(hosts.Select(host => _silos[host]!.KillAsync()));

    public void SetFrozen(int host, bool isFrozen) => _silos[host]!.Freeze(isFrozen);

    public Task UntilLoggedAsync(string text) => _silos[0]!.UntilAsync(() => Output.Contains(text, StringComparison.Ordinal), $"a silo logs '{text}'");

    /// <summary>Starts silos that have ended, as a service manager would, until all are healthy.</summary>
    /// <returns>How many were started.</returns>
    public async Task<int> SettledAsync()
    {
        int started = 0;
        using CancellationTokenSource late = new(Patience);
        while (true)
        {
            for (int host = 0; host < TestHosts.Count; host++)
            {
                if (_silos[host] is not { HasExited: false })
                {
                    await StartAsync(host);
                    started++;
                }
            }

            if (await FindUnhealthyAsync() is not { } unhealthy)
            {
                return started;
            }

            if (late.IsCancellationRequested)
            {
                Assert.Fail($"waited {Patience.TotalSeconds} s and started {started} silos; {unhealthy}\n{Output}");
            }

            // Each check asks all silos about all groups, which takes time from silos that are starting.
            await Task.Delay(500, CancellationToken.None);
        }
    }

    /// <summary>The lines in which the silo of a host has reported a lost lease since the last call.</summary>
    public string[] TakeLostLeases(int host)
    {
        string[] lines = [.. _endedLosses[host], .. LossesOf(_silos[host]!).Skip(_takenLosses[host])];
        _takenLosses[host] += lines.Length - _endedLosses[host].Count;
        _endedLosses[host].Clear();
        return lines;
    }

    public string Output => string.Join('\n', _silos.Select((silo, host) => $"host {host + 1}:\n{silo?.Output}\n{silo?.Errors}"));

    public async ValueTask DisposeAsync()
    {
        foreach (TestProcess silo in _silos.OfType<TestProcess>())
        {
            await silo.DisposeAsync();
        }

        Array.ForEach(_http, static http => http.Dispose());
        Hosts.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private static IEnumerable<string> LossesOf(TestProcess silo) =>
        silo.Output.Split('\n').Where(static line => line.Contains("has lost its lease in group", StringComparison.Ordinal));

    private static async Task<string> ReadHealthAsync(HttpClient http)
    {
        try
        {
            return await http.GetStringAsync(new Uri("/health", UriKind.Relative));
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException or OperationCanceledException)
        {
            return failure.Message;
        }
    }

    private async Task<string?> FindUnhealthyAsync()
    {
        for (int host = 0; host < TestHosts.Count; host++)
        {
            if (await ReadHealthAsync(_http[host]) is not "Healthy" and var health)
            {
                return $"host {host + 1}: {health}";
            }
        }

        return null;
    }

    private string SocketOf(int host) => Path.Combine(_directory, $"host-{host + 1}.socket");

    private HttpClient ClientOf(int host) => new(new SocketsHttpHandler
    {
        ConnectCallback = async (_, stop) =>
        {
            Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(SocketOf(host)), stop);
            return new NetworkStream(socket, ownsSocket: true);
        },
    })
    {
        BaseAddress = new Uri("http://silo"),
        Timeout = TestProcess.Deadline,
    };

    private async Task StartAsync(int host)
    {
        if (_silos[host] is { } ended)
        {
            int code = await ended.ExitAsync();
            Assert.True(code is 128 + Kill or DeclaredDead, $"host {host + 1} has ended with code {code}\n{Output}");
            _endedLosses[host].AddRange(LossesOf(ended).Skip(_takenLosses[host]));
            _takenLosses[host] = 0;
            await ended.DisposeAsync();
        }

        File.Delete(SocketOf(host));
        string members = string.Join(' ', Enumerable.Range(0, TestHosts.Count).Select(member => $"--Raft:Members:{member}={TestHosts.AddressOf(member)}:11110"));
        string arguments =
            $"--urls http://unix:{SocketOf(host)} --Raft:Name=host-{host + 1} --Raft:Data={DataOf(host)} {members} {_settings}"
            + " --Raft:Secret=a-secret-for-three-hosts --Logging:LogLevel:Default=Warning"
            + " --Orleans:GrainStorage:Default:ProviderType=Raft"
            + (HasRaftDirectory ? " --Orleans:GrainDirectory:Default:ProviderType=Raft" : "");
        _silos[host] = new TestProcess([.. Hosts.Enter(host), .. Programs.Command("RaftOrleans.RegisterSilo", arguments)]);
    }
}
