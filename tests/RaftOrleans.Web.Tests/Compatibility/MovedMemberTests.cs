using System.Reflection;
using NSubstitute;
using NSubstitute.Core;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Web.Tests;

public class MovedMemberTests
{
    [Theory]
    [InlineData(true, typeof(IRaftGroup))]
    [InlineData(false, typeof(ILabGroup))]
    public void A_call_through_one_interface_reaches_the_implementation_of_the_other(bool implementsLabGroup, Type calledThrough)
    {
        MethodInfo[] moved = [.. typeof(IRaftGroup).GetMethods().Where(static method => Twin(typeof(ILabGroup), method) is not null)];
        Assert.Equal(13, moved.Length);
        foreach (MethodInfo method in moved)
        {
            IRaftGroup inner = Substitute.For<IRaftGroup>();
            ILabGroup group = implementsLabGroup ? new ExplicitLabGroup(inner) : new ExplicitRaftGroup(inner);
            object?[] arguments = [.. method.GetParameters().Select(Argument)];

            Twin(calledThrough, method)!.Invoke(group, arguments);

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
    public async Task The_extensions_that_take_a_lab_group_work()
    {
        await using SimulatedLab lab = SimulatedLab.Start();
        await lab.Clock.SetSpeedAsync(10);
        await lab.CreateGroupAsync(new GroupSpecification { Name = "g", Nodes = 3 });
        ILabGroup group = lab.Group("g");
        NodeId second = NodeId.Of(2);

        long session = await (Task<long>)Call(typeof(LabGroupSessions), "OpenSessionAsync", TimeSpan.FromHours(1));
        SessionCommand command = new(session, 1, 1, KeyValueCommand.Delete("x"));
        ProposalAnswer answer = await (Task<ProposalAnswer>)Call(typeof(LabGroupSessions), "ProposeOnceAsync", command, null);
        await Call(typeof(LabGroupSessions), "KeepSessionAliveAsync", session);
        await Call(typeof(LabGroupSessions), "CloseSessionAsync", session);
        await Call(typeof(LabGroupRequests), "TransferLeadershipAsync", second);

        Assert.Equal(ProposalOutcome.Applied, answer.Outcome);
        await Assert.ThrowsAsync<LabException>(() => Call(typeof(LabGroupSessions), "KeepSessionAliveAsync", session));
        Assert.Equal(Role.Leader, (await group.GetStatusAsync()).Nodes.Single(node => node.Id == second).Role);

        // The compiler would choose the overloads for IRaftGroup.
        Task Call(Type type, string name, params object?[] arguments) => (Task)type.GetMethods()
            .Single(method => method.Name == name && method.GetParameters()[0].ParameterType == typeof(ILabGroup))
            .Invoke(null, [group, .. arguments, TimeSpan.FromMinutes(1), CancellationToken.None])!;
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
        "follow" => false,
        "command" or "query" => new ReadOnlyMemory<byte>([6]),
        _ => parameter.ParameterType == typeof(LeaderRequest) ? new TransferRequest(NodeId.Of(3)) : Activator.CreateInstance(parameter.ParameterType),
    };
}
