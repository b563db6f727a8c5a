using System.Diagnostics;
using System.Text;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>
/// Carries calls to a node, and their answers, as uploads on the link to its silo. They share frames with the calls and messages of all other
/// groups, and a large one travels in pieces, so that no heartbeat waits behind it. Thread-safe.
/// </summary>
/// <remarks>A lane is a letter for the kind of upload and the key of the node's grain. An answer has the number of its call.</remarks>
internal sealed class LinkCalls(SiloNodes nodes, IGrainFactory grains, IOptions<SiloMessagingOptions> messaging)
{
    public const string Full = "too much data waits for the link between the silos";

    private const char Proposal = 'p';
    private const char Read = 'r';
    private const char ProposalAnswer = 'P';
    private const char ReadAnswer = 'R';
    private const char Failure = 'f';

    private long _lastCall;

    /// <summary>Fails the calls that wait for a silo.</summary>
    /// <param name="reason">Follows the silo's name in the message.</param>
    public static void Abandon(SiloLink link, string reason = "is dead")
    {
        foreach ((long number, _) in link.OpenCalls)
        {
            Take(link, number)?.SetException(new SiloUnavailableException($"silo {link.Name ?? link.Address.ToString()} {reason}"));
        }
    }

    /// <summary>Sends commands. <see cref="CallCodec.DecodeProposalReplies"/> reads the answer.</summary>
    /// <returns>Null if too much waits for the link; then nothing was sent.</returns>
    public LinkCall? TryPropose(SiloLink link, string node, ProposalBatch batch) => TryCall(link, Proposal + node, CallCodec.Encode(batch));

    /// <summary>The same for a read, and <see cref="CallCodec.DecodeReadReply"/>.</summary>
    public LinkCall? TryRead(SiloLink link, string node, ReadRequest read) => TryCall(link, Read + node, CallCodec.Encode(read));

    public void Receive(SiloLink from, LinkItem upload)
    {
        if (upload.Lane[0] is Proposal or Read)
        {
            ServeAsync(from, upload).Ignore();
        }
        else if (upload.Lane[0] == Failure)
        {
            Take(from, upload.Upload)?.SetException(new OrleansException(Encoding.UTF8.GetString(upload.Bytes.Span)));
        }
        else
        {
            Take(from, upload.Upload)?.SetResult(upload.Bytes);
        }
    }

    /// <summary>Fails the calls that have waited as long as Orleans waits for the answer to a grain call.</summary>
    public void Expire(SiloLink link)
    {
        foreach ((long number, LinkCall call) in link.OpenCalls)
        {
            if (Stopwatch.GetElapsedTime(call.SentAt) > messaging.Value.ResponseTimeout)
            {
                link.Traffic.Withdraw(call.Lane, number);
                Take(link, number)?.SetException(new TimeoutException($"silo {link.Name ?? link.Address.ToString()} has not answered"));
            }
        }
    }

    private static LinkCall? Take(SiloLink link, long number) => link.OpenCalls.TryRemove(number, out LinkCall? call) ? call : null;

    private LinkCall? TryCall(SiloLink link, string lane, ReadOnlyMemory<byte> request)
    {
        LinkCall call = new(link, lane, Interlocked.Increment(ref _lastCall));
        link.OpenCalls[call.Number] = call;
        if (link.Traffic.Upload(lane, call.Number, request))
        {
            return call;
        }

        Take(link, call.Number);
        return null;
    }

    private async Task ServeAsync(SiloLink caller, LinkItem call)
    {
        string key = call.Lane[1..];
        string failure = Full;
        try
        {
            NodeServer? leader = nodes.Find(key) is { IsLeader: true } found ? found : null;
            IRaftNodeGrain node = leader?.Calls ?? grains.GetNode(key);
            if (leader is not null && call.Lane[0] == Proposal)
            {
                // The turn that commits the commands then also answers them. The answer to a read may be too large for a turn.
                await leader.Turns;
            }

            (char kind, ReadOnlyMemory<byte> answer) = call.Lane[0] == Proposal
                ? (ProposalAnswer, CallCodec.Encode(await node.Propose(CallCodec.DecodeBatch(call.Bytes))))
                : (ReadAnswer, CallCodec.Encode(await node.Read(CallCodec.DecodeRead(call.Bytes)).ConfigureAwait(false)));
            if (caller.Traffic.Upload(kind + key, call.Upload, answer))
            {
                return;
            }
        }
        catch (Exception error)
        {
            failure = error.Message;
        }

        caller.Traffic.Upload(Failure + key, call.Upload, Encoding.UTF8.GetBytes($"node {key}: {failure}"));
    }
}

/// <summary>A call of <see cref="LinkCalls"/>, which completes with the bytes of its answer.</summary>
/// <remarks>Its caller continues on another thread, because the code of an application must not hold up the link.</remarks>
internal sealed class LinkCall(SiloLink link, string lane, long number) : TaskCompletionSource<ReadOnlyMemory<byte>>(TaskCreationOptions.RunContinuationsAsynchronously)
{
    public string Lane => lane;

    public long Number => number;

    public long SentAt { get; } = Stopwatch.GetTimestamp();

    /// <summary>Whether some of its bytes have not left yet.</summary>
    public bool IsWaiting => link.Traffic.IsWaiting(lane, number);
}
