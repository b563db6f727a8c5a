using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Metadata;
using Orleans.Placement;
using Orleans.Providers;
using Orleans.Runtime.Placement;
using RaftOrleans.Consensus;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Providers;

[Tier(Tier.Gate)]
public class StatePlacementTests
{
    private const int Grains = 300;
    private static readonly (string, string) Storage = ("Orleans:GrainStorage:Default:ProviderType", "Raft");

    public interface IPlaced : IGrainWithIntegerKey
    {
        /// <summary>Counts the call in its state.</summary>
        Task<(SiloAddress Silo, int Calls)> Visit();
    }

    public interface IFiltered : IGrainWithIntegerKey
    {
        Task<SiloAddress> Locate();
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Leaders_even_out_without_a_failed_call_and_grains_start_at_them_and_stay()
    {
        await using FoundedCluster silos = new(founders: 3, TestPorts.Take, Storage, ("Raft:PlaceGrainsWithState", "true"));
        await silos.StartAsync(0, 1, 2);
        await silos.UntilGroupsExistAsync();
        await silos.UntilAsync(() => IsEven(silos[0]), "the leaders are even after the start");
        await silos.StopAsync(2);
        await silos.StartAsync(2);
        SiloAddress restarted = silos[2].Get<ILocalSiloDetails>().SiloAddress;
        await silos.UntilAsync(() => IsEven(silos[0]) && LeadersOf(silos[0]).Contains(restarted), "they are even after a restart");

        IPlaced[] grains = [.. Enumerable.Range(0, Grains).Select(key => silos[0].Get<IGrainFactory>().GetGrain<IPlaced>(key))];
        StatePlacement placement = Assert.IsType<StatePlacement>(StrategyOf<PlacedGrain>(silos[0]));
        SiloAddress?[] leaders = [.. grains.Select(grain => silos[0].Get<StorageLeaders>().SiloOf(placement.GroupOf(grain.GetGrainId())))];
        int calls = 0;
        SiloAddress[] homes = await VisitAsync();
        Assert.InRange(homes.Zip(leaders).Count(static one => one.First.Equals(one.Second)), 0.85 * Grains, Grains);
        Assert.All(homes.CountBy(static silo => silo), static silo => Assert.InRange(silo.Value, 1, Grains / 2));

        // The placement and the storage agree about the group of a state.
        IRaftGroups groups = silos[0].Get<IRaftGroups>();
        foreach (GrainId grain in grains.Take(8).Select(static grain => grain.GetGrainId()))
        {
            ReadAnswer found = await groups.Group(placement.GroupOf(grain)).ReadAsync(DocumentCommand.Read($"calls/{grain}"));
            Assert.Single(DocumentAnswer.Read(found.Result).Documents);
        }

        foreach (string group in silos[2].Get<SiloNodes>().LedGroups)
        {
            await Handover.RunAsync(groups.Group(group), FoundedCluster.NameOf(2), TimeSpan.FromSeconds(30), default);
        }

        await silos.UntilAsync(
            async () => (await VisitAsync()).SequenceEqual(homes) && silos[2].Get<SiloNodes>().LedGroups.Count > 0 && IsEven(silos[0]),
            "they are even again under load, and no grain has moved");

        async Task<SiloAddress[]> VisitAsync()
        {
            (SiloAddress Silo, int Calls)[] visits = await Task.WhenAll(grains.Select(static grain => grain.Visit()));
            Assert.Equal([++calls], visits.Select(static visit => visit.Calls).Distinct());
            return [.. visits.Select(static visit => visit.Silo)];
        }
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task A_follower_that_could_not_win_an_election_asks_for_no_leadership()
    {
        const string section = "Orleans:GrainStorage:Default";
        await using FoundedCluster silos = new(founders: 4, TestPorts.Take, Storage, ($"{section}:Groups", "1"), ($"{section}:Nodes", "4"));
        await silos.StartAsync(0, 1, 2, 3);
        int[] followers = [];
        await silos.UntilAsync(() => (followers = [.. silos.Running.Where(CouldLead)]).Length == 3, "all followers could lead");

        silos.Network.Cut(followers[0], followers[1]);
        silos.Network.Cut(followers[0], followers[2]);

        await silos.UntilAsync(() => !CouldLead(followers[0]) && followers.Any(CouldLead), "only those with a majority could lead");
        silos.Network.Heal();
        await silos.UntilAsync(() => silos.Running.Count(CouldLead) == 3, "all could lead again");

        bool CouldLead(int silo) => silos[silo].Get<StorageLeaders>().OwnRoles(takesMore: true).CouldLead.Length > 0;
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_a_grain_with_Raft_state_and_without_a_placement_is_placed_and_only_on_request(bool isOn)
    {
        await using FoundedCluster silos = new(founders: 0, TestPorts.Take, Storage);
        await silos.StartAsync(0, isOn ? [("Raft:PlaceGrainsWithState", "true")] : []);

        Assert.Equal(isOn, StrategyOf<PlacedGrain>(silos[0]) is StatePlacement);
        Assert.Equal(isOn, StrategyOf<InheritingGrain<string>>(silos[0]) is StatePlacement);
        Assert.IsType<PreferLocalPlacement>(StrategyOf<LocalGrain>(silos[0]));
        Assert.Same(silos[0].Get<PlacementStrategy>(), StrategyOf<ElsewhereGrain>(silos[0]));
    }

    [Fact]
    public async Task A_placement_filter_wins_over_leaders_and_shares()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(
            3,
            static silo => silo.AddRaftGrainStorageAsDefault().Services.AddPlacementFilter<OneSilo, OneSilo>(ServiceLifetime.Transient),
            new() { ConfigureHost = static host => host.Configuration["Raft:PlaceGrainsWithState"] = "true" });

        SiloAddress[] homes = await Task.WhenAll(Enumerable.Range(0, 30).Select(key => silos[1].Grains.GetGrain<IFiltered>(key).Locate()));

        Assert.IsType<StatePlacement>(StrategyOf<FilteredGrain>(silos[1].Services.GetRequiredService<IHost>()));
        Assert.Single(homes.Distinct());
    }

    private static PlacementStrategy StrategyOf<TGrain>(IHost silo) =>
        silo.Get<PlacementStrategyResolver>().GetPlacementStrategy(silo.Get<GrainTypeResolver>().GetGrainType(typeof(TGrain)));

    private static SiloAddress[] LeadersOf(IHost silo) =>
        [.. silo.Get<StorageLayout>().Groups.Select(silo.Get<StorageLeaders>().SiloOf).OfType<SiloAddress>()];

    private static bool IsEven(IHost silo) => LeadersOf(silo) is { Length: 4 } leaders && leaders.Distinct().Count() == 3;

    public sealed class PlacedGrain([PersistentState("calls")] IPersistentState<int> calls, ILocalSiloDetails silo) : Grain, IPlaced
    {
        public async Task<(SiloAddress Silo, int Calls)> Visit()
        {
            calls.State++;
            await calls.WriteStateAsync();
            await calls.ReadStateAsync();
            return (silo.SiloAddress, calls.State);
        }
    }

    public sealed class InheritingGrain<T> : Grain<List<T>>, IGrainWithGuidKey;

    public sealed class OneSilo() : PlacementFilterStrategy(order: 0), IPlacementFilterDirector
    {
        public IEnumerable<SiloAddress> Filter(
            PlacementFilterStrategy filterStrategy, PlacementTarget target, IEnumerable<SiloAddress> silos) => silos.Order().Take(1);
    }

    [AttributeUsage(AttributeTargets.Class)]
    public sealed class OneSiloAttribute() : PlacementFilterAttribute(new OneSilo());

    [OneSilo]
    public sealed class FilteredGrain(ILocalSiloDetails silo) : Grain<int>, IFiltered
    {
        public Task<SiloAddress> Locate() => Task.FromResult(silo.SiloAddress);
    }

    [PreferLocalPlacement]
    public sealed class LocalGrain : Grain<int>, IGrainWithGuidKey;

    [StorageProvider(ProviderName = "database")]
    public sealed class ElsewhereGrain : Grain<int>, IGrainWithGuidKey;
}
