using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Storage;
using Orleans.TestingHost;

namespace RaftOrleans.Testing.Tests;

[Tier(Tier.Gate)]
public sealed class FakeProviderTests
{
    [Fact]
    public async Task A_WebApplicationFactory_allows_a_fake()
    {
        FakeDatabase fake = new();
        await using Factory factory = new(fake);

        await factory.Services.GetRequiredService<IGrainFactory>().GetGrain<ICounterGrain>("visits").Increment();

        Assert.Single(fake.Rows);
    }

    [Theory]
    [InlineData("Development")]
    [InlineData("Production")]
    public async Task A_WebApplicationFactory_runs_in_memory_without_a_setting(string environment)
    {
        await using Factory factory = new(new FakeDatabase());

        IServiceProvider services = factory.WithWebHostBuilder(host => host.UseEnvironment(environment)).Services;

        Assert.Null(services.GetService<Storage.WriteAheadLog>());
    }

    [Fact]
    public Task The_test_server_allows_a_fake()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseTestServer();
        return WriteToFakeAsync(builder, builder.Build);
    }

    [Fact]
    public async Task The_test_server_may_replace_the_lifetime_after_the_shared_configuration()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.UseOrleans(static silo => silo.UseLocalhostClustering(TestPorts.Take(1)[0], gatewayPort: 0).AddRaftGrainStorageAsDefault());
        builder.AddRaftConfiguration(nodes: 1);
        builder.WebHost.UseTestServer();
        await using WebApplication app = builder.Build();

        await app.StartAsync();

        IRaftConfiguration shared = app.Services.GetRequiredService<IRaftConfiguration>();
        await shared.SetAsync("Mail", "off");
        Assert.True(await shared.RemoveAsync("Mail"));
        await app.StopAsync();
    }

    [Fact]
    public async Task A_plain_cluster_of_the_TestingHost_allows_a_fake()
    {
        FakeDatabase fake = new();
        InProcessTestClusterBuilder builder = new(1);
        builder.Options.ConfigureFileLogging = false;
        builder.ConfigureSilo((_, silo) => fake.AddTo(silo.AddRaftGrainStorageAsDefault()));
        await using InProcessTestCluster cluster = builder.Build();
        await cluster.DeployAsync();

        await cluster.Silos[0].ServiceProvider.GetRequiredService<IGrainFactory>().GetGrain<ICounterGrain>("visits").Increment();

        Assert.Single(fake.Rows);
    }

    [Fact]
    public async Task Another_host_needs_the_setting_that_its_refusal_names()
    {
        const string setting = "Raft:AllowReplacedProviders=true";
        HostApplicationBuilder without = Host.CreateEmptyApplicationBuilder(new());
        HostApplicationBuilder with = Host.CreateEmptyApplicationBuilder(new() { Args = [setting, "Raft:AllowInMemory=true"] });

        Exception refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(() => WriteToFakeAsync(without, without.Build));

        Assert.EndsWith(setting, refusal.Message, StringComparison.Ordinal);
        await WriteToFakeAsync(with, with.Build);
    }

    private static async Task WriteToFakeAsync(IHostApplicationBuilder builder, Func<IHost> build)
    {
        FakeDatabase fake = new();
        int port = TestPorts.Take(1)[0];
        builder.AddRaftSilo(raft => (raft.Port, raft.GatewayPort) = (port, 0));
        builder.UseOrleans(silo => fake.AddTo(silo.AddRaftGrainStorageAsDefault()));
        using IHost host = build();
        await host.StartAsync();

        await host.Services.GetRequiredService<IGrainFactory>().GetGrain<ICounterGrain>("visits").Increment();

        Assert.Single(fake.Rows);
        await host.StopAsync();
    }

    private sealed class Factory(FakeDatabase fake) : WebApplicationFactory<FakeProviderTests>
    {
        protected override IHostBuilder CreateHostBuilder() => new HostBuilder().UseOrleans(
            static silo => silo.UseLocalhostClustering(TestPorts.Take(1)[0], gatewayPort: 0).AddRaftGrainStorageAsDefault());

        protected override void ConfigureWebHost(IWebHostBuilder builder) => builder
            .UseContentRoot(AppContext.BaseDirectory)
            .Configure(static _ => { })
            .ConfigureTestServices(services => services.AddKeyedSingleton<IGrainStorage>("Default", fake));
    }
}
