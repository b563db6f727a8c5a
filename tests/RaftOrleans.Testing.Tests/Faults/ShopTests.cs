using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace RaftOrleans.Testing.Tests;

/// <summary>Tests <see cref="CustomerGrain"/> as a user would: with retries, and with a check that follows each order by its ID.</summary>
/// <remarks>
/// <c>RAFT_LONG_TESTS</c> runs it on three silos with the default settings. There a seed can miss a bug, so it takes several.
/// </remarks>
[Tier(Tier.Long)]
public sealed class ShopTests(ITestOutputHelper output)
{
    private const int Customers = 20;
    private const int Attempts = 3;

    private readonly ConcurrentBag<(int Customer, int Id)> _confirmed = [];
    private int _lastId;

    public static TheoryData<ShopBug> Cases => [.. Enum.GetValues<ShopBug>()];

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task A_run_fails_if_and_only_if_the_shop_has_a_bug(ShopBug bug)
    {
        bool isAlone = !LongTests.IsEnlarged && bug is not (ShopBug.None or ShopBug.ConflictIsOverwritten);
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(
            isAlone ? 1 : 3, silo => silo.AddRaftGrainStorageAsDefault().UseRaftReminders().Services.AddSingleton(new ShopBuild(bug)));

        Task run = LongTests.IsEnlarged ? RunWithDefaultsAsync(silos) : RunBrieflyAsync(silos, bug);

        if (bug == ShopBug.None)
        {
            await run;
            return;
        }

        RaftTestRunException failure = await Assert.ThrowsAsync<RaftTestRunException>(() => run);
        output.WriteLine(failure.Message);
        Assert.IsType<Xunit.Sdk.EmptyException>(failure.InnerException);
        Assert.NotEqual(0, failure.Round);
    }

    private async Task RunWithDefaultsAsync(RaftTestSilos silos)
    {
        foreach (int seed in Enumerable.Range(LongTests.Seed, 5))
        {
            await silos.RunUnderFaultsAsync(OrderAsync, CheckAsync, seed);
        }
    }

    /// <summary>It ends at the first finding, usually in the first round. The further rounds leave chance no say.</summary>
    private async Task RunBrieflyAsync(RaftTestSilos silos, ShopBug bug)
    {
        // A single silo cannot split, and its pause loses nothing. So only the failed writes can show a bug there.
        RaftTestFaults faults = RaftTestFaults.Split | (silos.Count == 1 ? RaftTestFaults.Pause : RaftTestFaults.Kill);
        foreach (int seed in Enumerable.Range(LongTests.Seed, bug == ShopBug.None ? 1 : 30))
        {
            await silos.RunUnderFaultsAsync(OrderAsync, CheckAsync, seed, rounds: 1, faults);
        }
    }

    private async Task OrderAsync(RaftTestSilo silo, Random random)
    {
        (int customer, int id) = (random.Next(Customers), Interlocked.Increment(ref _lastId));
        ICustomerGrain grain = silo.Grains.GetGrain<ICustomerGrain>(customer);
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                await grain.Order(id);
                _confirmed.Add((customer, id));
                return;
            }
            catch (Exception) when (attempt < Attempts)
            {
                await Task.Delay(100 * attempt);
            }
        }
    }

    private async Task CheckAsync(RaftTestSilo silo, RaftTestCalls calls)
    {
        foreach (IGrouping<int, int> confirmed in _confirmed.ToLookup(static order => order.Customer, static order => order.Id))
        {
            ICustomerGrain grain = silo.Grains.GetGrain<ICustomerGrain>(confirmed.Key);
            int[] stored = await grain.GetOrders();
            Assert.Distinct(stored);
            Assert.Empty(confirmed.Except(stored));
            Assert.Empty(confirmed.Except(await grain.GetReminded()));
        }
    }
}
