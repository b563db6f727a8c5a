using System.Net;
using System.Text.Json;

namespace RaftOrleans.SystemTests;

/// <summary>An application that uses the library with its defaults, files, and Orleans' clustering for development.</summary>
[Collection(Clusters.OnLoopback)]
[Tier(Tier.Long)]
public sealed class LibraryTests
{
    [UnixFact]
    public async Task A_silo_that_comes_back_alone_has_not_forgotten_what_the_others_know()
    {
        string directory = Directory.CreateTempSubdirectory("silo-library-").FullName;
        await using (SiloCluster cluster = await SiloCluster.StartFirstAsync(directory))
        {
            using HttpClient http = new() { BaseAddress = cluster.Addresses[0], Timeout = TestProcess.Deadline };
            await cluster.ReadAsync(0, "/health/ready");
            Assert.Equal(HttpStatusCode.OK, await SetAsync(http, 1));

            // The group was made on the first silo alone, and its nodes go to the others, which have never seen them.
            await cluster.SettledAsync();
            while (await SetAsync(http, 2) != HttpStatusCode.OK)
            {
            }

            await cluster.KillAsync(0, 1, 2);
            await cluster.StartMissingAsync(1);

            // One of three can neither answer nor decide. If nodes began anew on the first silo, they would.
            Assert.NotEqual(HttpStatusCode.OK, await SetAsync(http, 3));
            JsonElement status = await cluster.GetAsync(0, "/api/status");
            Assert.Single(status.GetProperty("nodes").EnumerateArray(), static node => node.GetProperty("is_alive").GetBoolean());
        }

        Directory.Delete(directory, recursive: true);
    }

    private static async Task<HttpStatusCode> SetAsync(HttpClient http, int value)
    {
        using HttpResponseMessage response = await http.PostAsJsonAsync("/api/set", new { key = "seat", value, timeout_ms = 2_000 });
        return response.StatusCode;
    }
}
