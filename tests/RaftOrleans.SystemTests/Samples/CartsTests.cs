using System.Text.Json;

namespace RaftOrleans.SystemTests.Samples;

/// <summary>The sample whose code does not speak of Raft.</summary>
[Tier(Tier.Long)]
public sealed class CartsTests
{
    [Fact]
    public async Task A_cart_survives_the_process_until_its_reminder_empties_it()
    {
        string directory = Directory.CreateTempSubdirectory("carts-").FullName;
        string port = $"--Raft:Port={TestPorts.Take(1)[0]}";
        await using (TestProcess first = await StartAsync("7.00:00:00"))
        {
            await first.SendAsync(HttpMethod.Post, "/eve/apple");
            await first.SendAsync(HttpMethod.Post, "/eve/apple");
            await first.KillAsync();
        }

        await using (TestProcess second = await StartAsync("00:00:01"))
        {
            JsonElement cart = await second.SendAsync(HttpMethod.Get, "/eve");
            Assert.Equal(2, cart.GetProperty("items").GetProperty("apple").GetInt32());

            await second.SendAsync(HttpMethod.Post, "/eve/pear");

            // Where the machine takes a second to store the reminder, its first time has passed, and the next is a minute later.
            using CancellationTokenSource late = new(TimeSpan.FromMinutes(1) + TestProcess.Deadline);
            while ((await second.SendAsync(HttpMethod.Get, "/eve")).GetProperty("items").EnumerateObject().Any())
            {
                await Task.Delay(50, late.Token);
            }
        }

        Directory.Delete(directory, recursive: true);

        Task<TestProcess> StartAsync(string keptFor) => Programs.StartSampleAsync(
            "Carts", directory, $"--contentRoot={RepositoryTop.OutputOf("Carts")}", port, "--Raft:GatewayPort=0", $"--KeptFor={keptFor}");
    }
}
