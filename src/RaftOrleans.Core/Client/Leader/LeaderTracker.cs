namespace RaftOrleans.Core;

/// <summary>Which node leads and how to reach it, as far as a client knows. Its client's lock guards it.</summary>
/// <remarks>
/// Followers may name a leader that is paused or cut off from this process. So a silent node is avoided for a while, unless it answers
/// again, directly or through another node.
/// </remarks>
/// <param name="isAbsent">See <see cref="INodeTransport.IsAbsent"/>.</param>
internal sealed class LeaderTracker(Func<NodeId, bool> isAbsent)
{
    /// <summary>How long silence and terms are remembered. A term must be forgotten because a recreated group counts from 1 again.</summary>
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(2);

    private readonly TimeSpan?[] _silentAt = new TimeSpan?[GroupSpecification.MaxNodes + 1];
    private Route _leader;
    private (long Term, TimeSpan At) _highest;
    private int _last;
    private TimeSpan? _nearFailedAt;

    /// <summary>A node that others call the leader and that this client cannot reach directly, or none.</summary>
    public NodeId Doubted { get; private set; }

    /// <summary>The route to the leader; null if none is known to work.</summary>
    public Route? Leader => _leader.Node.IsMember && !isAbsent(_leader.Via.IsMember ? _leader.Via : _leader.Node) ? _leader : null;

    /// <summary>The next node in turn that is not suspect, or any if all are.</summary>
    public NodeId Next(GroupShape shape, TimeSpan now)
    {
        for (int tried = 0; tried <= shape.Count; tried++)
        {
            do
            {
                _last = (_last % shape.Nodes) + 1;
            }
            while (!shape.Has(_last));

            if (!IsSuspect(NodeId.Of(_last), now))
            {
                break;
            }
        }

        return NodeId.Of(_last);
    }

    public bool IsSuspect(NodeId node, TimeSpan now) => now - _silentAt[node.Number] < Memory || isAbsent(node);

    /// <summary>Takes this route to the leader from now on.</summary>
    public void Leads(Route route)
    {
        _leader = route;
        Doubted = route.Via.IsMember ? route.Node : NodeId.None;
        MayAnswer(route.Via.IsMember ? route.Via : route.Node);
    }

    /// <summary>A node has answered as the leader. A better route to it may have been found meanwhile.</summary>
    public void Confirm(Route route)
    {
        if (route.Via.IsNone || Leader?.Node != route.Node)
        {
            Leads(route);
        }
    }

    /// <summary>A node has named another one as the leader, or none.</summary>
    /// <returns>Whether that is a new node to ask at once.</returns>
    public bool Names(NodeId node, NodeId named, TimeSpan now)
    {
        named = named.WithoutIncarnation();
        bool isOther = named.IsMember && named.Number < _silentAt.Length && named != node;
        if (isOther && !IsSuspect(named, now))
        {
            _leader = named == _leader.Node ? _leader : new Route(named);
            return true;
        }

        _leader = _leader.Node == node ? default : _leader;
        Doubted = isOther ? named : Doubted;
        return false;
    }

    /// <summary>A probe was answered.</summary>
    /// <returns>Whether the node leads, as far as the other answers tell.</returns>
    public bool Saw(Route route, LeaderView view, TimeSpan now)
    {
        MayAnswer(route.Via.IsMember ? route.Via : route.Node);
        if (view.Term < _highest.Term && now - _highest.At < Memory)
        {
            // A deposed leader may not know it yet.
            return false;
        }

        _highest = view.Leader.IsMember ? (view.Term, now) : _highest;
        if (view.Leader.WithoutIncarnation() != route.Node)
        {
            Names(route.Node, view.Leader, now);
            return false;
        }

        Leads(IsSuspect(route.Node, now) ? route : new Route(route.Node));
        return true;
    }

    /// <summary>A node has not answered a direct call.</summary>
    public void IsSilent(NodeId node, TimeSpan now)
    {
        _silentAt[node.Number] = now;
        _leader = (_leader.Via.IsMember ? _leader.Via : _leader.Node) == node ? default : _leader;
    }

    /// <summary>A route through another node has failed.</summary>
    public void Failed(Route route) => _leader = _leader == route ? default : _leader;

    /// <summary>A call has not reached its node.</summary>
    public void Unreachable(Route route, TimeSpan now)
    {
        if (route.Via.IsMember)
        {
            Failed(route);
        }
        else
        {
            IsSilent(route.Node, now);
        }
    }

    /// <summary>The follower on this machine has refused a read, or is slow. Reads go to the leader for a while.</summary>
    public void NearFailed(TimeSpan now) => _nearFailedAt = now;

    public bool AvoidsNear(TimeSpan now) => now - _nearFailedAt < Memory;

    public void MayAnswer(NodeId node) => _silentAt[node.Number] = null;
}
