using System.Net;

namespace RaftOrleans.Grains.Tests.Providers;

public class FairSharesTests
{
    /// <summary>A leader is the number of its silo, which may have gone, or -1 for none.</summary>
    [Theory]
    [InlineData(3, new[] { 0, 0, 1, 2 }, 0.95)]
    [InlineData(3, new[] { 0, 0, 0, 0 }, 0.48)]
    [InlineData(4, new[] { 0, 1, 2, 3 }, 0.98)]
    [InlineData(20, new[] { 0, 1, 2, 3 }, 0.28)]
    [InlineData(3, new[] { -1, 7, 1, 2 }, 0.48)]
    public void Grains_go_to_their_leader_until_it_has_one_and_a_half_shares(int count, int[] leaders, double atLeader)
    {
        const int grains = 10_000;
        SiloAddress[] silos = [.. Enumerable.Range(0, count).Select(AddressOf)];
        SiloAddress?[] wishes = [.. new Random(1).GetItems(leaders, grains).Select(static silo => silo < 0 ? null : AddressOf(silo))];
        FairShares shares = new();

        SiloAddress[] chosen = Array.ConvertAll(wishes, wish => shares.Choose(wish, silos));

        Assert.Empty(chosen.Except(silos));
        Assert.InRange(chosen.CountBy(static silo => silo).Max(static silo => silo.Value), 1, 1.5 * grains / count);
        Assert.InRange(chosen.Zip(wishes).Count(static one => one.First.Equals(one.Second)), atLeader * grains, grains);
    }

    [Theory]
    [InlineData(4)]
    [InlineData(5)]
    public void A_silo_that_begins_to_lead_gets_no_crowd(int silosBefore)
    {
        SiloAddress[] silos = [.. Enumerable.Range(0, 5).Select(AddressOf)];
        FairShares shares = new();
        for (int grain = 0; grain < 500; grain++)
        {
            shares.Choose(silos[0], silos[..silosBefore]);
        }

        Assert.InRange(Enumerable.Range(0, 60).Count(_ => shares.Choose(silos[4], silos).Equals(silos[4])), 17, 23);
    }

    private static SiloAddress AddressOf(int silo) => SiloAddress.New(IPAddress.Loopback, 1000 + silo, 1);
}
