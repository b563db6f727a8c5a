using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;

namespace RaftOrleans.SystemTests.Deployment;

/// <summary>One pod of the sample's StatefulSet, run and probed as a kubelet would. The test reaches its HTTP port by a Unix socket.</summary>
internal sealed class Pod : IAsyncDisposable
{
    public const string Secret = "the secret of the pods";

    private readonly JsonNode _spec;
    private readonly JsonNode _container;
    private readonly ContainerNetwork _network;
    private readonly int _ordinal;
    private readonly string _socket;
    private readonly TestProcess _process;
    private readonly CancellationTokenSource _deleted = new();
    private readonly Task _probing;
    private volatile bool _isReady;

    public Pod(JsonNode set, int ordinal, ContainerNetwork network, string programFolder)
    {
        (_spec, _network, _ordinal) = (set.At("spec.template.spec"), network, ordinal);
        _container = _spec.Items("containers").Single();
        Name = $"{set.Text("metadata.name")}-{ordinal}";
        string address = network.Attach(ordinal, $"{Name}.{set.Text("spec.serviceName")}");
        string socket = _socket = network.PathOf(address);
        Dictionary<string, string> settings = _container.Items("env").ToDictionary(static setting => setting.Text("name"), setting => ValueOf(setting, address));
        settings["Raft__Data"] = network.PathOf(Name) + settings["Raft__Data"];
        settings["ASPNETCORE_URLS"] = $"http://unix:{socket}";
        _process = new TestProcess(
            [.. network.Enter(ordinal), "dotnet", Path.Combine(programFolder, "Shop.dll")],
            environment: [.. settings.Select(static setting => (setting.Key, setting.Value))]);
        Http = new HttpClient(new SocketsHttpHandler { UseProxy = false, ConnectCallback = (_, cancellation) => ConnectAsync(socket, cancellation) })
        {
            BaseAddress = new Uri("http://pod"),
            Timeout = Timeout.InfiniteTimeSpan,
        };
        _probing = ProbeAsync();
    }

    public string Name { get; }

    public HttpClient Http { get; }

    /// <summary>Whether the service sends it requests.</summary>
    public bool IsReady => _isReady && !_deleted.IsCancellationRequested;

    public bool Listens => File.Exists(_socket);

    public string Log => $"== {Name}\n{string.Join('\n', _process.Output.Split('\n').TakeLast(60))}\n{_process.Errors}";

    public bool HasPrinted(string text) => _process.Printed.Contains(text, StringComparison.Ordinal);

    /// <summary>Fails if a kubelet would have restarted the container.</summary>
    public async Task AssertAliveAsync()
    {
        Assert.False(_process.HasExited, Log);
        if (_probing.IsFaulted)
        {
            await _probing;
        }
    }

    /// <summary>Takes the pod out of the service, runs its hook, and stops it with a signal.</summary>
    public async Task DeleteAsync()
    {
        await _deleted.CancelAsync();
        await _probing;
        using CancellationTokenSource grace = new(TimeSpan.FromSeconds(_spec.Number("terminationGracePeriodSeconds")));
        await Http.GetStringAsync(_container.Text("lifecycle.preStop.httpGet.path"), grace.Token);
        _process.Signal(PosixSignal.SIGTERM);
        Assert.True(await _process.ExitAsync() == 0, Log);
        _network.Detach(_ordinal);
    }

    /// <summary>Deletes a pod that is needed, and sends it the signal while its hook waits.</summary>
    /// <returns>The answer of the hook.</returns>
    public async Task<string> InterruptHookAsync()
    {
        await _deleted.CancelAsync();
        await _probing;
        Task<string> hook = Http.GetStringAsync(_container.Text("lifecycle.preStop.httpGet.path"));
        using HttpResponseMessage mayStop = await Http.GetAsync("/health/may-stop");
        Assert.False(mayStop.IsSuccessStatusCode || hook.IsCompleted, Log);
        _process.Signal(PosixSignal.SIGTERM);
        Assert.True(await _process.ExitAsync() == 0, Log);
        return await hook;
    }

    /// <summary>Its machine fails: the other pods do not even see their connections close.</summary>
    public async Task LoseAsync()
    {
        await _deleted.CancelAsync();
        _network.Detach(_ordinal);
        await _process.KillAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _deleted.CancelAsync();
        await _probing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _process.DisposeAsync();
        Http.Dispose();
        _deleted.Dispose();
    }

    private static async ValueTask<Stream> ConnectAsync(string path, CancellationToken cancellation)
    {
        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private string ValueOf(JsonNode setting, string address) => setting["valueFrom"] switch
    {
        null => setting.Text("value"),
        var source when source["secretKeyRef"] is not null => Secret,
        var source => new Dictionary<string, string> { ["metadata.name"] = Name, ["status.podIP"] = address }[source.Text("fieldRef.fieldPath")],
    };

    private async Task ProbeAsync()
    {
        bool hasStarted = false;
        await RepeatAsync("startupProbe", () => !hasStarted, passes => Assert.True(hasStarted = passes, $"the startup probe has failed\n{Log}"));
        await Task.WhenAll(
            RepeatAsync("readinessProbe", static () => true, passes => _isReady = passes),
            RepeatAsync("livenessProbe", static () => true, passes => Assert.True(passes, $"the liveness probe has failed\n{Log}")));
    }

    /// <summary>Reports each success, and each failure from the threshold of the probe on.</summary>
    private async Task RepeatAsync(string name, Func<bool> isWanted, Action<bool> report)
    {
        JsonNode probe = _container.At(name);
        for (int failures = 0; isWanted() && !_deleted.IsCancellationRequested;)
        {
            failures = await PassesAsync(probe) ? 0 : failures + 1;
            if (failures == 0 || failures >= probe.Number("failureThreshold"))
            {
                report(failures == 0);
            }

            await Task.Delay(TimeSpan.FromSeconds(probe.Number("periodSeconds")), _deleted.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<bool> PassesAsync(JsonNode probe)
    {
        try
        {
            using CancellationTokenSource limit = new(TimeSpan.FromSeconds(probe.Number("timeoutSeconds")));
            using HttpResponseMessage response = await Http.GetAsync(probe.Text("httpGet.path"), limit.Token);
            return response.IsSuccessStatusCode;
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException or OperationCanceledException)
        {
            return false;
        }
    }
}
