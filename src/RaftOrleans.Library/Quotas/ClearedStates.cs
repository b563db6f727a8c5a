using System.Runtime.CompilerServices;

namespace RaftOrleans.Library;

/// <summary>The states of one group of a grain storage, as one process uses them. It has cleared states collected, and keeps their fences. Thread-safe.</summary>
/// <remarks>
/// <para>1. A holder, such as the state object of an activation, that finds or leaves a state empty gets a claim: the state was unchanged at some version.</para>
/// <para>2. Its next change carries that version. If the state is missing then, the group refuses the change when its horizon is higher, because another
/// writer may have written and cleared the state. That is the fence, and it needs no clock.</para>
/// <para>3. The group announces each horizon before it counts. Every process then lists the cleared states up to it, and renews the claims that none of
/// them contradicts. So a holder may stay idle for any time.</para>
/// <para>4. Any process moves to the announced horizon after a grace period, and removes the cleared states up to it.</para>
/// </remarks>
internal sealed class ClearedStates(DocumentClient documents, QuotaDuties duties)
{
    /// <summary>The time between two calls of <see cref="TendAsync"/>.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    private readonly ConditionalWeakTable<object, Claim> _claims = [];
    private long _known = -1; // the highest announced horizon that this process has read; -1 before the first
    private long _seen = -1; // the one of the last look
    private TimeSpan _renewedAt;
    private volatile bool _mustRenew;
    private volatile bool _isUsed;

    /// <summary>How long the other processes have for their renewals.</summary>
    public TimeSpan Grace { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The same once half of the quota is used.</summary>
    public TimeSpan UrgentGrace { get; init; } = TimeSpan.FromSeconds(10);

    private GroupClient Client => documents.Client;

    /// <inheritdoc cref="DocumentClient.FindAsync"/>
    public async Task<Document> ReadAsync(object holder, string name)
    {
        _isUsed = true;
        long known = await KnownAsync(CancellationToken.None);
        Document found = await documents.FindAsync(name);
        Note(holder, found.Content.IsEmpty ? new Claim(name, found.Version, Math.Max(known, found.Version)) : null);
        return found;
    }

    /// <summary>Writes a state, or clears it with an empty content.</summary>
    /// <returns>The new version; null if the stored one is not the expected one.</returns>
    public async Task<long?> WriteAsync(object holder, string name, long expected, ReadOnlyMemory<byte> content)
    {
        _isUsed = true;
        DocumentOutcome outcome = await documents.PutUnchangedAsync(name, expected, UnchangedAt(holder, name, expected), content);
        if (outcome.IsDone)
        {
            Note(holder, content.IsEmpty ? new Claim(name, outcome.Version, outcome.Version) : null);
        }

        return outcome.IsDone ? outcome.Version : null;
    }

    public async Task<DocumentOutcome> RemoveAsync(object holder, string name, long expected)
    {
        DocumentOutcome outcome = await documents.DeleteUnchangedAsync(name, expected, UnchangedAt(holder, name, expected));
        if (outcome.IsDone)
        {
            Note(holder, null);
        }

        return outcome;
    }

    /// <summary>Whether half of the quota is used.</summary>
    public async Task<bool> IsCrowdedAsync(CancellationToken cancellationToken) =>
        (await AskAsync(new CollectionRequest(CollectionStep.Look), ReadConsistency.Linearizable, cancellationToken)).IsUrgent;

    /// <summary>Takes the next step of rules 3 and 4. What fails is due again at the next call. One call may run at a time.</summary>
    public async Task TendAsync(CancellationToken cancellationToken)
    {
        if (!_isUsed)
        {
            return;
        }

        try
        {
            // A stale read lets an idle group sleep.
            await KnownAsync(cancellationToken);
            CollectionAnswer look = await AskAsync(new CollectionRequest(CollectionStep.Look), ReadConsistency.Stale, cancellationToken);
            if (look.Collection.Next != _seen)
            {
                // The renewal waits for the next call, so that it covers the reads in flight.
                (_seen, _mustRenew) = (look.Collection.Next, true);
            }
            else if (_mustRenew)
            {
                _mustRenew = false;
                await (_seen > 0 && duties.RenewsClaims() ? RenewAsync(cancellationToken) : Task.CompletedTask);
                _renewedAt = Client.Now;
            }
            else if (look.IsDue && Client.Now - _renewedAt >= (look.IsUrgent ? UrgentGrace : Grace))
            {
                await CollectAsync(cancellationToken);
            }
        }
        catch (Exception failure) when (failure is RaftException or TimeoutException)
        {
            _mustRenew = true;
        }
    }

    private long? UnchangedAt(object holder, string name, long expected) =>
        _claims.TryGetValue(holder, out Claim? claim) && claim.Version == expected && claim.Name == name
            ? duties.FencesAtHorizon() ? claim.UnchangedAt : long.MaxValue
            : null;

    private void Note(object holder, Claim? claim)
    {
        if (claim is not null)
        {
            _claims.AddOrUpdate(holder, claim);
            if (claim.UnchangedAt < Volatile.Read(ref _known))
            {
                _mustRenew = true;
            }
        }
        else if (_claims.TryGetValue(holder, out _))
        {
            // Unlike the removal, the lookup takes no lock.
            _claims.Remove(holder);
        }
    }

    /// <summary>A version that every change after this call exceeds. The first look must be current, or new claims would lie below the horizon.</summary>
    private async ValueTask<long> KnownAsync(CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _known) < 0)
        {
            await AskAsync(new CollectionRequest(CollectionStep.Look), ReadConsistency.Linearizable, cancellationToken);
        }

        return Math.Max(0, Volatile.Read(ref _known));
    }

    private async Task RenewAsync(CancellationToken cancellationToken)
    {
        CollectionAnswer page = await ListAsync("");
        DocumentCollection collection = page.Collection;
        HashSet<Claim> due = [.. _claims.Select(static held => held.Value).Where(claim => claim.UnchangedAt >= collection.Horizon && claim.UnchangedAt < collection.Next)];
        ILookup<string, Claim> byName = due.ToLookup(static claim => claim.Name, StringComparer.Ordinal);
        for (; page.Collection == collection; page = await ListAsync(page.Rest))
        {
            due.ExceptWith(page.Cleared.SelectMany(cleared => byName[cleared.Name].Where(claim => claim.Version != cleared.Version && duties.ComparesClaims())));
            if (page.Rest is null)
            {
                foreach (Claim claim in due)
                {
                    claim.UnchangedAt = collection.Next;
                }

                return;
            }
        }

        Task<CollectionAnswer> ListAsync(string from) => AskAsync(new CollectionRequest(CollectionStep.List, from), ReadConsistency.Linearizable, cancellationToken);
    }

    private async Task CollectAsync(CancellationToken cancellationToken)
    {
        CollectionRequest request = new(CollectionStep.Advance, Next: _seen);
        while (Learn(await Client.SendAsync(request.Encode(), cancellationToken)).Rest is { } rest)
        {
            request = new CollectionRequest(CollectionStep.Sweep, rest);
        }
    }

    private async Task<CollectionAnswer> AskAsync(CollectionRequest request, ReadConsistency consistency, CancellationToken cancellationToken) =>
        Learn((await Client.AskAsync(request.Encode(), consistency, cancellationToken)).Result);

    /// <summary>Two answers at once may leave the lower version, which is safe, until the next look.</summary>
    private CollectionAnswer Learn(ReadOnlyMemory<byte> bytes)
    {
        CollectionAnswer answer = CollectionAnswer.Decode(bytes);
        Client.Floor.Saw(answer.Collection.Next);
        Volatile.Write(ref _known, Math.Max(Volatile.Read(ref _known), answer.Collection.Next));
        return answer;
    }

    /// <param name="version">The version of the empty document; 0 if there was none.</param>
    private sealed class Claim(string name, long version, long unchangedAt)
    {
        private long _unchangedAt = unchangedAt;

        public string Name => name;

        public long Version => version;

        /// <inheritdoc cref="DocumentChange.UnchangedAt"/>
        public long UnchangedAt { get => Volatile.Read(ref _unchangedAt); set => Volatile.Write(ref _unchangedAt, value); }
    }
}
