using System.Text.Json;

namespace RaftOrleans.Silo.Tests.Samples;

/// <summary>The sample whose code does not speak of Raft.</summary>
public sealed class CartsTests
{
    [Fact]
    [Trait("Long", "all")]
    public async Task A_cart_survives_the_process_until_its_reminder_empties_it()
    {
        string directory = Directory.CreateTempSubdirectory("carts-").FullName;
        string port = $"--Raft:Port={TestPorts.Take(1)[0]}";
        await using (SampleProcess first = await StartAsync("7.00:00:00"))
        {
            await first.SendAsync(HttpMethod.Post, "/eve/apple");
            await first.SendAsync(HttpMethod.Post, "/eve/apple");
            await first.KillAsync();
        }

        await using (SampleProcess second = await StartAsync("00:00:01"))
        {
            JsonElement cart = await second.SendAsync(HttpMethod.Get, "/eve");
            Assert.Equal(2, cart.GetProperty("items").GetProperty("apple").GetInt32());

            await second.SendAsync(HttpMethod.Post, "/eve/pear");

            // Where the machine takes a second to store the reminder, its first time has passed, and the next is a minute later.
            using CancellationTokenSource late = new(TimeSpan.FromMinutes(1) + SiloProcess.Deadline);
            while ((await second.SendAsync(HttpMethod.Get, "/eve")).GetProperty("items").EnumerateObject().Any())
            {
                await Task.Delay(50, late.Token);
            }
        }

        Directory.Delete(directory, recursive: true);

        Task<SampleProcess> StartAsync(string keptFor) => SampleProcess.StartAsync(
            "Carts", directory, $"--contentRoot={RepositoryTop.OutputOf("Carts")}", port, "--Raft:GatewayPort=0", $"--KeptFor={keptFor}");
    }
}
