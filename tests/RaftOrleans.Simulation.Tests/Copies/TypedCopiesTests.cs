using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Simulation.Tests.Copies;

public class TypedCopiesTests
{
    [Theory]
    [InlineData("differ in 'Ticket' after entry 2, and no majority agrees", "Issue")]
    [InlineData("differ in 'Ticket' after entry 2, and no majority agrees", "Issue", "Clear")]
    [InlineData("the answers of n1, n2, n3 to the commands in entries 2 to 2 differ", "Draw")]
    [InlineData("differ in 'Ticket' after entry 3, and no majority agrees", "Draw", "Issue")]
    public void A_handler_that_uses_random_numbers_is_reported_although_the_group_then_sleeps(string report, params string[] commands)
    {
        StateMachineDefinition machine = TypedMachine.Define<Lottery>();
        SimulatedLabOptions options = new() { Seed = 1, StateMachines = new StateMachineRegistry().Register(machine) };
        SimulatedLab.Run(options, async lab =>
        {
            await lab.CreateGroupAsync(new GroupSpecification { Name = "lottery", StateMachine = machine.Name, Options = TallyGroup.Sleepy });
            ILabGroup group = lab.Group("lottery");
            await lab.DelayAsync(TimeSpan.FromSeconds(2));

            await Task.WhenAll(commands.Select(command => group.ProposeAsync(machine.EncodeCommand([command]))));
            await lab.DelayAsync(TallyGroup.Minute);

            Assert.All((await group.GetStatusAsync()).Nodes, node =>
            {
                Assert.Contains(report, node.CopyDifference, StringComparison.OrdinalIgnoreCase);
                Assert.Equal((NodeHealth.Running, true), (node.Health, node.IsAsleep));
            });
            Assert.Contains(await group.EventsAsync(follow: false).ToListAsync(), static happened => happened.Name == nameof(TraceKind.CopiesDiffer));
        });
    }

    [Fact]
    public void An_operator_ends_a_difference_without_a_majority_by_choosing_a_copy()
    {
        StateMachineDefinition machine = TypedMachine.Define<Lottery>();
        SimulatedLab.Run(new SimulatedLabOptions { Seed = 1, StateMachines = new StateMachineRegistry().Register(machine) }, async lab =>
        {
            await lab.CreateGroupAsync(new GroupSpecification { Name = "lottery", StateMachine = machine.Name });
            ILabGroup group = lab.Group("lottery");
            NodeId chosen = (await group.ProposeAsync(machine.EncodeCommand(["Issue"]))).Leader;
            await lab.DelayAsync(TimeSpan.FromSeconds(1));
            NodeStatus other = (await group.GetStatusAsync()).Nodes.First(node => node.Id != chosen);
            Assert.NotNull(other.CopyDifference);

            await group.ChangeOptionsAsync(new RaftOptions { SnapshotTrailing = 0 });
            await group.TakeSnapshotAsync(chosen);
            await ReplacedNode.ReplaceAsync(lab, group, other.Id, TallyGroup.Minute);
            await lab.DelayAsync(TimeSpan.FromSeconds(20));

            // Two copies agree now, so the third was replaced without a command.
            Assert.All((await group.GetStatusAsync()).Nodes, node =>
                Assert.Equal((NodeHealth.Running, null, node.Id == chosen ? 0 : 1), (node.Health, node.CopyDifference, node.Id.Incarnation)));
        });
    }

    public sealed record Issue : ICommand<bool>;

    public sealed record Clear : ICommand<bool>;

    public sealed record Draw : ICommand<Guid>;

    public sealed class Lottery : IApply<Issue, bool>, IApply<Clear, bool>, IApply<Draw, Guid>
    {
        public int Round { get; set; }

        public Guid Ticket { get; set; }

        public bool Apply(Issue command, long index) => (Ticket = Guid.NewGuid()) != default;

        public bool Apply(Clear command, long index) => (Ticket = default) == default;

        public Guid Apply(Draw command, long index) => Guid.NewGuid();
    }
}
