using System.Text.Json;
using Orleans.GrainDirectory;

namespace RaftOrleans.Grains;

/// <summary>Where each grain is active, in a Raft group. A grain has one activation, also while the network is split.</summary>
/// <remarks>
/// An entry names the activation of a grain and is only replaced by a writer that has read it. The activations of a silo count as long as the
/// silo has its lease, so nobody replaces them before it is over; see <see cref="SiloLeases"/>.
/// </remarks>
internal sealed class GroupGrainDirectory(Lazy<SiloLeases> leases) : IGrainDirectory
{
    private const string Prefix = "grain/";

    /// <summary>Comes after all names with the prefix.</summary>
    private const string EndOfNames = "grain0";

    /// <summary>Stands in an entry for an identity that JSON cannot hold. A reader knows the grain that it asks for.</summary>
    private static readonly GrainId NoGrain = GrainId.Create("#", "#");

    private SiloLeases Leases => leases.Value;

    private GroupDocuments Group => leases.Value.Group;

    public Task<GrainAddress?> Register(GrainAddress address) => Register(address, null, default);

    public Task<GrainAddress?> Register(GrainAddress address, GrainAddress? previousAddress) => Register(address, previousAddress, default);

    public async Task<GrainAddress?> Register(GrainAddress address, GrainAddress? previousAddress, CancellationToken cancellationToken)
    {
        await Leases.HoldAsync(address, cancellationToken);
        string name = NameOf(address.GrainId);
        byte[] entry = JsonSerializer.SerializeToUtf8Bytes(name == Prefix + address.GrainId ? address : With(address, NoGrain));
        long replaced = 0;
        while (true)
        {
            if ((await Group.PutAsync(name, replaced, entry, cancellationToken)).IsDone)
            {
                return address;
            }

            (replaced, GrainAddress? found) = await FindAsync(address.GrainId, cancellationToken);
            if (found is not null)
            {
                if (!found.Matches(previousAddress))
                {
                    return found;
                }

                await Leases.WaitUntilOverAsync(found.SiloAddress!, cancellationToken);
            }
        }
    }

    public Task<GrainAddress?> Lookup(GrainId grainId) => Lookup(grainId, default);

    public async Task<GrainAddress?> Lookup(GrainId grainId, CancellationToken cancellationToken) =>
        (await FindAsync(grainId, cancellationToken)).Address;

    public Task Unregister(GrainAddress address) => Unregister(address, default);

    public async Task Unregister(GrainAddress address, CancellationToken cancellationToken)
    {
        string name = NameOf(address.GrainId);
        while (await FindAsync(address.GrainId, cancellationToken) is { Address: { } found } entry && found.Matches(address))
        {
            await Leases.WaitUntilOverAsync(found.SiloAddress!, cancellationToken);
            if ((await Group.DeleteAsync(name, entry.Version, cancellationToken)).IsDone)
            {
                return;
            }
        }
    }

    /// <remarks>Orleans waits for this before it looks at the next change of the cluster, so the work is done in the background.</remarks>
    public Task UnregisterSilos(List<SiloAddress> siloAddresses)
    {
        if (Leases.IsFirstSilo)
        {
            // The other silos would only do the same again. Entries that stay, because this silo stops, are replaced when they are needed.
            RemoveAsync([.. siloAddresses]).Ignore();
        }

        return Task.CompletedTask;
    }

    /// <summary>Removes the leases of silos that are gone, and then their entries.</summary>
    public async Task RemoveAsync(HashSet<SiloAddress> silos)
    {
        await Task.WhenAll(silos.Select(Leases.RemoveAsync));
        await foreach (Document document in Group.ListAsync(Prefix, EndOfNames))
        {
            if (silos.Contains(Read(document.Content).SiloAddress!))
            {
                await Group.RemoveAsync(document.Name, document.Version);
            }
        }
    }

    private static string NameOf(GrainId grain) => DocumentNames.Choose(Prefix + grain, grain, prefix: Prefix);

    private static GrainAddress With(GrainAddress address, GrainId grain) =>
        new() { GrainId = grain, ActivationId = address.ActivationId, SiloAddress = address.SiloAddress, MembershipVersion = address.MembershipVersion };

    private static GrainAddress Read(ReadOnlyMemory<byte> content) => JsonSerializer.Deserialize<GrainAddress>(content.Span)!;

    private async Task<(long Version, GrainAddress? Address)> FindAsync(GrainId grain, CancellationToken cancellation)
    {
        DocumentVersion found = await Group.ReadAsync(NameOf(grain), cancellation);
        return (found.Version, found.Version == 0 ? null : With(Read(found.Bytes), grain));
    }
}
