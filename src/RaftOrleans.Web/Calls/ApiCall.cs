using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Web;

/// <summary>One request: its lab and group, the values of its path and query, and its time limit.</summary>
internal sealed class ApiCall : IDisposable
{
    /// <summary>The query parameter that every route takes; some take a field of this name in their body as well.</summary>
    public const string TimeoutName = "timeout_ms";

    /// <summary>How much longer than the lab a request may take, so that the lab's own words about a timeout arrive.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    private readonly long _start;
    private CancellationTokenSource? _ended;
    private CancellationTokenRegistration _onAbort;
    private CancellationTokenRegistration _onStop;

    public ApiCall(HttpContext http, ApiServices services)
    {
        Http = http;
        Services = services;
        _start = services.Time.GetTimestamp();
        Query = new QueryValues(http.Request.QueryString.HasValue ? http.Request.Query : QueryCollection.Empty);
        Within = Query.Milliseconds(TimeoutName, Proposals.MaxTimeout);
        Longest = Within < Options.RequestTimeout ? Within.Value : Options.RequestTimeout;
    }

    public HttpContext Http { get; }

    public ApiServices Services { get; }

    public ILab Lab => Services.Lab;

    public RaftApiOptions Options => Services.Options;

    /// <summary>Draws a node where the client named a role.</summary>
    public Random Random => Services.Random;

    public QueryValues Query { get; }

    /// <summary>How long the client lets the lab try, or null for the lab's default.</summary>
    public TimeSpan? Within { get; }

    /// <summary>How long the request may take by the wall clock: as long as the client says, and never longer than the server's limit.</summary>
    public TimeSpan Longest { get; }

    /// <summary>Whether the path names a group; the flat routes speak of the default one.</summary>
    public bool NamesGroup => Http.GetRouteValue("group") is string;

    /// <summary>Whether the path names a node, which then answers from its own state.</summary>
    public bool NamesNode => Http.GetRouteValue("node") is string;

    public string GroupName => (string?)Http.GetRouteValue("group") ?? RaftApiOptions.DefaultGroup;

    public ILabGroup Group => field ??= JournaledGroup.Of(Lab, Lab.Group(GroupName));

    /// <summary>Cancelled when the client has gone, the server stops, or the request has taken too long.</summary>
    public CancellationToken Ended => (_ended ??= StartLimit()).Token;

    /// <summary>Whether it has been cancelled because it took too long.</summary>
    public bool IsTimedOut =>
        _ended is { IsCancellationRequested: true } && !Services.Stopping.IsCancellationRequested && !Http.RequestAborted.IsCancellationRequested;

    /// <summary>The node that was asked and has not answered, or none.</summary>
    public NodeId SilentNode { get; set; }

    /// <summary>Whether a failure may come from a wait. Only those are worth a look at the group.</summary>
    public bool HasWaited => Services.Time.GetElapsedTime(_start) >= (Within < Grace ? Within.Value : Grace) / 4;

    /// <summary>The node of the path.</summary>
    /// <exception cref="ApiException">The path's text is not a node's name.</exception>
    public NodeId Node()
    {
        string? text = (string?)Http.GetRouteValue("node");
        return NodeId.TryParse(text, out NodeId node)
            ? node
            : throw new ApiException(
                StatusCodes.Status404NotFound, $"'{text}' is not a node: a node is written n1, n2, n3 and so on", "node");
    }

    public async Task<GroupStatus> StatusAsync()
    {
        // The guard of a node's own port has just read it.
        GroupStatus status = Http.Features.Get<GroupStatus>() ?? await Group.GetStatusAsync(Ended);
        Http.Features.Set<GroupStatus>(null);
        Http.HasNumberedNodes = status.NumberedNodes;
        return status;
    }

    /// <summary>The node to ask: that of the path, which must run, or else that of the query; null for the leader.</summary>
    public async Task<NodeId?> ViaAsync() =>
        NamesNode ? (await NodeRoutes.RunningAsync(this)).Id
        : Query.Text("node") is { } text
            ? RequestChoices.Parse("node", text).ResolveOne(await StatusAsync(), Random, node => node.Health == NodeHealth.Running)
            : null;

    public Task<NetworkStatus> NetworkAsync() => Group.GetNetworkAsync(Ended);

    /// <summary>Reads the body, a JSON object with the fields of a record.</summary>
    /// <param name="isOptional">True to take no body at all for an empty object.</param>
    /// <exception cref="ApiException">It is no such object.</exception>
    public async Task<T> BodyAsync<T>(bool isOptional = false) => (T)await BodyAsync(typeof(T), isOptional);

    public async ValueTask<object> BodyAsync(Type type, bool isOptional = false) =>
        RequestBinder.Bind(Http, await RequestBody.ReadAsync(Http.Request, Options.MaxBodyBytes, isOptional, Ended), type);

    /// <summary>The probable cause of a timeout, or null.</summary>
    public async Task<string?> WhyTimedOutAsync()
    {
        if (!Lab.Capabilities.VirtualTime)
        {
            return await FindHoldAsync(GroupName);
        }

        ClockStatus clock = await Lab.Clock.GetStatusAsync(Http.RequestAborted);
        return clock switch
        {
            { IsPaused: true } => "the world's time is paused (`raft resume-world` or POST /api/world/resume lets it run)",
            { Speed: < 1 } => FormattableString.Invariant($"the world's time runs at {clock.Speed} of real time"),
            _ => null,
        };
    }

    /// <summary>Why the group can have no leader; null if it can, or does not tell before the request must be answered.</summary>
    public async Task<string?> WhyNoLeaderAsync()
    {
        try
        {
            return GroupMembers.WhyNoMajority(await Group.GetStatusAsync(Ended).WaitAsync(Grace / 4, Services.Time, Ended));
        }
        catch (Exception failure) when (failure is LabException or TimeoutException or OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>Adds to a call without an answer the crash of its node, or the quorum of a variant that is missing.</summary>
    public async Task<Diagnostic> ExplainAsync(Diagnostic failure)
    {
        if (SilentNode.IsNone && !QuorumLack.KnowsVariants)
        {
            return failure;
        }

        try
        {
            return await FindAsync().WaitAsync(Grace / 4, Services.Time, Http.RequestAborted);
        }
        catch (Exception unknown) when (unknown is LabException or TimeoutException or OperationCanceledException)
        {
            return failure;
        }

        async Task<Diagnostic> FindAsync()
        {
            GroupStatus status = await Group.GetStatusAsync(Http.RequestAborted);
            Diagnostic told = Diagnoses.WithCrash(failure, SilentNode, status);
            return told != failure || status.Variant is null
                ? told
                : failure with { Cause = QuorumLack.ForCalls(status, (await Group.GetNetworkAsync(Http.RequestAborted)).Replicates) };
        }
    }

    /// <summary>Says that a group is held; null if it runs, or does not tell.</summary>
    /// <param name="isBrief">Whether the request is about to time out.</param>
    public async Task<string?> FindHoldAsync(string group, bool isBrief = true)
    {
        try
        {
            Task<GroupStatus>? status = Lab is IRealTimeLab ? Lab.Group(group).GetStatusAsync(Http.RequestAborted) : null;
            return status is null ? null : (await status.WaitAsync(isBrief ? Grace / 4 : Longest, Services.Time)).HoldNotice;
        }
        catch (Exception failure) when (failure is LabException or TimeoutException)
        {
            return null;
        }
    }

    public void Dispose()
    {
        _onAbort.Dispose();
        _onStop.Dispose();
        _ended?.Dispose();
    }

    private static void Cancel(object? source) => ((CancellationTokenSource)source!).Cancel();

    private CancellationTokenSource StartLimit()
    {
        CancellationTokenSource ended = new(Longest + Grace < Options.RequestTimeout ? Longest + Grace : Options.RequestTimeout, Services.Time);
        _onAbort = Http.RequestAborted.UnsafeRegister(Cancel, ended);
        _onStop = Services.Stopping.UnsafeRegister(Cancel, ended);
        return ended;
    }
}

/// <summary>The services of all requests. Asking for those of one request would create a scope each time.</summary>
internal sealed class ApiServices(IServiceProvider services)
{
    public ILab Lab { get; } = services.GetRequiredService<ILab>();

    public RaftApiOptions Options { get; } = services.GetRequiredService<IOptions<RaftApiOptions>>().Value;

    public Random Random { get; } = services.GetRequiredService<Random>();

    public TimeProvider Time { get; } = services.GetRequiredService<TimeProvider>();

    public CancellationToken Stopping { get; } = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;

    /// <summary>The places for open event streams.</summary>
    public SemaphoreSlim EventStreams { get; } = new(services.GetRequiredService<IOptions<RaftApiOptions>>().Value.MaxEventStreams);

    /// <summary>Lets one measurement at a time in.</summary>
    public SemaphoreSlim Measurement { get; } = new(1);
}
