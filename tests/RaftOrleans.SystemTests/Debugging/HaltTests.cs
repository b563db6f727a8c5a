using System.Text.Json;
using RaftOrleans.Testing;

namespace RaftOrleans.SystemTests.Debugging;

/// <summary>A process stands still for five minutes, as at a breakpoint.</summary>
[Tier(Tier.Long)]
public sealed class HaltTests : IDisposable
{
    /// <summary>It is real time, because the timeouts of Orleans and of the kernel are part of the test.</summary>
    private static readonly TimeSpan Halt = TimeSpan.FromMinutes(5);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("halt-");

    /// <summary>One test lets them share the five minutes.</summary>
    [Fact]
    public Task The_host_an_application_and_both_test_clusters_continue() => Task.WhenAll(
        HostContinuesAsync(),
        ApplicationContinuesAsync(),
        FounderJoinsAsync(),
        TestPassesAsync(nameof(RaftTestCluster)),
        TestPassesAsync(nameof(RaftTestSilos)));

    public void Dispose() => _directory.Delete(recursive: true);

    private static bool IsSold(JsonElement answer) => answer.GetProperty("ok").GetBoolean();

    private static async Task HostContinuesAsync()
    {
        await using TestProcess host = Programs.StartFree();
        await host.ReadyAsync();
        await host.Client.WriteAsync("/api/set", new { key = "before", value = 42 });

        await HaltAsync(host);

        await host.Client.WriteAsync("/api/set", new { key = "after", value = 43 });
        Assert.Equal(42, (await host.Client.ReadAsync("/api/get/before")).GetProperty("value").GetInt32());
    }

    private static async Task TestPassesAsync(string cluster)
    {
        await using TestProcess test = new(Programs.Command("RaftOrleans.SystemTests", cluster));
        await test.LineAsync(HaltedTest.Line, TestProcess.Deadline * 3);

        await HaltAsync(test);

        await test.TypeAsync("\n");
        Assert.True(await test.ExitAsync(within: TestProcess.Deadline * 3) == 0, test.Printed);
    }

    private static async Task HaltAsync(TestProcess process)
    {
        process.Freeze(true);
        await Task.Delay(Halt);
        process.Freeze(false);
    }

    private async Task ApplicationContinuesAsync()
    {
        await using TestProcess shop = await Programs.StartSampleAsync(
            "Tickets", _directory.FullName, "--Raft:Data=data", $"--Raft:Port={TestPorts.Take(1)[0]}", "--Raft:GatewayPort=0");
        Assert.True(IsSold(await shop.SendAsync(HttpMethod.Post, "/A1/first")));

        await HaltAsync(shop);

        Assert.False(IsSold(await shop.SendAsync(HttpMethod.Post, "/A1/second")));
        Assert.True(IsSold(await shop.SendAsync(HttpMethod.Post, "/A2/second")));
    }

    private async Task FounderJoinsAsync()
    {
        int[] ports = TestPorts.Take(4);
        await using TestProcess first = Start(0);
        await first.LineAsync("warn: RaftOrleans.Grains.StepWatch", TestProcess.Deadline * 3);

        await HaltAsync(first);

        await using TestProcess second = Start(1);
        await Task.WhenAll(first.ReadyAsync(), second.ReadyAsync());
        Assert.True(IsSold(await first.SendAsync(HttpMethod.Post, "/A1/first")));

        TestProcess Start(int silo) => new(
            [
                .. Programs.Command("Tickets", "--urls=http://127.0.0.1:0 --Raft:GatewayPort=0"),
                $"--Raft:Members=127.0.0.1:{ports[0]},127.0.0.1:{ports[1]}", $"--Raft:Self=127.0.0.1:{ports[silo]}",
                $"--Raft:Name=silo-{silo}", $"--Raft:Data=silo-{silo}", $"--Raft:Port={ports[2 + silo]}",
            ],
            _directory.FullName);
    }
}
