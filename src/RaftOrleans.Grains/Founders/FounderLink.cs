using System.Net;
using System.Net.Sockets;

namespace RaftOrleans.Grains;

/// <summary>
/// The way from this process to a founder on another machine. The connection is made when it is needed, and after a failure again when a
/// pause is over, which grows.
/// </summary>
internal sealed class FounderLink(FoundingMembers members, int number, CancellationToken stop) : IFounder
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private Task<FounderConnection>? _connection;
    private TimeSpan _pause = FirstPause;
    private long _failedAt;

    public FounderAddress Address { get; } = members.Addresses[number - 1];

    /// <summary>Why the last attempt to connect has failed; null if it has not.</summary>
    public string? Problem { get; private set; }

    /// <summary>Sends messages to the founder's node. Without a connection they are lost, as on any network.</summary>
    /// <param name="group">See <see cref="FoundingRecord.Group"/>.</param>
    public void Send(MessageEnvelope envelope, long group)
    {
        if (ConnectionAsync() is { IsCompletedSuccessfully: true } connection)
        {
            System.Buffers.ArrayBufferWriter<byte> output = new(MessageBatch.EstimateSize(envelope.Messages));
            MessageBatch.Encode(envelope.Messages, output);
            connection.Result.Send(FrameKind.Messages, output.WrittenMemory, group);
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
                { IsCompleted: true } => TimeProvider.System.GetElapsedTime(_failedAt) >= _pause,
                _ => false,
            };
            if (mustConnect)
            {
                // Not on the turns of the node that sends.
                _connection = Task.Run(ConnectAsync, CancellationToken.None);
                _connection.Ignore();
            }

            return _connection!;
        }
    }

    private async Task<FounderConnection> ConnectAsync()
    {
        TcpClient client = new() { NoDelay = true };
        FounderConnection? connection = null;
        try
        {
            using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
            limit.CancelAfter(SharedSecret.Patience);
            IPAddress[] found = await members.Network.ResolveAsync(Address, limit.Token);
            await client.ConnectAsync(found.Length > 0 ? found : throw new IOException("its name does not resolve"), Address.Port, limit.Token);
            QuickRetransmission.ApplyTo(client.Client);
            Stream stream = await members.Secret.ConnectAsync(client.GetStream(), limit.Token);
            connection = new FounderConnection(stream, static (_, _) => throw new InvalidDataException("a listener asks nothing"), stop);
            if (Address.IsName)
            {
                await RequireFounderAsync(connection, limit.Token);
            }

            (_pause, Problem) = (FirstPause, null);
            return connection;
        }
        catch (Exception failure)
        {
            connection?.Dispose();
            client.Dispose();
            _failedAt = TimeProvider.System.GetTimestamp();
            _pause = _pause * 2 < LongestPause ? _pause * 2 : LongestPause;
            string reason = failure is OperationCanceledException ? "it does not answer" : failure.Message;
            throw new FounderAwayException(Problem = $"{Address} cannot be reached: {reason}", failure);
        }
    }

    /// <summary>Another founder may have got the old address of a name. The connection to it would last after the name is corrected.</summary>
    private async Task RequireFounderAsync(FounderConnection connection, CancellationToken cancellation)
    {
        ReadOnlyMemory<byte> answer = await connection.AskAsync(FounderQuestion.ToBytes<FounderQuestion>(new StatusQuestion()), cancellation);
        if (FounderQuestion.Read<FounderAnswer>(answer).Status!.Id.Number is var other && other != number)
        {
            throw new IOException($"its name resolves to founding silo number {other}, not {number}");
        }
    }
}
