namespace RaftOrleans.Silo;

/// <summary>Chooses the events of a group that the terminal tells: faults, candidates, and leaders that come and go.</summary>
internal sealed class Headlines
{
    private readonly HashSet<NodeId> _leaders = [];

    /// <summary>A node that is cut off may stand for ever. It gets one line until something else happens.</summary>
    private readonly HashSet<NodeId> _candidates = [];

    /// <param name="next">Every event of the group, in order of time.</param>
    public bool Admit(LabEvent next)
    {
        if (next.Name == nameof(TraceKind.RoleChanged) && !LabEvents.IsElection(next))
        {
            bool hasLed = _leaders.Remove(next.Node);
            return next.ReadFacts().Role == Role.Candidate ? _candidates.Add(next.Node) : hasLed;
        }

        // Each node reports its first start and every membership.
        if (!LabEvents.Matters(next) || next.Name == "Started" || (next.Name == nameof(TraceKind.MembershipChanged) && !_leaders.Contains(next.Node)))
        {
            return false;
        }

        if (LabEvents.IsElection(next))
        {
            _leaders.Add(next.Node);
        }
        else if (next.Name == "Crashed")
        {
            _leaders.Remove(next.Node);
        }

        _candidates.Clear();
        return true;
    }
}
