using Microsoft.Extensions.DependencyInjection;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Backup;

/// <summary>A backup or undo lists the groups while another command waits for the control of one.</summary>
[Tier(Tier.Gate)]
public sealed class ChangingGroupTests
{
    [Theory]
    [InlineData(nameof(IControlGrain.Create), "shop", true)]
    [InlineData(nameof(IControlGrain.BeginRestore), "shop", true)]
    [InlineData(nameof(IControlGrain.Create), "new", false)]
    [InlineData(nameof(IControlGrain.Delete), "shop", false)]
    public async Task A_backup_leaves_out_only_a_group_that_is_new_or_being_deleted(string call, string group, bool isSaved)
    {
        HeldCall held = new(group);
        await using BackedUpCluster cluster = new(1) { Application = host => host.Services.AddSingleton<IOutgoingGrainCallFilter>(held) };
        await cluster.StartAsync();
        IRaftGroups groups = cluster.Any.Get<IRaftGroups>();
        await groups.CreateGroupAsync(new() { Name = "shop", Nodes = 1 });
        await cluster.Backups.SaveAsync(cluster.PathOf("first"));

        held.Method = call;
        Task change = call switch
        {
            nameof(IControlGrain.Create) => groups.CreateGroupAsync(new() { Name = group, Nodes = 1 }),
            nameof(IControlGrain.Delete) => groups.DeleteGroupAsync(group),
            _ => cluster.Backups.RestoreAsync(cluster.PathOf("first"), new RestoreOptions { Replace = true, Groups = [group] }),
        };
        await held.Arrived.Task.WaitAsync(TestGroup.Patience);
        BackupInfo backup = await cluster.Backups.SaveAsync(cluster.PathOf("second"));
        held.Released.SetResult();
        await change.ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);

        Assert.Equal(isSaved, backup.Groups.Any(saved => saved.Name == group));
    }

    [Fact]
    public void A_timeout_names_the_waiting_restore_although_a_silo_is_lost()
    {
        NodeStatus[] nodes = [Waiting(1), Waiting(2), Waiting(3) with { Health = NodeHealth.Unreachable, Membership = null }];

        string trouble = GroupTrouble.Explain(new GroupStatus("shop", TimeSpan.Zero, nodes), withLeader: "");

        Assert.Contains("restore", trouble, StringComparison.Ordinal);

        static NodeStatus Waiting(int number) =>
            new() { Id = NodeId.Of(number).NextIncarnation(), Health = NodeHealth.Running, Membership = Membership.None };
    }

    private sealed class HeldCall(string group) : IOutgoingGrainCallFilter
    {
        public string? Method { get; set; }

        public TaskCompletionSource Arrived { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async Task Invoke(IOutgoingGrainCallContext context)
        {
            if (context.Grain is IControlGrain && context.MethodName == Method && context.TargetId.Key.ToString() == group)
            {
                Arrived.TrySetResult();
                await Released.Task;
            }

            await context.Invoke();
        }
    }
}
