using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Contract;

namespace RaftOrleans.Grains.Tests.Backup;

/// <summary>One process has one version of a handler, so a static fee stands for the build.</summary>
[Tier(Tier.Gate)]
public sealed class CorrectedHandlerTests
{
    [Fact]
    public async Task A_new_fee_goes_live_after_a_stop_and_is_refused_after_a_kill_and_in_a_restore()
    {
        Till.Fee = 2;
        await using BackedUpCluster cluster = new(1) { AddSum = static services => services.AddRaftGroup<Till>("till") };
        await cluster.StartAsync();
        for (int payment = 0; payment < 10; payment++)
        {
            await TillOf(cluster).SendAsync(new Pay(10));
        }

        await cluster.StopAsync();
        Till.Fee = 5;
        await cluster.StartAsync();
        Assert.Equal(135, await TillOf(cluster).SendAsync(new Pay(10)));

        await UntilRecordedAsync(cluster);
        await cluster.Backups.SaveAsync(cluster.PathOf("a.backup"));
        Till.Fee = 7;
        LabException refusal = await Assert.ThrowsAsync<LabException>(
            () => cluster.Backups.RestoreAsync(cluster.PathOf("a.backup"), new RestoreOptions { Replace = true }));
        Assert.Contains("would change the past", refusal.Message, StringComparison.Ordinal);

        cluster.Kill([0]);
        await cluster.ProcessOf(0)!.Ended;
        await cluster.StartAsync(0);
        await cluster.UntilHealthAsync(0, RaftHealthChecks.Ready, HealthStatus.Unhealthy, "cannot read the data of group 'till'");
        await cluster.UntilHealthAsync(0, RaftHealthChecks.Rollout, HealthStatus.Degraded, "would change the past");
        await cluster.StopAsync();

        Till.Fee = 5;
        await cluster.StartAsync(("Raft:CompareInterval", "0s"));
        Assert.Equal(135, await TillOf(cluster).AskAsync(new Takings()));

        Till.Fee = 7;
        await cluster.Backups.RestoreAsync(cluster.PathOf("a.backup"), new RestoreOptions { Replace = true });
        Assert.Equal(137, await TillOf(cluster).AskAsync(new Takings()));
    }

    [Fact]
    public async Task A_group_stops_when_its_copies_differ_also_if_it_was_created_without_that_option()
    {
        await using BackedUpCluster cluster = new(1) { AddSum = static services => services.AddRaftGroup<Desk>("desk") };
        await cluster.StartAsync(("Raft:StopWhenCopiesDiffer", "false"));
        using GroupMeasurements measured = new("desk");
        await cluster.Any.Get<IRaftGroup<Desk>>().SendAsync(new Issue());
        await cluster.UntilAsync(() => measured.Sums["raft.copies.differences"] > 0, "the difference is found");
        await cluster.Any.Get<IRaftGroup<Desk>>().SendAsync(new Issue());

        await cluster.StopAsync();
        await cluster.StartAsync(0);

        IRaftGroup desk = cluster.Any.Get<IRaftGroups>().Group("desk");
        await cluster.UntilAsync(
            async () => (await desk.GetStatusAsync()).Nodes.All(static node => node.Stop == NodeStop.GroupDiffers), "all nodes stop");
        Assert.Contains("no majority agrees", GroupTrouble.Explain(await desk.GetStatusAsync(), ""), StringComparison.Ordinal);
    }

    private static IRaftGroup<Till> TillOf(BackedUpCluster cluster) => cluster.Any.Services.GetRequiredService<IRaftGroup<Till>>();

    /// <summary>Waits until all nodes know that a digest of the present state is committed.</summary>
    private static async Task UntilRecordedAsync(BackedUpCluster cluster)
    {
        IRaftGroup group = cluster.Any.Get<IRaftGroups>().Group("till");
        await cluster.UntilAsync(IsRecordedAsync, "a digest covers the last command");

        async Task<bool> IsRecordedAsync()
        {
            IReadOnlyList<NodeStatus> nodes = (await group.GetStatusAsync()).Nodes;
            long last = nodes.Max(static node => node.LastIndex);
            IReadOnlyList<LogLine> log = await group.ReadLogAsync(nodes[0].Id, 1, 1_000);

            // The digest of an earlier state, or the no-op of a new leader, may follow the last command too.
            long command = log.Where(static line => line.Kind == EntryKind.SessionCommand).Max(static line => line.Index);
            return nodes.All(node => node.CommitIndex == last) && log.Any(digest => digest.Committed
                && log.Any(line => line.Index >= command && digest.Command == $"DIGEST after entry {line.Index}"));
        }
    }

    public sealed record Pay(int Cents) : ICommand<long>;

    public sealed record Takings : IQuery<long>;

    public sealed class Till : IApply<Pay, long>, IAnswer<Takings, long>
    {
        public static int Fee { get; set; }

        public long Sum { get; private set; }

        public long Apply(Pay command, long index) => Sum += command.Cents + Fee;

        public long Answer(Takings query) => Sum;
    }

    public sealed record Issue : ICommand<Guid>;

    public sealed class Desk : IApply<Issue, Guid>
    {
        public Guid Code { get; private set; }

        public Guid Apply(Issue command, long index) => Code = Guid.NewGuid();
    }
}
