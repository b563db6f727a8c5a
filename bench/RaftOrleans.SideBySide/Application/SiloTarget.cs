using System.Net;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Orleans.Providers;
using Orleans.Storage;
using RaftOrleans.Lab;
using StackExchange.Redis;

namespace RaftOrleans.SideBySide;

/// <summary>The application: one silo, whose role selects the providers. All options keep their defaults, except for addresses.</summary>
internal sealed class SiloTarget(IServiceProvider services) : ITarget
{
    /// <summary>A silo's name is this prefix and the number of its process.</summary>
    public const string NamePrefix = "silo";

    public static async Task<SiloTarget> StartAsync(Role role, string[] settings)
    {
        // The host watches all files below its content root, so the data directory must not be there.
        HostApplicationBuilder builder = Host.CreateApplicationBuilder(
            new HostApplicationBuilderSettings { Args = settings, ContentRootPath = AppContext.BaseDirectory });
        builder.Logging.SetMinimumLevel(LogLevel.Warning).AddSimpleConsole(static console => console.TimestampFormat = "HH:mm:ss.fff ");
        if (role is Role.RaftStorage or Role.TypedGroup)
        {
            builder.AddRaftSilo();
        }

        if (role is Role.TypedGroup)
        {
            builder.Services.AddRaftGroup<Registry>("registry");
        }
        else
        {
            builder.UseOrleans(silo => AddStorage(silo, role));
        }

        IHost host = builder.Build();
        await host.StartAsync();
        return new SiloTarget(host.Services);
    }

    public Func<long, Task> CallOf(Job job)
    {
        string value = Callers.Value(job.Bytes);
        return job.Call is Call.WriteState or Call.StoreState ? CallOfGrains(job.Call, value) : CallOfGroup(job.Call, value);
    }

    public async Task<GroupState[]> GetGroupsAsync()
    {
        if (services.GetService<IRaftGroups>() is not { } groups)
        {
            return [];
        }

        IReadOnlyList<string> names = await groups.GetGroupsAsync();
        GroupStatus[] statuses = await Task.WhenAll(names.Order(StringComparer.Ordinal).Select(name => groups.Group(name).GetStatusAsync()));
        return Array.ConvertAll(statuses, static status => new GroupState(
            status.Leader.IsMember && status.Node(status.Leader).Silo is { } silo ? int.Parse(silo.AsSpan(NamePrefix.Length)) : null,
            status.Nodes.Max(static node => node.Term),
            [.. status.Nodes.Select(static node => node.SnapshotIndex)]));
    }

    private static void AddStorage(ISiloBuilder silo, Role role)
    {
        if (role is Role.RaftStorage)
        {
            silo.AddRaftGrainStorageAsDefault();
            return;
        }

        string database = silo.Configuration["Database"]!;
        silo.Configure<EndpointOptions>(endpoints =>
        {
            endpoints.AdvertisedIPAddress = IPAddress.Loopback;
            endpoints.SiloPort = silo.Configuration.GetValue<int>("Port");
            endpoints.GatewayPort = 0;
        });
        if (role is Role.Redis)
        {
            silo.UseRedisClustering(database);
            silo.AddRedisGrainStorageAsDefault(storage => storage.ConfigurationOptions = ConfigurationOptions.Parse(database));
            return;
        }

        silo.UseAdoNetClustering(clustering =>
        {
            clustering.Invariant = nameof(Npgsql);
            clustering.ConnectionString = database;
        });
        silo.AddAdoNetGrainStorageAsDefault(storage =>
        {
            storage.Invariant = nameof(Npgsql);
            storage.ConnectionString = database;
        });
    }

    private Func<long, Task> CallOfGrains(Call call, string value)
    {
        IGrainFactory grains = services.GetRequiredService<IGrainFactory>();
        if (call is Call.WriteState)
        {
            return key => grains.GetGrain<IDocumentGrain>(key).SaveAsync(value);
        }

        IGrainStorage storage = services.GetRequiredKeyedService<IGrainStorage>(ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME);
        return key => storage.WriteStateAsync(
            DocumentGrain.StateName, grains.GetGrain<IDocumentGrain>(key).GetGrainId(), new GrainState<Document>(new() { Text = value }));
    }

    private Func<long, Task> CallOfGroup(Call call, string value)
    {
        IRaftGroup<Registry> registry = services.GetRequiredService<IRaftGroup<Registry>>();
        return call switch
        {
            Call.Put => key => registry.SendAsync(new Put(Registry.KeyOf(key), value)),
            Call.Fill => block => registry.SendAsync(new Fill(block, value)),
            _ => GetAsync,
        };

        async Task GetAsync(long key)
        {
            if ((await registry.AskAsync(new Get(Registry.KeyOf(key))))?.Length != value.Length)
            {
                throw new InvalidDataException($"key {key} does not have the value that was written");
            }
        }
    }
}
