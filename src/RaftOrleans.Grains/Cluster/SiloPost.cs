using Microsoft.Extensions.Logging;
using Orleans.Runtime.Services;

namespace RaftOrleans.Grains;

/// <summary>Takes what other silos send to this one, and hands it to the nodes.</summary>
internal sealed class SiloPost(
    GrainId id, Silo silo, ILoggerFactory loggers, SiloNodes nodes, SiloLinks links, SiloInbox inbox, LocalSilo local, ClosedPorts? ports = null)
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
        nodes.Find(node)?.Post(farewell);
        return Task.CompletedTask;
    }

    public Task<(int All, int Asleep)> CountLeaders() => Task.Run(nodes.CountLeaders);

    public Task<SiloReport> Report() => Task.Run(local.ReportAsync);

    public Task<SiloTraits> GetTraits() => Task.FromResult(local.Traits);

    public async Task<bool> SeesClosedPort(SiloAddress silent) =>
        ports is not null && await Task.Run(() => ports.LookAsync(silent, CancellationToken.None)) is PortState.Refused or PortState.UnusedHere;

    public Task ForgetMarks()
    {
        local.Hosts.ForgetMarks();
        return Task.CompletedTask;
    }

    public Task DropNode(string group, NodeId node) => Task.Run(() => local.DropAsync(group, node));

    public Task RepairSeat(NodeRepair repair) => Task.Run(() => local.RepairSeatAsync(repair));
}

/// <summary>Addresses the <see cref="ISiloPost"/> of a silo.</summary>
internal sealed class SiloPosts(IServiceProvider services, ISiloStatusOracle silos) : GrainServiceClient<ISiloPost>(services)
{
    public ISiloPost Of(SiloAddress silo) => GetGrainService(silo);

    /// <returns>Null if no silo with this name is active.</returns>
    public ISiloPost? Find(string name) => silos.GetActiveSilos().Where(silo => silos.TryGetSiloName(silo, out string? found) && found == name).Max() is { } address
        ? Of(address)
        : null;
}
