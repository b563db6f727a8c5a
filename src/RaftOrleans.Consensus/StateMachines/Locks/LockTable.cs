namespace RaftOrleans.Consensus;

/// <summary>A session's wish for a lock: it holds the lock, or waits in its queue.</summary>
/// <param name="number">Distinguishes the callers that share the session; 0 for the session itself.</param>
internal sealed class LockClaim(string name, long session, long number)
{
    /// <summary>The order of the claims of one session.</summary>
    public static readonly Comparer<LockClaim> InSession =
        Comparer<LockClaim>.Create(static (a, b) => a.Number != b.Number ? a.Number.CompareTo(b.Number) : string.CompareOrdinal(a.Name, b.Name));

    public string Name => name;

    public long Session => session;

    public long Number => number;

    /// <summary>0 while it waits.</summary>
    public long Token { get; set; }

    /// <summary>Whether it got the lock from the queue, and its caller has not taken it yet.</summary>
    public bool HasTurn { get; set; }

    public LinkedListNode<LockClaim>? Place { get; set; }
}

/// <summary>The state of a <see cref="LockMachine"/>: who holds each lock, and who waits for it.</summary>
internal sealed class LockTable
{
    /// <summary>The first claim of each lock holds it.</summary>
    private readonly SortedDictionary<string, LinkedList<LockClaim>> _locks = new(StringComparer.Ordinal);
    private readonly SortedDictionary<long, SessionClaims> _sessions = [];

    /// <summary>The next token is higher. It is 0 until the first numbered claim, and until then a token is the index of its entry.</summary>
    public long LastToken { get; private set; }

    public int Locks => _locks.Count;

    public int Waiters { get; private set; }

    public IEnumerable<LockClaim> Holders => _locks.Values.Select(static queue => queue.First!.Value);

    /// <summary>The holder of each lock, followed by its waiters.</summary>
    public IEnumerable<LockClaim> All => _locks.Values.SelectMany(static queue => queue);

    public LockClaim? HolderOf(string name) => _locks.GetValueOrDefault(name)?.First!.Value;

    public int WaitersFor(string name) => _locks.GetValueOrDefault(name)?.Count - 1 ?? 0;

    public IEnumerable<LockClaim> ClaimsOf(long session) => _sessions.GetValueOrDefault(session)?.All ?? [];

    public IEnumerable<LockClaim> TurnsOf(long session) => _sessions.GetValueOrDefault(session)?.Turns ?? [];

    /// <summary>The stored claim with the same lock, session and number.</summary>
    public LockClaim? Find(LockClaim like) =>
        _sessions.TryGetValue(like.Session, out SessionClaims? claims) && claims.All.TryGetValue(like, out LockClaim? found) ? found : null;

    public void Raise(long floor) => LastToken = Math.Max(LastToken, floor);

    public long TokenAbove(long floor) => LastToken = Math.Max(LastToken, floor) + 1;

    public long TokenAt(long index) => LastToken == 0 ? index : TokenAbove(index);

    /// <summary>Gives a claim its lock, which must be free or its own.</summary>
    public LockClaim Hold(LockClaim wanted, long token)
    {
        LockClaim claim = Find(wanted) ?? Append(wanted);
        (claim.Token, claim.HasTurn) = (token, false);
        _sessions[claim.Session].Turns.Remove(claim);
        return claim;
    }

    /// <summary>Lets a new claim wait for a lock that is held.</summary>
    public void Enqueue(LockClaim claim)
    {
        // The batches of one client can overtake each other. Its numbers tell the order of its callers.
        LinkedListNode<LockClaim> before = _locks[claim.Name].Last!;
        while (before.Previous is not null && before.Value.Session == claim.Session && before.Value.Number > claim.Number)
        {
            before = before.Previous;
        }

        Register(claim, before.List!.AddAfter(before, claim));
    }

    /// <summary>Adds a new claim behind all others of its lock.</summary>
    public LockClaim Append(LockClaim claim)
    {
        Register(claim, (_locks.GetValueOrDefault(claim.Name) ?? (_locks[claim.Name] = new())).AddLast(claim));
        return claim;
    }

    /// <summary>Removes a claim if it is there. The next waiter gets the lock that it held.</summary>
    public void Remove(LockClaim like)
    {
        if (Find(like) is not { } claim)
        {
            return;
        }

        SessionClaims claims = _sessions[claim.Session];
        claims.All.Remove(claim);
        claims.Turns.Remove(claim);
        if (claims.All.Count == 0)
        {
            _sessions.Remove(claim.Session);
        }

        LinkedList<LockClaim> queue = claim.Place!.List!;
        queue.Remove(claim.Place);
        if (queue.First?.Value is not { } first)
        {
            _locks.Remove(claim.Name);
            return;
        }

        Waiters--;
        if (first.Token == 0)
        {
            (first.Token, first.HasTurn) = (TokenAbove(0), true);
            _sessions[first.Session].Turns.Add(first);
        }
    }

    public void RemoveAll(long session)
    {
        foreach (LockClaim claim in ClaimsOf(session).ToArray())
        {
            Remove(claim);
        }
    }

    private void Register(LockClaim claim, LinkedListNode<LockClaim> place)
    {
        claim.Place = place;
        Waiters += place.Previous is null ? 0 : 1;
        SessionClaims claims = _sessions.GetValueOrDefault(claim.Session) ?? (_sessions[claim.Session] = new SessionClaims());
        claims.All.Add(claim);
        if (claim.HasTurn)
        {
            claims.Turns.Add(claim);
        }
    }

    private sealed class SessionClaims
    {
        public SortedSet<LockClaim> All { get; } = new(LockClaim.InSession);

        /// <summary>Kept apart, because a client with waiters asks for them after every entry.</summary>
        public SortedSet<LockClaim> Turns { get; } = new(LockClaim.InSession);
    }
}
