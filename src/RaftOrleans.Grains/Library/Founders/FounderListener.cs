using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Where a founder hears other founders, silos and clients.</summary>
internal sealed partial class FounderListener(
    FoundingMembers members, FounderAddress address, SeatDirectory seats, Action<FounderConnection, Frame> received, ILogger logger)
{
    private const int MaxConnections = 10_000;

    /// <summary>Most connections at a time that have not proved yet to know the secret.</summary>
    private const int MaxStrangers = 100;

    private readonly FounderAddress _address = address;
    private readonly ConcurrentDictionary<FounderConnection, bool> _admitted = new();
    private readonly ILogger _logger = logger;
    private readonly RejectionLog _rejections = new(logger, members.Time);
    private readonly SslStreamCertificateContext _certificate = SharedSecret.NewCertificate(members.Time);
    private int _connections;
    private int _strangers;

    private string IfForwarded => $"If that address is forwarded to this silo, set {members.Section}:Listen to where it arrives";

    /// <summary>Finds the address to listen on. A name may come to lead here later, or by ways that this machine does not know.</summary>
    /// <exception cref="OrleansConfigurationException">This machine lacks the IP address of the founder.</exception>
    public async Task<IPAddress> ChooseAddressAsync(CancellationToken cancellation)
    {
        if (members.Listen is { } listen)
        {
            return listen.Address;
        }

        IPAddress? local = Array.Find(await members.Network.ResolveAsync(_address, cancellation), members.Network.IsLocal);
        if (!_address.IsName || _address.IsLoopback)
        {
            return local ?? throw new OrleansConfigurationException($"this machine does not have the address of the founding silo {_address}. {IfForwarded}");
        }

        if (local is null)
        {
            LogNameElsewhere(_address);
        }

        IPAddress silo = members.SiloAddress ?? IPAddress.Any;
        if (IPAddress.IsLoopback(silo))
        {
            return local ?? silo;
        }

        // Many systems resolve their own name to loopback.
        return local is not null && !IPAddress.IsLoopback(local) ? local
            : silo.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any
            : IPAddress.Any;
    }

    /// <summary>Listens until <paramref name="stop"/> is cancelled.</summary>
    /// <exception cref="OrleansConfigurationException">The port is taken.</exception>
    public Task Start(IPAddress local, CancellationToken stop)
    {
        IPEndPoint endpoint = new(local, members.Listen is { Port: > 0 and var port } ? port : _address.Port);
        TcpListener listener = new(endpoint);
        try
        {
            listener.Start();
        }
        catch (SocketException failure)
        {
            listener.Dispose();
            throw new OrleansConfigurationException(
                $"cannot listen on {endpoint} for the other founding silos: {failure.Message}."
                + $" If another silo of this machine is that member, set {members.Section}:Self={FoundingMembers.NoFounder}. {IfForwarded}",
                failure);
        }

        return AcceptAsync(listener, stop);
    }

    /// <summary>Sends the table of seats to all callers. They may have no time to ask before the last founder that they know stops.</summary>
    public void TellSeats()
    {
        foreach (FounderConnection connection in _admitted.Keys)
        {
            TellSeats(connection);
        }
    }

    private void TellSeats(FounderConnection connection)
    {
        if (seats.Table is { IsEmpty: false } table)
        {
            connection.Send(FounderFrameKind.Seats, FounderQuestion.ToBytes(table));
        }
    }

    private async Task AcceptAsync(TcpListener listener, CancellationToken stop)
    {
        using (listener)
        {
            while (!stop.IsCancellationRequested)
            {
                try
                {
                    ServeAsync(await listener.AcceptSocketAsync(stop), stop).Ignore();
                }
                catch (SocketException)
                {
                    // The caller has gone again, or there are too many open files: the others stay.
                    await Task.Delay(TimeSpan.FromMilliseconds(10), members.Time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                }
                catch (OperationCanceledException)
                {
                    // The founder stops.
                }
            }
        }
    }

    private async Task ServeAsync(Socket socket, CancellationToken stop)
    {
        bool isAdmitted = Interlocked.Increment(ref _connections) <= MaxConnections;
        try
        {
            if (isAdmitted && await AdmitAsync(socket, stop) is { } stream)
            {
                using FounderConnection connection = new(stream, received, members.Time, stop);
                _admitted[connection] = true;
                TellSeats(connection);
                await connection.Ended;
                _admitted.TryRemove(connection, out _);
            }
        }
        finally
        {
            Interlocked.Decrement(ref _connections);
            socket.Dispose();
        }
    }

    /// <returns>The connection if the caller knows the secret; else null.</returns>
    private async Task<Stream?> AdmitAsync(Socket socket, CancellationToken stop)
    {
        EndPoint? caller = socket.RemoteEndPoint;
        try
        {
            if (Interlocked.Increment(ref _strangers) > MaxStrangers)
            {
                return null;
            }

            socket.NoDelay = true;
            QuickRetransmission.ApplyTo(socket);
            using TimeLimit limit = new(SharedSecret.Patience, members.Time, stop);
            return await members.Secret.AcceptAsync(new NetworkStream(socket, ownsSocket: true), _certificate, limit.Token);
        }
        catch (Exception failure) when (failure is AuthenticationException or IOException or OperationCanceledException)
        {
            if (!stop.IsCancellationRequested)
            {
                _rejections.Rejected(caller, failure.Message);
            }

            return null;
        }
        finally
        {
            Interlocked.Decrement(ref _strangers);
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "This silo is the founding silo {Address}, but that name does not resolve to this machine. It listens, and the others connect once it does")]
    private partial void LogNameElsewhere(FounderAddress address);
}
