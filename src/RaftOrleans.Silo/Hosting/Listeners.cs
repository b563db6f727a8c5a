using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace RaftOrleans.Silo;

/// <summary>A port on which the host wants to listen, with its purpose and the way to choose another one in words for users.</summary>
internal sealed record HostPort(IPEndPoint EndPoint, string Purpose, string Remedy);

/// <summary>Plans where the API listens: one main port, and one for each node of the first groups.</summary>
internal sealed class Listeners
{
    private readonly HttpSettings _http;
    private readonly List<(string Group, NodeId Node, int Port)> _nodes = [];
    private readonly List<(string Group, NodeId Node, ListenOptions Listener)> _nodeListeners = [];
    private ListenOptions? _main;

    public Listeners(SiloSettings settings)
    {
        _http = settings.Http;
        if (settings.NodePorts is { } first)
        {
            _nodes.AddRange(settings.Groups
                .SelectMany(static group => Enumerable.Range(1, group.Nodes).Select(number => (group.Name, Node: NodeId.Of(number))))
                .Select((node, place) => (node.Name, node.Node, first == 0 ? 0 : first + place)));
        }
    }

    /// <summary>All ports on which the API will listen.</summary>
    public IEnumerable<HostPort> Ports =>
    [
        new HostPort(Address(_http.Port), "the API", "choose another port with --port (0 picks a free one)"),
        .. _nodes.Select(node => new HostPort(
            Address(node.Port),
            $"node {node.Group}/{node.Node}",
            "choose other ports with --node-ports, or disable them with --node-ports off")),
    ];

    /// <summary>The main address; known once the server has started.</summary>
    public string Main => Url(_main!);

    /// <summary>The addresses of the nodes; known once the server has started.</summary>
    public IReadOnlyList<(string Group, NodeId Node, string Url)> Nodes =>
        [.. _nodeListeners.Select(node => (node.Group, node.Node, Url(node.Listener)))];

    public void Configure(KestrelServerOptions kestrel)
    {
        kestrel.AddServerHeader = false;

        // Latin-1 decodes every byte, so that the code that reads a header can say what is wrong with it.
        kestrel.RequestHeaderEncodingSelector = static _ => Encoding.Latin1;
        ConnectionLimit limit = new(_http.MaxConnections);
        Listen(_http.Port, listener => _main = listener);
        foreach ((string group, NodeId node, int port) in _nodes)
        {
            Listen(port, listener => _nodeListeners.Add((group, node, listener.ServeNode(group, node))));
        }

        void Listen(int port, Action<ListenOptions> add) => kestrel.Listen(Address(port), listener =>
        {
            listener.Protocols = HttpProtocols.Http1;
            limit.Apply(listener);
            if (_http.Certificate.Loaded is { } certificate)
            {
                listener.UseHttps(certificate, https => https.ServerCertificateChain = _http.Certificate.Chain);
            }

            add(listener);
        });
    }

    private IPEndPoint Address(int port) => new(_http.Address, port);

    private string Url(ListenOptions listener) => string.Create(
        CultureInfo.InvariantCulture,
        $"{(_http.Certificate.Loaded is null ? "http" : "https")}://{new IPEndPoint(_http.OwnAddress, listener.IPEndPoint!.Port)}");
}

/// <summary>Other programs use the ports that the host wants.</summary>
internal sealed class AddressInUseError(string message) : HostException(SiloExitCode.AddressInUse, message)
{
    public AddressInUseError(IReadOnlyList<HostPort> ports)
        : this(string.Join(Environment.NewLine, ports.Select(port => $"{port.EndPoint} ({port.Purpose}) is in use; {port.Remedy}")))
    {
    }

    /// <summary>For a port that was still free when the host looked.</summary>
    public AddressInUseError(Exception failure)
        : this($"a port was taken during the start ({failure.Message.TrimEnd('.')}); give each port of the host a number of its own")
    {
    }

    /// <summary>Whether an exception of the server or of a silo says that an address is in use.</summary>
    public static bool IsBehind(Exception? exception) => exception switch
    {
        null => false,
        AddressInUseException => true,
        SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse } => true,
        AggregateException many => many.InnerExceptions.Any(IsBehind),
        _ => IsBehind(exception.InnerException),
    };

    /// <summary>
    /// Finds the ports that are in use. The host looks before it starts the world, so that it can name them all and has nothing to undo.
    /// </summary>
    public static IReadOnlyList<HostPort> Find(IEnumerable<HostPort> ports) => [.. ports.Where(IsTaken)];

    private static bool IsTaken(HostPort port)
    {
        try
        {
            using Socket socket = new(port.EndPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(port.EndPoint);
            socket.Listen();
            return false;
        }
        catch (SocketException exception)
        {
            // The server will meet any other error as well, and say what it is.
            return exception.SocketErrorCode switch
            {
                SocketError.AddressAlreadyInUse => true,
                SocketError.AddressNotAvailable =>
                    throw new SettingsException($"{port.EndPoint.Address} ({port.Purpose}) is not an address of this machine"),
                SocketError.AccessDenied =>
                    throw new SettingsException($"{port.EndPoint} ({port.Purpose}) needs more privileges; {port.Remedy}"),
                _ => false,
            };
        }
    }
}
