using System.Text.Json;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Verification;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>An action of a page does all that it says, or nothing.</summary>
[Tier(Tier.Gate)]
public sealed class PageActionTests : IAsyncLifetime, IAsyncDisposable
{
    private static readonly NodeId N1 = NodeId.Of(1), N2 = NodeId.Of(2), N3 = NodeId.Of(3), N4 = NodeId.Of(4);

    private SimulatedLab _lab = null!;
    private PageBehind _page = null!;

    private ILabGroup Group => _lab.Group("default");

    public async Task InitializeAsync()
    {
        _lab = await PageBehind.StartWorldAsync();
        _page = new PageBehind(_lab);
        await _page.Actions.LeadAsync(N1);
        await PageBehind.SettledAsync(_lab);
    }

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    public async ValueTask DisposeAsync()
    {
        await _page.DisposeAsync();
        await _lab.DisposeAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_wiped_node_that_is_made_a_member_leaves_a_group_that_survives_a_crash(bool isByPage)
    {
        NodeId next = await Group.WipeAsync(N2);
        await Group.RestartAsync(next);

        if (isByPage)
        {
            await _page.Actions.MakeMemberAsync(next);
        }
        else
        {
            await using ApiHost api = await ApiHost.StartAsync(_lab);
            JsonElement answer = await api.SendAsync("/api/control/members", """{"voters": ["n2.1"]}""");
            Assert.Contains("still include the wiped n2", answer.GetProperty("message").GetString(), StringComparison.Ordinal);
            await PageBehind.SettledAsync(_lab);
            await api.SendAsync("/api/control/members", """{"removed": ["n2"]}""");
        }

        Assert.Equal([N1, next, N3], GroupMembers.Of((await PageBehind.SettledAsync(_lab)).Nodes).All.Order());
        await Group.CrashAsync(N1);
        Assert.Equal(ProposalOutcome.Applied, (await Group.ProposeAsync(KeyValueCommand.Set("x", "1"))).Outcome);
    }

    [Fact]
    public async Task The_old_name_of_a_wiped_node_leads_to_its_new_one()
    {
        await Group.WipeAsync(N2);

        LabException refusal = await Assert.ThrowsAsync<LabException>(() => Group.ChangeMembershipAsync(new() { Voters = [N2] }));

        Assert.EndsWith("name n2.1, which is that node since its wipe", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_page_shows_the_warnings_of_the_API()
    {
        NodeId next = await Group.WipeAsync(N2);
        await _page.Actions.MakeMemberAsync(next);
        string crashed = Assert.Single(_page.Get<PageMessages>().Shown).Detail;
        await Group.RestartAsync(next);
        await PageBehind.SettledAsync(_lab);
        await Group.CutAsync(next, N3);

        await _page.Actions.AddNodeAsync();

        Assert.Contains("but n2.1 votes only after it has caught up, and the leader cannot reach it", crashed, StringComparison.Ordinal);
        Assert.Contains("the faults of the network do not cover n4", _page.Get<PageMessages>().Shown[^1].Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_quick_clicks_add_two_members()
    {
        await Task.WhenAll(_page.Actions.AddNodeAsync(), _page.Actions.AddNodeAsync());

        Assert.Equal(5, GroupMembers.Of((await PageBehind.SettledAsync(_lab)).Nodes).Voters.Length);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_group_that_cannot_commit_gets_no_new_node(bool areCrashed)
    {
        await (areCrashed ? Task.WhenAll(Group.CrashAsync(N2), Group.CrashAsync(N3)) : Group.PartitionAsync([[N1], [N2], [N3]]));

        LabException refusal = await Assert.ThrowsAsync<LabException>(_page.Actions.AddNodeAsync);

        Assert.Equal(LabFailure.Unavailable, refusal.Reason);
        Assert.Equal(3, (await Group.GetStatusAsync()).Nodes.Count);
    }

    [Fact]
    public async Task Isolating_and_reconnecting_a_node_keeps_the_cuts_between_others()
    {
        await _page.Actions.AddNodeAsync();
        await Group.CutAsync(N1, N2);
        await Group.CutAsync(N3, N2, oneWay: true);
        NetworkStatus before = await Group.GetNetworkAsync();

        await _page.Actions.MoveAsync(N4, NodeId.None);
        Assert.Equal(3 + 6, (await Group.GetNetworkAsync()).Links.Count);
        await _page.Actions.MoveAsync(N4, N1);

        Assert.Equal(before.Links, (await Group.GetNetworkAsync()).Links);
    }

    [Fact]
    public void A_leader_whose_removal_is_not_committed_is_not_refused_as_a_leader() => SimulatedLab.Run(new(), static async lab =>
    {
        // The script drives time, so that no election comes between its steps.
        await lab.CreateGroupAsync(new GroupSpecification { Name = "leaving" });
        await lab.DelayAsync(TimeSpan.FromSeconds(2));
        ILabGroup group = lab.Group("leaving");
        NodeId leader = (await group.GetStatusAsync()).Leader;
        await group.PartitionAsync([[leader]]);
        await group.RequestAsync(new MembershipRequest(new() { Removed = [leader] }), leader, TimeSpan.FromMilliseconds(10));

        await ForcedLeader.LeadAsync(lab, group, leader, TimeSpan.FromSeconds(1));

        GroupStatus status = await group.GetStatusAsync();
        Assert.Equal(leader, status.Leader);
        Assert.False(GroupMembers.Of(status.Nodes).Contains(leader));
    });

    [Fact]
    public async Task A_node_that_is_no_member_is_refused_as_a_leader_for_that_reason()
    {
        NodeId stranger = await Group.AddNodeAsync();

        LabException refusal = await Assert.ThrowsAsync<LabException>(() => _page.Actions.LeadAsync(stranger));

        Assert.Equal("n4 cannot lead, because it is not a member, and only voters can", refusal.Message);
    }

    [Fact]
    public async Task Each_write_of_a_session_gets_the_next_number_and_a_used_one_is_called_a_retry()
    {
        long session = await Group.OpenSessionAsync(TimeSpan.FromHours(1));
        PageSessions sessions = _page.Activity.Sessions;
        sessions.Add(session);
        List<bool> retries = [];

        foreach ((string key, long? typed) in new (string, long?)[] { ("a", null), ("b", null), ("c", 2), ("d", null) })
        {
            (SessionCommand place, bool isRetry) = sessions.Take(session, typed)!.Value;
            await _page.Activity.Clients.WriteAsync(OperationFunction.Write, key, "1", place: place);
            retries.Add(isRetry);
        }

        await PageBehind.SettledAsync(_lab);
        await _page.LookAsync();
        Assert.Equal([false, false, true, false], retries);
        Assert.Equal(["a", "b", "d"], _page.Activity.Latest.States!.Rows.Select(static row => row.Name));
    }

    /// <summary>A call without a token starts later and has a longer timeout. It gives up, and the page does not.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public async Task A_write_in_stopped_time_waits_until_the_user_has_stepped_it_to_its_commit()
    {
        long last = (await Group.GetStatusAsync()).Node(N1).LastIndex;
        await _lab.Clock.PauseAsync();
        Task writing = _page.Actions.WriteAsync();
        await Deadlines.UntilAsync("the entry", async () => (await Group.GetStatusAsync()).Node(N1).LastIndex > last);

        await Assert.ThrowsAsync<LabException>(() => _lab.DelayAsync(TimeSpan.FromSeconds(6)));
        Assert.False(writing.IsCompleted);
        await _lab.Clock.StepAsync(events: 100);

        await writing.Within("the answer");
    }
}
