namespace RaftOrleans.Grains;

/// <summary>Keeps a second silo from joining if each has its own list of groups: a group made twice would lose writes.</summary>
internal sealed class LoneSiloGuard(
    ClusterDocuments documents,
    ISiloStatusOracle silos,
    ILocalSiloDetails silo,
    IGrainFactory grains,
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
            throw new OrleansConfigurationException(
                $"this silo keeps the group metadata in its own files, and the cluster has another silo, {others[found].Endpoint}."
                + " Name a grain storage that all silos reach, AddRaftFiles(log, \"name\"), or let silos keep it together,"
                + " Orleans:Clustering:ProviderType=Raft with Members; on one machine a shared directory will do, ProviderType=Directory with a Path");
        }
    }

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
