using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains;

/// <summary>
/// What a node knows of its peers without heartbeats, so that it may sleep. A process greets its peers when it starts and takes leave when
/// it ends; <see cref="SiloLinks"/> watches their silos.
/// </summary>
internal sealed class NodePeers(NodeServer server)
{
    /// <summary>In entries. Calls wait while the next leader gets them.</summary>
    private const int MaxLagOfHeir = 64;

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly SiloLinks _links = server.Services.GetRequiredService<SiloLinks>();
    private readonly LinkCalls _calls = server.Services.GetRequiredService<LinkCalls>();
    private readonly IGroupRecords _records = server.Services.GetRequiredService<IGroupRecords>();
    private Peer?[] _peers = [];
    private volatile Greeting _greeting = NewGreeting(server, isRunning: false);
    private int _watchedVersion;
    private TimeSpan? _awakeUntil;

    /// <summary>The homes of the group's nodes, as this node last heard of them.</summary>
    public NodePlaces? Places { get; private set; }

    /// <summary>The peers that it has heard of.</summary>
    public NodeId[] Known => [.. Enumerable.Range(1, _peers.Length).Select(NodeId.Of).Where(peer => Find(peer) is not null)];

    /// <summary>Whether the node has stopped its timers. May be asked from any thread.</summary>
    public bool IsAsleep => server.CurrentProcess is { Core.IsAsleep: true };

    /// <summary>Whether a peer has not answered a greeting yet. May be asked from any thread.</summary>
    public bool IsGreeting => Array.Exists(_peers, static peer => peer is { IsBeingTold: true });

    /// <summary>The group as this node last heard of it; null unless the node runs. May be asked from any thread.</summary>
    public GroupShape? Shape => _greeting.IsRunning && Places is { } places && server.Setup.Options is { } options
        ? new GroupShape(places.Homes.Length, options.MaxCommandBytes) { Vacant = places.Vacant }
        : null;

    /// <summary>Whether any silo is silent that Orleans still sends calls to. May be asked from any thread.</summary>
    public bool KnowsSilentSilo => _greeting.IsRunning && _links.Absent.Any();

    /// <summary>Whether most nodes of the group run and can be reached from this one. May be asked from any thread.</summary>
    public bool SeesMajority => Shape is { } shape && server.Environment is { Network.HasFaults: false }
        && 1 + _peers.Count(static peer => peer?.Presence == ServerPresence.Present) > shape.Count / 2;

    /// <summary>This node if it keeps up with a leader on another silo, and otherwise none. May be asked from any thread.</summary>
    public NodeId NearReader =>
        server.CurrentProcess is { IsPaused: false, Core: { ServesNearReads: true } core }
        && server.Environment is { Network.HasFaults: false } && FindLink(core.Leader) is { IsPresent: true }
            ? server.Address
            : NodeId.None;

    /// <summary>
    /// Users who watch a group want to see its heartbeats, and silos know nothing of the faults that a laboratory causes.
    /// </summary>
    private bool MustStayAwake =>
        _awakeUntil is not null || server.Trace.Recorder is not null || server.Environment is not { Network.HasFaults: false };

    /// <summary>Whether the silo of a peer is silent or down. May be asked from any thread.</summary>
    public bool Misses(NodeId peer) => _greeting.IsRunning && Find(peer) is { Presence: ServerPresence.Absent };

    /// <inheritdoc cref="Peer.IsAway"/>
    public bool IsAway(NodeId peer) => _greeting.IsRunning && Find(peer) is { IsAway: true };

    /// <summary>The activation of this node, or of a peer on the same silo. May be asked from any thread.</summary>
    public NodeServer? FindLocal(NodeId node) => node.Number == server.Address.Number ? server : Find(node)?.Local;

    /// <summary>The link to the silo where a peer runs. May be asked from any thread.</summary>
    public SiloLink? FindLink(NodeId peer) => Find(peer) is { Greeting.IsRunning: true, Link: { IsDead: false } link } ? link : null;

    /// <summary>The way on which this node relays calls to a peer. May be asked from any thread.</summary>
    public NodeRoute RouteTo(NodeId peer) =>
        _calls.RouteTo(GrainKeys.Of(server.Group, peer), server.Grains.GetNode(server.Group, peer), FindLink(peer));

    public async Task<Greeting> Greet(Greeting greeting)
    {
        Meet(greeting);

        // The greeting may have activated this node. Its sender starts no more nodes than this silo can take.
        await server.Life.SettleAsync();
        return _greeting;
    }

    public void StayAwake(TimeSpan time)
    {
        _awakeUntil = server.Clock.Now + time;
        server.Timer.SetAtLatest(_awakeUntil.Value);
        server.Reporter.Hurry(_awakeUntil.Value);
        Watch();
    }

    public void OnTimer(TimeSpan now)
    {
        if (now >= _awakeUntil)
        {
            _awakeUntil = null;
            Watch();
        }

        server.Timer.SetAtLatest(_awakeUntil ?? TimeSpan.MaxValue);
    }

    /// <summary>Hands the node the greeting or farewell of a peer. May be called from any thread.</summary>
    public void Post(Greeting greeting) => server.Turns.Post(sent => Meet((Greeting)sent!), greeting);

    /// <summary>Has the node look at its peers. May be called from any thread.</summary>
    /// <returns>Whether that has woken it.</returns>
    public async Task<bool> WatchPeersAsync()
    {
        await server.Turns;
        bool wasAsleep = IsAsleep;
        WatchSilos();
        return wasAsleep && !IsAsleep;
    }

    /// <summary>Hands the leadership to a voter on another silo that keeps up. May be called from any thread.</summary>
    /// <returns>Whether there was one to ask.</returns>
    public async Task<bool> TryHandOverAsync(SiloLink silo)
    {
        await server.Turns;

        // A group of the laboratory keeps its leader while a user watches it.
        bool isKept = FileDisks.IsOfStorage(server.Group) ? server.Environment is not { Network.HasFaults: false } : MustStayAwake;
        if (isKept || server.CurrentProcess is not { IsPaused: false, Core: { Role: Role.Leader } core } process)
        {
            return false;
        }

        // Under steady writes, the farther of two followers never has all committed entries.
        long needed = core.CommitIndex - MaxLagOfHeir;
        NodeId heir = core.Followers.FirstOrDefault(follower =>
            follower.State == ProgressState.Replicate && follower.MatchIndex >= needed && core.Membership.IsVoter(follower.Id)
            && Of(follower.Id.Number) is { Presence: ServerPresence.Present } peer && peer.Link == silo).Id;
        if (heir.IsMember)
        {
            await process.Ask(new TransferRequest(heir));
        }

        return heir.IsMember;
    }

    public Peer? Find(NodeId node) => _peers is var peers && (uint)(node.Number - 1) < peers.Length ? peers[node.Number - 1] : null;

    public Peer Of(int number)
    {
        if (number > _peers.Length)
        {
            Array.Resize(ref _peers, number);
        }

        if (_peers[number - 1] is not { } peer)
        {
            string key = GrainKeys.Of(server.Group, NodeId.Of(number));
            _peers[number - 1] = peer = new Peer(key, server.Grains.GetNode(key), server.Neighbours);
        }

        return peer;
    }

    public void SetPlaces(NodePlaces? places)
    {
        Places = places ?? Places;
        for (int number = places?.Homes.Length ?? 0; number >= 1; number--)
        {
            if (number != server.Address.Number && !places!.Vacant.Contains(number))
            {
                Of(number).Home = places.Homes[number - 1];
            }
            else if (number <= _peers.Length && server.CurrentProcess?.Core?.Membership.All.Any(member => member.Number == number) != true)
            {
                // Each greeting would activate the grain of a node that no longer exists.
                _peers[number - 1] = null;
            }
        }
    }

    private static Greeting NewGreeting(NodeServer server, bool isRunning) =>
        new(server.Address.Number, server.Silo.SiloAddress, server.Neighbours.NextStamp(), isRunning)
        {
            Incarnation = server.Id.Incarnation,
        };

    /// <summary>The process has started or continues.</summary>
    public void Arrive()
    {
        _greeting = NewGreeting(server, isRunning: server.CurrentProcess is { IsRunning: true });
        server.Neighbours.Prefer(server);
        GreetPeers();
        Watch();
    }

    /// <summary>The process ends or is frozen. If a farewell is lost, the next call to the group wakes the peer.</summary>
    public void TakeLeave()
    {
        if (_greeting.IsRunning)
        {
            _greeting = NewGreeting(server, isRunning: false);
            Array.ForEach(_peers, peer => peer?.TakeLeave(_greeting));
        }
    }

    /// <summary>Greets the peers that do not know of this process.</summary>
    private void GreetPeers()
    {
        foreach (Peer? peer in _peers)
        {
            if (_greeting.IsRunning && peer is { IsBeingTold: false } && peer.Told != _greeting.Stamp && !peer.IsAway)
            {
                GreetAsync(peer).Ignore();
            }
        }
    }

    /// <summary>A late greeting of an earlier activation may have hidden where a peer runs now.</summary>
    public void AskMissing()
    {
        foreach (Peer? peer in _peers)
        {
            if (peer is { Greeting.IsRunning: false } or { Link.IsDead: true })
            {
                peer.Told = 0;
            }
        }

        Watch();
        GreetPeers();
    }

    /// <summary>A peer without a home is found by the grain call, which also fills Orleans' cache.</summary>
    private NodeRoute HandshakeRouteTo(Peer peer) =>
        _calls.RouteTo(peer.Key, peer.Grain, _records.AreAtHome ? _links.Present.FirstOrDefault(link => link.Name == peer.Home) : null);

    private async Task GreetAsync(Peer peer)
    {
        Greeting greeting = _greeting;
        if (peer.Local?.Peers is { } local && (peer.Home == server.Silo.Name || local._greeting.IsRunning))
        {
            peer.Told = greeting.Stamp;
            local.Post(greeting);
            Post(local._greeting);
            return;
        }

        peer.IsBeingTold = true;
        try
        {
            // A silo with many nodes may be slow rather than deaf, so its greetings wait until Orleans or the link gives up.
            TimeSpan timeout = server.Neighbours.AreMany ? Timeout.InfiniteTimeSpan : server.Options.NodeTimeout;
            Meet(await HandshakeRouteTo(peer).GreetAsync(greeting).WaitAsync(timeout, server.Clock.Provider));
            (peer.Told, peer.Retries) = (greeting.Stamp, null);
        }
        catch (Exception failure) when (failure is TimeoutException or OrleansException)
        {
            peer.Retries ??= new Backoff(server.Clock.Provider, RetryAfter);
            await Task.Delay(server.Neighbours.AreMany ? peer.Retries.Value.Pause : RetryAfter, server.Clock.Provider);
        }
        finally
        {
            peer.IsBeingTold = false;
        }

        if (server.CurrentProcess is { IsRunning: true })
        {
            GreetPeers();
        }
        else if (!_greeting.IsRunning)
        {
            // The process ended before the peer's silo was known.
            peer.TakeLeave(_greeting);
        }
    }

    private void Meet(Greeting greeting)
    {
        Peer peer = Of(greeting.Server);
        Greeting? before = peer.Greeting;
        if (!peer.Note(greeting, greeting.Silo.Equals(server.Silo.SiloAddress) ? null : _links.To(greeting.Silo)))
        {
            return;
        }

        peer.Home ??= server.HasHome && greeting.IsRunning ? peer.Link?.Name : null;
        if (before is { IsRunning: true } && greeting.IsRunning)
        {
            Watch(restarted: peer);
        }

        Watch();
        if (!_records.AreAtHome && peer.Link is not null && !greeting.Silo.Equals(before?.Silo))
        {
            // A call makes this silo learn the peer's address now. When callers need it, the silo that knows it may be lost with the
            // leader.
            peer.Told = 0;
            GreetPeers();
        }
    }

    /// <summary>Follows the load of the silos, and looks at the peers if one has come or gone since the last look.</summary>
    public void WatchSilos()
    {
        server.CurrentProcess?.Core?.Slowdown = server.Environment is { Clock.IsHeld: true } ? 1 : _links.Slowdown;
        if (_watchedVersion != _links.Version)
        {
            Watch();
            GreetPeers();
        }
    }

    public void Watch(Peer? restarted = null)
    {
        _watchedVersion = _links.Version;
        server.CurrentProcess?.WatchPeers(
            MustStayAwake
                ? null
                : Array.ConvertAll(_peers, peer => peer is null || peer == restarted ? ServerPresence.Unknown : peer.Presence));
    }
}
