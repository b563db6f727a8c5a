using System.Text.Json;
using Orleans.GrainDirectory;

namespace RaftOrleans.Grains;

/// <summary>Orleans' view of a <see cref="LeasedDirectory"/>. An entry is the grain's address as JSON.</summary>
internal sealed class GroupGrainDirectory(Lazy<SiloLeases> leases) : IGrainDirectory
{
    private const string Prefix = LeasedDirectory.Prefix;

    /// <summary>Stands in an entry for an identity that JSON cannot hold. A reader knows the grain that it asks for.</summary>
    private static readonly GrainId NoGrain = GrainId.Create("#", "#");

    private LeasedDirectory Directory => leases.Value.Directory;

    public static string SiloOf(ReadOnlyMemory<byte> entry) => Read(entry, NoGrain).SiloAddress!.ToParsableString();

    public static Task<bool> ConfirmAsync(LeasedDirectory directory, GrainAddress address) =>
        directory.ConfirmAsync(NameOf(address.GrainId), found => Read(found, address.GrainId).Matches(address));

    public Task<GrainAddress?> Register(GrainAddress address) => Register(address, null, default);

    public Task<GrainAddress?> Register(GrainAddress address, CancellationToken cancellationToken) =>
        Register(address, null, cancellationToken);

    public Task<GrainAddress?> Register(GrainAddress address, GrainAddress? previousAddress) => Register(address, previousAddress, default);

    public async Task<GrainAddress?> Register(GrainAddress address, GrainAddress? previousAddress, CancellationToken cancellationToken)
    {
        leases.Value.Claim(address);
        GrainId grain = address.GrainId;
        string name = NameOf(grain);
        byte[] entry = JsonSerializer.SerializeToUtf8Bytes(name == Prefix + grain ? address : With(address, NoGrain));
        Document? other = await Directory.RegisterAsync(name, entry, found => Read(found, grain).Matches(previousAddress), cancellationToken);
        return other is { } stays ? await leases.Value.Unlisted.BackdateAsync(Read(stays.Content, grain), cancellationToken) : address;
    }

    public Task<GrainAddress?> Lookup(GrainId grainId) => Lookup(grainId, default);

    public async Task<GrainAddress?> Lookup(GrainId grainId, CancellationToken cancellationToken) =>
        await Directory.Entries.FindAsync(NameOf(grainId), cancellationToken) is { Version: > 0 } found
            ? await leases.Value.Unlisted.BackdateAsync(Read(found.Content, grainId), cancellationToken)
            : null;

    public Task Unregister(GrainAddress address) => Unregister(address, default);

    public Task Unregister(GrainAddress address, CancellationToken cancellationToken) =>
        Directory.UnregisterAsync(NameOf(address.GrainId), found => Read(found, address.GrainId).Matches(address), cancellationToken);

    public Task UnregisterSilos(List<SiloAddress> siloAddresses, CancellationToken cancellationToken) =>
        cancellationToken.IsCancellationRequested ? Task.FromCanceled(cancellationToken) : UnregisterSilos(siloAddresses);

    /// <remarks>Orleans waits for this before it looks at the next change of the cluster, so the work is done in the background.</remarks>
    public Task UnregisterSilos(List<SiloAddress> siloAddresses)
    {
        if (leases.Value.Silos.IsFirst(without: null))
        {
            // The other silos would only do the same again. Entries that stay, because this silo stops, are replaced when they are needed.
            RemoveAsync([.. siloAddresses]).Ignore();
        }

        return Task.CompletedTask;
    }

    /// <summary>Removes the leases and entries of silos that are gone.</summary>
    public Task RemoveAsync(IEnumerable<SiloAddress> silos) => Directory.RemoveSilosAsync([.. silos.Select(static silo => silo.ToParsableString())]);

    private static string NameOf(GrainId grain) => DocumentNames.Choose(Prefix + grain, grain, prefix: Prefix);

    private static GrainAddress With(GrainAddress address, GrainId grain) =>
        new() { GrainId = grain, ActivationId = address.ActivationId, SiloAddress = address.SiloAddress, MembershipVersion = address.MembershipVersion };

    private static GrainAddress Read(ReadOnlyMemory<byte> entry, GrainId grain) => With(JsonSerializer.Deserialize<GrainAddress>(entry.Span)!, grain);
}
