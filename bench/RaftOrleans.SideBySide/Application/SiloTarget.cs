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

    /// <summary>The setting that adds journals, transactions and reminders to a grain storage.</summary>
    public const string AllProviders = nameof(AllProviders);

    /// <summary>A prime, whose multiples visit all stored states in a scattered order.</summary>
    private const long Stride = 1_000_003;

    private long _activated;

    public static async Task<SiloTarget> StartAsync(Role role, string[] settings)
    {
        // The host watches all files below its content root, so the data directory must not be there.
        HostApplicationBuilder builder = Host.CreateApplicationBuilder(
            new HostApplicationBuilderSettings { Args = settings, ContentRootPath = AppContext.BaseDirectory });
        builder.Logging.SetMinimumLevel(LogLevel.Warning).AddSimpleConsole(static console => console.TimestampFormat = "HH:mm:ss.fff ");
        if (role is Role.RaftStorage or Role.TypedGroup or Role.Locks)
        {
            builder.AddRaftSilo();
        }

        if (role is Role.TypedGroup)
        {
            builder.Services.AddRaftGroup<Registry>("registry");
        }
        else if (role is Role.Locks)
        {
            builder.Services.AddRaftLocks();
        }
        else
        {
            builder.UseOrleans(silo =>
            {
                AddStorage(silo, role);
                if (silo.Configuration.GetValue<bool>(AllProviders))
                {
                    AddOtherProviders(silo, role);
                }
            });
        }

        IHost host = builder.Build();
        await host.StartAsync();
        return new SiloTarget(host.Services);
    }

    public Func<long, Task> CallOf(Job job)
    {
        string value = Callers.Value(job.Bytes);
        return job.Call switch
        {
            Call.Put or Call.Get or Call.Fill => CallOfGroup(job.Call, value),
            Call.Lock => CallOfLocks(),
            _ => CallOfGrains(job, value),
        };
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

    private static void AddOtherProviders(ISiloBuilder silo, Role role)
    {
        silo.UseTransactions().AddStateStorageBasedLogConsistencyProviderAsDefault();
        if (role is Role.RaftStorage)
        {
            silo.UseRaftReminders();
            return;
        }

        silo.UseAdoNetReminderService(table => (table.Invariant, table.ConnectionString) = (nameof(Npgsql), silo.Configuration["Database"]!));
    }

    private static async Task ReadAsync(IGrainStorage storage, GrainId grain, int length)
    {
        GrainState<Document> document = new(new Document());
        await storage.ReadStateAsync(DocumentGrain.StateName, grain, document);
        if (document.State?.Text.Length != length)
        {
            throw new InvalidDataException($"grain {grain} does not have the state that was written");
        }
    }

    private Func<long, Task> CallOfGrains(Job job, string value)
    {
        IGrainFactory grains = services.GetRequiredService<IGrainFactory>();
        IGrainStorage storage = services.GetRequiredKeyedService<IGrainStorage>(ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME);
        ITransactionClient? transactions = services.GetService<ITransactionClient>();
        int shared = Contender.Three * job.Keys;
        return job.Call switch
        {
            Call.WriteState => key => grains.GetGrain<IDocumentGrain>(key).SaveAsync(value),
            Call.WriteShared => key =>
                grains.GetGrain<ISharedDocumentGrain>(job.Seconds is null ? key : Random.Shared.Next(shared)).SaveAsync(value),
            Call.Append => key => grains.GetGrain<IJournalGrain>(key).AppendAsync(value),
            Call.Remind => key => grains.GetGrain<IAlarmGrain>(key).SetAsync(),
            Call.Transact => key => transactions!.RunTransaction(TransactionOption.Create, () => Task.WhenAll(
                Enumerable.Range(0, job.Grains).Select(grain => grains.GetGrain<IRevisionGrain>((key * job.Grains) + grain).RaiseAsync()))),
            Call.Activate => _ => ActivateAsync(grains, job),
            Call.ReadState => key => ReadAsync(storage, grains.GetGrain<IDocumentGrain>(key).GetGrainId(), job.Bytes),
            _ => key => storage.WriteStateAsync(
                DocumentGrain.StateName, grains.GetGrain<IDocumentGrain>(key).GetGrainId(), new GrainState<Document>(new() { Revision = 1, Text = value })),
        };
    }

    /// <summary>After the grains with stored states come those without any.</summary>
    private async Task ActivateAsync(IGrainFactory grains, Job job)
    {
        long number = (Interlocked.Increment(ref _activated) * Contender.Three) + job.Member;
        long key = Loads.FirstStoredKey + (number < job.Stored ? number * Stride % job.Stored : number);
        if (await grains.GetGrain<IDocumentGrain>(key).GetRevisionAsync() == 0 && number < job.Stored)
        {
            throw new InvalidDataException($"grain {key} has not found its state");
        }
    }

    private Func<long, Task> CallOfLocks()
    {
        IRaftLocks locks = services.GetRequiredService<IRaftLocks>();
        return async key => await (await locks.AcquireAsync(Registry.KeyOf(key))).DisposeAsync();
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
