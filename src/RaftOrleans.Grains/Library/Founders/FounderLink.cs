using System.Net;
using System.Net.Sockets;

namespace RaftOrleans.Grains;

/// <summary>
/// The way from this process to a founder on another machine. The connection is made when it is needed, and after a failure again when a
/// pause is over, which grows.
/// </summary>
internal sealed class FounderLink(FoundingMembers members, FounderAddress address, SeatDirectory seats, CancellationToken stop) : IFounder
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private Task<FounderConnection>? _connection;
    private TimeSpan _pause = FirstPause;
    private long _failedAt;

    public FounderAddress Address => address;

    /// <summary>Why the last attempt to connect has failed; null if it has not.</summary>
    public FounderAwayException? Failure { get; private set; }

    public bool IsConnected => _connection is { IsCompletedSuccessfully: true, Result.Ended.IsCompleted: false };

    /// <summary>Told when a connection has begun or ended.</summary>
    public Action? Changed { get; set; }

    /// <summary>Sends messages to the founder's node. Without a connection they are lost, as on any network.</summary>
    /// <param name="group">See <see cref="FoundingRecord.Group"/>.</param>
    public void Send(MessageEnvelope envelope, long group)
    {
        if (ConnectionAsync() is { IsCompletedSuccessfully: true } connection)
        {
            System.Buffers.ArrayBufferWriter<byte> output = new(MessageBatch.EstimateSize(envelope.Messages));
            MessageBatch.Encode(envelope.Messages, output);
            connection.Result.Send(FounderFrameKind.Messages, output.WrittenMemory, group);
        }
    }

    public async Task<FounderAnswer> AskAsync(FounderQuestion question, CancellationToken cancellation)
    {
        FounderConnection connection = await ConnectionAsync().WaitAsync(cancellation);
        return FounderQuestion.Read<FounderAnswer>(await connection.AskAsync(FounderQuestion.ToBytes(question), cancellation));
    }

    private Task<FounderConnection> ConnectionAsync()
    {
        lock (_lock)
        {
            bool mustConnect = _connection switch
            {
                null => true,
                { IsCompletedSuccessfully: true } connected => connected.Result.Ended.IsCompleted,
                { IsCompleted: true } => members.Time.GetElapsedTime(_failedAt) >= _pause,
                _ => false,
            };
            if (mustConnect)
            {
                // Not on the turns of the node that sends.
                _connection = Task.Run(ConnectAsync, CancellationToken.None);
                TellChangesAsync(_connection).Ignore();
            }

            return _connection!;
        }
    }

    private async Task TellChangesAsync(Task<FounderConnection> connecting)
    {
        FounderConnection connection = await connecting;
        Changed?.Invoke();
        await connection.Ended;
        Changed?.Invoke();
    }

    private async Task<FounderConnection> ConnectAsync()
    {
        NetworkStream? socket = null;
        FounderConnection? connection = null;
        try
        {
            using TimeLimit limit = new(SharedSecret.Patience, members.Time, stop);
            IPAddress[] found = await members.Network.ResolveAsync(Address, limit.Token);
            socket = await members.Network.ConnectAsync(
                found.Length > 0 ? found : throw new IOException("its name does not resolve"), Address.Port, limit.Token);
            Stream stream = await members.Secret.ConnectAsync(socket, limit.Token);
            connection = new FounderConnection(stream, OnReceived, members.Time, stop);
            if (Address.IsName)
            {
                await RequireFounderAsync(connection, limit.Token);
            }

            (_pause, Failure) = (FirstPause, null);
            return connection;
        }
        catch (Exception failure)
        {
            connection?.Dispose();
            socket?.Close();
            _failedAt = members.Time.GetTimestamp();
            _pause = _pause * 2 < LongestPause ? _pause * 2 : LongestPause;
            string reason = failure is OperationCanceledException ? "it does not answer" : failure.Message;
            throw Failure = new FounderAwayException($"{Address} cannot be reached: {reason}", failure);
        }
    }

    private void OnReceived(FounderConnection connection, Frame frame) => seats.Learn(frame.Kind == FounderFrameKind.Seats
        ? FounderQuestion.Read<SeatTable>(frame.Bytes)
        : throw new InvalidDataException("a listener asks nothing"));

    /// <summary>Another founder may have got the old address of a name. The connection to it would last after the name is corrected.</summary>
    private async Task RequireFounderAsync(FounderConnection connection, CancellationToken cancellation)
    {
        ReadOnlyMemory<byte> answer = await connection.AskAsync(FounderQuestion.ToBytes<FounderQuestion>(new StatusQuestion()), cancellation);
        int other = FounderQuestion.Read<FounderAnswer>(answer).Status!.Id.Number;

        // The founder's table has arrived before its answer. A name that has no seat is only asked for the table.
        IReadOnlyList<string?> addresses = seats.Addresses;
        int number = addresses.ToList().IndexOf(Address.ToString()) + 1;
        if (number > 0 && addresses.ElementAtOrDefault(other - 1) != Address.ToString())
        {
            throw new IOException($"its name resolves to founding silo number {other}, not {number}");
        }
    }
}
