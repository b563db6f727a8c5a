using System.Net.Sockets;
using System.Text.Json;

namespace RaftOrleans.SystemTests;

/// <summary>Three silos on this machine, each a process of its own, with names and ports that they keep when they are started again.</summary>
internal sealed class SiloCluster : IAsyncDisposable
{
    /// <summary>How many silos there are.</summary>
    public const int Size = 3;

    /// <summary>Three processes start, find out which of the others are gone, and make up for what they have missed.</summary>
    private static readonly TimeSpan Patience = TestProcess.Deadline * 3;

    private string _settings;
    private readonly string? _data;
    private readonly bool _isLibrary;
    private bool _hasPrimary;
    private bool _hasFounders;
    private readonly int[] _ports = TestPorts.Take(Size * 4);
    private readonly TestProcess?[] _silos = new TestProcess?[Size];
    private readonly List<string> _errors = [];

    private SiloCluster(string settings, string? data, bool isLibrary) => (_settings, _data, _isLibrary) = (settings, data, isLibrary);

    /// <summary>Where the silos serve the API.</summary>
    public IReadOnlyList<Uri> Addresses => [.. Enumerable.Range(0, Size).Select(silo => new Uri($"http://127.0.0.1:{_ports[silo]}"))];

    /// <summary>What all silos have written to standard error.</summary>
    public IEnumerable<string> Errors => _errors.Concat(_silos.OfType<TestProcess>().SelectMany(silo => silo.Errors.Split('\n')));

    /// <summary>Starts the silos, and waits until all nodes run.</summary>
    /// <param name="settings">The text of their silo.json.</param>
    /// <param name="data">Where each silo has a directory for its nodes' disks, by its name; null where they have none.</param>
    public static Task<SiloCluster> StartAsync(string settings, string? data = null) => StartAsync(new SiloCluster(settings, data, isLibrary: false));

    /// <summary>The same with silos that an application has made with the library.</summary>
    /// <param name="settings">The text of their appsettings.json.</param>
    /// <param name="data">Where each silo has a directory for its nodes' disks, by its name.</param>
    public static Task<SiloCluster> StartLibraryAsync(string settings, string data) =>
        StartAsync(new SiloCluster(settings, data, isLibrary: true));

    /// <summary>The same, and the silos keep the list of all themselves, so they share nothing.</summary>
    /// <param name="data">Where each silo has a directory, by its name.</param>
    public static Task<SiloCluster> StartFoundersAsync(string data)
    {
        SiloCluster cluster = new("", data, isLibrary: true) { _hasFounders = true };
        cluster._settings = ClusterSettingsText.OfFounders([.. Enumerable.Range(0, Size).Select(cluster.FounderOf)]);
        return StartAsync(cluster);
    }

    /// <summary>The same with Orleans' clustering for development, and only the first silo is started.</summary>
    /// <param name="data">Where each silo has a directory for its nodes' disks, by its name.</param>
    public static async Task<SiloCluster> StartFirstAsync(string data)
    {
        SiloCluster cluster = new(ClusterSettingsText.OfLibrary(null), data, isLibrary: true) { _hasPrimary = true };
        await cluster.StartMissingAsync(1);
        return cluster;
    }

    private static async Task<SiloCluster> StartAsync(SiloCluster cluster)
    {
        try
        {
            await cluster.SettledAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Ends silos' processes as a loss of power would, and waits until they are gone.</summary>
    public Task KillAsync(params int[] silos) => Task.WhenAll(silos.Select(silo => _silos[silo]!.KillAsync()));

    /// <summary>Freezes a silo's process.</summary>
    public void Freeze(int silo) => _silos[silo]!.Freeze(isFrozen: true);

    /// <summary>Lets a silo's process go on.</summary>
    public void Unfreeze(int silo) => _silos[silo]!.Freeze(isFrozen: false);

    /// <summary>Starts the silos whose processes have ended, whoever ended them, and waits until all are ready.</summary>
    /// <param name="count">Of how many silos, from the first on.</param>
    /// <returns>How many were started.</returns>
    public async Task<int> StartMissingAsync(int count = Size)
    {
        List<Task> starting = [];
        for (int silo = 0; silo < count; silo++)
        {
            if (_silos[silo] is { HasExited: false })
            {
                continue;
            }

            if (_silos[silo] is { } ended)
            {
                _errors.AddRange(ended.Errors.Split('\n'));
                await ended.DisposeAsync();
            }

            string orleans = $"--Orleans:Name=silo-{silo + 1} --Orleans:Endpoints:SiloPort={_ports[Size + silo]}"
                + $" --Orleans:Endpoints:GatewayPort={_ports[(Size * 2) + silo]}";
            orleans += _hasFounders ? $" --Orleans:Clustering:Self={FounderOf(silo)}" : "";
            string data = _data is null ? "" : $"--data {Path.Combine(_data, $"silo-{silo + 1}")}";
            _silos[silo] = _isLibrary
                ? Programs.StartLibrary($"--urls {Addresses[silo]} {orleans} {data}{(_hasPrimary ? $" --Primary 127.0.0.1:{_ports[Size]}" : "")}", _settings)
                : Programs.StartHost($"--port {_ports[silo]} --node-ports off {orleans} {data}", _settings);
            starting.Add(_silos[silo]!.ReadyAsync());
        }

        await Task.WhenAll(starting);
        return starting.Count;
    }

    /// <summary>Asks a silo.</summary>
    public Task<JsonElement> GetAsync(int silo, string path) => _silos[silo]!.GetAsync(path);

    /// <inheritdoc cref="GroupRequests"/>
    public Task<JsonElement> ReadAsync(int silo, string path) => _silos[silo]!.Client.ReadAsync(path);

    /// <summary>Waits until all nodes run, each on a silo of its own. A silo that ends itself, because others took it for lost, is started again.</summary>
    /// <remarks>While a node moves, its successor is on the third silo, but one silo still has half of the nodes.</remarks>
    /// <returns>How many silos were started.</returns>
    public async Task<int> SettledAsync()
    {
        int started = 0;
        using CancellationTokenSource deadline = new(Patience);
        string last = "nothing";
        while (!deadline.IsCancellationRequested)
        {
            started += await StartMissingAsync();
            try
            {
                JsonElement status = await GetAsync(0, "/api/status");
                last = status.GetRawText();
                List<JsonElement> nodes = [.. status.GetProperty("nodes").EnumerateArray()];
                if (status.GetProperty("leader").ValueKind == JsonValueKind.String
                    && nodes.TrueForAll(node => node.GetProperty("is_alive").GetBoolean())
                    && nodes.CountBy(node => node.GetProperty("silo").GetString() ?? "").All(silo => 2 * silo.Value < nodes.Count))
                {
                    return started;
                }
            }
            catch (Exception exception)
                when (exception is HttpRequestException or SocketException or OperationCanceledException or Xunit.Sdk.XunitException)
            {
                last = exception.Message;
            }

            await Task.Delay(100, CancellationToken.None);
        }

        throw new TimeoutException(
            $"waited {Patience.TotalSeconds} s for all nodes to run on different silos; last: {last}\n{string.Join('\n', Errors)}");
    }

    /// <summary>Waits until something is as wanted.</summary>
    public async Task UntilAsync(Func<Task<bool>> condition, string what)
    {
        long start = Environment.TickCount64;
        while (!await condition())
        {
            Assert.True(
                Environment.TickCount64 - start < TestProcess.Deadline.TotalMilliseconds,
                $"waited {TestProcess.Deadline.TotalSeconds} s until {what}\n{string.Join('\n', Errors)}");
            await Task.Delay(100);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (TestProcess silo in _silos.OfType<TestProcess>())
        {
            await silo.DisposeAsync();
        }
    }

    private string FounderOf(int silo) => $"127.0.0.1:{_ports[(Size * 3) + silo]}";
}
