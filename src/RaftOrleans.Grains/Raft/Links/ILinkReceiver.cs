namespace RaftOrleans.Grains;

/// <summary>The nodes of this silo, as its links see them.</summary>
internal interface ILinkReceiver
{
    /// <summary>How many nodes there are.</summary>
    int Count { get; }

    /// <summary>Takes what has arrived from another silo. The list is used again afterwards.</summary>
    void Deliver(SiloLink from, List<LinkItem> arrived);

    /// <summary>Has the nodes look at their peers again, because a silo has come or gone.</summary>
    Task WatchPeersAsync(SiloLinks links, CancellationToken stop);
}
