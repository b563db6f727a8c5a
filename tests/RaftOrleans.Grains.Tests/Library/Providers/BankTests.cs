using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.Transactions;
using RaftOrleans.RegisterSilo;
using RaftOrleans.Testing;
using Xunit.Abstractions;

namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>Tellers on all silos move money in Orleans transactions, under random faults.</summary>
[Tier(Tier.Long)]
public sealed class BankTests(ITestOutputHelper output)
{
    private const int Branches = 4;

    [Theory]
    [InlineData(false, RaftTestFaults.Kill | RaftTestFaults.Split)]
    [InlineData(true, RaftTestFaults.All)]
    public async Task A_bank_keeps_its_sum(bool hasRaftDirectory, RaftTestFaults faults)
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(
            3, silo => AddBank(silo.AddRaftGrainStorageAsDefault(), hasRaftDirectory));
        int rounds = LongTests.Count(4, 25, 50);

        RaftTestCalls all = await silos.RunUnderFaultsAsync(TransferAsync, AuditAsync, seed: 1, rounds, faults);

        output.WriteLine($"{all}");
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

    private static Bank BankOf(RaftTestSilo silo) => silo.Services.GetRequiredService<Bank>();

    /// <summary>The call is a single transaction, so an abort must leave nothing. The exception makes it count as failed.</summary>
    private static async Task TransferAsync(RaftTestSilo silo, Random random)
    {
        Task transfer = BankOf(silo).TransferAsync(random.Next(Branches));
        if (await Record.ExceptionAsync(() => transfer) is OrleansTransactionAbortedException abort)
        {
            throw new InvalidOperationException(abort.Message);
        }

        await transfer;
    }

    private static async Task AuditAsync(RaftTestSilo silo, RaftTestCalls calls)
    {
        long deposits = 0;
        for (int branch = 0; branch < Branches; branch++)
        {
            Books books = await BankOf(silo).AuditAsync(branch) ?? throw new TimeoutException("a transaction is in doubt");
            Assert.Equal((branch, 0), (branch, books.Balance));
            deposits += books.Deposits;
        }

        Assert.InRange(deposits, calls.Succeeded, calls.Succeeded + calls.Unknown);
    }
}
