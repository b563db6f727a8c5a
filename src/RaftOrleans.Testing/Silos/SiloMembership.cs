using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Testing;

/// <summary>Reads and changes the list of silos through the side that has a majority of the founders.</summary>
/// <remarks>It skips the time of Orleans' probes instead of shortening them. Short probes kill healthy silos on a busy machine.</remarks>
internal sealed class SiloMembership(FoundedCluster cluster)
{
    /// <summary>The running silos that one silo reaches in both directions. Of all such sides, it has the most founders.</summary>
    public int[] MainSide => cluster.Running
        .Select(one => cluster.Running.Where(other => cluster.Network.AreLinked(one, other)).OrderBy(other => other != one).ToArray())
        .MaxBy(side => (side.Count(HasSeat), side.Length)) ?? [];

    public bool HasMajority => MainSide.Count(HasSeat) > cluster.Founders / 2;

    /// <summary>Explains the timeouts of a cluster that has started; null while it has a majority.</summary>
    public string? LackOfMajority => HasMajority || cluster.Silos.All(silo => cluster.ProcessOf(silo)!.State == SiloProcess.Starting)
        ? null
        : $"The cluster has no majority: {(cluster.Founders / 2) + 1} of its {cluster.Founders} founding silos must run and reach"
            + " each other. Until then, writes wait and no silo is declared dead, so no grain moves to another silo.";

    /// <summary>The running silos that the main side has not declared dead.</summary>
    public int[] Active => MainSide is [var voter, ..]
        ? [.. cluster.Running.Where(silo => StatusAt(voter, silo) != SiloStatus.Dead)]
        : [];

    /// <summary>Declares the silos dead that no silo of the majority reaches, and waits until all of it knows.</summary>
    public Task DeclareLostAsync(Wait wait) =>
        DeclareAsync(silo => HasEnded(silo) || !MainSide.Any(one => cluster.Network.AreLinked(one, silo)), wait);

    /// <summary>The same for silos that have ended, which the majority would soon find by their closed ports.</summary>
    public Task DeclareEndedAsync(Wait wait) => DeclareAsync(HasEnded, wait);

    /// <summary>Waits until the silos of the majority have the latest list, and know each other's grain classes.</summary>
    public Task SpreadAsync(Wait wait) => wait.UntilAsync("the silos to learn the list of silos", () => TrySpreadAsync(wait));

    public async Task<bool> TrySpreadAsync(Wait wait)
    {
        int[] side = MainSide;
        if (!HasMajority)
        {
            return true;
        }

        MembershipVersion latest = new((await Get<IMembershipTable>(side[0]).ReadAllAsync(wait.Token)).Version.Version);
        await Task.WhenAll(side.Select(silo => Task.WhenAny(
            Get<IClusterMembershipService>(silo).Refresh(latest, wait.Token).AsTask(), cluster.ProcessOf(silo)!.Ended)));
        if (!side.All(silo => Get<IClusterMembershipService>(silo).CurrentSnapshot.Version >= latest && KnowsAll(silo, side)))
        {
            return false;
        }

        wait.Reason = "they are loading their reminders";
        await Task.WhenAll(side.Select(silo => ReminderLoading.WaitAsync(cluster.ProcessOf(silo)!.Host.Services, wait.Token)));
        return true;
    }

    /// <summary>If a silo of the side was declared dead, this stays false until it has stopped.</summary>
    private bool KnowsAll(int silo, int[] side) => side.All(other =>
        StatusAt(silo, other) == SiloStatus.Active && Get<IClusterManifestProvider>(silo).Current.Silos.ContainsKey(AddressOf(other)));

    private SiloStatus StatusAt(int silo, int other) =>
        Get<IClusterMembershipService>(silo).CurrentSnapshot.GetSiloStatus(AddressOf(other));

    private async Task DeclareAsync(Func<int, bool> isLost, Wait wait)
    {
        await wait.UntilAsync(
            "the majority to declare the lost silos dead", async () => !HasMajority || await TryDeclareAsync(isLost, wait.Token));
        await wait.UntilAsync(
            "the silos to learn the list of silos",
            async () => await TrySpreadAsync(wait) && !(HasMajority && MainSide.Any(SeesOneLeave)));

        // The version of a silo's list does not rule this out; see ClosedPorts.
        bool SeesOneLeave(int silo) => Get<IClusterMembershipService>(silo).CurrentSnapshot.Members.Values.Any(
            member => member.Status is SiloStatus.ShuttingDown or SiloStatus.Stopping
                && cluster.Silos.Where(isLost).Select(FoundedCluster.NameOf).Contains(member.Name));
    }

    /// <returns>Whether no lost silo is left.</returns>
    private async Task<bool> TryDeclareAsync(Func<int, bool> isLost, CancellationToken cancellation)
    {
        int voter = MainSide.FirstOrDefault();
        IMembershipTable table = Get<IMembershipTable>(voter);
        MembershipTableData list = await table.ReadAllAsync(cancellation);
        HashSet<string> names = [.. cluster.Silos.Where(isLost).Select(FoundedCluster.NameOf)];
        if (list.Members.FirstOrDefault(row => row.Item1.Status != SiloStatus.Dead && names.Contains(row.Item1.SiloName))
            is not (MembershipEntry lost, string version))
        {
            return true;
        }

        // The vote tells Orleans that the silo has not left by itself.
        lost.AddSuspector(AddressOf(voter), DateTime.UtcNow);
        lost.Status = SiloStatus.Dead;
        await table.UpdateRowAsync(lost, version, list.Version.Next(), cancellation);
        return false;
    }

    private bool HasEnded(int silo) => cluster.ProcessOf(silo)!.Killed.IsCancellationRequested;

    private bool HasSeat(int silo) => Get<FoundingGroup>(silo).Node is not null;

    private SiloAddress AddressOf(int silo) => Get<ILocalSiloDetails>(silo).SiloAddress;

    private T Get<T>(int silo)
        where T : notnull => cluster.ProcessOf(silo)!.Host.Services.GetRequiredService<T>();
}
