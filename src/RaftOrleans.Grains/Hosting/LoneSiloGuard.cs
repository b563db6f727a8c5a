namespace RaftOrleans.Grains;

/// <summary>Keeps a second silo from joining if each has its own list of groups: a group made twice would lose writes.</summary>
internal sealed class LoneSiloGuard(
    ClusterDocuments documents,
    ISiloStatusOracle silos,
    ILocalSiloDetails silo,
    IGrainFactory grains,
    IClusterManifestProvider manifests,
    LateRefusal late,
    [Clock] TimeProvider time)
    : ISiloPart
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    public void Join(SiloLifecycle lifecycle) =>
        lifecycle.On(SiloSteps.Checks, _ => CheckAsync(other => grains.GetGrain<IDocumentsGrain>(other.Endpoint.ToString())));

    /// <summary>Looks for another silo that hosts Raft groups.</summary>
    /// <param name="documentsOf">The grain that answers for a silo.</param>
    /// <exception cref="OrleansConfigurationException">There is one, and the two would share nothing.</exception>
    public async Task CheckAsync(Func<SiloAddress, IDocumentsGrain> documentsOf)
    {
        SiloAddress[] others = documents.IsShared
            ? []
            : [.. silos.GetApproximateSiloStatuses(onlyActive: true).Keys.Where(other => !other.Equals(silo.SiloAddress))];
        bool[] areThere = await Task.WhenAll(others.Select(other => IsThereAsync(documentsOf(other))));
        if (Array.IndexOf(areThere, true) is var found and >= 0)
        {
            throw new OrleansConfigurationException(Explain(others[found]));
        }

        // An earlier life of this silo cannot answer, and its successor would answer for it.
        foreach (SiloAddress silent in others.Where(other => !other.Endpoint.Equals(silo.SiloAddress.Endpoint)))
        {
            late.StopAsync(KeepAskingAsync(silent, documentsOf(silent))).Ignore();
        }
    }

    /// <summary>Silence proves nothing: the other silo may only be paused or busy.</summary>
    /// <returns>Why this silo must stop; null once either has left, or the other is known to host no groups.</returns>
    public async Task<string?> KeepAskingAsync(SiloAddress other, IDocumentsGrain grain)
    {
        await Task.Delay(Patience, time);
        while (MayHostGroups(other))
        {
            if (await IsThereAsync(grain) && MayHostGroups(other))
            {
                return Explain(other);
            }

            await Task.Delay(Patience, time);
        }

        return null;
    }

    private static string Explain(SiloAddress other) =>
        $"this silo keeps the group metadata in its own files, and the cluster has another silo, {other.Endpoint}."
        + " Name a grain storage that all silos reach, AddRaftFiles(log, \"name\"), or let silos keep it together,"
        + " Orleans:Clustering:ProviderType=Raft with Members; on one machine a shared directory will do,"
        + " ProviderType=Directory with a Path";

    private bool MayHostGroups(SiloAddress other) =>
        silos.CurrentStatus == SiloStatus.Active
        && silos.GetApproximateSiloStatus(other) == SiloStatus.Active
        && manifests.Current.Silos.GetValueOrDefault(other)?.Grains.ContainsKey(GrainType.Create(DocumentsGrain.Type)) != false;

    /// <summary>A silo may be listed although it was killed, an earlier life of this one for instance. Then it does not answer.</summary>
    private async Task<bool> IsThereAsync(IDocumentsGrain other)
    {
        try
        {
            await other.Read(nameof(LoneSiloGuard)).WaitAsync(Patience, time);
            return true;
        }
        catch (Exception failure) when (failure is TimeoutException or OrleansException)
        {
            return false;
        }
        catch (InvalidOperationException)
        {
            // It is there, and has no files at all.
            return true;
        }
    }
}
