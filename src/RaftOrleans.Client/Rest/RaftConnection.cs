using System.Net.Http.Headers;
using System.Text.Json;

namespace RaftOrleans.Client;

/// <summary>An answer of the host.</summary>
/// <param name="Value">The answer as a record.</param>
/// <param name="Document">The document that the host sent, with members that this console may not know; <c>--json</c> prints it.</param>
internal sealed record Answer<T>(T Value, JsonElement Document);

/// <summary>A write to the key-value store.</summary>
/// <param name="Route"><c>set</c>, <c>delete</c>, <c>cas</c> or <c>append</c>.</param>
/// <param name="Body">Its key and value.</param>
/// <param name="Node">The one node to ask, or null for the leader.</param>
internal sealed record Write(string Route, ChangeRequest Body, string? Node = null);

/// <summary>What a read may rest on.</summary>
/// <param name="Consistency">One of <see cref="Words"/>.</param>
/// <param name="MaxAge">For <c>bounded</c>: how old the state may be.</param>
/// <param name="MinIndex">For <c>session</c>: the index that must be applied.</param>
internal readonly record struct ReadArguments(string Consistency, TimeSpan MaxAge = default, long MinIndex = 0)
{
    public static IReadOnlyList<string> Words { get; } = ["linearizable", "lease", "bounded", "session", "stale"];
}

/// <summary>
/// The REST API of a host, about one group: JSON in and out, problem details as <see cref="RequestException"/>. A route that begins with a
/// slash is the host's, any other one the group's.
/// </summary>
/// <remarks>
/// It never follows a redirection, which would carry the token elsewhere. It uses no proxy for the addresses of this machine, which a proxy
/// cannot reach.
/// </remarks>
internal sealed partial class RaftConnection : IAsyncDisposable
{
    /// <summary>The client waits this much longer than the server, so that the server's own words about a timeout arrive.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    /// <summary>A server accepts no longer time.</summary>
    private static readonly TimeSpan MaxServerTimeout = TimeSpan.FromMinutes(10);

    private readonly HttpClient _http;
    private readonly GatewayApi? _gateway;
    private readonly ConnectionSettings _settings;
    private readonly TimeProvider _time;
    private readonly string _group;

    private RaftConnection(ConnectionSettings settings, TimeProvider time, GatewayApi? gateway)
    {
        (_settings, _time, _gateway) = (settings, time, gateway);

        // The flat routes are those of the default group.
        _group = settings.Group == ConnectionSettings.DefaultGroup ? "api/" : $"api/groups/{Uri.EscapeDataString(settings.Group)}/";
        Uri server = gateway is null ? settings.Server : GatewayApi.Address;
        HttpMessageHandler? shared = gateway is null ? settings.Handlers?.Share(server, settings.Timeout) : null;
        _http = new HttpClient(shared ?? HttpHandlers.Create(server, settings.Timeout, gateway), disposeHandler: shared is null)
        {
            BaseAddress = server,
            Timeout = System.Threading.Timeout.InfiniteTimeSpan,
        };
        _http.DefaultRequestHeaders.UserAgent.Add(new ProductInfoHeaderValue("raft", null));
        if (settings.Token is { } token)
        {
            _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        }
    }

    public string Target => _settings.Target;

    public string Group => _settings.Group;

    /// <summary>Called when the choice of the group first matters.</summary>
    public Action? GroupUsed { private get; set; }

    /// <summary>The services of the Orleans client; null without <c>--gateway</c>.</summary>
    public IServiceProvider? GatewayServices => _gateway?.Services;

    /// <summary>How long the server may try before it says that it could not.</summary>
    public TimeSpan Timeout => _settings.Timeout;

    /// <summary>Prepares a connection; with <c>--gateway</c> it first starts the API in this process.</summary>
    /// <exception cref="RequestException">No silo answers at the gateway.</exception>
    public static async Task<RaftConnection> OpenAsync(ConnectionSettings settings, TimeProvider time, CancellationToken cancellation) =>
        new(settings, time, settings.Gateway is null ? null : await GatewayApi.StartAsync(settings, time, cancellation));

    /// <summary>Prepares a connection to <see cref="ConnectionSettings.Server"/>, even if the settings name a gateway.</summary>
    public static RaftConnection ToServer(ConnectionSettings settings, TimeProvider time) => new(settings with { Gateway = null }, time, null);

    public void NoteGroupUsed()
    {
        GroupUsed?.Invoke();
        GroupUsed = null;
    }

    public Task<Answer<T>> GetAsync<T>(string route, CancellationToken cancellation) =>
        SendAsync<T>(HttpMethod.Get, route, null, Timeout, cancellation);

    public Task<Answer<T>> PostAsync<T>(string route, object body, CancellationToken cancellation) =>
        SendAsync<T>(HttpMethod.Post, route, body, Timeout, cancellation);

    /// <summary>Sends a request that changes something.</summary>
    /// <param name="within">How long the server may try.</param>
    /// <param name="cancellation">Ends the wait; the change may still happen.</param>
    public Task<Answer<T>> PostAsync<T>(string route, object body, TimeSpan within, CancellationToken cancellation) =>
        SendAsync<T>(HttpMethod.Post, route, body, within, cancellation);

    public Task<Answer<T>> PatchAsync<T>(string route, object body, CancellationToken cancellation) =>
        SendAsync<T>(HttpMethod.Patch, route, body, Timeout, cancellation);

    public Task DeleteAsync(string route, CancellationToken cancellation) =>
        SendAsync<JsonElement>(HttpMethod.Delete, route, null, Timeout, cancellation);

    public async Task<GroupStatusAnswer> GetStatusAsync(CancellationToken cancellation) =>
        (await GetAsync<GroupStatusAnswer>("status", cancellation)).Value;

    /// <summary>Changes a key. Completes when the change is committed and applied.</summary>
    /// <exception cref="RequestException"><see cref="RequestFailure.Unknown"/> where it may or may not have been applied.</exception>
    public Task<Answer<WriteAnswer>> WriteAsync(Write write, TimeSpan within, CancellationToken cancellation) =>
        ChangeAsync<WriteAnswer>(write.Route, write.Body, write.Node, within, cancellation);

    /// <summary>Proposes a change of whatever the group replicates; see <see cref="WriteAsync"/>.</summary>
    public Task<Answer<T>> ChangeAsync<T>(string route, ChangeRequest body, string? node, TimeSpan within, CancellationToken cancellation) =>
        PostAsync<T>(OfNode(node, route), body with { TimeoutMs = ServerTimeout(within) }, within, cancellation);

    /// <summary>Opens a client session. Where the answer is lost, an unused session may stay behind until it expires.</summary>
    public Task<Answer<SessionAnswer>> OpenSessionAsync(TimeSpan lifetime, TimeSpan within, CancellationToken cancellation)
    {
        string timeout = $"{lifetime.TotalMilliseconds:0.###}ms";
        return PostAsync<SessionAnswer>("sessions", new SessionRequest(timeout, ServerTimeout(within)), within, cancellation);
    }

    /// <summary>Reads a key.</summary>
    /// <param name="choice">What the answer may rest on.</param>
    /// <param name="node">The one node to ask, or null for the leader.</param>
    /// <param name="within">How long the server may try.</param>
    public Task<Answer<ValueAnswer>> ReadAsync(string key, ReadArguments choice, string? node, TimeSpan within, CancellationToken cancellation)
    {
        // A part of a path that is '.', '..' or empty does not reach the server as it is.
        bool isPath = key.Split('/').All(part => part is not ("" or "." or ".."));
        string escaped = Uri.EscapeDataString(key);
        string route = (isPath ? $"get/{escaped}?" : $"get?key={escaped}&") + QueryOf(choice, node);
        return SendAsync<ValueAnswer>(HttpMethod.Get, route, null, within, cancellation);
    }

    /// <summary>Reads all keys with their values, in order of the keys; of another state machine what it shows of its state.</summary>
    /// <param name="node">The node whose own state is wanted, or null for the group's.</param>
    public async Task<IReadOnlyDictionary<string, JsonElement>> ReadStateAsync(string? node, CancellationToken cancellation)
    {
        string route = OfNode(node, "state_machine");
        WholeStateBuilder state = new();
        string query = "";
        while (true)
        {
            StateMachineAnswer page = (await GetAsync<StateMachineAnswer>(route + query, cancellation)).Value;
            state.Add(page.StateMachine);
            if (page.Next is null)
            {
                return state.Build();
            }

            query = $"?after={Uri.EscapeDataString(page.Next)}";
        }
    }

    public static string QueryOf(ReadArguments choice, string? node) =>
        $"consistency={choice.Consistency}"
        + (choice.MaxAge == default ? "" : $"&max_age_ms={(long)choice.MaxAge.TotalMilliseconds}")
        + (choice.MinIndex == 0 ? "" : $"&min_index={choice.MinIndex}")
        + (node is null ? "" : $"&node={Uri.EscapeDataString(node)}");

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        if (_gateway is not null)
        {
            await _gateway.DisposeAsync();
        }
    }

    public static double ServerTimeout(TimeSpan within) => Math.Min(within.TotalMilliseconds, MaxServerTimeout.TotalMilliseconds);

    /// <summary>The content has a length, so that it arrives in one piece with the headers.</summary>
    private static ByteArrayContent ContentOf(object body) => new(JsonSerializer.SerializeToUtf8Bytes(body, body.GetType(), WireJson.Request))
    {
        Headers = { ContentType = new MediaTypeHeaderValue("application/json") },
    };

    private static string OfNode(string? node, string route) => node is null ? route : $"nodes/{Uri.EscapeDataString(node)}/{route}";

    // Relative to the host's address: a proxy may serve the host below a path, which an absolute path would leave.
    private string PathOf(string route)
    {
        if (route[0] == '/')
        {
            return route[1..];
        }

        NoteGroupUsed();
        return _group + route;
    }

    private async Task<Answer<T>> SendAsync<T>(HttpMethod method, string route, object? body, TimeSpan within, CancellationToken cancellation)
    {
        // Every route takes the time, so that the server gives up first and says how far it came.
        string path = PathOf(route);
        char separator = path.Contains('?', StringComparison.Ordinal) ? '&' : '?';
        using HttpRequestMessage request = new(method, $"{path}{separator}timeout_ms={ServerTimeout(within)}");
        request.Content = body is null ? null : ContentOf(body);
        return await SendAsync<T>(request, within, cancellation);
    }

    /// <summary>Sends a request as it is.</summary>
    private async Task<Answer<T>> SendAsync<T>(HttpRequestMessage request, TimeSpan within, CancellationToken cancellation)
    {
        bool changes = request.Method != HttpMethod.Get;
        using CancellationTokenSource limit = new(within + Grace, _time);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
        try
        {
            using HttpResponseMessage response = await _http.SendAsync(request, both.Token);
            string text = await response.Content.ReadAsStringAsync(both.Token);
            return response.IsSuccessStatusCode ? Read<T>(response, text) : throw Refusals.Of(Target, response, text, changes);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw Refusals.TimedOut(Target, within + Grace, changes);
        }
        catch (Exception error) when (error is HttpRequestException or IOException)
        {
            throw Refusals.Of(_settings, error, changes);
        }
    }

    private Answer<T> Read<T>(HttpResponseMessage response, string text)
    {
        // A success without a body (204) is enough where the caller does not read it.
        if (text.Length == 0 && typeof(T) == typeof(JsonElement))
        {
            return new Answer<T>(default!, default);
        }

        try
        {
            JsonElement document = JsonElement.Parse(text, WireJson.Document);
            return new Answer<T>(document.Deserialize<T>(WireJson.Compact) ?? throw new JsonException(), document);
        }
        catch (JsonException error)
        {
            throw Refusals.NotRaft(Target, response, error);
        }
    }
}
