using System.Reflection;
using NSubstitute;
using NSubstitute.Core;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Web.Tests;

public class MovedMemberTests
{
    [Theory]
    [InlineData(typeof(ExplicitLabGroup), typeof(IRaftGroup), typeof(IRaftGroup), 13)]
    [InlineData(typeof(ExplicitRaftGroup), typeof(IRaftGroup), typeof(ILabGroup), 13)]
    [InlineData(typeof(ExplicitLab), typeof(IRaftGroups), typeof(IRaftGroups), 3)]
    [InlineData(typeof(ExplicitRaftGroups), typeof(IRaftGroups), typeof(ILab), 3)]
    public void A_call_through_one_interface_reaches_the_implementation_of_the_other(Type decorator, Type movedTo, Type calledThrough, int members)
    {
        Type movedFrom = movedTo == typeof(IRaftGroup) ? typeof(ILabGroup) : typeof(ILab);
        MethodInfo[] moved = [.. movedTo.GetMethods().Where(method => Twin(movedFrom, method)?.ReturnType == method.ReturnType)];
        Assert.Equal(members, moved.Length);
        foreach (MethodInfo method in moved)
        {
            object inner = Substitute.For([movedTo], []);
            object?[] arguments = [.. method.GetParameters().Select(Argument)];

            Twin(calledThrough, method)!.Invoke(Activator.CreateInstance(decorator, inner), arguments);

            ICall call = Assert.Single(inner.ReceivedCalls());
            Assert.Equal(method, call.GetMethodInfo());
            Assert.Equal(arguments, call.GetArguments());
        }
    }

    [Fact]
    public void A_member_that_is_implemented_under_neither_name_is_reported()
    {
        ILabGroup group = new BareLabGroup();

        Assert.EndsWith("BareLabGroup must implement Name.", Assert.Throws<MissingMethodException>(() => group.Name).Message, StringComparison.Ordinal);
        Assert.Throws<MissingMethodException>(() => ((IRaftGroup)group).EventsAsync());
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task The_extensions_that_take_a_lab_group_work()
    {
        await using SimulatedLab lab = SimulatedLab.Start();
        await lab.CreateGroupAsync(new GroupSpecification { Name = "g", Nodes = 3 });
        ILabGroup group = lab.Group("g");
        (NodeId second, TimeSpan within) = (NodeId.Of(2), TimeSpan.FromMinutes(1));

        long session = await group.OpenSessionAsync(TimeSpan.FromHours(1), within);
        ProposalAnswer answer = await group.ProposeOnceAsync(new SessionCommand(session, 1, 1, KeyValueCommand.Delete("x")), via: null, within);
        await group.KeepSessionAliveAsync(session, within);
        await group.CloseSessionAsync(session, within);
        await group.TransferLeadershipAsync(second, within);

        Assert.Equal(ProposalOutcome.Applied, answer.Outcome);
        await Assert.ThrowsAsync<LabException>(() => group.KeepSessionAliveAsync(session, within));
        Assert.Equal(Role.Leader, (await group.GetStatusAsync()).Node(second).Role);
    }

    [Fact]
    public async Task An_extension_calls_what_a_test_has_set_up_on_a_mock()
    {
        ILabGroup group = Substitute.For<ILabGroup>();
        group.RequestAsync(default!).ReturnsForAnyArgs(ProposalAnswer.Applied(7, default, NodeId.Of(1)));

        Assert.Equal(7, await group.OpenSessionAsync(TimeSpan.FromHours(1)));
    }

    private static MethodInfo? Twin(Type type, MethodInfo method) =>
        type.GetMethod(method.Name, [.. method.GetParameters().Select(static parameter => parameter.ParameterType)]);

    /// <summary>No default value, so a call that drops an optional argument fails the test.</summary>
    private static object? Argument(ParameterInfo parameter) => parameter.Name switch
    {
        "cancellation" => new CancellationToken(canceled: true),
        "via" or "node" => NodeId.Of(2),
        "within" => TimeSpan.FromSeconds(3),
        "consistency" => ReadConsistency.Stale,
        "options" => new RaftOptions(),
        "expected" => new RaftOptions { PreVote = false },
        "after" or "from" => 4L,
        "count" => 5,
        "group" => "g",
        "specification" => new GroupSpecification { Name = "g" },
        "follow" => false,
        "command" or "query" => new ReadOnlyMemory<byte>([6]),
        _ => parameter.ParameterType == typeof(LeaderRequest) ? new TransferRequest(NodeId.Of(3)) : Activator.CreateInstance(parameter.ParameterType),
    };
}
