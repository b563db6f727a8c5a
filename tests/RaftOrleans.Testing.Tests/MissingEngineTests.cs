using Microsoft.Extensions.Hosting;

namespace RaftOrleans.Testing.Tests;

/// <summary>This project is an application without the package for RocksDB.</summary>
[Tier(Tier.Gate)]
public sealed class MissingEngineTests
{
    [Fact]
    public async Task The_setting_without_its_package_stops_the_start_and_names_the_package()
    {
        DirectoryInfo data = Directory.CreateTempSubdirectory("raft-engine-");
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings { Args = [$"--Raft:Data={data.FullName}", "--Raft:Engine=RocksDb"] });
        builder.AddRaftSilo();
        using (IHost host = builder.Build())
        {
            Assert.Equal(
                "Raft:Engine is RocksDb, but states in RocksDB need the package RaftOrleans.RocksDb, which this application does not have."
                + " Add it with: dotnet add package RaftOrleans.RocksDb",
                (await Assert.ThrowsAsync<OrleansConfigurationException>(() => host.StartAsync())).Message);
        }

        data.Delete(recursive: true);
    }
}
