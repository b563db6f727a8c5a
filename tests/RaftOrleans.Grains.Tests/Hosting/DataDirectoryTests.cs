using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains.Tests.Storage;

public sealed class DataDirectoryTests
{
    [Theory]
    [InlineData("Raft:Members=127.0.0.1:5001,127.0.0.1:5002,127.0.0.1:5003 Raft:Self=127.0.0.1:5001", true)]
    [InlineData("Raft:Members=127.0.0.1:5001 Raft:Self=none", true)]
    [InlineData("Raft:Cluster=shared", true)]
    [InlineData("Orleans:Clustering:ProviderType=Directory", true)]
    [InlineData("Raft:Members=127.0.0.1:5001", false)]
    [InlineData("Orleans:Clustering:ProviderType=Development", false)]
    [InlineData("Raft:Name=alone", false)]
    public void A_damaged_log_is_set_aside_only_if_the_cluster_remembers_its_nodes(string settings, bool isSetAside)
    {
        using TemporaryDirectory directory = new();
        File.WriteAllText(directory.At("00000001.log"), "cut short");
        IConfiguration configuration = new ConfigurationBuilder()
            .AddCommandLine([.. settings.Split(' '), $"Raft:Data={directory.Path}", "Storage:Fsync=Never"]).Build();

        SiloStart start = SiloStart.Of(new ServiceCollection(), configuration);
        start.Wish(static wishes => wishes with { Silo = true });
        using ServiceProvider services = new ServiceCollection().BuildServiceProvider();

        Exception? refusal = Record.Exception(() => start.Open(services)!.Dispose());

        Assert.Equal(isSetAside, File.Exists(directory.At("damaged/00000001.log")));
        if (isSetAside)
        {
            Assert.Null(refusal);
        }
        else
        {
            Assert.Matches("00000001.log is damaged at byte .* raft recover", Assert.IsType<OrleansConfigurationException>(refusal).Message);
        }
    }
}
