using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests;

/// <summary>A node that keeps what it is sent.</summary>
internal sealed class FakeNodeGrain : IRaftNodeGrain
{
    public List<Message[]> Envelopes { get; } = [];

    public IEnumerable<long> Terms => Envelopes.SelectMany(envelope => envelope).Select(message => message.Term);

    public Task Deliver(MessageEnvelope envelope)
    {
        Envelopes.Add(envelope.Messages);
        return Task.CompletedTask;
    }

    public Task<ProposalReplies> Propose(ProposalBatch batch) => throw new NotSupportedException();

    public Task<ReadReply> Read(ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan maxAge, long minIndex) =>
        throw new NotSupportedException();

    public Task<ProposalReply> Request(LeaderRequest request, string? parent = null) => throw new NotSupportedException();

    public Task<ProposalReply> Relay(LeaderRequest request, NodeId leader) => throw new NotSupportedException();

    public Task<ProposalReplies> RelayBatch(ProposalBatch batch, NodeId leader) => throw new NotSupportedException();

    public Task<ProbeReply?> Probe(NodeId other) => throw new NotSupportedException();

    public Task<Greeting> Greet(Greeting greeting) => throw new NotSupportedException();

    public Task StayAwake(TimeSpan time) => throw new NotSupportedException();

    public Task Start(long? identity = null) => throw new NotSupportedException();

    public Task<EventBatch> TakeEvents() => throw new NotSupportedException();

    public Task Wipe() => throw new NotSupportedException();

    public Task TakeSnapshot() => throw new NotSupportedException();

    public Task ChangeOptions(RaftOptions options) => throw new NotSupportedException();

    public Task<MessageEnvelope?> SendRaw(MessageEnvelope message, TimeSpan within) => throw new NotSupportedException();

    public Task<NodeLook> Steer(NodeOrder order) => throw new NotSupportedException();

    public Task<HeldAnswer[]> Exchange(HeldCall? call) => throw new NotSupportedException();

    public Task<NodeStatus> GetStatus() => throw new NotSupportedException();

    public Task<IReadOnlyList<LogLine>> ReadLog(long from, int count) => throw new NotSupportedException();

    public Task Crash() => throw new NotSupportedException();

    public Task Restart() => throw new NotSupportedException();

    public Task Pause() => throw new NotSupportedException();

    public Task Resume() => throw new NotSupportedException();

    public Task StepDown() => throw new NotSupportedException();

    public Task Campaign(bool isForced) => throw new NotSupportedException();

    public Task<bool> Duplicate() => throw new NotSupportedException();

    public Task LoseRecords() => throw new NotSupportedException();

    public Task Apply(FaultPlan plan) => throw new NotSupportedException();

    public Task Wake(long planVersion, NodePlaces? places = null) => throw new NotSupportedException();

    public Task Renew(int incarnation) => throw new NotSupportedException();

    public Task<ReadOnlyMemory<byte>> OfferState(long identity, int asker, long neededIndex, long neededTerm) =>
        throw new NotSupportedException();

    public Task<ReadOnlyMemory<byte>> ReadOfferedState(int asker, long index, long offset) => throw new NotSupportedException();

    public Task Move() => throw new NotSupportedException();

    public Task Delete() => throw new NotSupportedException();
}
