namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>Grains with states and reminders, in an application whose configuration names Raft for all three.</summary>
[Tier(Tier.Gate)]
public class ApplicationTests
{
    private static readonly (string, string)[] Settings =
    [
        ("GrainStorage:Default:ProviderType", "Raft"),
        ("GrainStorage:Default:Groups", "2"),
        ("GrainDirectory:Default:ProviderType", "Raft"),
        ("GrainDirectory:Default:Lease", "00:00:06"),
        ("Reminders:ProviderType", "Raft"),
    ];

    [Fact]
    public async Task States_and_reminders_survive_the_loss_of_a_silo()
    {
        await using ApplicationCluster cluster = await ApplicationCluster.StartAsync(3, Settings);
        string run = Guid.NewGuid().ToString("N");
        string[] names = [.. Enumerable.Range(0, 12).Select(number => $"{run}/{number}")];
        await Task.WhenAll(names.Select(async name =>
        {
            INotebook notebook = cluster.Grains.GetGrain<INotebook>(name);
            await notebook.WriteAsync("one");
            await notebook.WriteAsync("two");
            await notebook.RemindAsync(TimeSpan.FromMilliseconds(500));
        }));
        await ApplicationCluster.UntilAsync(() => names.All(name => CountOf(name) > 0), "each reminder has come");

        await cluster.Host.KillSiloAsync(cluster.Host.Silos[2]);

        foreach (string name in names)
        {
            Assert.Equal(["one", "two"], await cluster.Grains.GetGrain<INotebook>(name).ReadAsync());
        }

        int[] before = [.. names.Select(CountOf)];
        await ApplicationCluster.UntilAsync(() => names.Select(CountOf).Zip(before).All(count => count.First > count.Second), "each reminder has come again");
    }

    [Fact]
    public async Task The_last_silo_writes_what_its_grains_write_when_they_are_deactivated()
    {
        await using ApplicationCluster cluster = await ApplicationCluster.StartAsync(1, Settings);
        string name = Guid.NewGuid().ToString("N");
        await cluster.Grains.GetGrain<INotebook>(name).DraftAsync("draft");

        await cluster.Host.StopSiloAsync(cluster.Host.Silos[0]);
        await cluster.Host.StartAdditionalSiloAsync();

        Assert.Equal(["draft"], await cluster.Grains.GetGrain<INotebook>(name).ReadAsync());
    }

    private static int CountOf(string name) => Notebook.Reminders.GetValueOrDefault(name);
}
