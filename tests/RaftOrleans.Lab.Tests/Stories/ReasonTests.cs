using RaftOrleans.Consensus;

namespace RaftOrleans.Lab.Tests;

public sealed class ReasonTests
{
    private const string Rewrite = "RAFT_REWRITE_OUTPUT";

    private static readonly NodeId N1 = NodeId.Of(1);
    private static readonly NodeId N2 = NodeId.Of(2);

    /// <summary>Each reason with its words in release 0.4.0.</summary>
    private static readonly (TraceKind Kind, TraceReason Reason, string Released)[] Reasons =
    [
        (TraceKind.VoteGranted, TraceReason.PreVote, "PreVote"),
        (TraceKind.ElectionStarted, TraceReason.ElectionTimeout, "no leader was heard from for an election timeout"),
        (TraceKind.RoleChanged, TraceReason.AsksForPreVotes, "it asks whether an election could be won"),
        (TraceKind.RoleChanged, TraceReason.StartsElection, "it starts an election"),
        (TraceKind.ProposalRefused, TraceReason.NotLeader, "this node does not lead"),
        (TraceKind.ReadRefused, TraceReason.NoLongerLeader, "this node does not lead any more"),
        (TraceKind.RoleChanged, TraceReason.NoQuorum, "no quorum has answered for an election timeout"),
        (TraceKind.AppendRefused, TraceReason.LogMismatch, "the previous entry does not match"),
        (TraceKind.RoleChanged, TraceReason.Elected(N2, 3), "n2 leads term 3"),
        (TraceKind.AppendRefused, TraceReason.OldTerm(2, 3), "the sender's term 2 is over; this node is in term 3"),
        (TraceKind.VoteRefused, TraceReason.OlderLog(new(4, 1), new(5, 2)), "its log ends at 4@1, this one at 5@2"),
        (TraceKind.VoteRefused, TraceReason.Voted(N1, 3) with { IsPreVote = true }, "PreVote the vote of term 3 went to n1"),
        (TraceKind.MessageIgnored, new(TraceCode.LeaderHeard) { Node = N2, IsPreVote = true },
            "PreVote of n2 while the leader is still heard"),
        (TraceKind.MessageIgnored, new(TraceCode.LeasePromised) { Node = N2 },
            "RequestVote of n2 while a leader's lease may still be valid"),
        (TraceKind.MembershipChanged, TraceReason.RolledBack("voters n1"), "back to voters n1"),
    ];

    [Fact]
    public void The_words_of_a_stored_trace_give_the_same_reasons()
    {
        Assert.Equal(Enum.GetValues<TraceCode>(), Reasons.Select(static one => one.Reason.Code));
        Assert.All(Reasons, static one => Assert.Equal(one.Reason, StoredTraceText.ReasonOfStep(one.Released)));
    }

    [Fact]
    public void Elections_and_stories_do_not_depend_on_the_details() => SimulatedLab.Run(new SimulatedLabOptions(), async lab =>
    {
        await lab.CreateGroupAsync(new GroupSpecification { Name = "g" });
        ILabGroup group = lab.Group("g");
        await lab.DelayAsync(TimeSpan.FromSeconds(2));
        await group.PartitionAsync([[(await group.GetStatusAsync()).Leader]]);
        await lab.DelayAsync(TimeSpan.FromSeconds(2));
        List<LabEvent> events = [];
        await foreach (LabEvent happened in group.EventsAsync(follow: false))
        {
            events.Add(happened);
        }

        LabEvent[] reasoned = [.. events.Where(static one => one.Facts is { Reason: not null } or { Sides: not null })];
        Assert.Equal(2, events.Select(Garble).Count(LabEvents.IsElection));
        Assert.Equal(reasoned.Select(Story), reasoned.Select(Garble).Select(Story));
        Assert.Contains(reasoned, static one => one.Facts!.Reason?.Code == TraceCode.NoQuorum);
        Assert.Contains(reasoned, static one => one.Facts!.IsElectionTimeout);

        static LabEvent Garble(LabEvent one) => one with { Details = "n9 is the leader in term 9: n9 isolated" };
    });

    [Fact]
    [Tier(Tier.Gate)]
    public void The_words_are_those_of_the_Golden_file()
    {
        string file = Path.Combine(RepositoryTop.Find(), "tests", "RaftOrleans.Lab.Tests", "Stories", "Golden", "reasons.txt");
        string expected = File.ReadAllText(file);
        string actual = string.Concat(Reasons.Select(static one => InAllViews(one.Kind, one.Reason))
            .Concat(Failures().Distinct().Select(static failure => $"{failure.Code}: {failure}\n")));
        if (Environment.GetEnvironmentVariable(Rewrite) is not null)
        {
            File.WriteAllText(file, actual);
        }

        Assert.True(expected == actual, $"{file} differs; {Rewrite}=1 rewrites it. The words are:\n{actual}");
    }

    private static IEnumerable<Diagnostic> Failures() =>
    [
        .. from outcome in Enum.GetValues<ProposalOutcome>()
           from options in (CommandOptions[])[default, new() { Via = N1 }, new() { Session = new SessionCommand(5, 6, 1, default) }]
           let answer = outcome == ProposalOutcome.Refused ? ProposalAnswer.Refused(N2, "n3 is not a voter") : new(outcome, 7, default, N2)
           select Diagnoses.Of(answer, "shop", options),
        .. from outcome in Enum.GetValues<ReadOutcome>()
           from via in (NodeId?[])[null, N1]
           select Diagnoses.Of(new ReadAnswer(outcome, 7, default, N2), "shop", via),
        Diagnoses.ChangeUnknown("no session was opened"),
        Diagnoses.Crashed("n1"),
    ];

    private static string InAllViews(TraceKind kind, TraceReason reason)
    {
        Role role = reason.Code switch
        {
            TraceCode.AsksForPreVotes => Role.PreCandidate,
            TraceCode.StartsElection => Role.Candidate,
            _ => Role.Follower,
        };
        LabEvent line = LabEvents.Of(new TraceEvent(kind, default, N1, 3, role, N2, 4, $"{reason}") { Cause = reason });
        return $"{reason.Code}\n  event: {line.Details}\n  story: {Story(line)}\n";
    }

    private static string Story(LabEvent line) => Narrator.Story(line, Membership.None);
}
