using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Takes what other silos send to this one, and hands it to the nodes.</summary>
internal sealed class SiloPost(
    GrainId id,
    Silo silo,
    ILoggerFactory loggers,
    SiloNodes nodes,
    SiloLinks links,
    ILinkReceiver inbox,
    LocalSilo local,
    StopStages stop,
    StorageLeaders leaders,
    ClosedPorts? ports = null)
    : GrainService(id, silo, loggers), ISiloPost
{
    public Task Beat(SiloAddress sender, bool hearsReceiver, int slowdown)
    {
        links.To(sender).Heard(hearsReceiver, slowdown);
        return Task.CompletedTask;
    }

    public Task Carry(SiloAddress sender, LinkFrame frame)
    {
        SiloLink link = links.To(sender);
        List<LinkItem> arrived = new(frame.Items.Length);
        link.Traffic.Receive(frame, arrived);
        inbox.Deliver(link, arrived);
        return Task.CompletedTask;
    }

    public Task TakeLeave(string node, Greeting farewell)
    {
        nodes.Find(node)?.Peers.Post(farewell);
        return Task.CompletedTask;
    }

    public Task<(int All, int Asleep)> CountLeaders() => Task.Run(nodes.CountLeaders);

    public Task<SiloReport> Report() => Task.Run(local.ReportAsync);

    public Task<SiloTraits> GetTraits() => Task.FromResult(local.CurrentTraits with
    {
        Storage = leaders.OwnRoles(takesMore: stop.Current == StopStage.Running && local.Hosts.Names.Contains(local.Traits.Name)),
    });

    public async Task<bool> SeesClosedPort(SiloAddress silent) =>
        ports is not null && await Task.Run(() => ports.LookAsync(silent, CancellationToken.None)) is PortState.Refused or PortState.UnusedHere;

    public Task ForgetMarks()
    {
        local.Hosts.ForgetMarks();
        return Task.CompletedTask;
    }

    public Task DropNode(string group, NodeId node) => Task.Run(() => local.DropAsync(group, node));

    public Task RetireNode(string group, NodeId node) => Task.Run(() => local.RetireAsync(group, node));

    public Task<int?> Covers(string node, long life, long index, long term, long? fingerprint) => Task.Run(async () =>
        nodes.Find(node) is { } leader ? (int?)await leader.Copy.CoversAsync(new(life, new(index, term), fingerprint)) : null);

    public Task RepairSeat(NodeRepair repair) => Task.Run(() => local.RepairSeatAsync(repair));

    public Task<HostedNodes?> FindNodes(string group) => Task.FromResult(nodes.FindAll(group));

    public Task<ProposalReplies> Propose(string node, ProposalBatch batch) => CallsOf(node).Propose(batch);

    public Task<ReadReply> Read(string node, ReadOnlyMemory<byte> read) => CallsOf(node).Read(CallCodec.DecodeRead(read));

    public Task<ProposalReply> Request(string node, LeaderRequest request) => CallsOf(node).Request(request);

    public Task<ProbeReply?> Probe(string node) => CallsOf(node).Probe(NodeId.None);

    private IRaftNodeGrain CallsOf(string node) => nodes.Find(node)?.Grain ?? throw new OrleansException($"node {node} has stopped");
}
