namespace RaftOrleans.Lab.Dashboard;

/// <summary>A client session that was opened from the dashboard.</summary>
/// <param name="Number">Index of the entry that opened it.</param>
/// <param name="Next">Number of the next write.</param>
internal sealed record KnownSession(long Number, long Next);

/// <summary>The open sessions of one group, which all browsers share. Only this gives out the numbers of their writes.</summary>
internal sealed class PageSessions
{
    private readonly Lock _lock = new();
    private readonly SortedDictionary<long, long> _next = [];

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<KnownSession> All
    {
        get
        {
            lock (_lock)
            {
                return [.. _next.Select(static session => new KnownSession(session.Key, session.Value))];
            }
        }
    }

    public void Add(long session)
    {
        lock (_lock)
        {
            _next[session] = 1;
        }
    }

    public void Remove(long session)
    {
        lock (_lock)
        {
            _next.Remove(session);
        }
    }

    /// <summary>Gives a write its number. It counts as used at once, because an unanswered write may still be applied.</summary>
    /// <param name="typed">The number that the user has chosen; null for the next one.</param>
    /// <returns>Null if there is no such session.</returns>
    public (SessionCommand Place, bool IsRetry)? Take(long session, long? typed = null)
    {
        lock (_lock)
        {
            if (!_next.TryGetValue(session, out long next))
            {
                return null;
            }

            long number = typed ?? next;
            _next[session] = Math.Max(next, number + 1);
            return (new SessionCommand(session, number, number, default), number < next);
        }
    }
}
