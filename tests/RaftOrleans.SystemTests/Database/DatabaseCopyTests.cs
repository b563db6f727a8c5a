using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using Orleans.Storage;
using RaftOrleans.Silo;

namespace RaftOrleans.SystemTests;

/// <summary>An application moves its grain states between Orleans' ADO.NET provider and Raft.</summary>
[Tier(Tier.Long)]
public sealed class DatabaseCopyTests
{
    [PostgreSqlFact]
    public async Task States_are_copied_out_of_a_database_and_back()
    {
        await using TestDatabase database = await TestDatabase.CreateAsync();
        await new DatabaseSchema([database.ConnectionString]).StartAsync(CancellationToken.None);
        using IHost host = Build(database);
        await host.StartAsync();
        IGrainStorage sql = host.Services.GetRequiredKeyedService<IGrainStorage>("sql");
        IGrainStorage raft = host.Services.GetRequiredKeyedService<IGrainStorage>("Default");
        IRaftTransfer transfer = host.Services.GetRequiredService<IRaftTransfer>();
        GrainId[] ids =
        [
            GrainId.Create("cart", "Zoë / 1"), GrainId.Create(GrainType.Create("cart"), GrainIdKeyExtensions.CreateIntegerKey(255)),
            GrainId.Create(GrainType.Create("cart"), GrainIdKeyExtensions.CreateGuidKey(Guid.NewGuid())), GrainId.Create("cart", "never written"),
        ];
        await Task.WhenAll(ids[..3].Select(id => WriteAsync(sql, id, $"{id}")));

        RaftTransferSummary moved = await transfer.CopyAsync<List<string>>(sql, raft, "items", ids);

        Assert.Equal((3, 1), (moved.Written, moved.Missing));
        Assert.Equal(ids[..3].Select(static id => $"{id}").Append(null), await ValuesAsync(raft, ids));

        await Task.WhenAll(ids[2..].Select(id => WriteAsync(raft, id, "later")));
        RaftTransferSummary back = await transfer.CopyAsync<List<string>>(raft, sql, "items", ids, new() { Overwrite = true });

        Assert.Equal((2, 2), (back.Written, back.Unchanged));
        Assert.Equal(await ValuesAsync(raft, ids), await ValuesAsync(sql, ids));
        await host.StopAsync();
    }

    private static IHost Build(TestDatabase database)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        (builder.Configuration["Raft:Port"], builder.Configuration["Raft:GatewayPort"]) = ($"{TestPorts.Take(1)[0]}", "0");
        builder.AddRaftSilo(static silo => silo.AllowInMemory = true);
        builder.UseOrleans(silo => silo
            .AddRaftGrainStorageAsDefault()
            .AddAdoNetGrainStorage("sql", (AdoNetGrainStorageOptions options) => (options.Invariant, options.ConnectionString) = ("Npgsql", database.ConnectionString)));
        return builder.Build();
    }

    private static async Task<GrainState<List<string>>> ReadAsync(IGrainStorage storage, GrainId id)
    {
        GrainState<List<string>> state = new([]);
        await storage.ReadStateAsync("items", id, state);
        return state;
    }

    private static async Task WriteAsync(IGrainStorage storage, GrainId id, string value)
    {
        GrainState<List<string>> state = await ReadAsync(storage, id);
        state.State = [value];
        await storage.WriteStateAsync("items", id, state);
    }

    private static Task<string?[]> ValuesAsync(IGrainStorage storage, GrainId[] ids) =>
        Task.WhenAll(ids.Select(async id => (await ReadAsync(storage, id)).State!.SingleOrDefault()));
}
