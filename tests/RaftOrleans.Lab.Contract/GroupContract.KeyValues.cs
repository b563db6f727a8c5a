using RaftOrleans.Consensus;

namespace RaftOrleans.Lab.Contract;

/// <content>The typed client of the key-value store.</content>
public abstract partial class GroupContract
{
    private static readonly CommandOptions Patient = new() { Within = GroupUnderTest.Patience };

    [Fact]
    public Task The_client_says_what_became_of_a_write() => WithSteadyGroupAsync(3, async group =>
    {
        KeyValueClient client = new(group.Lab, group.Group);
        await AssertAnswerAsync("set 'x'", client.SetAsync("x", "1", Patient));
        await AssertAnswerAsync("nothing changed, because 'x' holds 1", client.CompareAndSetAsync("x", "2", "3", Patient), swapped: false);
        await AssertAnswerAsync("set 'x'", client.CompareAndSetAsync("x", "1", "null", Patient), swapped: true);
        await AssertAnswerAsync("set 'x'", client.SetIfNullAsync("x", "4", Patient), swapped: true);
        await AssertAnswerAsync("nothing changed, because 'x' holds 4", client.SetIfNullAsync("x", "5", Patient), swapped: false);
        await AssertAnswerAsync("nothing changed, because 'x' holds no array", client.AppendAsync("x", "6", Patient));
        Assert.Equal("it answers 4", (await client.GetAsync("x", within: GroupUnderTest.Patience)).Describe());
        await AssertAnswerAsync("deleted 'x'", client.DeleteAsync("x", Patient));
        await AssertAnswerAsync("there is no key 'x'", client.DeleteAsync("x", Patient));
        Assert.Equal("there is no such key", (await client.GetAsync("x", within: GroupUnderTest.Patience)).Describe());
        await Assert.ThrowsAsync<ArgumentException>(() => client.SetAsync("x", "no JSON"));

        NodeId follower = (await group.NodesAsync((await group.LeaderAsync()).Id))[0];
        KeyValueAnswer refused = await client.SetAsync("x", "1", new CommandOptions { Via = follower });
        Assert.Equal((ProposalOutcome.NotLeader, null), (refused.Answer.Outcome, refused.Status));
        Assert.StartsWith($"Not the leader: {follower} does not lead", refused.Describe(), StringComparison.Ordinal);
    });

    [Fact]
    public Task The_clients_session_applies_a_write_once() => WithSteadyGroupAsync(3, async group =>
    {
        KeyValueClient client = new(group.Lab, group.Group);
        long session = await group.Group.OpenSessionAsync(LongSession, GroupUnderTest.Patience);
        CommandOptions first = Patient with { Session = new SessionCommand(session, 1, 1, default) };
        await AssertAnswerAsync("appended to 'list'", client.AppendAsync("list", "1", first));
        await AssertAnswerAsync("appended to 'list'", client.AppendAsync("list", "1", first));
        Assert.Equal("[1]", await group.GetAsync("list"));

        await client.SetAsync("x", "null", Patient);
        CommandOptions second = Patient with { Session = new SessionCommand(session, 2, 2, default) };
        await AssertAnswerAsync("set 'x'", client.SetIfNullAsync("x", "2", second), swapped: true);
        Assert.Equal("2", await group.GetAsync("x"));

        CommandOptions unknown = Patient with { Session = new SessionCommand(session + 1_000_000, 1, 1, default) };
        KeyValueAnswer expired = await client.SetAsync("x", "3", unknown);
        Assert.Equal(ProposalOutcome.SessionExpired, expired.Answer.Outcome);
        Assert.Contains(Diagnoses.Expired(session + 1_000_000).What, expired.Describe(), StringComparison.Ordinal);
    });

    [Fact]
    public Task The_whole_state_is_read_page_by_page() => WithSteadyGroupAsync(3, async group =>
    {
        KeyValueClient client = new(group.Lab, group.Group);
        string large = $"\"{new string('x', KeyValueCommand.MaxValueBytes - 2)}\"";
        for (int i = 1; i <= 9; i++)
        {
            await AssertAnswerAsync($"set 'k{i}'", client.SetAsync($"k{i}", large, Patient));
        }

        StatePage? all = await WholeState.ReadAsync(group.Lab, group.Group, within: GroupUnderTest.Patience);
        Assert.Equal((9, false), (all!.State.Count, all.HasMore));
        Assert.All(all.State.Values, value => Assert.Equal(large.Length - 2, value.GetString()!.Length));
        StatePage some = await client.ListAsync("k", "k2", 3, within: GroupUnderTest.Patience);
        Assert.Equal(["k3", "k4", "k5"], some.State.Keys);
        Assert.True(some.HasMore);
    });

    private static async Task AssertAnswerAsync(string expected, Task<KeyValueAnswer> write, bool? swapped = null)
    {
        KeyValueAnswer answer = await write;
        Assert.Equal((expected, swapped), (answer.Describe(), answer.Swapped));
    }
}
