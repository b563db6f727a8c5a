using System.Text.RegularExpressions;
using RaftOrleans.Consensus;
using RaftOrleans.Verification;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>For each kind of sentence: what must have happened for it to be true.</summary>
internal static partial class LessonRules
{
    private const string X = @"(?<x>n\d+(?:\.\d+)?)";
    private const string Y = @"(?<y>n\d+(?:\.\d+)?)";
    private const string Term = @"term (?<term>\d+)";
    private const string Entry = @"entry (?<index>\d+)( of term \d+)?";

    /// <summary>The terms of entries are compared with the nodes themselves, in <c>OneStoryTests</c>.</summary>
    private const string Entries = @"entr(y (?<index>(?<last>\d+))|ies (?<index>\d+) to (?<last>\d+)) of terms? [0-9, andto]*[0-9]";

    private static IReadOnlyList<(Regex Form, Func<GroupCollection, TraceFacts, bool> IsTrue)> All { get; } =
    [
        // Processes.
        Rule(@"^(?<all>[^:]+) (begin as followers with|starts with an) empty disks?\.", static (it, facts) =>
            Nodes(it["all"]).All(node => facts.Has(TraceEvents.Start, node, static step => step.State is { Length: 0, Role: Role.Follower }))),
        Rule(@"^(?<all>[^:]+) begins? as (a follower|followers) with the logs? that (is|are) on (its disk|their disks)(, (?<empty>.+) with (an )?empty disks?)?\.", static (it, facts) =>
            Nodes(it["all"]).All(node => facts.Has(TraceEvents.Start, node, static step => step.State is { Length: > 0, Role: Role.Follower }))
            && Nodes(it["empty"]).All(node => facts.Has(TraceEvents.Start, node, static step => step.State is { Length: 0 }))),
        Rule($"^{X} crashes and loses everything that was not on disk\\.$", static (it, facts) =>
            facts.Has(TraceEvents.Crash, Of(it, "x"))),
        Rule($"^{X} restarts from its disk, as a follower\\.$", static (it, facts) =>
            facts.Has(TraceEvents.Restart, Of(it, "x"), static step => step.State is { Role: Role.Follower })),
        Rule($"^{X} is paused and does not notice\\.$", static (it, facts) => facts.Has(TraceEvents.Pause, Of(it, "x"))),
        Rule($"^{X} continues as if no time had passed\\.$", static (it, facts) => facts.Has(TraceEvents.Resume, Of(it, "x"))),
        Rule($"^{X} loses its disk\\.$", static (it, facts) =>
            facts.Now.Any(step => step.Event == TraceEvents.Wipe
                && $"{facts.Before(step).First(earlier => earlier.State is not null && earlier.Node.Number == step.Node.Number).Node}" == Of(it, "x"))),

        // Elections.
        Rule($"^{X}'s election timer runs out because \\k<x> has not heard from a leader in time\\. "
            + $"It first asks whether the others would vote for it in {Term}\\.$", static (it, facts) =>
            facts.Has(TraceEvents.Timeout, Of(it, "x")) && Asks(it, facts, "PV")),
        Rule(
            $"^{X} starts an election because .+\\. It first asks whether the others would vote for it in {Term}\\.$",
            static (it, facts) => Asks(it, facts, "PV")),
        Rule($"^{X}'s election timer runs out because \\k<x> has not heard from a leader in time\\. "
            + $"It enters {Term}, votes for itself, and asks the others for their votes\\.$", static (it, facts) =>
            facts.Has(TraceEvents.Timeout, Of(it, "x")) && Stands(it, facts)),
        Rule($"^{X} starts an election because .+\\. It enters {Term}, votes for itself, and asks the others for their votes\\.$", Stands),
        Rule($"^A majority would vote for {X}\\. It enters {Term}, votes for itself, and asks the others for their votes\\.$", static (it, facts) =>
            facts.Has(nameof(TraceKind.VoteReceived), Of(it, "x"), static step => step.Why == "PreVote") && Stands(it, facts)),
        Rule($"^{X} would vote for {Y}\\.$", static (it, facts) =>
            facts.Has(nameof(TraceKind.VoteGranted), Of(it, "x"), step => step.Why == "PreVote" && $"{step.Peer}" == Of(it, "y"))),
        Rule($"^{X} gives {Y} its vote in {Term} because (?<logs>.+)\\.$", static (it, facts) =>
            facts.Has(nameof(TraceKind.VoteGranted), Of(it, "x"), step => step.Why is null && $"{step.Peer}" == Of(it, "y") && step.State?.Term == Number(it, "term")
                && step.State?.Vote == step.Peer && it["logs"].Value == Logs(step, facts.LogAsked(step)))),
        Rule($"^{X} (?<how>does|would) not vote for {Y}( in {Term})? because (?<why>.+)\\.$", static (it, facts) =>
            facts.Has(nameof(TraceKind.VoteRefused), Of(it, "x"), step => $"{step.Peer}" == Of(it, "y")
                && step.Why!.StartsWith("PreVote", StringComparison.Ordinal) == (it["how"].Value == "would") && IsReason(it["why"].Value, step, facts))),
        Rule($"^{X} leads {Term} because (?<votes>\\d+) of \\d+ voted for it\\.$", static (it, facts) =>
            facts.Has(TraceEvents.Leader, Of(it, "x"), step => step.State?.Term == Number(it, "term") && Votes(it, step, facts).Contains(Number(it, "votes")))),
        Rule($"^{X} hears from {Y}, which was elected in {Term}, and follows it\\.$", static (it, facts) =>
            facts.StateOf(Of(it, "x")).Term >= Number(it, "term") && HasLed(Of(it, "y"), Number(it, "term"), facts)),
        Rule($"^{X} is a follower in {Term} because (?<why>.+)\\.$", static (it, facts) =>
            facts.Has(TraceEvents.Role, Of(it, "x"), step => step.State is { Role: Role.Follower } state && state.Term == Number(it, "term")
                && IsReasonToFollow(Of(it, "why"), step, facts))),
        Rule($"^{X} ignores {Y}'s request for votes because \\k<x> (?<why>.+)\\.$", static (it, facts) =>
            facts.Has(nameof(TraceKind.MessageIgnored), Of(it, "x"), step => $"{step.Peer}" == Of(it, "y")
                && (it["why"].Value == "is a leader itself") == (step.State?.Role == Role.Leader))),
        Rule($"^{X} ignores {Y} because (it is for \\S+|\\k<y> does not lead, or this node cannot succeed it)\\.$", static (it, facts) =>
            facts.Has(nameof(TraceKind.MessageIgnored), Of(it, "x"))),

        // Logs.
        Rule($"^{X} sends {Entries} to (?<all>n.+)\\.$", static (it, facts) => Nodes(it["all"]).All(node =>
            facts.Has(TraceEvents.Send, Of(it, "x"), step => $"{step.Message!.To}" == node && step.Message.Previous + 1 == Number(it, "index")
                && step.Message.Previous + step.Message.Count == Number(it, "last")))),
        Rule($"^{X} learns that a majority holds {Entry}, so the entry is committed\\.$", static (it, facts) =>
            facts.Has(TraceEvents.Commit, Of(it, "x"), step => step.Index == Number(it, "index") && facts.IsOnMajority(step))),
        Rule($"^{X} treats {Entry} as committed\\.$", static (it, facts) =>
            facts.Has(TraceEvents.Commit, Of(it, "x"), step => step.Index == Number(it, "index"))),
        Rule($"^{X} learns from the leader that {Entry} is committed\\.$", static (it, facts) =>
            facts.Has(TraceEvents.Commit, Of(it, "x"), step => step.Index == Number(it, "index"))
            && facts.Past.Any(step => step.Event == TraceEvents.Commit && step.State?.Role == Role.Leader && step.Index >= Number(it, "index"))),
        Rule($"^{X} refuses (?<what>entries|a heartbeat) from {Y} because (?<why>.+?)\\.( (?<next>.+)\\.)?$", static (it, facts) =>
            facts.Has(nameof(TraceKind.AppendRefused), Of(it, "x"), step => $"{step.Peer}" == Of(it, "y") && IsReason(it["why"].Value, step, facts)) && IsNext(it, facts)),
        Rule($"^{X} replaces {Entries} with {Entries}, because its log conflicts with the leader's\\.$", static (it, facts) =>
            facts.Has(nameof(TraceKind.LogTruncated), Of(it, "x"), step =>
                step.Index == Number(it, "index") && step.State?.Length == Number(it, "last") && facts.HasChangedLog(step))),
        Rule($"^{X} has lost {Entries}, which its disk did not have\\.$", static (it, facts) =>
            facts.Has(TraceEvents.Restart, Of(it, "x"), step => step.State?.Length < Number(it, "index"))),
        Rule($"^A late message of {Y} with entr(y|ies \\d+ to) (?<last>\\d+) reaches {X}, which keeps its log up to {Entry}\\.$", static (it, facts) =>
            facts.Has(TraceEvents.Recv, Of(it, "x"), step => step.Message!.Previous + step.Message.Count == Number(it, "last") && step.State?.Length == Number(it, "index")
                && facts.Received(step).Any(earlier => earlier.Id > step.Message.Id))),
        Rule($"^{X} takes a snapshot up to {Entry}, and no longer needs the entries before it\\.$", static (it, facts) =>
            facts.Has(nameof(TraceKind.SnapshotTaken), Of(it, "x"), step => step.Index == Number(it, "index"))),
        Rule($"^{X} no longer has the entries that {Y} needs\\. It sends its snapshot up to {Entry}\\.$", static (it, facts) =>
            facts.Has(nameof(TraceKind.SnapshotSent), Of(it, "x"), step => $"{step.Peer}" == Of(it, "y"))
            && facts.Past.Any(step => step.Event is nameof(TraceKind.SnapshotTaken) or nameof(TraceKind.SnapshotInstalled) && $"{step.Node}" == Of(it, "x") && step.Index == Number(it, "index"))),
        Rule($"^{X} has installed {Y}'s snapshot up to {Entry}\\.$", static (it, facts) =>
            facts.Has(nameof(TraceKind.SnapshotInstalled), Of(it, "x"), step => $"{step.Peer}" == Of(it, "y") && step.Index == Number(it, "index"))),

        // Members and leadership.
        Rule($"^{X} has a new membership in its log, and uses it at once: (?<why>.+)\\.$", static (it, facts) =>
            facts.Has(nameof(TraceKind.MembershipChanged), Of(it, "x"), step => step.Why == it["why"].Value && step.State?.Length >= step.Index)),
        Rule($"^{X} loses the entry with the new membership, and returns to the old one: (?<why>.+)\\.$", static (it, facts) =>
            facts.Has(nameof(TraceKind.MembershipChanged), Of(it, "x"), step => step.Why == $"back to {it["why"]}") && facts.Has(nameof(TraceKind.LogTruncated), Of(it, "x"))),
        Rule($"^{X} hands its leadership over to {Y}\\.$", static (it, facts) =>
            facts.Has(nameof(TraceKind.TransferStarted), Of(it, "x"), step => $"{step.Peer}" == Of(it, "y") && step.State?.Role == Role.Leader)),
        Rule($"^{X} has handed its leadership over to {Y}\\.$", static (it, facts) =>
            facts.Has(nameof(TraceKind.TransferEnded), Of(it, "x")) && HasLed(Of(it, "y"), facts.StateOf(Of(it, "x")).Term, facts)),
        Rule($"^{X} has not handed its leadership over to {Y}: .+\\.$", static (it, facts) =>
            facts.Has(nameof(TraceKind.TransferEnded), Of(it, "x"), static step => step.Why is not null)),

        // Clients.
        Rule($"^A client (sends|wants|opens|asks).* {X}( .*)?[.:]", static (it, facts) => facts.Has(TraceEvents.Client, Of(it, "x"))),
        Rule($"^{X} is asked to (change the members of the group|hand over its leadership)\\.$", static (it, facts) => facts.Has(TraceEvents.Client, Of(it, "x"))),
        Rule($"^{X} considers its leadership confirmed, so the read can be answered\\.$", static (it, facts) =>
            facts.Has(nameof(TraceKind.ReadConfirmed), Of(it, "x"), static step => step.State?.Role == Role.Leader)),
        Rule($"^{X} refuses a read because .+\\.$", static (it, facts) => facts.Has(nameof(TraceKind.ReadRefused), Of(it, "x"))),
        Rule($"^{X} refuses a write because .+\\.$", static (it, facts) => facts.Has(nameof(TraceKind.ProposalRefused), Of(it, "x"))),

        // Surroundings, and what nodes with a bug do.
        Rule(@"^All links work again\.$", static (_, facts) => facts.Now.Any(static step => step is { Event: TraceEvents.Network, IsFaulty: false })),
        Rule($"^(?<all>.+) (is|are) cut off from the other nodes{OtherLinks}", static (it, facts) =>
            HasNetworkStep(facts, $"partition {string.Join(',', Nodes(it["all"]))}") || HasNetworkStep(facts, $"isolate {it["all"]}")),
        Rule(@"^(?<all>.+) (is|are) cut off from (?<others>.+)\.$", static (it, facts) => facts.Now.Any(static step => step is { Event: TraceEvents.Network, IsFaulty: true })),
        Rule(@"^Messages (from|between) .+ are lost\.$", static (_, facts) =>
            facts.Now.Any(static step => step.Event == TraceEvents.Network)),
        Rule(@"^The network splits into (\[(?<side>[^\]]+)\](, | and )?)+\.$", static (it, facts) =>
            LinkFacts.AfterChanges(facts).Any(links => IsSplit([.. it["side"].Captures.Select(Nodes)], links))),
        Rule($"^From now on there is a delay of (?<delay>\\S+) on the link between {X} and {Y}\\.$", static (it, facts) =>
            HasDelay(it, facts, isBothWays: true)),
        Rule(@"^From now on there is a delay of (?<delay>\S+) on the links? from (?<x>.+) to (?<y>.+?)(?<both> in both directions)?\.$",
            static (it, facts) => HasDelay(it, facts, it["both"].Success)),
        Rule($"^The links? ({X} -> {Y}(, | and )?)+ (is|are) (?<how>clogged|released)\\.$", static (it, facts) =>
            LinkFacts.AfterChanges(facts).Any(links => it["x"].Captures.Zip(it["y"].Captures)
                .All(link => links.Has(link.First.Value, link.Second.Value, "clogged") == (Of(it, "how") == "clogged")))),
        Rule($"^The links from {X} to (?<all>.+) are clogged\\.$", static (it, facts) =>
            LinkFacts.AfterChanges(facts).Any(links => Nodes(it["all"]).All(node => links.Has(Of(it, "x"), node, "clogged")))),
        Rule(@"^All links are released\.$", static (_, facts) =>
            facts.Now.Any(static step => step is { Event: TraceEvents.Network, IsFaulty: false })),
        Rule($"^The disk of {X} .+\\.$", static (it, facts) => facts.Has(TraceEvents.Disk, Of(it, "x"))),
        Rule($"^The clock of {X} .+\\.$", static (it, facts) => facts.Has(TraceEvents.Clock, Of(it, "x"))),
        Rule($"^A new node, {X}, starts\\.$", static (it, facts) => facts.Has(TraceEvents.Start, Of(it, "x"))),
        Rule(@"^A safety property does not hold: .+\.$", static (_, facts) => facts.Now.Any(static step => step.Event == TraceEvents.Violation)),
        .. OfBrokenRuns(),
    ];

    /// <summary>A sentence that has no rule counts as false.</summary>
    public static bool IsTrue(string words, TraceFacts facts) =>
        All.Select(rule => rule.Form.Match(words) is { Success: true } match ? rule.IsTrue(match.Groups, facts) : (bool?)null).FirstOrDefault(static verdict => verdict is not null) == true;

    private static (Regex, Func<GroupCollection, TraceFacts, bool>) Rule(string form, Func<GroupCollection, TraceFacts, bool> isTrue) =>
        (new Regex(form, RegexOptions.ExplicitCapture, TimeSpan.FromSeconds(1)), isTrue);

    private static string Of(GroupCollection it, string name) => it[name].Value;

    private static long Number(GroupCollection it, string name) => long.Parse(it[name].Value);

    private static IEnumerable<string> Nodes(Capture list) => list.Value.Split([", ", " and "], StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Whether the links between the sides are cut, and no others.</summary>
    private static bool IsSplit(IEnumerable<string>[] sides, LinkFacts links)
    {
        (string Node, int Side)[] nodes = [.. sides.SelectMany(static (side, place) => side.Select(node => (node, place)))];
        return nodes.All(from => nodes.All(to => links.Has(from.Node, to.Node, "cut") == (from.Side != to.Side)));
    }

    private static bool HasDelay(GroupCollection it, TraceFacts facts, bool isBothWays)
    {
        string delay = $"delay {it["delay"]}";
        return LinkFacts.AfterChanges(facts).Any(links => Nodes(it["x"]).All(from => Nodes(it["y"]).Where(to => to != from)
            .All(to => links.Has(from, to, delay) && (!isBothWays || links.Has(to, from, delay)))));
    }

    private static bool Asks(GroupCollection it, TraceFacts facts, string type) =>
        facts.Has(TraceEvents.Send, Of(it, "x"), step => step.Message!.Type == type && step.Message.Term == Number(it, "term"));

    private static bool Stands(GroupCollection it, TraceFacts facts) =>
        facts.Now.Any(step => $"{step.Node}" == Of(it, "x") && step.State is { Role: Role.Candidate or Role.Leader } state && state.Term == Number(it, "term") && $"{state.Vote}" == Of(it, "x"));

    private static bool HasLed(string node, long term, TraceFacts facts) =>
        facts.Past.Any(step => step.Event == TraceEvents.Leader && $"{step.Node}" == node && step.State?.Term == term);

    /// <summary>The votes for a leader, with and without its own if it is being removed.</summary>
    private static long[] Votes(GroupCollection it, TraceStep elected, TraceFacts facts)
    {
        int others = facts.Received(elected).Where(vote => vote is { Type: "RVR", Ok: true } && vote.Term == Number(it, "term")).DistinctBy(static vote => vote.From).Count();
        return facts.VotersOf(Of(it, "x")).All(voters => voters.Contains(Of(it, "x"))) ? [others + 1] : [others, others + 1];
    }

    private static string Logs(TraceStep vote, (long Index, long Term) asked)
    {
        TraceState own = vote.State!.Value;
        string candidate = $"{vote.Peer}'s log ends with entry {asked.Index} of term {asked.Term}";
        return asked == (own.Length, own.LastTerm)
            ? asked.Index == 0 ? "both logs are empty" : $"both logs end with entry {asked.Index} of term {asked.Term}"
            : $"{candidate}, while {vote.Node}'s log "
                + (own.Length == 0 ? "is empty" : $"ends with entry {own.Length} of term {own.LastTerm}");
    }

    /// <summary>A reason that names another node needs a message of that node.</summary>
    private static bool IsReasonToFollow(string why, TraceStep step, TraceFacts facts) => why.Split(' ') switch
    {
        [var leader, "was", "elected", "in", "term", var term] => HasLed(leader, long.Parse(term), facts),
        [.., var sender, "is", "in", "a", "higher", "term"] => $"{facts.Received(step).First().From}" == sender && facts.Received(step).First().Term == step.State?.Term,
        _ => facts.StateBefore(step).Role != Role.Follower && facts.StateBefore(step).Term == step.State?.Term,
    };

    /// <summary>Whether the reason for a refusal is true.</summary>
    private static bool IsReason(string why, TraceStep step, TraceFacts facts)
    {
        TraceState own = step.State!.Value;
        if (Regex.Match(why, $"^{step.Node} has voted for (?<who>\\S+) in term (?<term>\\d+)$") is { Success: true } voted)
        {
            return own.Term == Number(voted.Groups, "term") && $"{own.Vote}" == (voted.Groups["who"].Value == "itself" ? $"{step.Node}" : voted.Groups["who"].Value);
        }

        if (Regex.Match(why, $"^{step.Peer} (asks for|sent the message in) term (?<old>\\d+), "
            + $"and {step.Node} is already in term (?<own>\\d+)$") is { Success: true } old)
        {
            return own.Term == Number(old.Groups, "own") && Number(old.Groups, "old") <= own.Term;
        }

        if (why == $"{step.Node} lacks the preceding entry")
        {
            return facts.Past.First(one => one.Event == TraceEvents.Recv && one.Node == step.Node && one.Message is { Type: "AE" } message && message.Previous == step.Index)
                .Message!.PreviousTerm != own.LastTerm || step.Index != own.Length;
        }

        if (why.EndsWith("would remove committed entries", StringComparison.Ordinal))
        {
            return own.Commit >= step.Index;
        }

        (long index, long term) = facts.LogAsked(step);
        own = facts.StateAsked(step);
        return why == $"{Log(step.Peer, index, term)}, while {Log(step.Node, own.Length, own.LastTerm)}";

        static string Log(NodeId node, long index, long term) =>
            $"{node}'s log {(index == 0 ? "is empty" : $"ends with entry {index} of term {term}")}";
    }

    /// <summary>Whether what a refusal means for the sender fits what the sender is.</summary>
    private static bool IsNext(GroupCollection it, TraceFacts facts)
    {
        TraceStep refusal = facts.Now.First(step => step.Event == nameof(TraceKind.AppendRefused) && $"{step.Node}" == Of(it, "x") && $"{step.Peer}" == Of(it, "y"));
        TraceState sender = facts.Before(refusal).First(step => step.Node == refusal.Peer && (step.State is not null || step.Event == TraceEvents.Crash)).State ?? default;
        return it["next"].Value switch
        {
            "" => true,
            { } next when next == $"{it["y"]} has to retry with earlier entries" => true,
            { } next => next == $"When {it["y"]} hears of the newer term, it stops leading" && sender.Role == Role.Leader && sender.Term < refusal.State?.Term,
        };
    }
}
