namespace RaftOrleans.Grains;

/// <summary>Hands what has arrived from other silos to the nodes of this one.</summary>
internal sealed class SiloInbox(SiloNodes nodes, LinkCalls calls, IGrainFactory grains, [Clock] TimeProvider time) : ILinkReceiver
{
    /// <summary>Most nodes that are woken and not asleep again, or start a peer. A node that is called does not wait for its turn.</summary>
    private const int WokenAtOnce = 32;

    /// <summary>How many beats a woken node keeps its place at most: its group may have work, or no leader.</summary>
    private const int MostBeatsAwake = 20;

    public int Count => nodes.Count;

    public void Deliver(SiloLink from, List<LinkItem> arrived)
    {
        foreach (LinkItem item in arrived)
        {
            if (item.Messages is { } messages)
            {
                (long identity, string key) = NodeLane.Parse(item.Lane);
                Deliver(key, new MessageEnvelope(messages, identity));
            }
            else
            {
                calls.Receive(from, item);
            }
        }
    }

    /// <remarks>A few at a time: thousands of elections at once would all time out.</remarks>
    public Task WatchPeersAsync(SiloLinks links, CancellationToken stop) =>
        Parallel.ForEachAsync(nodes.All, new ParallelOptions { MaxDegreeOfParallelism = WokenAtOnce, CancellationToken = stop }, async (node, _) =>
        {
            NodePeers peers = node.Peers;
            bool hasWoken = await peers.WatchPeersAsync();
            for (int beats = 0; (peers.IsGreeting || (hasWoken && !peers.IsAsleep)) && beats < MostBeatsAwake * links.Slowdown; beats++)
            {
                await time.PauseAsync(SiloLinks.BeatPeriod, stop);
            }
        });

    private void Deliver(string key, MessageEnvelope envelope)
    {
        if (nodes.Find(key) is { } node)
        {
            node.Inbox.Post(envelope);
        }
        else if (!nodes.IsStopping)
        {
            // The node has moved, or needs a new activation. On a silo that stops, Orleans would fail to place it, and log that for each message.
            grains.GetNode(key).Deliver(envelope).Ignore();
        }
    }
}
