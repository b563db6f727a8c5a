using System.Net.Sockets;
using System.Reflection;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>
/// Lets the connections of a silo go on soon after the network was cut. By default, TCP doubles its pause with every packet that is lost, and
/// would often wait longer for the next attempt than the network was away.
/// </summary>
/// <remarks>Linux alone can do so, and connections that it cannot be set for keep TCP's own pauses.</remarks>
internal static class QuickRetransmission
{
    public const int TcpLevel = 6;

    /// <summary>Limits the pause between two attempts, in milliseconds; since Linux 6.15.</summary>
    public const int LongestPause = 44;

    /// <summary>Keeps the pause constant for the first attempts, on connections with few packets under way.</summary>
    public const int ConstantPauses = 16;

    /// <summary>Limits the time for which data may stay unacknowledged, in milliseconds.</summary>
    public const int UserTimeout = 18;

    /// <summary>What Linux allows by default. It counts attempts, so with short pauses it would give up after 15 s.</summary>
    public const int UsualTimeoutMilliseconds = 924_600;

    /// <summary>The least that Linux accepts as <see cref="LongestPause"/>.</summary>
    public const int LeastMilliseconds = 1_000;

    public static void UseQuickRetransmission(this ISiloBuilder silo) => silo.Configure<SiloConnectionOptions>(static connections =>
    {
        connections.ConfigureSiloInboundConnection(Add);
        connections.ConfigureSiloOutboundConnection(Add);
        connections.ConfigureGatewayInboundConnection(Add);
    });

    public static void ApplyTo(Socket socket)
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        if (TrySet(socket, LongestPause, LeastMilliseconds))
        {
            // Orleans is patient with a silent silo only while it has a connection to it.
            TrySet(socket, UserTimeout, UsualTimeoutMilliseconds);
        }
        else
        {
            TrySet(socket, ConstantPauses, 1);
        }
    }

    /// <summary>The socket below a connection; null if it has none or hides it, which costs only speed.</summary>
    /// <remarks>Orleans' own transport does not offer the public feature.</remarks>
    public static Socket? SocketOf(ConnectionContext connection) =>
        connection.Features.Get<IConnectionSocketFeature>()?.Socket
        ?? SocketField(connection.GetType())?.GetValue(connection) as Socket;

    /// <summary>Whether a class is a connection in which <see cref="SocketOf"/> finds the socket.</summary>
    public static bool HasSocket(Type type) => type.IsAssignableTo(typeof(ConnectionContext))
        && (type.IsAssignableTo(typeof(IConnectionSocketFeature)) || SocketField(type)?.FieldType == typeof(Socket));

    private static FieldInfo? SocketField(Type type) => type.GetField("_socket", BindingFlags.Instance | BindingFlags.NonPublic);

    private static void Add(IConnectionBuilder connections) => connections.Use(static next => connection =>
    {
        if (SocketOf(connection) is { } socket)
        {
            ApplyTo(socket);
        }

        return next(connection);
    });

    private static bool TrySet(Socket socket, int option, int value)
    {
        try
        {
            socket.SetRawSocketOption(TcpLevel, option, BitConverter.GetBytes(value));
            return true;
        }
        catch (Exception failure) when (failure is SocketException or ObjectDisposedException)
        {
            return false;
        }
    }
}
