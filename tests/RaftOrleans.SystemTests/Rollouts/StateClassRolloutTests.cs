using System.Diagnostics;
using Xunit.Abstractions;

namespace RaftOrleans.SystemTests.Rollouts;

/// <summary>Plain, journaled and transactional grains under load, while rolling restarts change their state class.</summary>
[Collection(Clusters.OnLoopback)]
[Tier(Tier.Long)]
public sealed class StateClassRolloutTests(ITestOutputHelper output)
{
    private readonly long _start = Stopwatch.GetTimestamp();

    [Fact]
    public async Task No_acknowledged_value_changes_when_a_member_is_added_or_renamed_and_the_build_is_taken_back()
    {
        await using RolloutCluster cluster = new();
        await cluster.StartAsync("First");
        await using Payers payers = new(cluster);
        await UntilEachAccountAsync(Pays);

        await RollOutAsync("First", "Added");
        Assert.All(payers.Accounts, static account => Assert.NotEqual(0, account.Acknowledged.Points));
        await RollOutAsync("Added", "First");
        await RollOutAsync("First", "Added");

        await RollOutAsync("Added", "Renamed");
        await UntilEachAccountAsync(NamesBothMembers);
        await RollOutAsync("Renamed", "Added");
        await UntilEachAccountAsync(Pays);

        output.WriteLine($"{payers.Accounts.Sum(static account => account.Acknowledged.Cents)} payments were acknowledged");

        async Task RollOutAsync(string from, string to)
        {
            string[] before = cluster.Migrations;
            for (int silo = 0; silo < RolloutCluster.Size; silo++)
            {
                await cluster.ReplaceAsync(silo, to);
                output.WriteLine($"{Stopwatch.GetElapsedTime(_start).TotalSeconds:F0} s: silo {silo} runs {to};"
                    + $" {cluster.Migrations.Length} migrations so far");
                if (from != "Renamed" && to != "Renamed")
                {
                    await UntilEachAccountAsync(Pays);
                }
            }

            string[] migrations = cluster.Migrations;
            int CountOf(string line) => migrations.Count(one => one == line) - before.Count(one => one == line);
            string[] crossings = [.. Payers.Kinds.Select(kind => $"migrated {kind.ToLowerInvariant()} from {from} to {to}")];
            output.WriteLine(string.Join('\n', crossings.Select(line => $"  {CountOf(line)} {line}")));
            foreach (IGrouping<string, string> alike in payers.Failures.GroupBy(static one => one.Split(':')[0], StringComparer.Ordinal))
            {
                output.WriteLine($"  {alike.Count()} calls failed like {alike.Last().Split('\n')[0]}");
            }

            payers.Failures.Clear();

            // No account is active on the renaming build, so none can leave it.
            Assert.True(from == "Renamed" || CountOf(crossings[0]) > 0, $"no plain grain has carried its state from {from} to {to}");
        }

        // Only a call that begins from now on counts.
        Task UntilEachAccountAsync(Func<AccountHistory, int, bool> isReached)
        {
            (AccountHistory Account, int Calls)[] waiting = [.. payers.Accounts.Select(static account => (account, account.Calls))];
            return cluster.UntilAsync(() =>
            {
                waiting = Array.FindAll(waiting, one => !isReached(one.Account, one.Calls));
                string[] violations = [.. payers.Accounts.SelectMany(static account => account.Violations.Take(3))];
                Assert.True(violations.Length == 0, string.Join('\n', violations));
                IEnumerable<string> lines = waiting.Select(static one => $"{one.Account.Path}: {one.Account.LastFailure.Message}");
                return Task.FromResult(waiting.Length == 0 ? null : $"waited for {isReached.Method.Name}\n{string.Join('\n', lines)}");
            });
        }
    }

    private static bool Pays(AccountHistory account, int calls) => account.LastPaid > calls;

    private static bool NamesBothMembers(AccountHistory account, int calls) => account.LastFailure is var (call, message) && call > calls
        && message.Contains("'Cents'", StringComparison.Ordinal) && message.Contains("'Amount'", StringComparison.Ordinal);
}
