using Microsoft.Extensions.DependencyInjection;
using RaftOrleans.Consensus;
using RaftOrleans.Grains.Tests.Backup;

namespace RaftOrleans.Grains.Tests.Events;

[Tier(Tier.Gate)]
public sealed class CreationEventTests
{
    private const string Group = "shop";

    [Fact]
    public async Task No_node_can_start_before_the_feed_has_the_creation()
    {
        HeldReport report = new();
        await using BackedUpCluster cluster = new(1) { Application = host => host.Services.AddSingleton<IOutgoingGrainCallFilter>(report) };
        await cluster.StartAsync();
        IControlGrain control = cluster.Any.Get<IGrainFactory>().GetControl(Group);
        Task creation = cluster.Any.Get<IRaftGroups>().CreateGroupAsync(new() { Name = Group, Nodes = 1 });
        await report.Arrived.Task.WaitAsync(TestGroup.Patience);

        Task<NodeConfiguration?> early = control.GetConfiguration(NodeId.Of(1));
        Assert.NotNull(await control.GetSpecification());
        Assert.NotNull(await control.GetSpecification());
        bool wasAnswered = early.IsCompleted;
        report.Released.SetResult();
        await creation;

        Assert.False(wasAnswered);
        Assert.NotNull(await early);
    }

    private sealed class HeldReport : IOutgoingGrainCallFilter
    {
        public TaskCompletionSource Arrived { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async Task Invoke(IOutgoingGrainCallContext context)
        {
            if (context.MethodName == nameof(IEventFeedGrain.Publish) && context.TargetId.Key.ToString() == Group)
            {
                Arrived.TrySetResult();
                await Released.Task;
            }

            await context.Invoke();
        }
    }
}
