using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using RaftOrleans.Grains;

namespace RaftOrleans.Client;

/// <summary>
/// A host's REST API inside this process, over a silo's gateway (<c>--gateway</c>): the console speaks REST, and the API makes grain calls. It
/// listens on a Unix domain socket in a directory that only this user may enter. No port is opened.
/// </summary>
internal sealed class GatewayApi : IAsyncDisposable
{
    /// <summary>Nothing is sent to this address: <see cref="ConnectAsync"/> connects to the socket.</summary>
    public static readonly Uri Address = new("http://localhost/");

    /// <summary>Orleans waits so much longer than the console for a connection, so that the console's message names the timeout.</summary>
    private static readonly TimeSpan ConnectSlack = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan MaxStopTime = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxProbeTime = TimeSpan.FromSeconds(2);

    private readonly string _directory = Directory.CreateTempSubdirectory("raft-").FullName;
    private readonly ConnectionSettings _settings;
    private readonly TimeProvider _time;
    private WebApplication? _app;

    private GatewayApi(ConnectionSettings settings, TimeProvider time) => (_settings, _time) = (settings, time);

    /// <summary>The services of the Orleans client.</summary>
    public IServiceProvider Services => _app!.Services;

    private TimeSpan StartTime => _settings.GatewayStart ?? _settings.Timeout;

    private string SocketPath => Path.Combine(_directory, "api");

    /// <summary>Connects to the gateway and starts the API.</summary>
    /// <exception cref="RequestException">No silo answers there in time (<see cref="RequestFailure.NoServer"/>), or the handshake fails.</exception>
    /// <exception cref="CommandException">A secret or certificate cannot be read.</exception>
    public static async Task<GatewayApi> StartAsync(ConnectionSettings settings, TimeProvider time, CancellationToken cancellation)
    {
        OrleansAssemblies.Require("--gateway");
        GatewayCredentials credentials = GatewayCredentials.Load(settings.Security);
        GatewayApi api = new(settings, time);
        using CancellationTokenSource limit = new(api.StartTime, time);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
        try
        {
            api._app = api.Build(await EndpointAsync(settings.Gateway!, both.Token), credentials);

            // Orleans looks at the token only between its attempts, and one attempt can hang on a port that never answers.
            await api._app.StartAsync(both.Token).WaitAsync(both.Token);
            return api;
        }
        catch (Exception error)
        {
            api.Abandon();
            cancellation.ThrowIfCancellationRequested();
            if (credentials.Explain(error) is var (cause, advice))
            {
                throw new RequestException(
                    RequestFailure.Unauthorized, $"cannot connect to gateway {settings.Gateway}, because {cause}", advice, error);
            }

            if (limit.IsCancellationRequested && await AcceptsAsync(settings.Gateway!, time, cancellation))
            {
                throw new RequestException(
                    RequestFailure.NoServer,
                    $"gateway {settings.Gateway} accepts connections,"
                        + $" but gave no answer within {DurationArgument.Format(api.StartTime)}",
                    "its silo or this machine may be busy: give a longer --timeout, such as 90s",
                    error);
            }

            string why = limit.IsCancellationRequested
                ? $"there was no answer within {DurationArgument.Format(api.StartTime)}"
                : Why(error, credentials);
            throw new RequestException(
                RequestFailure.NoServer,
                $"no silo of cluster '{settings.ClusterId}', service '{settings.ServiceId}' answers at gateway {settings.Gateway},"
                    + $" because {why}",
                $"start one with `{Programs.Host}`, or give its --gateway, --cluster-id and --service-id."
                    + " If your silo runs already, its log says what its start waits for",
                error);
        }
    }

    public async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(SocketPath), cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        using CancellationTokenSource limit = new(MaxStopTime, _time);
        try
        {
            await _app!.StopAsync(limit.Token).WaitAsync(limit.Token);
            await _app.DisposeAsync();
        }
        catch (Exception error) when (error is OperationCanceledException or OrleansException)
        {
            // The silo is gone and does not answer the goodbye.
        }
        finally
        {
            Directory.Delete(_directory, recursive: true);
        }
    }

    private WebApplication Build(IPEndPoint gateway, GatewayCredentials credentials)
    {
        // The empty builder reads no settings of the directory that the user happens to be in, and logs nothing.
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ApplicationName = "raft" });
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.ListenUnixSocket(SocketPath));
        builder.Services.AddSingleton<IHostLifetime, NoLifetime>();
        builder.UseOrleansClient(client =>
        {
            client.UseStaticClustering(gateway);

            // Without this Orleans tries for seconds where no silo listens.
            client.UseConnectionRetryFilter(static (_, _) => Task.FromResult(false));
            client.Configure<ClusterOptions>(cluster => (cluster.ClusterId, cluster.ServiceId) = (_settings.ClusterId, _settings.ServiceId));
            client.Configure<ConnectionOptions>(connections => connections.OpenConnectionTimeout = StartTime + ConnectSlack);
            client.AddRaftGrains();
            credentials.ApplyTo(client, HostOf(_settings.Gateway!));
        });
        builder.Services.AddSingleton<ILab>(static services => services.GetRequiredService<OrleansLab>());

        // The console's --timeout is the only limit.
        builder.Services.Configure<RaftGroupOptions>(groups => groups.Timeout = _settings.Timeout);
        builder.Services.AddRaftApi(api => (api.RequestTimeout, api.MaxGroups) = (TimeSpan.FromMinutes(10), 100_000));
        WebApplication app = builder.Build();
        app.UseRaftApi();
        app.Use(static async (context, next) =>
        {
            try
            {
                await next(context);
            }
            catch (Exception error) when (error is OrleansException or TimeoutException)
            {
                // The silo is gone: for the console that is a host whose connection broke.
                context.Abort();
            }
        });
        app.MapRaftApi();
        return app;
    }

    // The command line has checked that it is host:port.
    private static string HostOf(string gateway) => gateway[..gateway.LastIndexOf(':')].Trim('[', ']');

    private static async Task<IPEndPoint> EndpointAsync(string gateway, CancellationToken cancellation)
    {
        string name = HostOf(gateway);
        int port = ushort.Parse(gateway.AsSpan(gateway.LastIndexOf(':') + 1), CultureInfo.InvariantCulture);
        if (IPAddress.TryParse(name, out IPAddress? address))
        {
            return new IPEndPoint(address, port);
        }

        // A silo that is alone listens on IPv4's loopback address.
        IPAddress[] addresses = await Dns.GetHostAddressesAsync(name, cancellation);
        return new IPEndPoint(addresses.OrderBy(found => found.AddressFamily != AddressFamily.InterNetwork).First(), port);
    }

    /// <summary>The operating system accepts a connection even while the silo is too busy to answer.</summary>
    private static async Task<bool> AcceptsAsync(string gateway, TimeProvider time, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = new(MaxProbeTime, time);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
        using Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(await EndpointAsync(gateway, both.Token), both.Token);
            return true;
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            return false;
        }
    }

    private static string Why(Exception error, GatewayCredentials credentials)
    {
        if (error is SocketException { SocketErrorCode: SocketError.HostNotFound })
        {
            return "its name is not known";
        }

        // Orleans keeps no socket error, only its words. A silo of another cluster just closes the connection, as most other programs do;
        // which of several errors that gives is a matter of timing.
        string words = error.GetBaseException().Message.Split('\n', 2)[0].Trim();
        return words.Contains(nameof(SocketError.ConnectionRefused), StringComparison.Ordinal)
            ? "the connection was refused"
            : $"the port may belong to another cluster, {credentials.Suspicion}, or another program ({Prose.Clause(words)})";
    }

    // Disposing may take as long as the attempt that hangs, so nothing waits for it.
    private void Abandon()
    {
        Directory.Delete(_directory, recursive: true);
        if (_app is { } app)
        {
            _ = Task.Run(async () => await app.DisposeAsync()).ContinueWith(static task => task.Exception, TaskScheduler.Default);
        }
    }
}
