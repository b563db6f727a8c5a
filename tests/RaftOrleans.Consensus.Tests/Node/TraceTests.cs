using static RaftOrleans.Consensus.Tests.Node.Ids;

namespace RaftOrleans.Consensus.Tests.Node;

/// <summary>The trace contains each step of the paper, with its reason if one is needed.</summary>
public class TraceTests
{
    [Fact]
    public void An_election_from_its_start_to_the_first_commit()
    {
        NodeUnderTest node = Given.Follower(term: 1);
        node.ElapseToDeadline();
        node.PreVote(N2);
        node.Vote(N2);
        node.Acknowledge(N2, index: 1);
        Assert.Equal(
            [
                "ElectionStarted Follower 1 - 0 ElectionTimeout",
                "RoleChanged PreCandidate 1 - 0 AsksForPreVotes",
                "VoteReceived PreCandidate 1 n2 0 PreVote",
                "RoleChanged Candidate 2 - 0 StartsElection",
                "VoteReceived Candidate 2 n2 0 ",
                "RoleChanged Leader 2 - 0 2 of 3 voted for it",
                "LeaderChanged Leader 2 n1 0 ",
                "Committed Leader 2 - 1 ",
            ],
            node.Trace.Select(Show));
    }

    [Fact]
    public void A_follower_that_meets_a_new_leader_and_loses_a_conflict()
    {
        NodeUnderTest node = Given.Follower(term: 2, log: [1, 2]);
        node.AppendFrom(N3, term: 3, At(2, 1));
        node.AppendFrom(N3, term: 3, At(1, 1), Entries.After(1, 3), commit: 2);
        Assert.Equal(
            [
                "TermChanged Follower 2 - 3 Elected n3 theirs=0@3",
                "LeaderChanged Follower 3 n3 0 ",
                "AppendRefused Follower 3 n3 2 LogMismatch",
                "LogTruncated Follower 3 - 2 ",
                "Committed Follower 3 - 2 ",
            ],
            node.Trace.Select(Show));
    }

    [Fact]
    public void Granted_and_refused_votes()
    {
        NodeUnderTest node = Given.Follower(term: 2, log: [1, 2]);
        node.AskForPreVote(N2, term: 3, At(2, 2));
        node.AskForPreVote(N2, term: 2, At(2, 2));
        node.AskForVote(N2, term: 3, At(2, 1));
        node.AskForVote(N2, term: 3, At(2, 2));
        node.AskForVote(N3, term: 3, At(2, 2));
        node.AskForVote(N3, term: 1, At(2, 2));
        node.Receive(new RequestVote(Outsider, N1, 4, Outsider, At(2, 2), isPreVote: false, isForced: false));
        Assert.Equal(
            [
                "VoteGranted Follower 2 n2 0 PreVote",
                "VoteRefused Follower 2 n2 0 PreVote OldTerm theirs=0@2 own=0@2",
                "TermChanged Follower 2 - 3 candidate n2 is in a higher term",
                "VoteRefused Follower 3 n2 0 OlderLog theirs=2@1 own=2@2",
                "VoteGranted Follower 3 n2 0 ",
                "VoteRefused Follower 3 n3 0 Voted n2 own=0@3",
                "VoteRefused Follower 3 n3 0 OldTerm theirs=0@1 own=0@3",
                "TermChanged Follower 3 - 4 candidate outside1 is in a higher term",
                "VoteRefused Follower 4 outside1 0 outside1 is not a node",
            ],
            node.Trace.Select(Show));
    }

    [Fact]
    public void The_trace_says_why_a_message_is_ignored()
    {
        NodeUnderTest node = Given.SettledLeader(term: 2);
        node.AskForVote(N2, term: 3);
        node.AskForPreVote(N2, term: 3);
        node.AppendFrom(N2, term: 2);
        Assert.Equal(
            [
                "MessageIgnored Leader 2 n2 0 LeaderHeard n2",
                "MessageIgnored Leader 2 n2 0 PreVote LeaderHeard n2",
                "MessageIgnored Leader 2 n2 0 n2 claims to lead term 2, which this node leads",
            ],
            node.Trace.Select(Show));
    }

    [Fact]
    public void The_trace_says_why_proposals_and_reads_are_refused()
    {
        NodeUnderTest node = Given.Follower(term: 1);
        node.Propose("x");
        node.Read();
        NodeUnderTest busy = Given.SettledLeader(term: 2, options: Given.Options with { MaxUncommittedBytes = 1 });
        busy.Propose("x");
        busy.Propose("y");
        Assert.Equal(
            [
                "ProposalRefused Follower 1 - 0 NotLeader",
                "ReadRefused Follower 1 - 0 no leader is known",
                "ProposalRefused Leader 2 - 0 1 bytes are uncommitted",
            ],
            node.Trace.Concat(busy.Trace).Select(Show));
    }

    [Fact]
    public void The_trace_of_a_confirmed_read_names_its_index_and_the_follower()
    {
        NodeUnderTest node = Given.SettledLeader(term: 2);
        node.Read();
        node.Receive(new ReadIndexRequest(N3, N1, 2, 1));
        node.Acknowledge(N2, index: 1);
        Assert.Equal(["ReadConfirmed Leader 2 n3 1 ", "ReadConfirmed Leader 2 - 1 "], node.Trace.Select(Show));
    }

    [Fact]
    public void The_trace_says_why_a_leader_steps_down()
    {
        NodeUnderTest node = Given.SettledLeader(term: 2);
        node.Elapse(Given.Options.ElectionTimeoutMax);
        Assert.Equal(
            ["RoleChanged Follower 2 - 0 NoQuorum", "LeaderChanged Follower 2 - 0 "],
            node.Trace.Select(Show));
    }

    [Fact]
    public void A_step_contains_the_time_and_the_node()
    {
        NodeUnderTest node = Given.Follower();
        node.ElapseToDeadline();
        Assert.All(node.Trace, step => Assert.Equal((node.Now, N1), (step.Time, step.Node)));
    }

    [Fact]
    public void Nothing_is_traced_by_default()
    {
        NodeUnderTest node = Given.Follower();
        node.Core.IsTracing = false;
        node.ElapseToDeadline();
        Assert.Equal((Role.PreCandidate, 0), (node.Role, node.Trace.Count));
    }

    private static string Show(TraceEvent step) => $"{step.Kind} {step.Role} {step.Term} {step.Peer} {step.Index} {Why(step)}";

    /// <summary>The code and its fields. The golden scripts have the words.</summary>
    private static string Why(TraceEvent step) => step.Cause is not { Code: not TraceCode.Other } why
        ? step.Reason
        : $"{(why.IsPreVote ? "PreVote " : "")}{why.Code}{(why.Node.IsNone ? "" : $" {why.Node}")}"
            + (why.Theirs == default ? "" : $" theirs={why.Theirs}") + (why.Own == default ? "" : $" own={why.Own}");
}
