using Microsoft.Extensions.Logging;
using Orleans.Runtime.Services;

namespace RaftOrleans.Grains;

/// <summary>Takes what other silos send to this one, and hands it to the nodes.</summary>
internal sealed class SiloPost(GrainId id, Silo silo, ILoggerFactory loggers, SiloNodes nodes, SiloLinks links, SiloInbox inbox)
    : GrainService(id, silo, loggers), ISiloPost
{
    public Task Beat(SiloAddress sender, bool hearsReceiver, int slowdown, bool takesFrames)
    {
        SiloLink link = links.To(sender);
        link.Heard(hearsReceiver, slowdown);
        link.Traffic.TakesFrames = takesFrames;
        return Task.CompletedTask;
    }

    public Task Carry(SiloAddress sender, long number, long received, bool wantsAnswer, FrameItem[] items)
    {
        SiloLink link = links.To(sender);
        List<LinkItem> arrived = new(items.Length);
        link.Traffic.Receive(new LinkFrame(number, received, wantsAnswer, Array.ConvertAll(items, static item => item.ToItem())), arrived);
        inbox.Deliver(link, arrived);
        return Task.CompletedTask;
    }

    public Task Deliver(Parcel[] parcels)
    {
        foreach ((string key, MessageEnvelope envelope) in parcels)
        {
            inbox.Deliver(key, envelope);
        }

        return Task.CompletedTask;
    }

    public Task TakeLeave(string node, Greeting farewell)
    {
        nodes.Find(node)?.Post(farewell);
        return Task.CompletedTask;
    }

    public Task<(int All, int Asleep)> CountLeaders() => Task.Run(nodes.CountLeaders);
}

/// <summary>Addresses the <see cref="ISiloPost"/> of a silo.</summary>
internal sealed class SiloPosts(IServiceProvider services) : GrainServiceClient<ISiloPost>(services)
{
    public ISiloPost Of(SiloAddress silo) => GetGrainService(silo);
}
