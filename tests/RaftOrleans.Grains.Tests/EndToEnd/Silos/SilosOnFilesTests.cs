using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Silos;

/// <summary>Several silos, each with files of its own for the disks of its nodes.</summary>
[Tier(Tier.Gate)]
public sealed class SilosOnFilesTests : IDisposable
{
    private const string Shared = "shared";

    private readonly TemporaryDirectory _directory = new();
    private readonly ConcurrentBag<WriteAheadLog> _logs = [];
    private int _silos;

    public void Dispose()
    {
        // Orleans' test host does not dispose a silo whose start has failed, so its log is still open and watched.
        foreach (WriteAheadLog log in _logs)
        {
            log.Dispose();
        }

        _directory.Dispose();
    }

    [Fact]
    public async Task A_group_that_was_made_before_its_silos_were_there_spreads_over_them_and_forgets_nothing()
    {
        FaultyStorage storage = new();
        await using RaftCluster cluster = await StartAsync(silo =>
        {
            silo.Services.AddKeyedSingleton<IGrainStorage>(Shared, storage);
            silo.AddRaftFiles(NewLog(), Shared);
        });
        TestGroup group = await TestGroup.CreateAsync(cluster.Lab);
        await group.SetAsync("k", 1);

        await cluster.Host.StartSilosAsync(2);

        GroupStatus status = await group.UntilAsync(
            status => status.Leader.IsMember && status.Node(status.Leader) is { HasSettledMembership: true, Membership: { } members }
                && status.Nodes.All(node => node.Health == NodeHealth.Running && members.IsVoter(node.Id))
                && status.Nodes.Select(node => node.Silo).Distinct().Count() == 3,
            "each node votes on a silo of its own");

        // Both nodes move as learners, and the second gets the number that the first has left.
        Assert.Equal([0, 0, 1], status.Nodes.Select(node => node.Id.Incarnation).Order());
        Assert.Equal(4, status.Nodes.Max(node => node.Id.Number));
        Assert.Equal("1", await group.GetAsync("k"));
    }

    [Fact]
    public async Task A_second_silo_does_not_join_where_each_would_know_groups_of_its_own()
    {
        await using RaftCluster cluster = await StartAsync(silo => silo.AddRaftFiles(NewLog()));

        Exception error = await Assert.ThrowsAnyAsync<Exception>(() => cluster.Host.StartAdditionalSiloAsync());

        Assert.Contains("this silo keeps the group metadata in its own files", error.ToString(), StringComparison.Ordinal);
    }

    private static Task<RaftCluster> StartAsync(Action<ISiloBuilder> configure) =>
        RaftCluster.StartAsync(1, options => options.WakeInterval = TimeSpan.FromMilliseconds(500), configure);

    private WriteAheadLog NewLog()
    {
        WriteAheadLog log = WriteAheadLog.Open(_directory.At($"silo-{Interlocked.Increment(ref _silos)}"));
        _logs.Add(log);
        return log;
    }
}
