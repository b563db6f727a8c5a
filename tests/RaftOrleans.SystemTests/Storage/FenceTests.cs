using System.Diagnostics;
using System.Text.Json;
using Xunit.Abstractions;

namespace RaftOrleans.SystemTests.Storage;

/// <summary>
/// Two silos that know nothing of each other have the same nodes, over one database: every node lives twice. The disk belongs to who opened it
/// last, so whatever either of them acknowledges is there.
/// </summary>
[Tier(Tier.Gate)]
public sealed class FenceTests(ITestOutputHelper output)
{
    private const int Wanted = 20;

    [PostgreSqlFact]
    public async Task Nodes_that_live_twice_lose_nothing_that_either_has_acknowledged()
    {
        string settings = Settings();
        AppendingClient[] clients = [new("first"), new("second")];
        await using (TestProcess first = Programs.StartFree(file: settings))
        {
            await first.ReadyAsync();
            await AppendAsync(clients[0], first);
            await using TestProcess second = Programs.StartFree(file: settings);
            await second.ReadyAsync();
            await AppendAsync(clients[1], second);

            // Now each takes the disks away from the other, again and again.
            await Task.WhenAll(AppendAsync(clients[0], first), AppendAsync(clients[1], second));
            Assert.Contains("has lost its disk to a later one", first.Errors + second.Errors, StringComparison.Ordinal);
        }

        await using TestProcess last = Programs.StartFree(file: settings);
        await last.ReadyAsync();
        foreach (AppendingClient client in clients)
        {
            await client.AssertKeptAsync(last);
            output.WriteLine($"{client.Acknowledged} writes acknowledged, all found");
        }
    }

    private static async Task AppendAsync(AppendingClient client, TestProcess silo)
    {
        int before = client.Acknowledged;
        long start = Stopwatch.GetTimestamp();
        while (client.Acknowledged < before + Wanted)
        {
            Assert.True(
                Stopwatch.GetElapsedTime(start) < TestProcess.Deadline,
                $"{client.Acknowledged - before} of {Wanted} writes were acknowledged in {TestProcess.Deadline.TotalSeconds} s; last: {client.LastAnswer}\n{silo.Errors}");
            await client.AppendAsync(silo.Client);
        }
    }

    private static string Settings()
    {
        object database = new { ProviderType = "AdoNet", ConnectionName = "tests" };
        return JsonSerializer.Serialize(new
        {
            Storage = new { Provider = "Grain:disks" },
            ConnectionStrings = new { tests = PostgreSqlFactAttribute.ConnectionString },
            Orleans = new { ServiceId = $"test-{Guid.NewGuid():N}", GrainStorage = new { disks = database } },
        });
    }
}
