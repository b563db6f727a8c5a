using System.Text;
using Orleans.Serialization;

namespace RaftOrleans.Grains;

/// <summary>
/// Carries calls to a node, and their answers, as uploads on the link to its silo. They share frames with the calls and messages of all other
/// groups, and a large one travels in pieces, so that no heartbeat waits behind it. Thread-safe.
/// </summary>
/// <remarks>A lane is a letter for the kind of upload and the key of the node's grain. An answer has the number of its call.</remarks>
internal sealed class LinkCalls(SiloNodes nodes, IGrainFactory grains, Serializer codec, [Clock] TimeProvider time)
{
    public const string Full = "too much data waits for the link between the silos";

    private const char Proposal = 'p';
    private const char Read = 'r';
    private const char ProposalAnswer = 'P';
    private const char ReadAnswer = 'R';
    private const char RouteAnswer = 'A';
    private const char Failure = 'f';

    private long _lastCall;

    public Serializer Codec => codec;

    /// <param name="link">To the silo of the node; null if that is this one, or unknown.</param>
    public NodeRoute RouteTo(string node, IRaftNodeGrain grain, SiloLink? link) =>
        new(grain, link is { IsPresent: true, Route.IsDirect: true } ? (this, link, node) : null);

    /// <summary>Sends commands. <see cref="CallCodec.DecodeProposalReplies"/> reads the answer.</summary>
    /// <returns>Null if too much waits for the link; then nothing was sent.</returns>
    public LinkCall? TryPropose(SiloLink link, string node, ProposalBatch batch) => TryCall(link, Proposal + node, CallCodec.Encode(batch));

    /// <summary>The same for a read, and <see cref="CallCodec.DecodeReadReply"/>.</summary>
    public LinkCall? TryRead(SiloLink link, string node, ReadRequest read) => TryCall(link, Read + node, CallCodec.Encode(read));

    public void Receive(SiloLink from, LinkItem upload)
    {
        if (upload.Lane[0] is Proposal or Read || NodeRoute.IsCall(upload.Lane[0]))
        {
            ServeAsync(from, upload).Ignore();
        }
        else if (upload.Lane[0] == Failure)
        {
            from.TakeCall(upload.Upload)?.SetException(new OrleansException(Encoding.UTF8.GetString(upload.Bytes.Span)));
        }
        else
        {
            from.TakeCall(upload.Upload)?.SetResult(upload.Bytes);
        }
    }

    public LinkCall? TryCall(SiloLink link, string lane, ReadOnlyMemory<byte> request)
    {
        LinkCall call = new(link, lane, Interlocked.Increment(ref _lastCall), time.GetTimestamp());
        link.OpenCalls[call.Number] = call;
        if (link.Traffic.Upload(lane, call.Number, request))
        {
            return call;
        }

        link.TakeCall(call.Number);
        return null;
    }

    private async Task ServeAsync(SiloLink caller, LinkItem call)
    {
        string key = call.Lane[1..];
        string failure = Full;
        try
        {
            NodeServer? leader = nodes.Find(key) is { IsLeader: true } found ? found : null;
            IRaftNodeGrain node = leader?.Grain ?? (nodes.IsStopping ? nodes.Find(key)?.Grain : null) ?? grains.GetNode(key);
            if (leader is not null && call.Lane[0] == Proposal)
            {
                // The turn that commits the commands then also answers them. The answer to a read may be too large for a turn.
                await leader.Turns;
            }

            (char kind, ReadOnlyMemory<byte> answer) = call.Lane[0] switch
            {
                Proposal => (ProposalAnswer, CallCodec.Encode(await node.Propose(CallCodec.DecodeBatch(call.Bytes)))),
                Read => (ReadAnswer, CallCodec.Encode(await node.Read(CallCodec.DecodeRead(call.Bytes)).ConfigureAwait(false))),
                var other => (RouteAnswer, await NodeRoute.ServeAsync(node, other, call.Bytes, codec)),
            };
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
