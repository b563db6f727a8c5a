using System.Text.Json;

namespace RaftOrleans.SystemTests;

/// <summary>Silos on three hosts, with default settings and the Raft directory.</summary>
[Collection(Clusters.OnHosts)]
[Tier(Tier.Long)]
public sealed class StallTests
{
    /// <summary>Enough for each silo to have some.</summary>
    private const int Grains = 40;

    /// <summary>Twice the default lease.</summary>
    private static readonly TimeSpan Stall = TimeSpan.FromSeconds(3);

    [NetworkNamespaceFact]
    public async Task A_frozen_silo_keeps_its_activations_and_a_killed_one_is_replaced_without_Orleans_probes()
    {
        await using RegisterCluster cluster = new(settings: "");
        await cluster.SettledAsync();
        Guid[] activations = await CallGrainsAsync();
        await WriteAsync(2, "group/key");

        for (int host = 1; host < TestHosts.Count; host++)
        {
            cluster.SetFrozen(host, true);
            Task<Guid[]> waiting = CallGrainsAsync();

            // That host has not used the group before.
            await Task.WhenAll(WriteAsync(host - 1, "group/key"), Task.Delay(Stall));
            cluster.SetFrozen(host, false);

            Assert.Equal(activations, await waiting);
            Assert.Equal(0, await cluster.SettledAsync());
        }

        await cluster.KillAsync(2);
        await cluster.UntilLoggedAsync("is declared dead, because its connection and its port are closed");
        await WriteAsync(0, "group/key");

        Task<Guid[]> CallGrainsAsync() =>
            Task.WhenAll(Enumerable.Range(0, Grains).Select(async grain => (await WriteAsync(0, $"grain/{grain}")).GetProperty("activation").GetGuid()));

        async Task<JsonElement> WriteAsync(int host, string register)
        {
            using HttpResponseMessage response = await cluster.HttpOf(host).PostAsJsonAsync($"/{register}/1", "");
            Assert.True(response.IsSuccessStatusCode, $"{register} has failed\n{cluster.Output}");
            return await response.Content.ReadFromJsonAsync<JsonElement>();
        }
    }
}
