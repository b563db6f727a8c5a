using System.Net.Sockets;
using Xunit.Abstractions;

namespace RaftOrleans.SystemTests;

/// <summary>Tellers on three hosts move money in Orleans transactions. Each fault lasts until its silo is declared dead.</summary>
[Collection(nameof(Alone))]
[Tier(Tier.Gate)]
public sealed class BankOnHostsTests(ITestOutputHelper output)
{
    private const int Tellers = 9;
    private const int FewRounds = 2;

    private static readonly int[] Hosts = [.. Enumerable.Range(0, TestHosts.Count)];

    private readonly int[] _acknowledged = new int[LongTests.Count(FewRounds, 10)];

    [NetworkNamespaceFact]
    public async Task A_bank_keeps_its_sum_through_splits_and_kills()
    {
        // The long form has the default settings, with which a split takes more than a minute.
        string quick =
            _acknowledged.Length == FewRounds ? "--Raft:LostAfter=3s --Transactions:RemoteTransactionPingFrequency=00:00:01" : "";
        await using RegisterCluster cluster = new(quick) { HasRaftDirectory = false };
        await cluster.SettledAsync();
        for (int round = 0; round < _acknowledged.Length; round++)
        {
            await StrikeAsync(cluster, round);
            FaultRounds.Tell(output, $"round {round + 1}: {_acknowledged[round]} transfers were acknowledged");
        }

        // An activation could show what the storage does not have.
        await cluster.KillAsync(Hosts);
        await cluster.SettledAsync();
        for (int round = 0; round < _acknowledged.Length; round++)
        {
            Books? books = null;
            await UntilAsync(
                cluster, "an audit", async () => (books = await cluster.HttpOf(0).GetFromJsonAsync<Books>($"/bank/{round}")) != null);
            Assert.Equal((round, 0), (round, books!.Balance));
            Assert.InRange(books.Deposits, _acknowledged[round], long.MaxValue);
        }
    }

    private static async Task UntilAsync(RegisterCluster cluster, string what, Func<Task<bool>> condition)
    {
        using CancellationTokenSource late = new(TestProcess.Deadline * 4);
        while (!await condition())
        {
            if (late.IsCancellationRequested)
            {
                Assert.Fail($"the wait for {what} timed out\n{cluster.Output}");
            }

            await Task.Delay(100, CancellationToken.None);
        }
    }

    private async Task StrikeAsync(RegisterCluster cluster, int round)
    {
        using CancellationTokenSource stop = new();
        Task[] tellers =
            [.. Enumerable.Range(0, Tellers).Select(teller => TellAsync(cluster.HttpOf(teller % Hosts.Length), round, stop.Token))];
        try
        {
            await UntilMoreAsync(30);
            int victim = round % Hosts.Length;
            if (round % 4 == 1)
            {
                await cluster.KillAsync(victim);
            }
            else
            {
                cluster.Hosts.SetLink(victim, isUp: false);
            }

            HttpClient witness = cluster.HttpOf((victim + 1) % Hosts.Length);
            await UntilAsync(cluster, "the death of a silo", async () => await witness.GetFromJsonAsync<int>("/silos") < Hosts.Length);
            await UntilMoreAsync(1);
            cluster.Hosts.SetLink(victim, isUp: true);
            await UntilAsync(cluster, "the end of the dead silo", () => Task.FromResult(cluster.HasEnded(victim)));
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(tellers);
        }

        await cluster.SettledAsync();

        Task UntilMoreAsync(int transfers)
        {
            int goal = Volatile.Read(ref _acknowledged[round]) + transfers;
            return UntilAsync(cluster, "transfers", () => Task.FromResult(Volatile.Read(ref _acknowledged[round]) >= goal));
        }
    }

    private async Task TellAsync(HttpClient silo, int branch, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                using HttpResponseMessage answer = await silo.PostAsync(new Uri($"/bank/{branch}", UriKind.Relative), null, stop);
                answer.EnsureSuccessStatusCode();
                Interlocked.Increment(ref _acknowledged[branch]);
            }
            catch (Exception failure) when (failure is HttpRequestException or SocketException or OperationCanceledException)
            {
                // The transfer may be whole or absent.
                await Task.Delay(200, CancellationToken.None);
            }
        }
    }

    private sealed record Books(long Balance, long Deposits);
}
