using System.Buffers;
using System.Collections.Concurrent;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>
/// Keeps a connection to each silo, and receives what that silo sends on it. It connects as Orleans does: to the silo port, and
/// through the application's middleware, such as TLS.
/// </summary>
/// <remarks>The receiver dials because only the dialer owns its socket, which a <see cref="ReceivingSocket"/> needs.</remarks>
internal sealed partial class DirectDialer(
    IServiceProvider services,
    ILocalSiloDetails self,
    ILinkReceiver inbox,
    OrleansConnections orleans,
    IOptions<SiloConnectionOptions> options,
    IOptions<SiloMessagingOptions> messaging,
    ILogger<DirectDialer> logger)
{
    private readonly IConnectionFactory? _transport = services.GetKeyedServices<IConnectionFactory>(KeyedService.AnyKey).LastOrDefault();
    private readonly ConcurrentDictionary<SiloLink, DirectLines> _lines = new();
    private readonly ILogger _logger = new GuardedLogger(logger);

    /// <summary>Whether the transport is Orleans' own. Any other, such as the one in memory of its TestingHost, makes the connections itself.</summary>
    public bool UsesSockets => _transport?.GetType().Assembly == typeof(ConnectionOptions).Assembly;

    /// <summary>Called with each beat.</summary>
    /// <param name="stop">Closes the connections.</param>
    public void Maintain(SiloLink link, int slowdown, CancellationToken stop)
    {
        if (_transport is not { } transport)
        {
            return;
        }

        DirectLines lines = _lines.GetOrAdd(link, static _ => new DirectLines());
        if (lines.Beat(link.IsPresent, slowdown) is { } line)
        {
            RunAsync(transport, link, line, stop).Ignore();
        }

        if (lines.Replaced is { } replaced)
        {
            orleans.AbortSilentAsync(link, replaced, slowdown, stop).Ignore();
        }
    }

    /// <summary>Connects, passes the handshakes of all middleware, and closes the connection.</summary>
    /// <exception cref="OpenPortException">This silo uses the secret, and the other does not.</exception>
    public async Task ShakeHandsAsync(SiloAddress silo, CancellationToken end)
    {
        if (_transport is { } transport)
        {
            await using ConnectionContext connection = await ConnectAsync(transport, silo, end);
            await using CancellationTokenRegistration abort = end.Register(connection.Abort);
            await UseAsync(connection, static _ => Task.CompletedTask);
        }
    }

    public void Forget(SiloLink link)
    {
        link.Route.Use(null);
        _lines.TryRemove(link, out DirectLines? lines);
        lines?.Close();
    }

    private static void Take(SiloLink link, DirectRecords.Kind kind, ReadOnlySequence<byte> content, List<LinkItem> arrived)
    {
        if (kind == DirectRecords.Kind.Frame)
        {
            link.Traffic.Receive(LinkFrameCodec.DecodeBorrowed(content), arrived);
        }
        else if (kind == DirectRecords.Kind.Beat && content.ToArray() is [var hears, >= 1 and <= SiloLoad.MostSlowdown and var slowdown])
        {
            link.Heard(hears != 0, slowdown);
        }
        else if (kind != DirectRecords.Kind.Hello)
        {
            throw new InvalidDataException($"silo {link.Address} has sent an unknown record");
        }
    }

    private async Task<ConnectionContext> ConnectAsync(IConnectionFactory transport, SiloAddress silo, CancellationToken end) => UsesSockets
        ? await ReceivingSocket.ConnectAsync(silo.Endpoint, end)
        : await transport.ConnectAsync(silo.Endpoint, end);

    private Task UseAsync(ConnectionContext connection, Func<ConnectionContext, Task> use)
    {
        ConnectionBuilder builder = new(services);
        ((SiloConnectionOptions.ISiloConnectionBuilderOptions)options.Value).ConfigureSiloOutboundBuilder(builder);
        return builder.Run(use).Build()(connection);
    }

    private async Task RunAsync(IConnectionFactory transport, SiloLink link, DirectLine line, CancellationToken stop)
    {
        try
        {
            using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(stop, line.Closed);
            await using ConnectionContext connection = await ConnectAsync(transport, link.Address, end.Token);
            await using CancellationTokenRegistration abort = end.Token.Register(connection.Abort);
            line.State = LineState.Connected;
            link.Connected();
            await UseAsync(connection, secured => ReceiveAsync(secured.Transport, link, line, end.Token));
        }
        catch (Exception failure)
        {
            LogFailed(_logger, link.Address, failure);
        }

        if (line.State != LineState.Connecting)
        {
            link.Disconnected();
        }

        line.State = LineState.Ended;
    }

    private async Task ReceiveAsync(IDuplexPipe transport, SiloLink link, DirectLine line, CancellationToken end)
    {
        await transport.Output.WriteAsync(DirectRecords.Hello(DirectRecords.Greeting(self.ClusterId, self.SiloAddress, link.Address)), end);
        List<LinkItem> arrived = [];
        for (ReadResult read = default; read is { IsCanceled: false, IsCompleted: false };)
        {
            read = await transport.Input.ReadAsync(CancellationToken.None);
            ReadOnlySequence<byte> rest = read.Buffer;
            if (!rest.IsEmpty)
            {
                line.Heard();
            }

            while (DirectRecords.TryTake(
                ref rest, messaging.Value.MaxMessageBodySize, out DirectRecords.Kind kind, out ReadOnlySequence<byte> content))
            {
                Take(link, kind, content, arrived);
            }

            transport.Input.AdvanceTo(rest.Start, rest.End);
            inbox.Deliver(link, arrived);
            arrived.Clear();
        }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "No direct connection from silo {Silo}; its messages travel as calls")]
    private static partial void LogFailed(ILogger logger, SiloAddress silo, Exception failure);
}
