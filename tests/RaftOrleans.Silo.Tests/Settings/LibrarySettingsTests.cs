using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using RaftOrleans.Grains;
using RaftOrleans.Storage;

namespace RaftOrleans.Silo.Tests;

/// <summary>The host takes the keys of the library, and keeps its own defaults.</summary>
public sealed class LibrarySettingsTests
{
    [Fact]
    public void Without_keys_the_silo_has_the_defaults_of_the_host()
    {
        using WebApplication silo = Build();

        ClusterOptions cluster = Get<ClusterOptions>(silo);
        ClusterMembershipOptions membership = Get<ClusterMembershipOptions>(silo);
        Assert.Equal(("raft", "RaftOrleans", "silo-11111"), (cluster.ClusterId, cluster.ServiceId, Get<SiloOptions>(silo).SiloName));
        Assert.Equivalent(new ClusterMembershipOptions(), membership);
        Assert.Equal((1, RaftGrainsOptions.MemoryProvider), (Get<RaftGrainsOptions>(silo).Silos, Get<RaftGrainsOptions>(silo).StorageProvider));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void The_settings_of_an_application_describe_the_same_cluster()
    {
        DirectoryInfo data = Directory.CreateTempSubdirectory();
        using (WebApplication silo = Build(
            ("Raft:Data", data.FullName), ("Raft:Members", "127.0.0.1:5001,127.0.0.2:5001"), ("Raft:Self", "127.0.0.2:5001"), ("Raft:Name", "second"),
            ("Raft:Port", "5002"), ("Raft:GatewayPort", "0"), ("Raft:LostAfter", "00:00:09"), ("Raft:ElectionTimeoutMax", "400ms")))
        {
            EndpointOptions endpoints = Get<EndpointOptions>(silo);
            Assert.Equal((IPAddress.Parse("127.0.0.2"), 5002, 0), (endpoints.AdvertisedIPAddress, endpoints.SiloPort, endpoints.GatewayPort));
            Assert.Equal(("second", TimeSpan.FromSeconds(3)), (Get<SiloOptions>(silo).SiloName, Get<ClusterMembershipOptions>(silo).ProbeTimeout));
            Assert.Equal((2, NodePlacement.Home), (Get<RaftGrainsOptions>(silo).Silos, Get<RaftGrainsOptions>(silo).Placement));
            Assert.Equal(["127.0.0.1:5001", "127.0.0.2:5001"], Get<RaftClusteringOptions>(silo).Members);
            Assert.Equal(data.FullName, silo.Services.GetRequiredService<WriteAheadLog>().Path);
        }

        data.Delete(recursive: true);
    }

    [Theory]
    [InlineData("Raft:Port=1 Orleans:Endpoints:SiloPort=2", "", 1)]
    [InlineData("Orleans:Endpoints:SiloPort=2 Raft:Port=1", "", 1)]
    [InlineData("Orleans:Endpoints:SiloPort=2", "raft:port=1", 1)]
    [InlineData("Raft:Port=1", "Orleans:Endpoints:SiloPort=2", 2)]
    public void The_later_place_wins_and_within_one_place_the_key_of_the_library(string file, string commandLine, int port)
    {
        IConfigurationRoot raw = new ConfigurationBuilder().Add(Place(file)).Add(Place(commandLine)).Build();

        Assert.Equal(port, SiloSettingsReader.Read(raw, file: null).Orleans.Endpoints.SiloPort);

        static SettingsProvider Place(string keys) => new(
            keys.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static key => new RawSetting(key.Split('=')[0], key.Split('=')[1], "test")));
    }

    [Theory]
    [InlineData("Raft:Port", "x", "test: Raft:Port is 'x'; it must be 0 to 65535, 0 for a free one")]
    [InlineData("Raft:LostAfter", "5", "test: Raft:LostAfter is '5'; it must be a time such as 5s or 00:00:05")]
    [InlineData("Raft:AllowFaults", "never", "test: Raft:AllowFaults is 'never'; it must be true or false")]
    [InlineData("Raft:Memebrs", "a:1", "test: Raft:Memebrs is not a setting; did you mean Raft:Members?")]
    public void A_wrong_value_is_named_once_with_its_source_and_the_key_that_was_written(string key, string value, string error) =>
        Assert.Equal([error], Assert.Throws<SettingsException>(() => Given.Settings((key, value))).Errors);

    private static T Get<T>(WebApplication silo)
        where T : class => silo.Services.GetRequiredService<IOptions<T>>().Value;

    private static WebApplication Build(params (string Key, string Value)[] keys)
    {
        SiloSettings settings = Given.Settings(keys);
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Configuration.AddConfiguration(settings.Raw);
        builder.WebHost.UseKestrelCore();
        new SiloWorld(settings).Configure(builder);
        return builder.Build();
    }
}
