using RaftOrleans.Consensus;

namespace RaftOrleans.Lab.Contract;

/// <summary>What <see cref="IRaftGroup{TState}"/> promises, in a silo and in the simulator alike.</summary>
public abstract class TypedGroupContract
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Fact]
    public Task Each_of_many_commands_at_once_is_applied_once_in_one_entry_and_gets_its_own_answer() => RunAsync(async (till, nodes, lab) =>
    {
        const int commands = 500;
        await LeaderAsync(nodes, lab);
        GroupStatus before = await nodes.GetStatusAsync();
        Paid[] answers = await Task.WhenAll(Enumerable.Range(1, commands).Select(amount => till.SendAsync(new Pay(amount))));
        GroupStatus after = await nodes.GetStatusAsync();

        Assert.Equal(Enumerable.Range(1, commands), answers.Select(static answer => answer.Amount));
        Assert.Equal(Enumerable.Range(1, commands), answers.Select(static answer => answer.Number).Order());
        if (after.Nodes.Max(static node => node.Term) == before.Nodes.Max(static node => node.Term))
        {
            Assert.InRange(after.Nodes.Max(static node => node.LastIndex) - before.Nodes.Max(static node => node.LastIndex), commands, commands * 1.05);
        }
    });

    [Fact]
    public Task A_query_sees_what_was_acknowledged() => RunAsync(async (till, _, _) =>
    {
        await till.SendAsync(new Pay(7));
        Assert.Equal(7, await till.AskAsync(new Total()));
        Assert.Equal(7, await till.AskAsync(new Total(), ReadConsistency.Lease));
    });

    [Fact]
    public Task Commands_in_flight_survive_the_crash_of_the_leader() => RunAsync(async (till, nodes, lab) =>
    {
        await till.SendAsync(new Pay(1));
        NodeId leader = await LeaderAsync(nodes, lab);
        Task<Paid[]> sent = Task.WhenAll(Enumerable.Range(0, 50).Select(_ => till.SendAsync(new Pay(1))));
        await nodes.CrashAsync(leader);

        Assert.Equal(Enumerable.Range(2, 50), (await sent).Select(static answer => answer.Number).Order());
        Assert.Equal(51, await till.AskAsync(new Total()));
    });

    [Fact]
    public Task A_frozen_leader_is_left_for_the_next_one() => RunAsync(async (till, nodes, lab) =>
    {
        await till.SendAsync(new Pay(1));
        NodeId leader = await LeaderAsync(nodes, lab);
        await nodes.PauseAsync(leader);
        Assert.Equal(2, (await till.SendAsync(new Pay(1))).Number);

        await nodes.ResumeAsync(leader);
        Assert.Equal(2, await till.AskAsync(new Total()));
    });

    [Fact]
    public Task A_slow_commit_is_awaited_and_not_sent_again() => RunAsync(async (till, nodes, _) =>
    {
        await till.SendAsync(new Pay(0));
        GroupStatus before = await nodes.GetStatusAsync();
        foreach (NodeStatus node in before.Nodes)
        {
            await nodes.SetDiskAsync(node.Id, new DiskFaults { Latency = TimeSpan.FromMilliseconds(700) });
        }

        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => till.SendAsync(new Pay(1))));
        GroupStatus after = await nodes.GetStatusAsync();
        long elections = after.Nodes.Max(static node => node.Term) - before.Nodes.Max(static node => node.Term);
        NodeId longest = after.Nodes.MaxBy(static node => node.LastIndex)!.Id;
        IReadOnlyList<LogLine> added = await nodes.ReadLogAsync(longest, before.Nodes.Max(static node => node.LastIndex) + 1, 100);

        // The log also gets digests, as no-ops.
        Assert.InRange(added.Count(static line => line.Kind != EntryKind.NoOp), 20, 20 * (1 + elections));
    });

    [Fact]
    public Task An_exception_of_a_handler_fails_its_call_alone() => RunAsync(async (till, _, _) =>
    {
        Assert.Equal("no refunds", (await Assert.ThrowsAsync<RaftCommandException>(() => till.SendAsync(new Pay(-1)))).Message);
        Assert.Equal(1, (await till.SendAsync(new Pay(1))).Number);
    });

    [Fact]
    public Task A_command_that_is_too_large_is_rejected_and_holds_up_no_other() => RunAsync(async (till, _, _) =>
    {
        Task<Paid> large = till.SendAsync(new Pay(1, new string('x', 1 << 20)));
        Assert.Equal(1, (await till.SendAsync(new Pay(1))).Number);
        Assert.Equal(LabFailure.Invalid, (await Assert.ThrowsAsync<LabException>(() => large)).Reason);
    });

    [Fact]
    public Task Without_a_majority_a_stale_query_is_answered_and_other_calls_can_be_cancelled() => RunAsync(async (till, nodes, lab) =>
    {
        await till.SendAsync(new Pay(3));
        Assert.True(await lab.WaitUntilAsync(
            async () => await nodes.GetStatusAsync() is var status && status.Nodes.All(node => node.LastApplied == status.Nodes.Max(static any => any.LastIndex)), Patience));
        await nodes.CrashAsync(NodeId.Of(1));
        await nodes.CrashAsync(NodeId.Of(2));
        using CancellationTokenSource stop = new();
        Task[] calls = [till.SendAsync(new Pay(0), stop.Token), till.AskAsync(new Total(), stop.Token)];

        Assert.Equal(3, await till.AskAsync(new Total(), ReadConsistency.Stale));
        Cancel(stop);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => calls[0]);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => calls[1]);
    });

    [Fact]
    public Task A_watch_follows_changes_through_a_change_of_leaders() => RunAsync(async (till, nodes, lab) =>
    {
        await using IAsyncEnumerator<int> totals = till.WatchAsync(new Total()).GetAsyncEnumerator();
        Assert.True(await totals.MoveNextAsync());
        Assert.Equal(0, totals.Current);
        foreach (int total in (int[])[1, 2])
        {
            Task<bool> next = totals.MoveNextAsync().AsTask();
            await (total == 2 ? nodes.CrashAsync(await LeaderAsync(nodes, lab)) : Task.CompletedTask);
            await till.SendAsync(new Pay(1));
            Assert.True(await next);
            Assert.Equal(total, totals.Current);
        }
    });

    /// <summary>Runs a test with a new group of three nodes, its controls, and their world.</summary>
    protected abstract Task RunAsync(Func<IRaftGroup<Till>, ILabGroup, ILab, Task> test);

    /// <summary>Cancels on this thread, which a simulated world requires.</summary>
    private static void Cancel(CancellationTokenSource source) => source.Cancel();

    private static async Task<NodeId> LeaderAsync(ILabGroup nodes, ILab lab)
    {
        NodeId leader = NodeId.None;
        Assert.True(await lab.WaitUntilAsync(async () => (leader = (await nodes.GetStatusAsync()).Leader).IsMember, Patience));
        return leader;
    }
}

public sealed class Till : IApply<Pay, Paid>, IAnswer<Total, int>
{
    public int Payments { get; set; }

    public int Sum { get; set; }

    public Paid Apply(Pay command, long index)
    {
        Sum += command.Amount >= 0 ? command.Amount : throw new InvalidOperationException("no refunds");
        return new Paid(command.Amount, ++Payments);
    }

    public int Answer(Total query) => Sum;
}

public sealed record Pay(int Amount, string Note = "") : ICommand<Paid>;

public sealed record Paid(int Amount, int Number);

public sealed record Total : IQuery<int>;
