using System.Buffers.Binary;

namespace RaftOrleans.Grains;

/// <content>
/// The leases of other silos. A silo that was declared dead may run on for seconds before it learns of that, so the others revoke its lease: they
/// write the version of its last renewal into the document, which is empty otherwise.
/// </content>
internal sealed partial class SiloLeases
{
    private const int LooksPerLease = 20;

    /// <summary>Waits until the activations of a lost silo have certainly ended. A silo that lives has given them up itself.</summary>
    public async Task WaitUntilOverAsync(SiloAddress silo, CancellationToken cancellation = default)
    {
        while (_cluster.CurrentSnapshot.GetSiloStatus(silo) is var status and (SiloStatus.Dead or SiloStatus.None))
        {
            // The answer may be as old as the question: a renewal after that is not in it.
            long asked = _clock.GetTimestamp();
            DocumentVersion lease = await Group.ReadAsync(NameOf(silo), cancellation);
            if (lease.Version == 0)
            {
                _seen.TryRemove(silo, out _);
                return;
            }

            long since = Note(silo, lease);
            if (_clock.GetElapsedTime(since, asked) >= _time)
            {
                return;
            }

            if (status == SiloStatus.Dead && lease.Bytes.IsEmpty && !await TryRevokeAsync(silo, lease.Version, cancellation))
            {
                continue;
            }

            // A silo that finds its lease revoked gives it back early.
            while (_seen.ContainsKey(silo) && RestOf(_time, since) is { Ticks: > 0 } rest)
            {
                await Task.Delay(rest < _time / LooksPerLease ? rest : _time / LooksPerLease, _clock, cancellation);
            }
        }
    }

    /// <summary>Waits like <see cref="WaitUntilOverAsync"/>, and takes the lease away for good.</summary>
    public async Task RemoveAsync(SiloAddress silo)
    {
        while (await Group.ReadAsync(NameOf(silo)) is { Version: > 0 } lease)
        {
            // Only a version that was there before the wait is known to be over.
            await WaitUntilOverAsync(silo);
            if (_cluster.CurrentSnapshot.GetSiloStatus(silo) is not (SiloStatus.Dead or SiloStatus.None)
                || await Group.RemoveAsync(NameOf(silo), lease.Version))
            {
                return;
            }
        }
    }

    /// <returns>False if the lease has been renewed or revoked since that version.</returns>
    internal async Task<bool> TryRevokeAsync(SiloAddress silo, long version, CancellationToken cancellation)
    {
        byte[] renewal = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(renewal, version);
        return (await Group.PutAsync(NameOf(silo), version, renewal, cancellation)).IsDone;
    }

    /// <summary>Notes the renewals of all silos. The lease of a lost silo counts from when its last one was seen, and its callers wait so long.</summary>
    private async Task WatchAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            await TryUntilAsync(NoteAllAsync, _stop.Token);
            await PauseAsync(_time / LooksPerLease);
        }
    }

    private async Task NoteAllAsync(CancellationToken cancellation)
    {
        HashSet<SiloAddress> gone = [.. _seen.Keys];
        await foreach (Document lease in Group.ListAsync(Prefix, EndOfNames, cancellation))
        {
            SiloAddress silo = SiloOf(lease);
            Note(silo, new DocumentVersion(lease.Version, lease.Content));
            gone.Remove(silo);
        }

        foreach (SiloAddress silo in gone)
        {
            _seen.TryRemove(silo, out _);
        }
    }

    /// <returns>When the latest renewal of the lease was first seen.</returns>
    private long Note(SiloAddress silo, DocumentVersion lease)
    {
        long renewal = lease.Bytes.IsEmpty ? lease.Version : BinaryPrimitives.ReadInt64LittleEndian(lease.Bytes.Span);
        (long Renewal, long Since) now = (renewal, _clock.GetTimestamp());
        return _seen.AddOrUpdate(silo, now, (_, seen) => seen.Renewal >= renewal ? seen : now).Since;
    }
}
