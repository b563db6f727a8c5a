namespace RaftOrleans.Grains;

/// <summary>Knows which silos lead the groups of the grain storages, for their balance and for the placement of grains.</summary>
internal sealed class StorageLeaders(
    IEnumerable<StorageLayout> storages,
    SiloNodes nodes,
    SiloLinks links,
    SiloPosts posts,
    ISiloStatusOracle silos,
    [Clock] TimeProvider time)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private volatile Dictionary<string, SiloAddress> _leaders = [];

    public StorageLayout[] Storages { get; } = [.. storages];

    /// <summary>The silo that led a group in the latest survey, or null.</summary>
    public SiloAddress? SiloOf(string group) => _leaders.GetValueOrDefault(group);

    /// <summary>The node that leads a group, if it is on this silo.</summary>
    public NodeServer? FindLeader(string group) =>
        nodes.FindAny(group) is { Core.Leader: var leader } any && any.Peers.FindLocal(leader) is { IsLeader: true } found ? found : null;

    /// <param name="takesMore">False while the silo stops or is drained.</param>
    public StorageRoles OwnRoles(bool takesMore)
    {
        ILookup<bool, string> isLed = Storages.SelectMany(static one => one.Groups).ToLookup(group => FindLeader(group) is not null);
        IEnumerable<string> followed = isLed[false]
            .Where(group => takesMore && nodes.FindAny(group) is { Core.IsReadyVoter: true, Peers.SeesMajority: true });
        return new StorageRoles(silos.SiloName, [.. isLed[true]], [.. followed]);
    }

    /// <summary>Asks all silos, and leaves out those that do not answer.</summary>
    public async Task<Dictionary<SiloAddress, StorageRoles>> SurveyAsync(CancellationToken stop)
    {
        SiloAddress[] asked = [.. silos.GetActiveSilos().Except(links.Absent.Select(static link => link.Address))];
        StorageRoles?[] answers = await Task.WhenAll(asked.Select(silo => AskAsync(silo, stop)));
        Dictionary<SiloAddress, StorageRoles> survey = [];
        Dictionary<string, SiloAddress> leaders = [];
        foreach ((SiloAddress silo, StorageRoles? roles) in asked.Zip(answers))
        {
            if (roles is not null)
            {
                survey[silo] = roles;
                Array.ForEach(roles.Leads, group => leaders[group] = silo);
            }
        }

        _leaders = leaders;
        return survey;
    }

    private async Task<StorageRoles?> AskAsync(SiloAddress silo, CancellationToken stop)
    {
        try
        {
            Task<SiloTraits> call = posts.Of(silo).GetTraits();
            call.Ignore();
            return (await call.WaitAsync(Timeout, time, stop)).Storage;
        }
        catch (Exception failure) when (failure is TimeoutException or OrleansException)
        {
            return null;
        }
    }
}
