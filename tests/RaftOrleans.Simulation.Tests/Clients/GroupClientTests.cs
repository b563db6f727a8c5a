using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Simulation.Tests;

/// <summary>The client against nodes that follow a script, in virtual time.</summary>
public sealed class GroupClientTests
{
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(5);
    private static readonly NodeId N1 = NodeId.Of(1), N2 = NodeId.Of(2), N3 = NodeId.Of(3);
    private static readonly byte[] Command = [7];

    private SimulatedProcess _process = null!;
    private ScriptedTransport _nodes = null!;
    private GroupClient _client = null!;

    [Fact]
    public void It_follows_the_named_leader_and_remembers_it() => Run(async () =>
    {
        _nodes.Leader = N3;
        await ProposeAsync();
        await ProposeAsync();
        Assert.Equal([N1, N3, N3], _nodes.Sent.Select(static sent => sent.Route.Node));
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Reads_prefer_the_near_follower_and_avoid_it_for_a_while_if_it_is_silent_or_refuses(bool isSilent) => Run(async () =>
    {
        Task ReadAsync() => _client.AskAsync(Command, ReadConsistency.Linearizable, default);
        _nodes.Near = N3;
        await ReadAsync();
        (_nodes.IsCut, _nodes.NearOutcome) = (route => isSilent && route.Node == N3, ReadOutcome.TimedOut);
        await ReadAsync();
        await ReadAsync();
        Assert.InRange(_client.Now.TotalSeconds, 0, 0.6);

        (_nodes.IsCut, _nodes.NearOutcome) = (static _ => false, ReadOutcome.Answered);
        await _process.DelayAsync(TimeSpan.FromSeconds(2));
        await ReadAsync();
        Assert.Equal([N3, N3, N1, N1, N3], _nodes.Asked);
    });

    [Fact]
    public void Concurrent_commands_share_calls() => Run(async () =>
    {
        await Task.WhenAll(Enumerable.Range(0, 5_000).Select(_ => SendAsync()));
        Assert.InRange(_nodes.Sent.Count, 5, 10);
    });

    [Fact]
    public void A_leader_that_takes_few_commands_at_a_time_gets_small_batches_without_pauses() => Run(async () =>
    {
        _nodes.Reply = static batch => Task.FromResult(
            NodeReply.Of([.. batch.Commands.Select(static (command, place) => place < 5 ? ProposalAnswer.Applied(1, command, N1) : ProposalAnswer.Busy(N1))]));
        await Task.WhenAll(Enumerable.Range(0, 1_000).Select(_ => SendAsync()));

        Assert.InRange(_nodes.Sent.Sum(static sent => sent.Batch.Commands.Length), 1_000, 4_000);
        Assert.InRange(_client.Now.TotalSeconds, 0, 0.5);
    });

    [Theory]
    [InlineData(ProposalOutcome.Busy, ProposalOutcome.Applied, 2)]
    [InlineData(ProposalOutcome.Dropped, ProposalOutcome.Applied, 2)]
    [InlineData(ProposalOutcome.Unknown, ProposalOutcome.Unknown, 1)]
    [InlineData(ProposalOutcome.Refused, ProposalOutcome.Refused, 1)]
    public void A_command_without_a_session_is_sent_again_only_if_it_certainly_went_nowhere(ProposalOutcome first, ProposalOutcome last, int sent) => Run(async () =>
    {
        _nodes.Reply = batch => _nodes.Sent.Count == 1 ? _nodes.All(batch, first) : _nodes.Apply(batch);
        Assert.Equal((last, sent), ((await ProposeAsync()).Outcome, _nodes.Sent.Count));
    });

    [Fact]
    public void A_failed_call_leaves_a_plain_command_unknown_and_a_command_of_a_session_is_repeated_with_its_number() => Run(async () =>
    {
        await SendAsync();
        _nodes.Reply = batch => _nodes.Sent.Count is 2 or 3 ? Task.FromException<NodeReply>(new IOException("the silo is gone")) : _nodes.Apply(batch);
        Assert.Equal(ProposalOutcome.Unknown, (await ProposeAsync()).Outcome);

        await _process.DelayAsync(Within);
        _nodes.Sent.RemoveRange(2, _nodes.Sent.Count - 2);
        _client.Hint(N1, NodeHint.Leads);
        await SendAsync();
        Assert.True(_nodes.Sent.Count > 3);
        Assert.Single(_nodes.Sent.Skip(2).Select(static sent => sent.Batch.Headers![0]).Distinct());
    });

    [Fact]
    public void A_silent_leader_does_not_hold_up_later_commands() => Run(async () =>
    {
        await ProposeAsync();
        (_nodes.IsCut, _nodes.Leader, _nodes.Term) = (static route => route.Node == N1, N2, 2);
        Task<ProposalAnswer> stuck = ProposeAsync();
        await _process.DelayAsync(TimeSpan.FromMilliseconds(600));

        Assert.Equal(ProposalOutcome.Applied, (await ProposeAsync()).Outcome);
        Assert.Equal(ProposalOutcome.Unknown, (await stuck).Outcome);
        Assert.Equal([N1, N1, N2], _nodes.Sent.Select(static sent => sent.Route.Node));
    });

    [Fact]
    public void The_answer_to_an_earlier_attempt_counts() => Run(async () =>
    {
        await SendAsync();
        TaskCompletionSource<NodeReply> first = new();
        _nodes.Reply = _ => _nodes.Sent.Count == 2 ? first.Task : ScriptedTransport.Never;
        Task<ReadOnlyMemory<byte>> answer = SendAsync();
        await _process.DelayAsync(TimeSpan.FromSeconds(2.5));
        Assert.Equal(2, _nodes.Sent.Count);

        await _process.DelayAsync(TimeSpan.FromSeconds(1));
        Assert.Equal(3, _nodes.Sent.Count);
        first.SetResult(NodeReply.Of(ProposalAnswer.Applied(5, "late"u8.ToArray(), N1)));
        Assert.Equal("late"u8.ToArray(), (await answer).ToArray());
    });

    [Fact]
    public void A_command_that_an_idle_leader_has_not_received_is_repeated_soon() => Run(async () =>
    {
        await SendAsync();
        (_nodes.IsLeaderIdle, _nodes.Reply) = (true, batch => _nodes.Sent.Count == 2 ? ScriptedTransport.Never : _nodes.Apply(batch));
        TimeSpan begun = _client.Now;
        await SendAsync();
        Assert.InRange((_client.Now - begun).TotalSeconds, 0.4, 0.7);
    });

    [Fact]
    public void A_leader_behind_a_cut_link_is_reached_through_another_node_until_the_link_is_back() => Run(async () =>
    {
        await SendAsync();
        _nodes.IsCut = static route => route == new Route(N1);
        await SendAsync();
        await _client.AskAsync(Command, ReadConsistency.Linearizable, default);
        Assert.True(_nodes.Sent[^1].Route is { Via.IsMember: true } relayed && relayed.Node == N1);
        Assert.InRange(_client.Now.TotalSeconds, 0.4, 1.5);

        _nodes.IsCut = static _ => false;
        while (_nodes.Sent[^1].Route.Via.IsMember)
        {
            Assert.InRange(_client.Now.TotalSeconds, 0, 4);
            await SendAsync();
        }
    });

    [Theory]
    [InlineData(2, 3)]
    [InlineData(3, 2)]
    public void A_relay_that_is_cut_off_from_the_leader_is_replaced(int first, int second) => Run(async () =>
    {
        await SendAsync();
        foreach (Route open in (Route[])[new(N1, NodeId.Of(first)), new(N1, NodeId.Of(second))])
        {
            _nodes.IsCut = route => route.Node == N1 && route != open;
            TimeSpan begun = _client.Now;
            await SendAsync();
            Assert.Equal(open, _nodes.Sent[^1].Route);
            Assert.InRange((_client.Now - begun).TotalSeconds, 0.4, 1.5);
        }
    });

    [Fact]
    public void An_expired_session_is_replaced_unless_the_command_may_have_been_applied() => Run(async () =>
    {
        await SendAsync();
        _nodes.Reply = batch => batch.Headers![0].Session == 1 ? _nodes.All(batch, ProposalOutcome.SessionExpired) : _nodes.Apply(batch);
        await SendAsync();
        Assert.Equal(new CommandHeader(2, 1, 1), _nodes.Sent[^1].Batch.Headers![0]);

        int attempts = 0;
        _nodes.Reply = batch => _nodes.All(batch, ++attempts == 1 ? ProposalOutcome.Unknown : ProposalOutcome.SessionExpired);
        await Assert.ThrowsAsync<OutcomeUnknownException>(SendAsync);
    });

    [Fact]
    public void A_timeout_says_whether_the_command_may_still_be_applied() => Run(async () =>
    {
        await SendAsync();
        _nodes.Reply = batch => _nodes.All(batch, ProposalOutcome.Busy);
        Assert.True((await Assert.ThrowsAsync<TimeoutException>(SendAsync)).IsNotApplied);
        Assert.Equal(ProposalOutcome.Busy, (await ProposeAsync()).Outcome);

        _nodes.Reply = static _ => ScriptedTransport.Never;
        TimeSpan begun = _client.Now;
        Assert.EndsWith("; the command may still be applied", (await Assert.ThrowsAsync<TimeoutException>(SendAsync)).Message, StringComparison.Ordinal);
        Assert.InRange((_client.Now - begun).TotalSeconds, 30, 30.1);
    });

    [Fact]
    public void A_command_that_was_reported_as_not_applied_is_not_sent_later() => Run(async () =>
    {
        _nodes.Leader = NodeId.None;
        Assert.Equal(ProposalOutcome.NotLeader, (await ProposeAsync()).Outcome);
        Assert.Equal([N1, N2, N3], _nodes.Sent.Select(static sent => sent.Route.Node).Distinct().Order());

        _nodes.Leader = N1;
        _nodes.Sent.Clear();
        await _process.DelayAsync(Within);
        Assert.Empty(_nodes.Sent);
    });

    [Fact]
    public void Past_the_limit_a_call_is_refused_at_once_and_nothing_is_sent() => Run(
        async () =>
        {
            Task[] waiting = [SendAsync(), SendAsync()];
            Assert.IsType<RaftOverloadedException>(SendAsync().Exception?.InnerException);
            Assert.IsType<RaftOverloadedException>(_client.AskAsync(Command, ReadConsistency.Stale, default).Exception?.InnerException);

            await Task.WhenAll(waiting);
            await SendAsync();
            Assert.Equal(3, _nodes.Sent.Sum(static sent => sent.Batch.Commands.Length));
        },
        new ClientOptions { MaxWaitingCalls = 2 });

    [Fact]
    public void Bytes_in_flight_are_limited_and_a_request_passes_the_waiting_commands() => Run(async () =>
    {
        await SendAsync();
        _nodes.Reply = static _ => ScriptedTransport.Never;
        Task[] waiting = [.. Enumerable.Range(0, 100).Select(_ => _client.SendAsync(new byte[100_000], default))];
        await _process.DelayAsync(TimeSpan.FromSeconds(1));

        Assert.InRange(_nodes.Sent.Sum(static sent => sent.Batch.Commands.Sum(static command => command.Length)), 100_000, 400_000);
        Assert.Equal(ProposalOutcome.Applied, (await _client.RequestAsync(new KeepSessionAliveRequest(1), null, Within, default)).Outcome);
        Assert.DoesNotContain(waiting, static call => call.IsCompleted);
    });

    [Fact]
    public void An_application_waits_for_a_group_that_is_gone_and_other_callers_are_told() => Run(async () =>
    {
        await SendAsync();
        _nodes.Exists = false;
        Task waiting = SendAsync();
        Assert.Equal(LabFailure.NotFound, (await Assert.ThrowsAsync<LabException>(ProposeAsync)).Reason);

        _nodes.Exists = true;
        await waiting;
    });

    [Fact]
    public void A_stop_ends_waiting_and_later_calls() => Run(async () =>
    {
        _nodes.Leader = NodeId.None;
        Task waiting = SendAsync();
        _client.Stop("has stopped");

        Assert.Equal("group 'g' has stopped; the command was not applied", (await Assert.ThrowsAsync<TimeoutException>(() => waiting)).Message);
        await Assert.ThrowsAsync<TimeoutException>(SendAsync);
        Assert.Equal(TimeSpan.Zero, _client.Now);
    });

    private void Run(Func<Task> test, ClientOptions? options = null)
    {
        World world = new(1);
        new DrivenWorld(world, isClosed: true).Run(() =>
        {
            _process = new SimulatedProcess(world, 1);
            _nodes = new ScriptedTransport(_process);
            _client = new GroupClient("g", _nodes, _process, options ?? new ClientOptions());
            return test();
        });
    }

    private Task<ProposalAnswer> ProposeAsync() => _client.ProposeAsync(Command, null, Within, default);

    private Task<ReadOnlyMemory<byte>> SendAsync() => _client.SendAsync(Command, default);
}
