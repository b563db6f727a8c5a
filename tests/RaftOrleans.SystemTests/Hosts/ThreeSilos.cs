using Microsoft.Extensions.DependencyInjection;
using RaftOrleans.RegisterSilo;
using RaftOrleans.Testing;

namespace RaftOrleans.SystemTests;

/// <summary>Three silos with one register in a grain and one in a typed group.</summary>
internal interface IThreeSilos : IAsyncDisposable
{
    Task IsolateAsync(int silo);

    Task KillAsync(params int[] silos);

    Task WipeAsync(int silo);

    /// <summary>Heals the network, starts the silos that do not run, and waits until the cluster is healthy.</summary>
    Task RepairAsync();

    /// <summary>Writes a value, or reads if it is null.</summary>
    Task<Answer> CallAsync(int silo, bool isGrain, long? value);
}

internal sealed class SilosOnHosts : IThreeSilos
{
    private readonly RegisterCluster _cluster = new(settings: "");

    public Task IsolateAsync(int silo) => Task.Run(() => _cluster.Hosts.SetLink(silo, isUp: false));

    public Task KillAsync(params int[] silos) => _cluster.KillAsync(silos);

    public async Task WipeAsync(int silo)
    {
        await _cluster.KillAsync(silo);
        Directory.Delete(_cluster.DataOf(silo), recursive: true);
    }

    public Task RepairAsync()
    {
        Enumerable.Range(0, TestHosts.Count).ToList().ForEach(host => _cluster.Hosts.SetLink(host, isUp: true));
        return _cluster.SettledAsync();
    }

    public async Task<Answer> CallAsync(int silo, bool isGrain, long? value)
    {
        using HttpRequestMessage request =
            new(value is null ? HttpMethod.Get : HttpMethod.Post, $"/{(isGrain ? "grain" : "group")}/x/{value}");
        using HttpResponseMessage response = await _cluster.HttpOf(silo).SendAsync(request);
        return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<Answer>())!;
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();
}

internal sealed class SilosInTest(RaftTestSilos cluster) : IThreeSilos
{
    public static async Task<SilosInTest> StartAsync() => new(await RaftTestSilos.StartAsync(
        3, static silo => silo.AddRaftGrainStorageAsDefault().AddRaftGrainDirectoryAsDefault()
            .Services.AddRaftGroup<Registers>("registers")));

    public Task IsolateAsync(int silo) => cluster.PartitionAsync([cluster[silo]]);

    public Task KillAsync(params int[] silos) => cluster.KillAsync(silos.Select(silo => cluster[silo]));

    public Task WipeAsync(int silo) => cluster.WipeAsync(cluster[silo]);

    public async Task RepairAsync()
    {
        await cluster.HealAsync();
        if (cluster.Where(static silo => !silo.IsRunning).ToArray() is [_, ..] ended)
        {
            await cluster.RestartAsync(ended);
        }

        await cluster.WaitUntilHealthyAsync();
    }

    public async Task<Answer> CallAsync(int silo, bool isGrain, long? value)
    {
        IRegister grain = cluster[silo].Grains.GetGrain<IRegister>("x");
        IRaftGroup<Registers> group = cluster[silo].Services.GetRequiredService<IRaftGroup<Registers>>();
        return (isGrain, value) switch
        {
            (true, null) => await grain.ReadAsync(),
            (true, { } written) => await grain.WriteAsync(written),
            (false, null) => await group.AskAsync(new Read("x")),
            (false, { } written) => await group.SendAsync(new Write("x", written)),
        };
    }

    public ValueTask DisposeAsync() => cluster.DisposeAsync();
}
