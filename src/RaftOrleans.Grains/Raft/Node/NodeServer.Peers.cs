namespace RaftOrleans.Grains;

/// <content>
/// What the node knows of its peers without heartbeats, so that it may sleep. A process greets its peers when it starts and takes leave when it
/// ends; <see cref="SiloLinks"/> watches their silos.
/// </content>
internal sealed partial class NodeServer
{
    /// <summary>In entries. Calls wait while the next leader gets them.</summary>
    private const int MaxLagOfHeir = 64;

    /// <summary>Whether the node has stopped its timers. May be asked from any thread.</summary>
    public bool IsAsleep => _process is { Core.IsAsleep: true };

    /// <summary>Whether a peer has not answered a greeting yet. May be asked from any thread.</summary>
    public bool IsGreeting => Array.Exists(_peers, static peer => peer is { IsBeingTold: true });

    /// <summary>The group as this node last heard of it; null unless the node runs. May be asked from any thread.</summary>
    public GroupShape? Shape => _greeting.IsRunning && _places is { } places && (_newestOptions ?? _environment?.Group.Options) is { } options
        ? new GroupShape(places.Homes.Length, options.MaxCommandBytes) { Vacant = places.Vacant }
        : null;

    /// <summary>Whether any silo is silent that Orleans still sends calls to. May be asked from any thread.</summary>
    public bool KnowsSilentSilo => _greeting.IsRunning && _links.Absent.Any();

    /// <summary>Whether most nodes of the group run and can be reached from this one. May be asked from any thread.</summary>
    public bool SeesMajority => Shape is { } shape && _environment is { Network.HasFaults: false }
        && 1 + _peers.Count(static peer => peer?.Presence == ServerPresence.Present) > shape.Count / 2;

    /// <summary>This node if it keeps up with a leader on another silo, and otherwise none. May be asked from any thread.</summary>
    public NodeId NearReader =>
        _process is { IsPaused: false, Core: { ServesNearReads: true } core } && _environment is { Network.HasFaults: false }
        && FindLink(core.Leader) is { IsPresent: true }
            ? _server
            : NodeId.None;

    /// <summary>Users who watch a group want to see its heartbeats, and silos know nothing of the faults that a laboratory causes.</summary>
    private bool MustStayAwake =>
        _awakeUntil is not null || _trace.Recorder is not null || _environment is not { Network.HasFaults: false };

    /// <summary>Whether the silo of a peer is silent or down. May be asked from any thread.</summary>
    public bool Misses(NodeId peer) => _greeting.IsRunning && FindPeer(peer) is { Presence: ServerPresence.Absent };

    /// <inheritdoc cref="Peer.IsAway"/>
    public bool IsAway(NodeId peer) => _greeting.IsRunning && FindPeer(peer) is { IsAway: true };

    /// <summary>The activation of this node, or of a peer on the same silo. May be asked from any thread.</summary>
    public NodeServer? FindLocal(NodeId node) => node.Number == _server.Number ? this : FindPeer(node)?.Local;

    /// <summary>The link to the silo where a peer runs. May be asked from any thread.</summary>
    public SiloLink? FindLink(NodeId peer) => FindPeer(peer) is { Greeting.IsRunning: true, Link: { IsDead: false } link } ? link : null;

    /// <summary>The way on which this node relays calls to a peer. May be asked from any thread.</summary>
    public NodeRoute RouteTo(NodeId peer) => _calls.RouteTo(GrainKeys.Of(_group, peer), _grains.GetNode(_group, peer), FindLink(peer));

    public async Task<Greeting> Greet(Greeting greeting)
    {
        Meet(greeting);

        // The greeting may have activated this node. Its sender starts no more nodes than this silo can take.
        await _life.SettleAsync();
        return _greeting;
    }

    public void StayAwake(TimeSpan time)
    {
        _awakeUntil = _clock.Now + time;
        _timer.SetAtLatest(_awakeUntil.Value);
        _reporter.Hurry(_awakeUntil.Value);
        WatchPeers();
    }

    /// <summary>Hands the node messages. May be called from any thread.</summary>
    public void Post(MessageEnvelope envelope) => _turns.Post(_deliver ??= sent => Deliver((MessageEnvelope)sent!), envelope);

    /// <summary>Hands the node the greeting or farewell of a peer. May be called from any thread.</summary>
    public void Post(Greeting greeting) => _turns.Post(sent => Meet((Greeting)sent!), greeting);

    /// <summary>Has the node look at its peers. May be called from any thread.</summary>
    /// <returns>Whether that has woken it.</returns>
    public async Task<bool> WatchPeersAsync()
    {
        await _turns;
        bool wasAsleep = IsAsleep;
        WatchSilos();
        return wasAsleep && !IsAsleep;
    }

    /// <summary>Hands the leadership to a voter on another silo that keeps up. May be called from any thread.</summary>
    /// <returns>Whether there was one to ask.</returns>
    public async Task<bool> TryHandOverAsync(SiloLink silo)
    {
        await _turns;

        // A group of the laboratory keeps its leader while a user watches it.
        bool isKept = FileDisks.IsOfStorage(_group) ? _environment is not { Network.HasFaults: false } : MustStayAwake;
        if (isKept || _process is not { IsPaused: false, Core: { Role: Role.Leader } core } process)
        {
            return false;
        }

        // Under steady writes, the farther of two followers never has all committed entries.
        long needed = core.CommitIndex - MaxLagOfHeir;
        NodeId heir = core.Followers.FirstOrDefault(follower =>
            follower.State == ProgressState.Replicate && follower.MatchIndex >= needed && core.Membership.IsVoter(follower.Id)
            && PeerOf(follower.Id.Number) is { Presence: ServerPresence.Present } peer && peer.Link == silo).Id;
        if (heir.IsMember)
        {
            await process.Ask(new TransferRequest(heir));
        }

        return heir.IsMember;
    }

    private Peer? FindPeer(NodeId node) => _peers is var peers && (uint)(node.Number - 1) < peers.Length ? peers[node.Number - 1] : null;

    private Peer PeerOf(int server)
    {
        if (server > _peers.Length)
        {
            Array.Resize(ref _peers, server);
        }

        if (_peers[server - 1] is not { } peer)
        {
            string key = GrainKeys.Of(_group, NodeId.Of(server));
            _peers[server - 1] = peer = new Peer(key, _grains.GetNode(key), _neighbours);
        }

        return peer;
    }

    private void SetPlaces(NodePlaces? places)
    {
        _places = places ?? _places;
        for (int server = places?.Homes.Length ?? 0; server >= 1; server--)
        {
            if (server != _server.Number && !places!.Vacant.Contains(server))
            {
                PeerOf(server).Home = places.Homes[server - 1];
            }
            else if (server <= _peers.Length && _process?.Core?.Membership.All.Any(member => member.Number == server) != true)
            {
                // Each greeting would activate the grain of a node that no longer exists.
                _peers[server - 1] = null;
            }
        }
    }

    private Greeting NewGreeting(bool isRunning) =>
        new(_server.Number, _silo.SiloAddress, _neighbours.NextStamp(), isRunning) { Incarnation = _id.Incarnation };

    /// <summary>The process has started or continues.</summary>
    private void Arrive()
    {
        _greeting = NewGreeting(isRunning: _process is { IsRunning: true });
        _neighbours.Prefer(this);
        GreetPeers();
        WatchPeers();
    }

    /// <summary>The process ends or is frozen. If a farewell is lost, the next call to the group wakes the peer.</summary>
    private void TakeLeave()
    {
        if (_greeting.IsRunning)
        {
            _greeting = NewGreeting(isRunning: false);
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
    private void AskMissingPeers()
    {
        foreach (Peer? peer in _peers)
        {
            if (peer is { Greeting.IsRunning: false } or { Link.IsDead: true })
            {
                peer.Told = 0;
            }
        }

        WatchPeers();
        GreetPeers();
    }

    /// <summary>A peer without a home is found by the grain call, which also fills Orleans' cache.</summary>
    private NodeRoute HandshakeRouteTo(Peer peer) =>
        _calls.RouteTo(peer.Key, peer.Grain, _records.AreAtHome ? _links.Present.FirstOrDefault(link => link.Name == peer.Home) : null);

    private async Task GreetAsync(Peer peer)
    {
        Greeting greeting = _greeting;
        if (peer.Local is { } local && (peer.Home == _silo.Name || local._greeting.IsRunning))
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
            TimeSpan timeout = _neighbours.AreMany ? Timeout.InfiniteTimeSpan : _options.NodeTimeout;
            Meet(await HandshakeRouteTo(peer).GreetAsync(greeting).WaitAsync(timeout, _clock.Provider));
            (peer.Told, peer.Retries) = (greeting.Stamp, null);
        }
        catch (Exception failure) when (failure is TimeoutException or OrleansException)
        {
            peer.Retries ??= new Backoff(_clock.Provider, RetryAfter);
            await Task.Delay(_neighbours.AreMany ? peer.Retries.Value.Pause : RetryAfter, _clock.Provider);
        }
        finally
        {
            peer.IsBeingTold = false;
        }

        if (_process is { IsRunning: true })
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
        Peer peer = PeerOf(greeting.Server);
        Greeting? before = peer.Greeting;
        if (!peer.Note(greeting, greeting.Silo.Equals(_silo.SiloAddress) ? null : _links.To(greeting.Silo)))
        {
            return;
        }

        peer.Home ??= HasHome && greeting.IsRunning ? peer.Link?.Name : null;
        if (before is { IsRunning: true } && greeting.IsRunning)
        {
            WatchPeers(restarted: peer);
        }

        WatchPeers();
        if (!_records.AreAtHome && peer.Link is not null && !greeting.Silo.Equals(before?.Silo))
        {
            // A call makes this silo learn the peer's address now. When callers need it, the silo that knows it may be lost with the leader.
            peer.Told = 0;
            GreetPeers();
        }
    }

    /// <summary>Follows the load of the silos, and looks at the peers if one has come or gone since the last look.</summary>
    private void WatchSilos()
    {
        _process?.Core?.Slowdown = _environment is { Clock.IsHeld: true } ? 1 : _links.Slowdown;
        if (_watchedVersion != _links.Version)
        {
            WatchPeers();
            GreetPeers();
        }
    }

    private void WatchPeers(Peer? restarted = null)
    {
        _watchedVersion = _links.Version;
        _process?.WatchPeers(
            MustStayAwake ? null : Array.ConvertAll(_peers, peer => peer is null || peer == restarted ? ServerPresence.Unknown : peer.Presence));
    }
}
