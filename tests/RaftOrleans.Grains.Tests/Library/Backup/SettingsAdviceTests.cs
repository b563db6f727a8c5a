using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains.Tests.Backup;

/// <summary>Follows the first hint of a start that is refused for its settings, and checks all acknowledged writes.</summary>
[Tier(Tier.Gate)]
public sealed class SettingsAdviceTests
{
    [Fact]
    public async Task A_silo_gets_its_volume_its_program_and_its_number_of_groups_back()
    {
        const string groups = "Orleans:GrainStorage:Default:Groups";
        (string, string) storage = ("Orleans:GrainStorage:Default:ProviderType", "Raft"), noFounding = ("Raft:AllowFounding", "false");
        await using SmallCluster cluster = new();
        await cluster.ServeAsync(storage, (groups, "2"));

        await cluster.RefusesAsync("Mount the volumes with the data, and check Raft:Data", noFounding, ("Raft:Data", cluster.PathOf("x")));
        await cluster.ServeAsync(noFounding);

        cluster.Application = static host => host.Services.PostConfigure<RaftGrainsOptions>(static old => old.Versions = new(1, 9));
        await cluster.RefusesAsync("Start the newer program");
        cluster.Application = null;
        await cluster.ServeAsync();

        await cluster.RefusesAsync("; it must be 2", storage, (groups, "3"));
        await cluster.ServeAsync(storage, (groups, "2"));
    }

    [Fact]
    public async Task A_silo_with_the_directory_of_another_gets_its_own()
    {
        await using SmallCluster cluster = new();
        (string, string) shared = ("Raft:Cluster", cluster.PathOf("shared"));
        await cluster.ServeAsync(shared);
        await cluster.StartAsync(1, [shared]);
        await cluster.RefusesAsync("To move a silo, stop it first", shared, ("Raft:Name", "silo-1"), ("Raft:Data", cluster.PathOf("x")));
        await cluster.StopAsync(1);

        await cluster.RefusesAsync("Give it its own directory", shared, ("Raft:Data", cluster.DataOf(1)));
        await cluster.ServeAsync(shared);
    }
}
