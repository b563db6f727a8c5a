using System.Text.Json;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Simulation.Tests;

/// <summary>A step of a restore has no time limit while it advances.</summary>
public sealed class LongRestoreTests
{
    private const long MiB = 1 << 20;

    private static readonly RestoreMark Mark = new(Guid.Empty, Guid.Empty, 0, [.. Enumerable.Range(1, 5).Select(NodeId.Of)], NodeId.Of(1));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_call_is_awaited_while_its_silo_works_on_it(bool isLost)
    {
        (HastyTime time, TaskCompletionSource call, int asked) = (new(), new(), 0);

        Exception? failure = await Record.ExceptionAsync(() => LongCall.AwaitAsync(call.Task, IsWorkingAsync, "the silo", time));

        Assert.Equal(isLost ? (123, "the silo does not answer") : (121, null), (asked, failure?.Message));

        Task<bool> IsWorkingAsync()
        {
            _ = ++asked > 120 && !isLost && call.TrySetResult();
            return asked % 7 == 0 ? Task.FromException<bool>(new LabException(LabFailure.TimedOut, "busy")) : Task.FromResult(asked <= 120);
        }
    }

    [Theory]
    [InlineData(30, null)]
    [InlineData(3, "no majority of group 'g' has stored its state")]
    public async Task A_majority_is_awaited_while_the_followers_get_further(int restartsAt, string? failure)
    {
        using MemoryStream file = new();
        await using (ArchiveWriter archive = new(file))
        {
            await archive.AddAsync("g", new GroupSpecification { Name = "g" }, GroupImage.Empty, CancellationToken.None);
            await archive.FinishAsync(Guid.NewGuid(), Guid.NewGuid(), DateTimeOffset.UnixEpoch, TimeSpan.Zero, CancellationToken.None);
        }

        SlowFollowers cluster = new(restartsAt);
        ProgressLines lines = [];
        RestoreJob job = new(cluster, Guid.NewGuid(), cluster.Time, BackupRules.Correct, CancellationToken.None) { Progress = new(lines) };

        Exception? thrown = await Record.ExceptionAsync(() => job.RunAsync(file, new RestoreOptions()));

        Assert.Equal(failure, thrown is null ? null : (thrown.InnerException ?? thrown).Message);
        Assert.Equal(failure is not null, lines.Exists(static line => line.Contains("no majority", StringComparison.Ordinal)));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void A_follower_that_has_finished_still_counts_as_progress()
    {
        NodeStatus seed = new() { Id = NodeId.Of(1), Health = NodeHealth.Running, DurableIndex = 1, Membership = Membership.Of(Mark.Members) };
        NodeStatus receiving = new() { Id = NodeId.Of(3), Health = NodeHealth.Running, Refill = new(10 * MiB, 100 * MiB) };

        // The status comes from another silo.
        NodeStatus[] nodes = [seed, seed with { Id = NodeId.Of(2) }, JsonSerializer.Deserialize<NodeStatus>(JsonSerializer.Serialize(receiving))!];

        Assert.Equal(new Refill(110 * MiB, 400 * MiB), Mark.ProgressIn(new GroupStatus("g", TimeSpan.Zero, nodes)).Copied);
    }

    /// <summary>Its followers get one of 20 MiB every five minutes.</summary>
    /// <param name="restartsAt">The MiB at which their transfer begins anew.</param>
    private sealed class SlowFollowers(int restartsAt) : IBackupCluster
    {
        private int _looks;

        public HastyTime Time { get; } = new();

        public Task<IReadOnlyList<string>> FindWithdrawnAsync() => Task.FromResult<IReadOnlyList<string>>([]);

        public Task<BackupSite> DescribeAsync() =>
            Task.FromResult(new BackupSite(Guid.Empty, [], [], [], [StateMachineRegistry.KeyValue], []) { Version = VersionRange.Current.Max });

        public IBackupSilo Silo(string address) => throw new NotSupportedException();

        public Task<GroupStanding?> FindAsync(string group) => Task.FromResult<GroupStanding?>(null);

        public Task<RestoreMark> BeginAsync(RestoreOrder order) => Task.FromResult(Mark);

        public async Task<RestoreProgress> FollowAsync(string group, RestoreMark mark)
        {
            await Task.Delay(TimeSpan.FromMinutes(5), Time);
            return new RestoreProgress(IsDone: ++_looks == 20, IsSeeded: true, "a") { Copied = new(_looks % restartsAt * MiB, 20 * MiB) };
        }

        public Task ReleaseAsync(string group, RestoreMark mark) => Task.CompletedTask;
    }
}
