using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace RaftOrleans.SystemTests.Samples;

/// <summary>The sample with a replicated object.</summary>
[Collection(Clusters.OnLoopback)]
[Tier(Tier.Long)]
public sealed class TicketsTests
{
    [Fact]
    public async Task One_process_sells_a_seat_once_and_tells_of_each_sale()
    {
        string directory = Directory.CreateTempSubdirectory("tickets-").FullName;
        await using (TestProcess sample = await Programs.StartSampleAsync("Tickets", directory, $"--Raft:Port={TestPorts.Take(1)[0]}", "--Raft:GatewayPort=0", "--Raft:Data=data"))
        {
            Assert.True((await sample.SendAsync(HttpMethod.Post, "/A1/eve")).GetProperty("ok").GetBoolean());
            JsonElement second = await sample.SendAsync(HttpMethod.Post, "/A1/bob");
            Assert.False(second.GetProperty("ok").GetBoolean());
            Assert.Equal("eve", second.GetProperty("sale").GetProperty("customer").GetString());

            using StreamReader changes = new(await sample.Client.GetStreamAsync("/changes"));
            Assert.Contains("\"A1\"", await changes.ReadLineAsync(), StringComparison.Ordinal);
            await HealthyAsync(sample);
        }

        Directory.Delete(directory, recursive: true);
    }

    /// <summary>A host that waited for the stream would outlast the test.</summary>
    [UnixFact]
    public async Task An_open_stream_does_not_hold_up_the_stop()
    {
        string directory = Directory.CreateTempSubdirectory("tickets-").FullName;
        string[] settings =
            [$"--Raft:Port={TestPorts.Take(1)[0]}", "--Raft:GatewayPort=0", "--Raft:Data=data", "--shutdownTimeoutSeconds=3600"];
        await using (TestProcess sample = await Programs.StartSampleAsync("Tickets", directory, settings))
        {
            using StreamReader changes = new(await sample.Client.GetStreamAsync("/changes"));
            Assert.NotNull(await changes.ReadLineAsync());

            sample.Signal(PosixSignal.SIGTERM);

            Assert.Equal(0, await sample.ExitAsync());
        }

        Directory.Delete(directory, recursive: true);
    }

    [UnixFact]
    public async Task The_loss_of_one_of_three_processes_fails_no_sale_of_the_others_and_the_loss_of_all_forgets_none()
    {
        string directory = Directory.CreateTempSubdirectory("tickets-").FullName;
        int[] ports = TestPorts.Take(3);
        TestProcess[] silos = await Task.WhenAll(Enumerable.Range(0, 3).Select(StartAsync));
        try
        {
            int sold = 0;
            foreach (TestProcess silo in silos)
            {
                await BuyAsync(silo);
            }

            for (int lost = 0; lost < LongTests.Count(1, silos.Length); lost++)
            {
                // A group with two of three nodes does not survive the loss of one.
                await HealthyAsync(silos[lost]);
                await silos[lost].KillAsync();
                await BuyAsync(silos[(lost + 1) % 3]);
                await BuyAsync(silos[(lost + 2) % 3]);

                silos[lost] = await StartAsync(lost);
                await BuyAsync(silos[lost]);
                AssertNoErrors(silos[(lost + 1) % 3]);
                AssertNoErrors(silos[(lost + 2) % 3]);
            }

            JsonElement before = await silos[0].SendAsync(HttpMethod.Get, "/");
            await Task.WhenAll(silos.Select(static silo => silo.KillAsync()));
            silos = await Task.WhenAll(Enumerable.Range(0, 3).Select(StartAsync));
            Assert.Equal(before.GetRawText(), (await silos[1].SendAsync(HttpMethod.Get, "/")).GetRawText());
            Assert.Equal(sold, before.EnumerateObject().Count());

            Task<JsonElement> BuyAsync(TestProcess silo) =>
                silo.SendAsync(HttpMethod.Post, string.Create(CultureInfo.InvariantCulture, $"/{++sold}/eve"));
        }
        finally
        {
            await Task.WhenAll(silos.Select(static silo => silo.DisposeAsync().AsTask()));
            Directory.Delete(directory, recursive: true);
        }

        Task<TestProcess> StartAsync(int silo) => Programs.StartSampleAsync(
            "Tickets", directory, $"--Raft:Port={ports[silo]}", "--Raft:GatewayPort=0", $"--Raft:Data=data-{silo}", "--Raft:Cluster=cluster");
    }

    /// <summary>Orleans reports the calls that were on their way to a lost silo as errors, and the library leaves an application's logs as they are.</summary>
    private static void AssertNoErrors(TestProcess silo)
    {
        string[] ofLostCalls =
            ["Orleans.Messaging", "Orleans.Runtime.Messaging", "Orleans.Networking", "Orleans.Runtime.GrainCallCancellationManager", "Orleans.Runtime.GrainDirectory", "Polly"];
        string[] errors = [.. silo.Output.Split("\nfail: ").Skip(1).Where(entry => !Array.Exists(ofLostCalls, category => entry.StartsWith(category, StringComparison.Ordinal)))];
        Assert.True(errors.Length == 0, errors.FirstOrDefault());
    }

    private static async Task HealthyAsync(TestProcess silo)
    {
        using CancellationTokenSource late = new(TestProcess.Deadline);
        while (true)
        {
            using HttpResponseMessage response = await silo.Client.GetAsync("/health", late.Token);
            if (await response.Content.ReadAsStringAsync(late.Token) == "Healthy")
            {
                return;
            }

            await Task.Delay(100, late.Token);
        }
    }
}
