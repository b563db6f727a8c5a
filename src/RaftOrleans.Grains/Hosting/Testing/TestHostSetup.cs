using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using Orleans.Providers;
using Orleans.Serialization.Serializers;
using Orleans.Storage;

[assembly: RegisterProvider(TestHostSetup.Type, "Clustering", "Silo", typeof(TestHostSetup))]
[assembly: RegisterProvider(TestHostSetup.Type, "Clustering", "Client", typeof(TestHostSetup))]

namespace RaftOrleans.Grains;

/// <summary>Adds Raft to a silo or client of a test cluster, and leaves clustering, names and ports to the test cluster.</summary>
/// <remarks>
/// The test cluster configures a host before it makes it a silo or a client. Orleans then calls the provider that the configuration names with
/// the right builder, so one call of the test serves both.
/// </remarks>
internal sealed class TestHostSetup : IProviderBuilder<ISiloBuilder>, IProviderBuilder<IClientBuilder>
{
    public const string Type = "RaftTestHost";
    private const string Disks = "raft-test-disks";

    /// <summary>TestingHost does not close the other end of a connection that opens too slowly, so its messages vanish for good.</summary>
    private static readonly TimeSpan OpenConnectionTimeout = TimeSpan.FromMinutes(2);

    public static void AddTo(IHostApplicationBuilder host, TestClusterPart part)
    {
        host.Services.AddSingleton(part);
        host.Services.SetDefaults<ConnectionOptions>(static options => options.OpenConnectionTimeout = OpenConnectionTimeout);
        SiloStart.Of(host.Services, host.Configuration).Wish(static wishes => wishes with { TestCluster = true });
        host.Configuration.AddInMemoryCollection([new($"{SettingNames.OrleansClustering}:ProviderType", Type)]);

        // Orleans reads its section only once, and an earlier call of the test may have caused that.
        if (host.Services.Any(static service => service.ServiceType == typeof(ILocalSiloDetails)))
        {
            host.UseOrleans(AddTo);
        }
        else if (host.Services.Any(static service => service.ServiceType == typeof(IClusterClient)))
        {
            host.UseOrleansClient(static client => client.AddRaftGrains());
        }
    }

    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection) => AddTo(builder);

    public void Configure(IClientBuilder builder, string? name, IConfigurationSection configurationSection) => builder.AddRaftGrains();

    /// <summary>Reads the finished configuration, because a test may set a key at any point of its set-up.</summary>
    private static void ReadGroupKeys(RaftGrainsOptions options, IConfiguration configuration)
    {
        List<string> errors = [];
        options.GroupKeys = GroupKeys.Read(configuration.GetSection(SettingNames.Section), errors);
        StartCheck.RequireNone(errors);
    }

    private static void AddTo(ISiloBuilder silo)
    {
        silo.AddRaftGrains();
        silo.Services.AddOptions<RaftGrainsOptions>().Configure<TestClusterPart>(
            static (options, part) => (options.Silos, options.StorageProvider) = (part.Silos, Disks));
        silo.Services.AddOptions<RaftGrainsOptions>().Configure<IConfiguration>(ReadGroupKeys);
        silo.Services.AddKeyedSingleton<IGrainStorage>(Disks, static (services, name) => new DocumentGrainStorage(
            services.GetRequiredService<TestClusterPart>().Disks,
            services.GetRequiredKeyedService<IGrainStorageSerializer>(name),
            services.GetRequiredService<IActivatorProvider>(),
            StorageGroups.NameOf));
    }
}
