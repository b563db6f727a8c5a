using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using RaftOrleans.RegisterSilo;
using RaftOrleans.Testing;
using Xunit.Abstractions;

namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>Tellers on all silos move money, while one silo after another is cut off or killed.</summary>
public sealed class BankTests(ITestOutputHelper output)
{
    private const int TellersPerSilo = 3;
    private const int TransfersBeforeFault = 30;

    /// <summary>Long enough for the participants to ask the next activation of a lost transaction manager.</summary>
    private static readonly TimeSpan SplitTime = TimeSpan.FromSeconds(3);

    private readonly int[] _acknowledged = new int[LongTests.Count(2, 25, 50)];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_bank_keeps_its_sum_through_splits_and_kills(bool hasRaftDirectory)
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(
            3, silo => AddBank(silo.AddRaftGrainStorageAsDefault(), hasRaftDirectory), new() { Timeout = TimeSpan.FromMinutes(3) });
        for (int round = 0; round < _acknowledged.Length; round++)
        {
            await StrikeAsync(silos, round);
            output.WriteLine($"round {round}: {_acknowledged[round]} transfers were acknowledged");
        }

        // An activation could show what the storage does not have.
        await silos.RestartAsync(silos);
        Bank bank = silos[0].Services.GetRequiredService<Bank>();
        for (int round = 0; round < _acknowledged.Length; round++)
        {
            Books? books = null;
            await silos.RunAsync(wait => wait.UntilAsync("an audit", async () => (books = await bank.AuditAsync(round)) is not null));
            Assert.Equal((round, 0), (round, books!.Balance));
            Assert.InRange(books.Deposits, _acknowledged[round], long.MaxValue);
        }
    }

    /// <summary>By default, a participant asks for an outcome after a minute, so each fault would have to last as long.</summary>
    internal static void AddBank(ISiloBuilder silo, bool hasRaftDirectory)
    {
        silo.UseTransactions().Services.AddSingleton<Bank>()
            .Configure<TransactionalStateOptions>(static options => options.RemoteTransactionPingFrequency = TimeSpan.FromSeconds(0.5));
        if (hasRaftDirectory)
        {
            silo.AddRaftGrainDirectoryAsDefault();
        }
    }

    private async Task StrikeAsync(RaftTestSilos silos, int round)
    {
        using CancellationTokenSource stop = new();
        Task[] tellers =
        [
            .. silos.SelectMany(static silo => Enumerable.Repeat(silo.Services.GetRequiredService<Bank>(), TellersPerSilo))
                .Select(bank => Task.Run(() => TellAsync(bank, round, stop.Token))),
        ];
        try
        {
            await silos.RunAsync(wait => wait.UntilAsync(
                $"transfers in round {round}", () => Task.FromResult(Volatile.Read(ref _acknowledged[round]) >= TransfersBeforeFault)));
            (RaftTestSilo victim, bool kills) = (silos[new Random(round).Next(silos.Count)], round % 3 == 1);
            await (kills ? silos.KillAsync(victim) : silos.PartitionAsync([victim]));
            await Task.Delay(kills ? TimeSpan.Zero : SplitTime);
            await (kills ? silos.RestartAsync(victim) : silos.HealAsync());
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(tellers);
        }
    }

    private async Task TellAsync(Bank bank, int branch, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await bank.TransferAsync(branch).WaitAsync(stop);
                if (Interlocked.Increment(ref _acknowledged[branch]) > 2 * TransfersBeforeFault)
                {
                    // The restart of the victim needs the processors too.
                    await Task.Delay(250, CancellationToken.None);
                }
            }
            catch (Exception)
            {
                // The transfer may be whole or absent. On a killed silo, each call fails at once.
                await Task.Delay(250, CancellationToken.None);
            }
        }
    }
}
