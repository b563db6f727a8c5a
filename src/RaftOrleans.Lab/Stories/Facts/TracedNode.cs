namespace RaftOrleans.Lab;

/// <summary>What a trace knows of a node at one moment.</summary>
/// <param name="Terms">Null if the trace does not have them.</param>
internal sealed record TracedNode(TraceState State, LogTerms? Terms, Membership Members)
{
    public static TracedNode Of(NodeMoment moment)
    {
        NodeStatus node = moment.Status;
        TraceState state = new(node.Term, node.Role, node.VotedFor, node.LastIndex, moment.LastTerm, node.CommitIndex);
        return new TracedNode(state, moment.Terms, node.Membership ?? Membership.None);
    }

    public EntryRange Entries(long first, long last) => new(first, last, Terms);

    public EntryRange EntriesFrom(long first) => new(first, State.Length, Terms);

    /// <summary>The first index at which a later log has another entry than this one, or at which one of them has ended.</summary>
    public long FirstDifference(TracedNode later)
    {
        long end = Math.Min(State.Length, later.State.Length) + 1;
        if (Terms is not { } own || later.Terms is not { } other || ReferenceEquals(own, other))
        {
            return end;
        }

        // Terms change only where a term starts. Entries in a snapshot cannot be compared.
        long held = Math.Max(own.Base.Index, other.Base.Index) + 1;
        return own.Starts.Concat(other.Starts).Select(start => Math.Max(start.Index, held))
            .Where(index => own.TermAt(index) != other.TermAt(index)).Append(end).Min();
    }
}
