namespace RaftOrleans.Library;

/// <summary>The leases of the other silos: doubts those that are not renewed, and tells when one is over. Thread-safe.</summary>
/// <remarks><see cref="LeaseKeeper"/> explains the protocol.</remarks>
internal sealed class OtherLeases(DocumentClient group, ISiloList silos, Func<TimeSpan> now, LeaseOptions options)
{
    /// <summary>A lease is doubted after this share of its length without a write, so that the wait runs while the cluster detects the loss.</summary>
    private const double DoubtAfter = 1.0 / 3;

    private readonly Lock _lock = new();

    /// <summary>The documents that this silo is changing. A slow group gets each change only once.</summary>
    private readonly HashSet<string> _changing = [];
    private Look _last = new(TimeSpan.Zero, []);
    private TaskCompletionSource<Look>? _next;
    private TimeSpan _awaitedSince;
    private TimeSpan _notedAt;
    private TimeSpan _servedSince; // the end of the latest time in which the group answered no look

    /// <summary>Runs work that a later round repeats. A silo that stopped at a failure could never activate a grain again.</summary>
    public static async Task<bool> TryAsync(Func<Task> work)
    {
        try
        {
            await work();
            return true;
        }
        catch (Exception)
        {
            return false;
        }
    }

    /// <summary>Waits until the activations that a lost silo has registered so far have certainly ended.</summary>
    /// <returns>The version of the lease that is over, or 0 if there is none. Null for a silo that lives: it gives up its activations itself.</returns>
    /// <exception cref="TimeoutException">The group does not answer.</exception>
    public async Task<long?> WaitUntilOverAsync(string silo, CancellationToken cancellationToken)
    {
        TimeSpan begun = now();
        while (silos.LifeOf(silo) != SiloLife.Living)
        {
            // An answer may be as old as its question, and the silo may have begun a new lease since.
            Look look = await NextLookAsync().WaitAsync(cancellationToken);
            Seen? lease = look.Leases.GetValueOrDefault(silo);
            if (look.Sent >= begun
                && (lease is null || !options.Duties.WaitsForLease() || (lease.Record.IsDoubted && look.Sent - lease.Since >= lease.Record.Length)))
            {
                return lease?.Version ?? 0;
            }
        }

        return null;
    }

    /// <summary>Waits like <see cref="WaitUntilOverAsync"/>, and removes the lease.</summary>
    /// <returns>False for a silo that lives.</returns>
    public async Task<bool> RemoveAsync(string silo)
    {
        while (await WaitUntilOverAsync(silo, CancellationToken.None) is { } version)
        {
            if (version == 0 || (await group.DeleteAsync(LeaseRecord.Prefix + silo, version)).IsDone)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Takes the leases and revocations that a read has returned.</summary>
    public void Note(List<Document> documents, TimeSpan sent)
    {
        Look look = new(sent, []);
        List<(string Silo, Seen Lease)> leases = [];
        TaskCompletionSource<Look>? next;
        TimeSpan servedSince;
        lock (_lock)
        {
            TimeSpan noted = now();
            servedSince = _servedSince = noted - _notedAt >= options.Length * DoubtAfter ? noted : _servedSince;
            _notedAt = noted;
            foreach (Document document in documents.Where(static document => document.Name.StartsWith(LeaseRecord.Prefix, StringComparison.Ordinal)))
            {
                string silo = document.Name[LeaseRecord.Prefix.Length..];
                look.Leases[silo] = _last.Leases.GetValueOrDefault(silo) is { } seen && seen.Version == document.Version
                    ? seen
                    : new Seen(document.Version, LeaseRecord.Read(document.Content.Span, options.Length), now());
                leases.Add((silo, look.Leases[silo]));
            }

            (_last, next, _next) = (look, _next, null);
        }

        List<Document> revocations = documents.FindAll(static document => document.Name.StartsWith(LeaseRecord.RevokedPrefix, StringComparison.Ordinal));
        foreach ((string silo, Seen lease) in leases.Where(one => one.Silo != silos.Self))
        {
            // No silo could write during an election, and a doubt would end the leases that have only paused for it.
            Judge(silo, lease, unwritten: sent - (lease.Since > servedSince ? lease.Since : servedSince), revocations);
        }

        foreach (Document done in revocations.Where(one => !look.Leases.ContainsKey(one.Name[LeaseRecord.RevokedPrefix.Length..]) && silos.IsFirst(null)))
        {
            Change(done.Name, () => group.DeleteAsync(done.Name, done.Version));
        }

        next?.SetResult(look);
    }

    /// <summary>Ends the waits with a failure.</summary>
    public void Fail(Exception failure)
    {
        TaskCompletionSource<Look>? next;
        lock (_lock)
        {
            (next, _next) = (_next, null);
        }

        next?.SetException(failure);
    }

    /// <summary>Applies the timeout of calls to the waits. The reads that they wait for have none.</summary>
    public void FailIfSilent()
    {
        lock (_lock)
        {
            if (_next is null || now() - _awaitedSince < options.Client.Timeout)
            {
                return;
            }
        }

        Fail(new TimeoutException(FormattableString.Invariant($"group '{group.Client.Name}' did not answer within {options.Client.Timeout.TotalSeconds} s")));
    }

    private void Judge(string silo, Seen lease, TimeSpan unwritten, List<Document> revocations)
    {
        (string name, string revocation) = (LeaseRecord.Prefix + silo, LeaseRecord.RevokedPrefix + silo);
        if (silos.IsPredecessor(silo))
        {
            Change(name, () => group.DeleteAsync(name, DocumentCommand.AnyVersion));
            return;
        }

        SiloLife life = silos.LifeOf(silo);
        bool isLate = unwritten >= lease.Record.Share(DoubtAfter);
        bool isSuspect = life == SiloLife.Dead
            || (isLate && (life == SiloLife.Unknown || silos.IsFirst(without: silo)))
            || (lease.Record.IsIdle && silos.IsSilent(silo) && unwritten >= lease.Record.Length * DoubtAfter);
        if (isSuspect && !lease.Record.IsDoubted)
        {
            Change(name, () => group.PutAsync(name, lease.Version, (lease.Record with { IsDoubted = true, Replaced = lease.Version }).Encode()));
        }

        // A silo that was declared dead may run on for seconds, and its writes would keep every doubt away.
        if (life == SiloLife.Dead && !revocations.Exists(document => document.Name == revocation))
        {
            Change(revocation, () => group.PutAsync(revocation, 0, default));
        }
    }

    private void Change(string name, Func<Task> change)
    {
        lock (_lock)
        {
            if (!_changing.Add(name))
            {
                return;
            }
        }

        _ = ChangeAsync();

        async Task ChangeAsync()
        {
            await TryAsync(change);
            lock (_lock)
            {
                _changing.Remove(name);
            }
        }
    }

    private Task<Look> NextLookAsync()
    {
        lock (_lock)
        {
            if (_next is null)
            {
                (_next, _awaitedSince) = (new TaskCompletionSource<Look>(), now());
            }

            return _next.Task;
        }
    }

    /// <param name="Since">When this silo first saw the version.</param>
    private sealed record Seen(long Version, LeaseRecord Record, TimeSpan Since);

    /// <param name="Sent">When the read was sent.</param>
    private sealed record Look(TimeSpan Sent, Dictionary<string, Seen> Leases);
}
