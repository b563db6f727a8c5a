using System.Text;
using RaftOrleans.Consensus;

namespace RaftOrleans.Lab.Tests;

[Tier(Tier.Gate)]
public sealed class GroupSessionTests
{
    [Fact]
    public void A_command_after_the_session_has_expired_opens_another_one() => SimulatedLab.Run(new SimulatedLabOptions { Seed = 3 }, async lab =>
    {
        await using GroupSession session = new(lab.Group("sums"), lab.DelayAsync);

        // The group comes later than its client.
        Task<ReadOnlyMemory<byte>> first = session.SendAsync(CounterMachine.Add(1));
        await lab.CreateGroupAsync(new GroupSpecification { Name = "sums", StateMachine = StateMachineRegistry.Counter });
        await first;

        // Time is what leaders stamp into the log, so another client's command makes the session expire.
        await lab.DelayAsync(TimeSpan.FromMinutes(11));
        await lab.Group("sums").ProposeAsync(CounterMachine.Add(10));
        ReadOnlyMemory<byte> sum = await session.SendAsync(CounterMachine.Add(1));
        Assert.Equal("""{"ok":true,"value":12}""", Encoding.UTF8.GetString(sum.Span));
    });
}
