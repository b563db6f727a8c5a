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
    private const char Proposal = 'p';
    private const char Read = 'r';
    private const char Answer = 'a';
    private const char Failure = 'f';

    private readonly ConcurrentDictionary<long, (SiloLink Link, TaskCompletionSource<ReadOnlyMemory<byte>> Answered)> _open = new();
    private long _lastCall;

    /// <summary>Whether commands for a node have not all arrived at its silo yet.</summary>
    public static bool IsProposing(SiloLink link, string node) => link.Traffic.IsSending(Proposal + node);

    /// <returns>Null if too much waits for the link; then nothing was sent.</returns>
    public Task<ProposalReplies>? TryPropose(SiloLink link, string node, ProposalBatch batch) =>
        TryCall<ProposalReplies>(link, Proposal + node, serializer.SerializeToArray(batch));

    /// <inheritdoc cref="TryPropose"/>
    public Task<ReadReply>? TryRead(SiloLink link, string node, ReadRequest read) =>
        TryCall<ReadReply>(link, Read + node, serializer.SerializeToArray((read.Query, read.Consistency, read.MaxAge, read.MinIndex)));

    public void Receive(SiloLink from, LinkItem upload)
    {
        if (upload.Lane[0] is Proposal or Read)
        {
            ServeAsync(from, upload).Ignore();
        }
        else if (_open.TryGetValue(upload.Upload, out (SiloLink Link, TaskCompletionSource<ReadOnlyMemory<byte>> Answered) call))
        {
            _ = upload.Lane[0] == Answer
                ? call.Answered.TrySetResult(upload.Bytes)
                : call.Answered.TrySetException(new OrleansException(Encoding.UTF8.GetString(upload.Bytes.Span)));
        }
    }

    /// <summary>Fails the calls to a silo that is dead.</summary>
    public void Abandon(SiloLink link)
    {
        foreach ((_, TaskCompletionSource<ReadOnlyMemory<byte>> answered) in _open.Values.Where(call => call.Link == link))
        {
            answered.TrySetException(new SiloUnavailableException($"silo {link.Name ?? link.Address.ToString()} is dead"));
        }
    }

    private Task<T>? TryCall<T>(SiloLink link, string lane, byte[] request)
    {
        long number = Interlocked.Increment(ref _lastCall);
        TaskCompletionSource<ReadOnlyMemory<byte>> answered = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _open[number] = (link, answered);
        if (link.Traffic.Upload(lane, number, request))
        {
            return AwaitAnswerAsync<T>(link, lane, number, answered.Task);
        }

        _open.TryRemove(number, out _);
        return null;
    }

    private async Task<T> AwaitAnswerAsync<T>(SiloLink link, string lane, long number, Task<ReadOnlyMemory<byte>> answer)
    {
        try
        {
            return serializer.Deserialize<T>(await answer.WaitAsync(messaging.Value.ResponseTimeout).ConfigureAwait(false))!;
        }
        catch (TimeoutException)
        {
            link.Traffic.Withdraw(lane, number);
            throw;
        }
        finally
        {
            _open.TryRemove(number, out _);
        }
    }

    private async Task ServeAsync(SiloLink caller, LinkItem call)
    {
        string node = call.Lane[1..];
        string failure = "too many answers wait for the link between the silos";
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
