using System.Text.RegularExpressions;
using RaftOrleans.Consensus;
using RaftOrleans.Verification;

namespace RaftOrleans.Dashboard.Tests;

/// <content>The sentences about runs of the search and about nodes with a bug.</content>
internal static partial class LessonRules
{
    private const string OtherLinks = @"(, and other links change too)?\.$";

    private static bool HasNetworkStep(TraceFacts facts, string recorded) =>
        facts.Now.Any(step => step.Event == TraceEvents.Network && step.Why == recorded);

    private static (Regex, Func<GroupCollection, TraceFacts, bool>)[] OfBrokenRuns() =>
    [
        Rule(@"^All links are restored\.$", static (_, facts) =>
            facts.Now.Any(step => step is { Event: TraceEvents.Network, IsFaulty: false }
            && facts.Before(step).Skip(1).FirstOrDefault(static earlier => earlier.Event == TraceEvents.Network)?.IsFaulty == true)),
        Rule($"^The links? from {X} to (?<all>.+?) (is|are) (?<how>cut|restored|clogged|released){OtherLinks}", static (it, facts) =>
            Nodes(it["all"]).All(node => HasNetworkStep(facts, $"{it["x"]}: link to {node} {it["how"]}"))),
        Rule($@"^The links? from {X} to (?<all>.+?) (is|are) disturbed \((?<how>.+)\){OtherLinks}", static (it, facts) =>
            Nodes(it["all"]).All(node => HasNetworkStep(facts, $"{it["x"]}: link to {node}: {it["how"]}"))),
        Rule($"^The links? from {X} to (?<all>.+?) (is|are) no longer disturbed{OtherLinks}", static (it, facts) =>
            Nodes(it["all"]).All(node => HasNetworkStep(facts, $"{it["x"]}: link to {node}: no faults"))),
        Rule($@"^The network is partitioned \((?<sides>.+)\){OtherLinks}", static (it, facts) =>
            HasNetworkStep(facts, $"partition {it["sides"]}")),
        Rule($"^{X}'s disk (?<how>[a-z0-9 .]+)\\.$", static (it, facts) => facts.Has(TraceEvents.Disk, Of(it, "x"), step =>
            Of(it, "how").Contains("fails", StringComparison.Ordinal) == step.Why!.Contains("Fails = True", StringComparison.Ordinal))),
        Rule($"^{X}'s (?<why>clock .+)\\.$", static (it, facts) => facts.Has(TraceEvents.Clock, Of(it, "x"), step => step.Why == Of(it, "why"))),
        Rule($"^{Y}'s vote reaches {X}, which is still a candidate\\.$", static (it, facts) =>
            facts.Has(TraceEvents.Recv, Of(it, "x"), step => step is { Message: { Type: "RVR", Ok: true } vote, State.Role: Role.Candidate } && $"{vote.From}" == Of(it, "y"))),
        Rule($"^{X} has a new membership in its log: (?<why>.+)\\.$", static (it, facts) =>
            facts.Has(nameof(TraceKind.MembershipChanged), Of(it, "x"), step => step.Why == Of(it, "why"))),
        Rule(
            $"^{X} receives entries from {Y} once more\\. \\k<x> replaces {Entries} with {Entries}, although .+ is not a conflict, .+\\.$",
            static (it, facts) =>
            facts.Has(
                nameof(TraceKind.LogTruncated), Of(it, "x"), step => !facts.HasChangedLog(step) && step.State?.Length == Number(it, "last")
                && facts.Received(step).Count(sent => sent.Previous + 1 == Number(it, "index") && sent.Previous + sent.Count == Number(it, "last")) > 1)),
        Rule($"^{X} forgets that it has voted for {Y} in {Term}\\.$", static (it, facts) => facts.StateOf(Of(it, "x")).Vote != NodeId.Parse(Of(it, "y"))
            && facts.Past.Any(step => $"{step.Node}" == Of(it, "x") && step.State?.Term == Number(it, "term") && $"{step.State?.Vote}" == Of(it, "y"))),
        Rule($"^{X} counts the vote of {Y} once more\\.$", static (it, facts) => facts.Has(nameof(TraceKind.VoteReceived), Of(it, "x"), step =>
            facts.Before(step).Count(other => (other.Event, other.Node, $"{other.Peer}", other.State?.Term, other.Why) == (step.Event, step.Node, Of(it, "y"), step.State?.Term, null)) > 1)),
        Rule($"^{X} appends {Entry} for a client although it does not lead\\.$", static (it, facts) => facts.Has(TraceEvents.Client, Of(it, "x"), step =>
            step.State is { Role: not Role.Leader } state && state.Length == Number(it, "index") && facts.StateBefore(step).Length < state.Length)),
        Rule($"^{X} counts a reply that {Y} sent in {Term}, although it leads term \\d+\\.$", static (it, facts) =>
            facts.Has(TraceEvents.Commit, Of(it, "x"), step => facts.Received(step).First().Term == Number(it, "term") && !facts.IsOnMajority(step))),
        Rule(
            $"^{X} treats {Entry} as committed, although the message of {Y} confirms its log only up to entry (?<last>\\d+)\\.$",
            static (it, facts) =>
            facts.Has(TraceEvents.Recv, Of(it, "x"), step => step.State?.Commit == Number(it, "index") && step.Message!.Previous + step.Message.Count == Number(it, "last"))),
        Rule($"^{X} commits {Entry}, which is from an earlier term, without an entry of its own {Term}\\.$", static (it, facts) =>
            facts.Has(TraceEvents.Commit, Of(it, "x"), step => step.Index == Number(it, "index"))
            && facts.Past.First(step => step.Event == TraceEvents.Leader && $"{step.Node}" == Of(it, "x")).State?.Length > Number(it, "index")),
        Rule($"^{X} serves a read in term \\d+ from its state up to {Entry}, although entry (?<last>\\d+) was committed in {Term}\\.$", static (it, facts) =>
            facts.Has(nameof(TraceKind.ReadConfirmed), Of(it, "x"), step => step.Index == Number(it, "index"))
            && facts.Past.Any(step => step.Event == TraceEvents.Commit && step.Index == Number(it, "last") && step.State?.Term == Number(it, "term"))),
    ];
}
