using RaftOrleans.Consensus;
using RaftOrleans.Verification;

namespace RaftOrleans.Simulation.Tests;

/// <summary>
/// Each rule of the audit can fail. A node breaks it by a known bug, or because the test changes its output or its state.
/// </summary>
[Tier(Tier.Gate)]
public sealed class AuditTests
{
    private const int Seeds = 300;

    private static readonly Dictionary<string, Action<RaftNode, NodeOutput>> Tamperings = new()
    {
        ["term"] = static (node, _) => node.Receive(new RequestVoteReply(node.Id, node.Id, node.Term + 2, false, false), default),
        ["stored"] = static (_, output) => output.Write = null,
        ["uncommitted"] =
            OnPeers(static (node, _) =>
                node.Log.Append(new LogEntry(node.Log.LastIndex + 1, node.Term, default, EntryKind.Command, new byte[1]))),
        ["old term"] = static (_, output) =>
            output.Messages.RemoveAll(static sent => sent is AppendEntriesReply { IsSuccess: false, Conflict.Index: 0 }),
        ["heartbeats"] = static (_, output) =>
            output.Messages.RemoveAll(static sent => sent is AppendEntries { To.Number: 1, Entries.IsEmpty: true }),
        ["pre-vote"] = Forge<RequestVoteReply>(static vote => new RequestVoteReply(vote.From, vote.To, vote.Term + 1, true, true)),
        ["candidate"] =
            Forge<RequestVote>(static ask => new RequestVote(ask.From, ask.To, ask.Term, ask.From, new(9, 9), ask.IsPreVote, false)),
        ["append"] = Forge<AppendEntriesReply>(
            static reply => new AppendEntries(reply.From, reply.To, reply.Term, reply.From, default, default, 0, 0)),
        ["acknowledgement"] =
            Forge<AppendEntriesReply>(static ok => new AppendEntriesReply(ok.From, ok.To, ok.Term, true, ok.Index + 1, default, 0)),
        ["back off"] = Forge<AppendEntriesReply>(
            static no => no.IsSuccess ? no : new AppendEntriesReply(no.From, no.To, no.Term, false, no.Index, new(1, 1), 0)),
        ["transfer"] = Forge<AppendEntries>(static append => new TimeoutNow(append.From, append.To, append.Term)),
        ["snapshot"] = Forge<InstallSnapshot>(static piece =>
            new InstallSnapshot(piece.From, piece.To, piece.Term, piece.Last, Membership.Of(piece.To), 1, piece.Size, 0, 0L, default, 0)),
        ["match index"] = OnPeers(static (node, peer) => peer.Acknowledged(node.Log.LastIndex)),
        ["in flight"] = OnPeers(static (_, peer) => peer.Sent(peer.NextIndex - 1, entries: 1, bytes: 1, peer.SentCommit, peer.SentRound)),
        ["check quorum"] = OnPeers(static (_, peer) => peer.Contacted(TimeSpan.FromDays(1), 0)),
        ["read round"] = OnPeers(static (_, peer) => peer.Contacted(peer.LastContact, peer.SentRound)),
        ["pipeline"] = OnPeers(static (_, peer) => peer.Rejected(long.MaxValue, 0)),
        ["probe"] = OnPeers(static (_, peer) => peer.ProbeAgain()),
        ["new leader"] = static (node, output) => output.Messages.RemoveAll(sent => sent is AppendEntries && sent.To.Number == 2),
        ["state"] = static (node, _) => node.StateMachine.Apply(0, KeyValueCommand.Set("k0", "7")),
        ["catch up"] = OnPeers(static (node, peer) => peer.CatchUp?.Progressed(long.MaxValue, 0, TimeSpan.Zero, TimeSpan.MaxValue, 1)),
    };

    public static TheoryData<string> TamperedRules => [.. Tamperings.Keys];

    [Theory]
    [MemberData(nameof(TamperedRules))]
    public void A_changed_message_or_counter_breaks_its_rule(string rule) => AssertBreaks(rule, Tamperings[rule]);

    [Fact]
    public void A_request_for_PreVotes_with_a_false_log_breaks_its_rule() => AssertBreaks("candidate", Forge<RequestVote>(
        static ask => ask.IsPreVote ? new RequestVote(ask.From, ask.To, ask.Term, ask.From, new(9, 9), true, false) : ask));

    [Fact]
    public void A_read_index_that_is_granted_without_a_round_breaks_its_rule() => AssertBreaks("read round", static plan =>
        SearchRun.Execute(plan, null, new SearchObserver { AtBegin = GrantAtOnce }));

    [Theory]
    [InlineData("change-before-own-commit", "change")]
    [InlineData("joint-left-early", "change")]
    [InlineData("commit-earlier-term", "commit")]
    [InlineData("follower-commits-unverified", "commit")]
    [InlineData("vote-not-durable", "stored first")]
    [InlineData("append-not-durable", "acknowledgement")]
    [InlineData("always-truncate", "truncation")]
    [InlineData("up-to-date-by-index", "voting")]
    [InlineData("quorum-too-small", "votes")]
    [InlineData("lease-from-receipt", "read round")]
    [InlineData("membership-not-rolled-back", "membership")]
    [InlineData("answer-to-another-caller", "answer")]
    [InlineData("no-duplicate-suppression", "state")]
    [InlineData("refusal-resets-timer", "election timer")]
    public void A_known_bug_breaks_its_rule(string bug, string rule) =>
        AssertBreaks(rule, plan => SearchRun.Execute(
            plan with { HasLogs = false }, BrokenRule.Find(bug), new SearchObserver { AtBegin = static group => group.BeginAudit() }));

    [Theory]
    [InlineData("follow")]
    [InlineData("lease promise")]
    [InlineData("read index")]
    [InlineData("session")]
    public void A_careless_node_breaks_its_rule(string rule) => AssertBreaks(rule, plan =>
    {
        SearchObserver audits = new() { AtBegin = static group => group.BeginAudit() };
        SearchWorld run = SearchWorld.Begin(plan, new Careless(rule), HostDuties.Standard, audits, new KeyValueWorkload());
        run.World.RunUntil(() => run.Group.Violations.Count > 0, plan.FaultTime);
        return new SearchResult(plan, run.Group.Violations, [], 0, 0, 0, default, 0, IsHistoryJudged: false);
    });

    [Fact]
    public void A_node_that_takes_every_election_for_a_forced_one_breaks_stickiness() => AssertBreaks("stickiness", static plan =>
        SearchRun.Execute(
            plan, null, new SearchObserver { AtBegin = static group => group.MessageArrived = message => Force(group, message) }));

    [Theory]
    [InlineData("change-before-own-commit", "change")]
    [InlineData("commit-earlier-term", "commit")]
    [InlineData("up-to-date-by-index", "voting")]
    [InlineData("quorum-too-small", "votes")]
    [InlineData("membership-not-rolled-back", "membership")]
    public void The_notes_of_grains_show_a_known_bug(string bug, string rule) =>
        Assert.Contains(rule, Enumerable.Range(1, Seeds).SelectMany(seed => BrokenInNotes(seed, BrokenRule.Find(bug))));

    [Fact]
    public void The_notes_of_the_real_node_break_no_rule() =>
        Assert.Empty(Enumerable.Range(1, Seeds / 3).SelectMany(static seed => BrokenInNotes(seed, null)));

    [Fact]
    public void A_known_bug_and_a_run_of_an_earlier_version_are_not_audited()
    {
        SearchPlan plan = SearchPlan.Draw(1);
        Assert.True(IsAudited(plan, null));
        Assert.False(IsAudited(plan, BrokenRule.Find("46")));
        Assert.False(IsAudited(plan with { World = plan.World with { Revision = 2 } }, null));
        Assert.False(IsAudited(plan.WithFaults(FaultKinds.LyingFsync), null));

        static bool IsAudited(SearchPlan plan, BrokenRule? bug) =>
            SearchWorld.Begin(plan, bug, new SearchObserver()).Group.Audit is not null;
    }

    private static void AssertBreaks(string rule, Action<RaftNode, NodeOutput> tamper) =>
        AssertBreaks(rule, plan => SearchRun.Execute(plan, null, new SearchObserver { AtBegin = group => group.Stepped += tamper }));

    private static void AssertBreaks(string rule, Func<SearchPlan, SearchResult> run) => Assert.Contains(
        Enumerable.Range(1, Seeds).Select(static seed => new SwarmSearchOptions().PlanOf(seed)).SelectMany(plan => run(plan).Violations)
            .Select(static violation => violation.Conflict),
        conflict => conflict.EndsWith($"(rule '{rule}')", StringComparison.Ordinal));

    private static List<string> BrokenInNotes(int seed, BrokenRule? bug)
    {
        List<string> rules = [];
        SearchRun.Execute(new SwarmSearchOptions().PlanOf(seed) with { HasLogs = false }, bug, new SearchObserver { AtBegin = Watch });
        return rules;

        void Watch(SimulatedGroup group)
        {
            NoteAudit audit = new(group.Founders, (rule, _, _) => rules.Add(rule));
            HashSet<RaftNode> started = [];
            group.Stepped += (node, output) =>
                audit.Check(NodeView.Of(node), started.Add(node) ? null : [.. output.Messages.Select(OutputView.PromiseOf)]);
        }
    }

    private static void GrantAtOnce(SimulatedGroup group)
    {
        Message? arrived = null;
        group.MessageArrived = message => arrived = message;
        group.Stepped += (node, output) =>
        {
            // A leader opens a round for the read, and would have to wait for its acknowledgements.
            if (arrived is ReadIndexRequest ask && ask.To == node.Id && node.Role == Role.Leader && ask.Term == node.Term
                && output.Messages.Exists(static sent => sent is AppendEntries) && node.Membership.Voters.Length > 3)
            {
                output.Messages.Add(new ReadIndexReply(node.Id, ask.From, node.Term, ask.Request, isGranted: true, node.CommitIndex));
            }

            arrived = null;
        };
    }

    private static void Force(SimulatedGroup group, Message message)
    {
        if (message is RequestVote { IsPreVote: false } ask)
        {
            group.Node(ask.To).Core?.Receive(
                new RequestVote(ask.From, ask.To, ask.Term, ask.From, ask.LastLog, false, isForced: true), default);
        }
    }

    private static Action<RaftNode, NodeOutput> Forge<T>(Func<T, Message> forge)
        where T : Message => (_, output) =>
    {
        if (output.Messages is [.., T last])
        {
            output.Messages[^1] = forge(last);
        }
    };

    private static Action<RaftNode, NodeOutput> OnPeers(Action<RaftNode, Progress> change) => (node, _) =>
    {
        foreach (Progress peer in node.Role == Role.Leader ? node.Peers : [])
        {
            change(node, peer);
        }
    };

    private sealed class Careless(string rule) : SafetyRules
    {
        public override long FollowerCommit(long leaderCommit, long verified, long lastIndex) =>
            rule == "follow" ? 0 : base.FollowerCommit(leaderCommit, verified, lastIndex);

        public override bool MayReopenSession() => rule == "session";

        public override bool KeepsPromise(TimeSpan now, TimeSpan end) => rule != "lease promise" && base.KeepsPromise(now, end);

        public override bool MayAnswerRead(long readIndex, long lastApplied) =>
            rule == "read index" || base.MayAnswerRead(readIndex, lastApplied);
    }
}
