using System.Net;
using NSubstitute;

namespace RaftOrleans.Grains.Tests.Silos;

public sealed class OwnMembershipTests
{
    private static readonly SiloAddress Address = SiloAddress.New(IPAddress.Loopback, 1, 1);

    private readonly IMembershipTable _table = Substitute.For<IMembershipTable>();
    private readonly ILocalSiloDetails _silo = Substitute.For<ILocalSiloDetails>();

    public OwnMembershipTests() => _silo.SiloAddress.Returns(Address);

    [Fact]
    public async Task A_caller_does_not_share_a_read_that_began_before_its_call()
    {
        (TaskCompletionSource begun, TaskCompletionSource<MembershipTableData> slow) = (new(), new());
        _table.ReadRowAsync(Address, default)
            .ReturnsForAnyArgs(_ => begun.TrySetResult() ? slow.Task : Task.FromResult(Row(SiloStatus.Dead)));
        OwnMembership membership = new(_table, _silo, TimeProvider.System);
        Task first = membership.RequireAsync();
        await begun.Task;

        Task second = membership.RequireAsync();
        slow.SetResult(Row(SiloStatus.Active));

        await first;
        await Assert.ThrowsAsync<SiloUnavailableException>(() => second);
    }

    [Fact]
    public async Task A_database_that_does_not_answer_stops_no_activation()
    {
        _table.ReadRowAsync(Address, default).ReturnsForAnyArgs(new TaskCompletionSource<MembershipTableData>().Task);

        await new OwnMembership(_table, _silo, TimeProvider.System).RequireAsync().WaitAsync(TestGroup.Patience);

        Assert.Single(_table.ReceivedCalls());
    }

    private static MembershipTableData Row(SiloStatus status) =>
        new(Tuple.Create(new MembershipEntry { SiloAddress = Address, Status = status }, "1"), new TableVersion(1, "1"));
}
