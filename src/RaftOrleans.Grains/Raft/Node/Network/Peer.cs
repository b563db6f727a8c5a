namespace RaftOrleans.Grains;

/// <summary>What a node knows of another server of its group: where it is, whether it is there, and how messages get to it.</summary>
/// <param name="key">The key of its grain.</param>
internal sealed class Peer(string key, IRaftNodeGrain grain, SiloNodes nodes)
{
    private NodeServer? _local;
    private (long Identity, string Name) _lane;

    public string Key => key;

    public IRaftNodeGrain Grain => grain;

    /// <summary>The silo where it is at home; null if it may be anywhere.</summary>
    public string? Home { get; set; }

    /// <summary>What it said last, or null.</summary>
    public Greeting? Greeting { get; private set; }

    /// <summary>The link to its silo; null if that is this one, or unknown.</summary>
    public SiloLink? Link { get; private set; }

    /// <summary>The stamp of the latest greeting of this node that it has got.</summary>
    public long Told { get; set; }

    /// <summary>Whether a greeting is on its way to it.</summary>
    public bool IsBeingTold { get; set; }

    /// <summary>Null unless the last greeting has failed.</summary>
    public Backoff? Retries { get; set; }

    public ServerPresence Presence => Link is { IsPresent: false } || IsAway ? ServerPresence.Absent
        : Greeting is { IsRunning: true } ? ServerPresence.Present
        : ServerPresence.Unknown;

    /// <summary>Whether its home is down. Orleans would try several times to place it for each call.</summary>
    public bool IsAway => IsLost && Home is { } home && !nodes.IsThere(home);

    /// <summary>Its activation, if that is on this silo. A turn on it costs a fraction of a grain call.</summary>
    public NodeServer? Local => Link is not null ? null : _local is { IsOn: true } known ? known : _local = nodes.Find(key);

    private bool IsLost => Greeting is null || Link is { IsDead: true };

    /// <returns>Whether the greeting is news.</returns>
    public bool Note(Greeting greeting, SiloLink? link)
    {
        if (!IsNews(greeting))
        {
            return false;
        }

        (Greeting, Link) = (greeting, link);
        if (Home is not null && greeting.IsRunning && link?.Name is { } silo)
        {
            Home = silo;
        }

        return true;
    }

    private bool IsNews(Greeting greeting)
    {
        if (Greeting is { } known && greeting.Silo.Equals(known.Silo))
        {
            return greeting.Stamp > known.Stamp;
        }

        // A node that has moved may take leave from its old silo after it has greeted from the new one.
        // A former member may even still run there.
        bool isFormer = Greeting is { IsRunning: true } && greeting.Incarnation < Greeting.Incarnation;
        return IsLost || (greeting.IsRunning && !isFormer);
    }

    /// <param name="identity">That of the sender's group.</param>
    public void Send(Message[] messages, long identity)
    {
        // A call to the grain finds a peer that has stopped and moved, but bulk data must not bypass the link's flow control.
        if (Link is { IsDead: false } link
            && (Greeting is { IsRunning: true } || (link.IsPresent && MessageBatch.EstimateSize(messages) > LinkEnd.DefaultUnit)))
        {
            _lane = _lane.Name is not null && _lane.Identity == identity ? _lane : (identity, NodeLane.Of(identity, key));
            link.Traffic.Send(_lane.Name, messages);
        }
        else if (Greeting is { IsRunning: true } && Local is { } local)
        {
            local.Inbox.Post(new MessageEnvelope(messages, identity));
        }
        else if (!IsAway)
        {
            grain.Deliver(new MessageEnvelope(messages, identity)).Ignore();
        }
    }

    public void TakeLeave(Greeting farewell)
    {
        if (Link is null)
        {
            Local?.Peers.Post(farewell);
        }
        else if (!Link.IsDead)
        {
            Link.Post.TakeLeave(key, farewell).Ignore();
        }
    }
}
