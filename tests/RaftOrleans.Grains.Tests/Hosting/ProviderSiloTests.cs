using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using NSubstitute;
using Orleans.Configuration;
using Orleans.GrainDirectory;

namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>A provider is only a provider: the silo stays as the application has set it up.</summary>
public sealed class ProviderSiloTests
{
    private static readonly (string, string) Storage = ("Orleans:GrainStorage:Default:ProviderType", "Raft");

    [Theory]
    [InlineData("Orleans:GrainStorage:Default:ProviderType", null)]
    [InlineData("Orleans:Reminders:ProviderType", null)]
    [InlineData("Orleans:GrainDirectory:Default:ProviderType", null)]
    [InlineData("Orleans:GrainStorage:Default:ProviderType", "192.0.2.7")]
    public void A_line_of_configuration_changes_no_option_of_Orleans(string line, string? address)
    {
        (string, string)[] own = address is null ? [] : [("Orleans:Endpoints:AdvertisedIPAddress", address)];

        Assert.Equal(OptionsOf(OwnClustering, own), OptionsOf(OwnClustering, [.. own, (line, "Raft")]));
    }

    [Fact]
    public void Calls_in_code_change_no_option_of_Orleans() => Assert.Equal(
        OptionsOf(OwnClustering),
        OptionsOf(static silo => OwnClustering(silo.AddRaftGrainStorageAsDefault().UseRaftReminders().AddRaftGrainDirectoryAsDefault())));

    [Fact]
    public void Keys_of_the_section_Raft_still_count()
    {
        string[] options = OptionsOf(OwnClustering, Storage, ("Raft:Port", "5001"), ("Raft:Address", "192.0.2.7"), ("Raft:LostAfter", "00:00:06"));

        Assert.Contains("EndpointOptions.SiloPort = 5001", options);
        Assert.Contains("EndpointOptions.AdvertisedIPAddress = 192.0.2.7", options);
        Assert.Contains("ClusterMembershipOptions.ProbeTimeout = 00:00:02", options);
    }

    [Fact]
    public void A_silo_without_clustering_is_alone_on_loopback()
    {
        string[] options = OptionsOf(static _ => { }, Storage);

        Assert.Contains("EndpointOptions.AdvertisedIPAddress = 127.0.0.1", options);
        Assert.Contains("DevelopmentClusterMembershipOptions.PrimarySiloEndpoint = 127.0.0.1:11111", options);
        Assert.Contains("ClusterOptions.ClusterId = default", options);
    }

    [Fact]
    public void A_lower_limit_for_messages_stays() => Assert.Contains(
        $"SiloMessagingOptions.MaxMessageBodySize = {1 << 20}",
        OptionsOf(static silo => OwnClustering(silo.Configure<SiloMessagingOptions>(static messaging => messaging.MaxMessageBodySize = 1 << 20)), Storage));

    [Fact]
    public void A_cluster_in_a_directory_keeps_the_name_that_an_earlier_version_gave_it()
    {
        using TemporaryDirectory directory = new();
        (string, string)[] settings =
            [Storage, ("Orleans:Clustering:ProviderType", "Directory"), ("Orleans:Clustering:Path", directory.At("cluster")), ("Raft:Data", directory.At("data"))];
        Assert.Contains("ClusterOptions.ClusterId = default", OptionsOf(static _ => { }, settings));

        Directory.CreateDirectory(Path.Combine(directory.At("cluster"), "raft"));

        Assert.Contains("ClusterOptions.ClusterId = raft", OptionsOf(static _ => { }, settings));
    }

    [Fact]
    public void AddRaftSilo_may_come_after_UseOrleans()
    {
        using TemporaryDirectory directory = new();
        HostApplicationBuilder builder = TestApplication.Lone(("Raft:Cluster", directory.At("cluster")), ("Raft:Data", directory.At("data")));
        builder.UseOrleans();
        builder.AddRaftSilo();
        using IHost host = builder.Build();
        host.Get<WriteAheadLog>();

        Assert.IsType<DocumentMembershipTable>(host.Get<IMembershipTable>());
    }

    /// <summary>Stands for clustering in a database, which leaves addresses and names to Orleans.</summary>
    private static void OwnClustering(ISiloBuilder silo) => silo.Services.AddSingleton(Substitute.For<IMembershipTable>());

    private static string[] OptionsOf(Action<ISiloBuilder> configure, params (string Key, string Value)[] settings)
    {
        HostApplicationBuilder builder = TestApplication.Builder(settings);
        builder.UseOrleans(configure);
        using IHost host = builder.Build();

        // The host closes the files only if it has used them.
        host.Services.GetService<WriteAheadLog>();
        return
        [
            .. Of<ClusterOptions>(), .. Of<EndpointOptions>(), .. Of<ClusterMembershipOptions>(), .. Of<GrainDirectoryOptions>(),
            .. Of<SiloMessagingOptions>(), .. Of<DevelopmentClusterMembershipOptions>(),
            $"log filters = {host.Get<IOptions<LoggerFilterOptions>>().Value.Rules.Count}",
            $"connection settings = {host.Services.GetServices<IConfigureOptions<SiloConnectionOptions>>().Count(static one => one is not DirectListener.FirstMiddleware)}",
            $"distributed directories = {builder.Services.Count(static service => service.ServiceType.IsClass && service.ServiceType.IsAssignableTo(typeof(IGrainDirectory)))}",
        ];

        IEnumerable<string> Of<T>()
            where T : class =>
            typeof(T).GetProperties().Select(option => $"{typeof(T).Name}.{option.Name} = {option.GetValue(host.Get<IOptions<T>>().Value)}");
    }
}
