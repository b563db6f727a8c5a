using System.Globalization;
using System.Net;
using Autofac;
using Autofac.Extensions.DependencyInjection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using NSubstitute;
using Orleans.Configuration;
using Orleans.GrainDirectory;
using Orleans.Runtime.Hosting;
using Orleans.Serialization;
using Orleans.Storage;
using RaftOrleans.Grains.Tests.Providers;

namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>An application whose set-up is a text: settings as <c>key=value</c> and the names of its lines of code, in their order.</summary>
internal sealed class ExistingApplication : IDisposable
{
    public const string RaftStorage = "Orleans:GrainStorage:Default:ProviderType=Raft";

    private readonly TemporaryDirectory _directory = new();
    private readonly List<IHost> _hosts = [];

    /// <summary>For the silo, its member, and whatever else the test needs.</summary>
    public int[] Ports { get; } = TestPorts.Take(3);

    public WatchedLog Log { get; } = new();

    public string Data => _directory.At("data");

    /// <summary>The registrations of the latest host.</summary>
    public IServiceCollection Registered { get; private set; } = new ServiceCollection();

    public IHost Build(string lines)
    {
        HostApplicationBuilder builder = TestApplication.Builder();
        builder.Logging.AddConfiguration(builder.Configuration.GetSection("Logging")).AddProvider(Log);
        Array.ForEach(lines.Split(' '), line => Run(builder, line));
        Registered = builder.Services;
        _hosts.Add(builder.Build());
        return _hosts[^1];
    }

    /// <summary>Creates the silo, which checks its set-up, but does not start it.</summary>
    /// <returns>The warnings.</returns>
    public string Check(string lines)
    {
        using IHost host = Build($"ports {lines}");
        host.Get<IEnumerable<IHostedService>>();
        return string.Join('\n', Log.Take().Where(static line => line.StartsWith("Warning", StringComparison.Ordinal)));
    }

    public async Task RunAsync(string lines, Func<IHost, INotebook, Task> use)
    {
        using IHost host = Build($"ports {lines}");
        await Task.Run(() => host.StartAsync());
        try
        {
            await use(host, host.Get<IGrainFactory>().GetGrain<INotebook>("notes"));
        }
        finally
        {
            await Task.Run(() => host.StopAsync());
        }
    }

    public void Dispose()
    {
        _hosts.ForEach(static host => host.Dispose());
        _directory.Dispose();
        Log.Dispose();
    }

    private static IConfigurationBuilder Set(HostApplicationBuilder builder, string key, object value) =>
        builder.Configuration.AddInMemoryCollection([new(key, Convert.ToString(value, CultureInfo.InvariantCulture))]);

    private static Task Reject() => throw new UnauthorizedAccessException("no user");

    /// <summary>A test project gets no directory from the environment.</summary>
    private SiloStart Develop(HostApplicationBuilder builder)
    {
        SiloStart start = SiloStart.Of(builder.Services, builder.Configuration);
        start.Wish(wishes => wishes with { DefaultData = Data });
        return start;
    }

    private void Run(HostApplicationBuilder builder, string line) => _ = line switch
    {
        "ports" => (object)(
            Set(builder, "Raft:Port", Ports[0]), Set(builder, "Raft:GatewayPort", 0), Set(builder, "Raft:AllowInMemory", true)),
        "development" => Develop(builder),
        "group" => builder.Services.AddRaftCounter("orders"),
        "data" => Set(builder, "Raft:Data", Data),
        "data-unannounced" => builder.Configuration["Raft:Data"] = Data,
        "members" => Set(builder, "Raft:Members", $"127.0.0.1:{Ports[1]}"),
        "raft-silo" => builder.AddRaftSilo(),
        "raft-silo-with-data" => builder.AddRaftSilo(silo => silo.Data = Data),
        "json" => builder.Services.AddSerializer(static serializer => serializer.AddJsonSerializer(static _ => true)),
        "autofac" => NotebookGuard.AddTo(builder),
        _ when line.Split('=') is [var key, var value] => Set(builder, key, value),
        _ => builder.UseOrleans(silo => Run(silo, line)),
    };

    private void Run(ISiloBuilder silo, string line) => _ = line switch
    {
        "orleans" => (object)silo,
        "localhost" => silo.UseLocalhostClustering(),
        "own-clustering" => silo.Services.AddSingleton(Substitute.For<IMembershipTable>()),
        "memory" => silo.AddMemoryGrainStorageAsDefault(),
        "database" => silo.Services.AddGrainStorage("Default", static (_, _) => Substitute.For<IGrainStorage, ILifecycleParticipant<ISiloLifecycle>>())
            .AddSingleton(static all => (ILifecycleParticipant<ISiloLifecycle>)all.GetRequiredKeyedService<IGrainStorage>("Default")),
        "wrapper" => Wrap(silo.Services),
        "memory-reminders" => silo.UseInMemoryReminderService(),
        "own-directory" => silo.AddGrainDirectory("default", static (_, _) => Substitute.For<IGrainDirectory>()),
        "storage" => silo.AddRaftGrainStorageAsDefault(),
        "binary" => silo.Services.AddKeyedSingleton<IGrainStorageSerializer, OrleansGrainStorageSerializer>("binary"),
        "named-serializer" => silo.Services.AddOptions<RaftGrainStorageOptions>("Default")
            .Configure<Serializer>(static (storage, binary) => storage.GrainStorageSerializer = new OrleansGrainStorageSerializer(binary)),
        "named-options" => silo.Services.Configure<RaftGrainStorageOptions>("Default", static own => own.DeleteStateOnClear = true),
        "memory-options" => silo.Services.AddOptions<MemoryGrainStorageOptions>("Default").Configure<Serializer>(static (_, _) => { }),
        "other-memory-options" => silo.AddMemoryGrainStorage("other", static memory => memory.NumStorageGrains = 1),
        "reminders" => silo.UseRaftReminders(),
        "directory" => silo.AddRaftGrainDirectoryAsDefault(),
        "lab" => silo.AddRaftGrains(),
        "disks-in-database" => silo.AddRaftGrains(static raft => raft.StorageProvider = "disks")
            .Services.AddKeyedSingleton("disks", Substitute.For<IGrainStorage>()),
        "disks-by-options" => silo.Configure<RaftGrainsOptions>(static raft => raft.StorageProvider = "disks")
            .Services.AddKeyedSingleton("disks", Substitute.For<IGrainStorage>()),
        "disks-in-memory" => silo.AddMemoryGrainStorage("disks").AddRaftGrains(static raft => raft.StorageProvider = "disks"),
        "files" => silo.AddRaftFiles(WriteAheadLog.Open(Data)),
        "sign-in" => silo.AddIncomingGrainCallFilter(static call => call.TargetId.IsSystemTarget() ? call.Invoke() : Reject()),
        "sign-out" => silo.AddOutgoingGrainCallFilter(static call => call.TargetId.IsSystemTarget() ? call.Invoke() : Reject()),
        "sign-in-but-raft" => silo.AddIncomingGrainCallFilter(static call =>
            call.IsRaftCall() || (call.TargetId.IsSystemTarget() && call.Grain is not SiloPost) || (call.Grain is INotebook && RequestContext.Get("user") is not null)
                ? call.Invoke()
                : Reject()),
        "usual-ports" => silo.ConfigureEndpoints(IPAddress.Loopback, EndpointOptions.DEFAULT_SILO_PORT, EndpointOptions.DEFAULT_GATEWAY_PORT),
        "tuned" => silo.ConfigureEndpoints(IPAddress.Parse("127.0.0.2"), Ports[2], gatewayPort: 0)
            .Configure<SiloOptions>(static named => named.SiloName = "shop-a")
            .Configure<ClusterOptions>(static cluster => cluster.ClusterId = "default")
            .Configure<SiloMessagingOptions>(static messaging => messaging.MaxMessageBodySize = 4 << 20)
            .Configure<GrainDirectoryOptions>(static directory => directory.RangeLeaseDuration = TimeSpan.FromSeconds(7))
            .Configure<ClusterMembershipOptions>(static membership => membership.SiloGenerationRetirementAge =
                membership.ProbeTimeout = membership.TableRefreshTimeout = membership.IAmAliveTablePublishTimeout = TimeSpan.FromSeconds(10)),
        _ => throw new ArgumentOutOfRangeException(nameof(line), line, null),
    };

    /// <summary>Registers a storage that takes the present one, as a decorator does.</summary>
    private static IServiceCollection Wrap(IServiceCollection services)
    {
        ServiceDescriptor inner = services.Last(static one => one.ServiceType == typeof(IGrainStorage) && one.ServiceKey is "Default");
        services.Remove(inner);
        return services.AddKeyedSingleton("Default", (all, key) =>
        {
            inner.KeyedImplementationFactory!(all, key);
            return Substitute.For<IGrainStorage>();
        });
    }

    private sealed class NotebookGuard : IIncomingGrainCallFilter
    {
        public static HostApplicationBuilder AddTo(HostApplicationBuilder builder)
        {
            builder.ConfigureContainer(new AutofacServiceProviderFactory(), static container => container.RegisterInstance<IIncomingGrainCallFilter>(new NotebookGuard()));
            return builder;
        }

        public Task Invoke(IIncomingGrainCallContext context) => context.Grain is not INotebook || RequestContext.Get("user") is not null ? context.Invoke() : Reject();
    }
}
