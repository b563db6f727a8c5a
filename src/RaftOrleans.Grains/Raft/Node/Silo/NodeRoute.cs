using Orleans.Serialization;

namespace RaftOrleans.Grains;

/// <summary>Carries handshakes, probes, requests and relays to a node: on the link to its silo, or else as grain calls.</summary>
/// <remarks>Orleans' connection may be dead or full while the link works.</remarks>
internal readonly struct NodeRoute(IRaftNodeGrain grain, (LinkCalls Calls, SiloLink Link, string Key)? link = null)
{
    private const char Greeting = 'g';
    private const char Probe = 'b';
    private const char Request = 'q';
    private const char Relay = 'l';
    private const char RelayBatch = 'v';

    /// <summary>Whether the letter of a lane is that of such a call.</summary>
    public static bool IsCall(char kind) => kind is Greeting or Probe or Request or Relay or RelayBatch;

    /// <summary>Answers a call that has arrived on a link.</summary>
    public static Task<byte[]> ServeAsync(IRaftNodeGrain node, char kind, ReadOnlyMemory<byte> bytes, Serializer codec)
    {
        return kind switch
        {
            Greeting => AnswerAsync((Greeting greeting) => node.Greet(greeting)),
            Probe => AnswerAsync((NodeId other) => node.Probe(other)),
            Request => AnswerAsync(((LeaderRequest Request, string? Parent) call) => node.Request(call.Request, call.Parent)),
            Relay => AnswerAsync(((LeaderRequest Request, NodeId Leader) call) => node.Relay(call.Request, call.Leader)),
            _ => AnswerAsync(((ProposalBatch Batch, NodeId Leader) call) => node.RelayBatch(call.Batch, call.Leader)),
        };

        async Task<byte[]> AnswerAsync<TCall, TAnswer>(Func<TCall, Task<TAnswer>> answer) =>
            codec.SerializeToArray(await answer(codec.Deserialize<TCall>(bytes)!));
    }

    public Task<Greeting> GreetAsync(Greeting greeting) =>
        link is null ? grain.Greet(greeting) : CallAsync<Greeting, Greeting>(Greeting, greeting);

    public Task<ProbeReply?> ProbeAsync(NodeId other) => link is null ? grain.Probe(other) : CallAsync<NodeId, ProbeReply?>(Probe, other);

    public Task<ProposalReply> RequestAsync(LeaderRequest request, string? parent = null) =>
        link is null ? grain.Request(request, parent) : CallAsync<(LeaderRequest, string?), ProposalReply>(Request, (request, parent));

    public Task<ProposalReply> RelayAsync(LeaderRequest request, NodeId leader) =>
        link is null ? grain.Relay(request, leader) : CallAsync<(LeaderRequest, NodeId), ProposalReply>(Relay, (request, leader));

    public Task<ProposalReplies> RelayBatchAsync(ProposalBatch batch, NodeId leader) =>
        link is null ? grain.RelayBatch(batch, leader) : CallAsync<(ProposalBatch, NodeId), ProposalReplies>(RelayBatch, (batch, leader));

    /// <summary>The second leg of a relay. The commands of this silo's clients take <c>GroupLinks</c>.</summary>
    public async Task<ProposalReplies> ProposeAsync(ProposalBatch batch) => link is var (calls, to, key)
        ? CallCodec.DecodeProposalReplies(await AnswerOf(calls.TryPropose(to, key, batch)))
        : await grain.Propose(batch);

    private static Task<ReadOnlyMemory<byte>> AnswerOf(LinkCall? call) => call?.Task ?? throw new OrleansException(LinkCalls.Full);

    private async Task<TAnswer> CallAsync<TCall, TAnswer>(char kind, TCall call)
    {
        (LinkCalls calls, SiloLink to, string key) = link!.Value;
        return calls.Codec.Deserialize<TAnswer>(await AnswerOf(calls.TryCall(to, kind + key, calls.Codec.SerializeToArray(call))))!;
    }
}
