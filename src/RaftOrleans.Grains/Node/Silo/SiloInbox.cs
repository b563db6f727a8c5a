namespace RaftOrleans.Grains;

/// <summary>Hands what has arrived from other silos to the nodes of this one.</summary>
internal sealed class SiloInbox(SiloNodes nodes, LinkCalls calls, IGrainFactory grains)
{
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

    /// <inheritdoc cref="LinkCalls.Expire"/>
    public void ExpireCalls(SiloLink link) => calls.Expire(link);

    /// <summary>Nothing will come from a silo any more.</summary>
    public static void Close(SiloLink link) => LinkCalls.Abandon(link);

    private void Deliver(string key, MessageEnvelope envelope)
    {
        if (nodes.Find(key) is { } node)
        {
            node.Post(envelope);
        }
        else
        {
            // The node has moved, or needs a new activation.
            grains.GetNode(key).Deliver(envelope).Ignore();
        }
    }
}
