using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Serialization;

namespace RaftOrleans.Grains;

/// <summary>
/// Carries large calls to a node, and their answers, as uploads on the link to its silo. A grain call would enter the connection whole, and
/// heartbeats would wait behind it. The other silo makes the grain call. Thread-safe.
/// </summary>
/// <remarks>A lane is a letter for the kind of upload and the key of the node's grain. An answer has the number of its call.</remarks>
internal sealed class LinkCalls(Serializer serializer, IGrainFactory grains, IOptions<SiloMessagingOptions> messaging)
{
    public const string Full = "too much data waits for the link between the silos";

    private const char Proposal = 'p';
    private const char Read = 'r';
    private const char Answer = 'a';
    private const char Failure = 'f';

    private readonly ConcurrentDictionary<long, LinkCall> _open = new();
    private long _lastCall;

    /// <summary>Sends commands. The caller must then await <see cref="AnswerAsync"/>.</summary>
    /// <returns>Null if too much waits for the link; then nothing was sent.</returns>
    public LinkCall? TryPropose(SiloLink link, string node, ProposalBatch batch) => TryCall(link, Proposal + node, serializer.SerializeToArray(batch));

    /// <summary>The same for a read.</summary>
    public LinkCall? TryRead(SiloLink link, string node, ReadRequest read) =>
        TryCall(link, Read + node, serializer.SerializeToArray((read.Query, read.Consistency, read.MaxAge, read.MinIndex)));

    /// <summary>Waits as long as Orleans waits for the answer to a grain call.</summary>
    public async Task<T> AnswerAsync<T>(LinkCall call)
    {
        try
        {
            return serializer.Deserialize<T>(await call.Answered.Task.WaitAsync(messaging.Value.ResponseTimeout).ConfigureAwait(false))!;
        }
        catch (TimeoutException)
        {
            call.Link.Traffic.Withdraw(call.Lane, call.Number);
            throw;
        }
        finally
        {
            _open.TryRemove(call.Number, out _);
        }
    }

    public void Receive(SiloLink from, LinkItem upload)
    {
        if (upload.Lane[0] is Proposal or Read)
        {
            ServeAsync(from, upload).Ignore();
        }
        else if (_open.TryGetValue(upload.Upload, out LinkCall? call))
        {
            _ = upload.Lane[0] == Answer
                ? call.Answered.TrySetResult(upload.Bytes)
                : call.Answered.TrySetException(new OrleansException(Encoding.UTF8.GetString(upload.Bytes.Span)));
        }
    }

    /// <summary>Fails the calls to a silo that is dead.</summary>
    public void Abandon(SiloLink link)
    {
        foreach (LinkCall call in _open.Values.Where(call => call.Link == link))
        {
            call.Answered.TrySetException(new SiloUnavailableException($"silo {link.Name ?? link.Address.ToString()} is dead"));
        }
    }

    private LinkCall? TryCall(SiloLink link, string lane, byte[] request)
    {
        LinkCall call = new(link, lane, Interlocked.Increment(ref _lastCall));
        _open[call.Number] = call;
        if (link.Traffic.Upload(lane, call.Number, request))
        {
            return call;
        }

        _open.TryRemove(call.Number, out _);
        return null;
    }

    private async Task ServeAsync(SiloLink caller, LinkItem call)
    {
        string node = call.Lane[1..];
        string failure = Full;
        try
        {
            byte[] answer = await CallAsync(grains.GetNode(node), call).ConfigureAwait(false);
            if (caller.Traffic.Upload(Answer + node, call.Upload, answer))
            {
                return;
            }
        }
        catch (Exception error)
        {
            failure = error.Message;
        }

        caller.Traffic.Upload(Failure + node, call.Upload, Encoding.UTF8.GetBytes($"node {node}: {failure}"));
    }

    private async Task<byte[]> CallAsync(IRaftNodeGrain node, LinkItem call)
    {
        if (call.Lane[0] == Proposal)
        {
            return serializer.SerializeToArray(await node.Propose(serializer.Deserialize<ProposalBatch>(call.Bytes)!).ConfigureAwait(false));
        }

        (ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan maxAge, long minIndex) =
            serializer.Deserialize<(ReadOnlyMemory<byte>, ReadConsistency, TimeSpan, long)>(call.Bytes);
        return serializer.SerializeToArray(await node.Read(query, consistency, maxAge, minIndex).ConfigureAwait(false));
    }
}

/// <summary>A call of <see cref="LinkCalls"/> that has no answer yet.</summary>
internal sealed record LinkCall(SiloLink Link, string Lane, long Number)
{
    public TaskCompletionSource<ReadOnlyMemory<byte>> Answered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Whether some of its bytes have not left yet.</summary>
    public bool IsWaiting => Link.Traffic.IsWaiting(Lane, Number);
}
