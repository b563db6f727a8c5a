namespace RaftOrleans.Consensus;

/// <summary>What a host knows of another server without the messages of a group.</summary>
public enum ServerPresence
{
    /// <summary>The host cannot tell, so the node relies on heartbeats and timeouts.</summary>
    Unknown,

    /// <summary>Its process runs, and messages pass in both directions.</summary>
    Present,

    /// <summary>It cannot be reached.</summary>
    Absent,
}

/// <content>
/// Sleep (quiescence). The leader of an idle group sends a last heartbeat, and all nodes stop their timers; their hosts watch each other instead.
/// A timer that does not run is a timer that is late, so no safety rule knows of sleep. A lease ends as ever, and the next read renews it.
/// </content>
public partial class RaftNode
{
    /// <summary>Whether the node sends no heartbeats and stands for no election until an input wakes it.</summary>
    public bool IsAsleep { get; private set; }

    private bool CanReachQuorum => _presence is null || _quorums.Agree(
        voter => voter == Id || PresenceOf(voter) != ServerPresence.Absent ? 1 : 0, (votes, voters) => votes >= _rules.Quorum(voters));

    /// <summary>Leader: whether nothing is left to do for any follower that can be reached.</summary>
    private bool IsIdle => _presence is not null
        && _now - _activeAt >= (_options.SleepAfter > TimeSpan.Zero ? _options.SleepAfter : _options.ElectionTimeoutMin)
        && LastApplied == _log.LastIndex && _storage.UnderWaySince is null && IsMembershipSettled && IsVoter
        && _transfer is null && _newReads.Count == 0 && _unconfirmedReads.Count == 0
        && Array.TrueForAll(_peers, NeedsNothing) && CanReachQuorum;

    /// <summary>
    /// Lets the node sleep while its group is idle. The host must then call this after every change, and must show a server that has restarted as
    /// not present in between. Wrong news delays or causes an election, and breaks no safety rule.
    /// </summary>
    /// <param name="servers">The presence of each server, <c>n1</c> first; must not change afterwards. Null keeps the node awake.</param>
    public void Watch(IReadOnlyList<ServerPresence>? servers, TimeSpan now)
    {
        Advance(now);
        IReadOnlyList<ServerPresence>? before = _presence;
        _presence = servers;
        if (Role == Role.Leader)
        {
            // The loss of a follower is no reason to wake, as long as a quorum is left.
            if (servers is null || !CanReachQuorum
                || Array.Exists(_peers, peer => PresenceOf(peer.Id) is var found && found != ServerPresence.Absent && found != Find(before, peer.Id)))
            {
                Wake();
            }

            return;
        }

        if (PresenceOf(Leader) != ServerPresence.Present || Find(before, Leader) != ServerPresence.Present)
        {
            _doubt = (Term, _lastReadRequest);
        }

        // The timeouts of a variant decide who stands first.
        if (!IsAsleep && _variant is not { HasOwnTimeouts: true } && PresenceOf(Leader) == ServerPresence.Absent
            && LaterRules.HurriesWithoutLeader())
        {
            _electionDeadline = Earlier(_electionDeadline, EarliestElection());
        }

        if (Leader.IsNone ? CanReachQuorum : PresenceOf(Leader) != ServerPresence.Present)
        {
            Wake();
        }
    }

    private static ServerPresence Find(IReadOnlyList<ServerPresence>? servers, NodeId server) =>
        server.IsMember && server.Number <= servers?.Count ? servers[server.Number - 1] : ServerPresence.Unknown;

    /// <summary>
    /// When a follower stands whose leader is known to be gone. Voters listen after the shortest timeout, and the followers take turns from then on,
    /// which avoids a split vote sooner than random timeouts do.
    /// </summary>
    private TimeSpan EarliestElection()
    {
        int ahead = _peers.Count(peer => peer.Id.Number < Id.Number && Membership.IsVoter(peer.Id) && PresenceOf(peer.Id) == ServerPresence.Present);
        TimeSpan heard = _leaderContact + Slowed(_options.ElectionTimeoutMin);

        // The others may have heard the leader a little later.
        return (heard > _now ? heard : _now) + Slowed(_options.HeartbeatInterval * (ahead + 0.05));
    }

    private ServerPresence PresenceOf(NodeId server) => Find(_presence, server);

    private bool NeedsNothing(Progress peer) => PresenceOf(peer.Id) switch
    {
        ServerPresence.Present => peer.State == ProgressState.Replicate && peer.MatchIndex == _log.LastIndex && peer.CatchUp is null,
        ServerPresence.Absent => true,
        _ => false,
    };

    /// <summary>Notes that the group has something to do, and starts the timers of a node that sleeps.</summary>
    private void Wake()
    {
        _activeAt = _now;
        _sleepRound = 0;
        if (!IsAsleep)
        {
            return;
        }

        IsAsleep = false;
        if (Role == Role.Leader)
        {
            _heartbeatDeadline = NextHeartbeat;
            foreach (Progress peer in _peers)
            {
                // CheckQuorum must not count the sleep as silence. No round is acknowledged, so the lease gains nothing.
                peer.Contacted(_now, 0);
            }

            return;
        }

        ResetElectionTimer();
        if (PresenceOf(Leader) == ServerPresence.Absent)
        {
            // The host has waited for the leader already. The random part is left, against split votes.
            _electionDeadline -= Slowed(_options.ElectionTimeoutMin);
        }
        else if (!Leader.IsNone)
        {
            _leaderContact = _now;
            Rouse(Leader);
        }
    }

    /// <summary>Wakes another node. A request for a read index changes nothing, and a leader reacts to it with heartbeats at once.</summary>
    private void Rouse(NodeId node) => SendAfter(_storage.HardStateTicket, new ReadIndexRequest(Id, node, Term, ++_lastReadRequest));

    /// <summary>A former leader that cannot stand for election must not leave its followers asleep.</summary>
    /// <remarks>It uses the term that it led, which is durable: its disk may be stuck with a later one.</remarks>
    private void RouseFollowers()
    {
        if (_presence is not null && _ledTerm > 0 && Leader.IsNone)
        {
            Array.ForEach(_peers, peer => Send(new ReadIndexRequest(Id, peer.Id, _ledTerm, ++_lastReadRequest)));
        }
    }

    /// <summary>Leader: makes the heartbeats that are due the last ones, if the group is idle.</summary>
    private void OfferSleep()
    {
        if (!IsIdle)
        {
            _sleepRound = 0;
        }
        else if (_sleepRound == 0)
        {
            OpenRound();
            _sleepRound = _round;
        }
    }

    /// <summary>Leader: sleeps when all followers that can be reached have got the last heartbeat.</summary>
    private void SleepIfAcknowledged() => IsAsleep = _sleepRound > 0
        && (IsAsleep || Array.TrueForAll(_peers, peer => peer.AcknowledgedRound >= _sleepRound || PresenceOf(peer.Id) == ServerPresence.Absent));

    /// <summary>Follower: sleeps after the last heartbeat, or tells the leader that it needs more of them.</summary>
    /// <remarks>A late heartbeat may be from a leader that has restarted since. If it has lost its disk, too, it would never wake this node.</remarks>
    private void AcceptSleep(long round, long verified)
    {
        if (PresenceOf(Leader) == ServerPresence.Present && verified == _log.LastIndex && _doubt.Term != Term)
        {
            (IsAsleep, _sleepRound) = (true, round);
        }
        else
        {
            Rouse(Leader);
        }
    }

    /// <summary>Follower: a leader that grants a request from after the news of its absence still leads.</summary>
    private void EndDoubt(ReadIndexReply reply)
    {
        if (reply.IsGranted && reply.Request > _doubt.Request && reply.Request <= _lastReadRequest)
        {
            _doubt = default;
        }
    }

    /// <summary>Whether the last heartbeat has overtaken a message. The leader sleeps, so a follower that woke would stand for election.</summary>
    private bool IsFromBeforeSleep(AppendEntries append) =>
        IsAsleep && append.Term == Term && append.From == Leader && append.Round < _sleepRound;

    private void SleepWithoutQuorum()
    {
        BecomeFollower(Term, NodeId.None, "no quorum can be reached");
        IsAsleep = true;
    }
}
