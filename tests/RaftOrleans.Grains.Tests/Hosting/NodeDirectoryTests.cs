using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.GrainDirectory;
using Orleans.Runtime.GrainDirectory;
using RaftOrleans.Grains.Tests.Providers;

namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>A silo has one distributed grain directory, which the application and the Raft groups share.</summary>
[Tier(Tier.Gate)]
public sealed class NodeDirectoryTests
{
    [Theory]
    [InlineData(GrainDirectoryAttribute.DEFAULT_GRAIN_DIRECTORY, true)]
    [InlineData(GrainDirectoryAttribute.DEFAULT_GRAIN_DIRECTORY, false)]
    [InlineData("orders", false)]
    public async Task The_application_keeps_its_distributed_directory_with_its_lease(string name, bool isFirst)
    {
        HostApplicationBuilder builder = TestApplication.Lone();
#pragma warning disable ORLEANSEXP003
        Action[] calls = [() => builder.UseOrleans(silo => silo.AddDistributedGrainDirectory(name)), () => builder.AddRaftSilo()];
#pragma warning restore ORLEANSEXP003
        calls[isFirst ? 0 : 1]();
        calls[isFirst ? 1 : 0]();
        builder.UseOrleans(static silo => silo.AddMemoryGrainStorageAsDefault());
        builder.Services.AddRaftCounter("sold", nodes: 1);
        using IHost host = builder.Build();
        await host.StartAsync();

        INotebook notebook = host.Get<IGrainFactory>().GetGrain<INotebook>("one");
        await notebook.ReadAsync();

        IGrainDirectory directory = host.Services.GetRequiredKeyedService<IGrainDirectory>(name);
        Assert.Equal(name != "orders", await directory.Lookup(notebook.GetGrainId(), CancellationToken.None) is not null);
        Assert.Single(host.Services.GetServices<ILifecycleParticipant<ISiloLifecycle>>(), participant => ReferenceEquals(participant, directory));
        Assert.Equal(new GrainDirectoryOptions().RangeLeaseDuration, host.Get<IOptions<GrainDirectoryOptions>>().Value.RangeLeaseDuration);
        Assert.Equal(1, await host.Get<IRaftCounter>().AddAsync(1));
        await host.StopAsync();
    }

    [Fact]
    public void Only_the_grains_of_Raft_groups_go_into_their_directory_which_has_no_lease()
    {
        HostApplicationBuilder builder = TestApplication.Lone();
        builder.AddRaftSilo();
        using IHost host = builder.Build();
        IGrainDirectoryResolver resolver = host.Services.GetServices<IGrainDirectoryResolver>().OfType<OwnGrains>().Single();

        Assert.True(resolver.TryResolveGrainDirectory(GrainType.Create("raft.node"), null!, out IGrainDirectory? directory));
        Assert.NotNull(directory);
        Assert.False(resolver.TryResolveGrainDirectory(GrainType.Create("raft.trip"), null!, out _));
        Assert.Equal(TimeSpan.Zero, host.Get<IOptions<GrainDirectoryOptions>>().Value.RangeLeaseDuration);
    }
}
