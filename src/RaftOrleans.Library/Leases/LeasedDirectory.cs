namespace RaftOrleans.Library;

/// <summary>One silo's part in a grain directory: where each grain is active. A grain has one activation, also while the network is split.</summary>
/// <remarks>
/// An entry names the activation of a grain and is only replaced by a writer that has read it. The activations of a silo count as long as the
/// silo has its lease, so the writer waits for the end of that lease between its read and its write.
/// </remarks>
internal sealed class LeasedDirectory : IDisposable
{
    /// <summary>Begins the name of every entry.</summary>
    public const string Prefix = "grain/";

    /// <summary>Comes after all names with the prefix.</summary>
    private const string EndOfNames = "grain0";

    private readonly Func<ReadOnlyMemory<byte>, string> _siloOf;

    /// <param name="connect">Creates a client of the directory's group.</param>
    /// <param name="siloOf">Reads the silo from an entry.</param>
    public LeasedDirectory(
        Func<ClientOptions, GroupClient> connect, ISiloList silos, Func<ReadOnlyMemory<byte>, string> siloOf, TimeProvider time, LeaseOptions options)
    {
        _siloOf = siloOf;
        Entries = new DocumentClient(connect(options.ForEntries));
        Leases = new LeaseKeeper(options.Duties.HasOwnClient() ? new DocumentClient(connect(options.ForLeases)) : Entries, silos, time, options);
    }

    public DocumentClient Entries { get; }

    public LeaseKeeper Leases { get; }

    public void Dispose() => Leases.Dispose();

    /// <summary>Waits for this silo's lease and writes an entry. Its activation must have a <see cref="HeldLease.Claim"/> before.</summary>
    /// <param name="replaces">Whether an entry that exists is the one to replace.</param>
    /// <returns>Null if the entry is written; otherwise the one that stays.</returns>
    public async Task<Document?> RegisterAsync(
        string name, ReadOnlyMemory<byte> entry, Func<ReadOnlyMemory<byte>, bool> replaces, CancellationToken cancellationToken)
    {
        await Leases.Held.WaitUntilHeldAsync(cancellationToken);
        for (Document found = default; !(await Entries.PutAsync(name, found.Version, entry, cancellationToken)).IsDone;)
        {
            found = await Entries.FindAsync(name, cancellationToken);
            if (found.Version == 0)
            {
                continue;
            }

            if (!replaces(found.Content))
            {
                return found;
            }

            await Leases.Others.WaitUntilOverAsync(_siloOf(found.Content), cancellationToken);
        }

        Leases.NoteEntry();
        return null;
    }

    /// <summary>Rewrites an entry under a new lease. A silo that has waited for the end of the previous lease can then no longer replace it.</summary>
    /// <returns>False if the entry is gone or names another activation.</returns>
    public async Task<bool> ConfirmAsync(string name, Func<ReadOnlyMemory<byte>, bool> isOwn)
    {
        while (await Entries.FindAsync(name) is { Version: > 0 } found && isOwn(found.Content))
        {
            if ((await Entries.PutAsync(name, found.Version, found.Content)).IsDone)
            {
                Leases.NoteEntry();
                return true;
            }
        }

        return false;
    }

    /// <param name="removes">Whether the entry is the one to remove.</param>
    public async Task UnregisterAsync(string name, Func<ReadOnlyMemory<byte>, bool> removes, CancellationToken cancellationToken)
    {
        while (await Entries.FindAsync(name, cancellationToken) is { Version: > 0 } found && removes(found.Content))
        {
            await Leases.Others.WaitUntilOverAsync(_siloOf(found.Content), cancellationToken);
            if ((await Entries.DeleteAsync(name, found.Version, cancellationToken)).IsDone)
            {
                return;
            }
        }
    }

    /// <summary>Removes the leases and entries of silos that are gone.</summary>
    public async Task RemoveSilosAsync(IReadOnlyList<string> silos)
    {
        // A silo that still runs may get a new lease. Only the entries from before the wait are known to be over.
        List<(string Silo, string Name, long Version)> entries = [];
        await foreach (Document entry in Entries.ListAsync(Prefix, EndOfNames))
        {
            if (_siloOf(entry.Content) is var silo && silos.Contains(silo))
            {
                entries.Add((silo, entry.Name, entry.Version));
            }
        }

        foreach (string silo in silos)
        {
            if (await Leases.Others.RemoveAsync(silo))
            {
                foreach ((_, string name, long version) in entries.Where(entry => entry.Silo == silo))
                {
                    await Entries.DeleteAsync(name, version);
                }
            }
        }
    }
}
