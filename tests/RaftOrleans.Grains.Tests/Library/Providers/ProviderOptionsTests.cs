using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Storage;

namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>The options of providers, and what they say about those that do not fit.</summary>
[Tier(Tier.Gate)]
public class ProviderOptionsTests
{
    [Fact]
    public void The_configuration_can_set_the_options_of_the_groups()
    {
        IConfiguration configuration = new ConfigurationBuilder().AddInMemoryCollection(
            [new("Lease", "00:00:07"), new("Raft:ElectionTimeoutMax", "00:00:03")]).Build();
        RaftGrainDirectoryOptions options = new();

        configuration.Bind(options);

        Assert.Equal((TimeSpan.FromSeconds(7), TimeSpan.FromSeconds(3), 16 << 20), (options.Lease, options.Raft.ElectionTimeoutMax, options.Raft.MaxCommandBytes));
    }

    [Fact]
    public void All_options_that_are_not_allowed_are_named_at_once()
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();

        OrleansConfigurationException error = Assert.Throws<OrleansConfigurationException>(() => builder.UseOrleans(silo =>
            silo.AddRaftGrainStorage("my states", options =>
            {
                options.Groups = 0;
                options.Nodes = 100;
                options.Timeout = TimeSpan.Zero;
            })));

        Assert.Equal(
            "grain storage 'my states': Timeout is 00:00:00; it must be 100 ms to 1 h; and Groups is 0; it must be 1 to 64; "
            + "and group name is 'orleans-storage-my states-1';"
            + " it must be 1 to 64 letters, digits, '-', '_' or '.', and begin with a letter or digit;"
            + " and the number of nodes is 100; it must be 1 to 99",
            error.Message);
    }

    [Fact]
    public void Groups_cannot_keep_their_own_records_in_a_storage_of_groups()
    {
        StorageCircleValidator validator = new("Default", Options.Create(new RaftGrainsOptions { StorageProvider = "Default" }));

        OrleansConfigurationException error = Assert.Throws<OrleansConfigurationException>(validator.ValidateConfiguration);

        Assert.StartsWith("StorageProvider is 'Default', a grain storage in Raft groups", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_call_that_waits_for_silos_in_vain_says_how_many_there_must_be()
    {
        await using ApplicationCluster cluster = await ApplicationCluster.StartAsync(
            1, wanted: 2, ("GrainStorage:Default:ProviderType", "Raft"), ("GrainStorage:Default:Timeout", "00:00:00.1"));
        IGrainStorage storage = cluster.Host.Silos[0].ServiceProvider.GetRequiredKeyedService<IGrainStorage>("Default");

        TimeoutException error = await Assert.ThrowsAsync<TimeoutException>(
            () => storage.ReadStateAsync("notes", GrainId.Create("notebook", "a"), new GrainState<Notes>()));

        Assert.StartsWith("group 'orleans-storage-Default-3' did not answer within", error.Message, StringComparison.Ordinal);
        Assert.EndsWith(
            "it is not created yet: Silos is 2, and that many silos must be running first", error.Message, StringComparison.Ordinal);
    }
}
