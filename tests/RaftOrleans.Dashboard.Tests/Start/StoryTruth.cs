using System.Globalization;
using System.Text.RegularExpressions;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>Checks the sentences of the first screen against the events, the state and the logs of the group, which know nothing of them.</summary>
internal static partial class StoryTruth
{
    /// <summary>Every sentence has one of these forms. Each is checked by its facts.</summary>
    private static readonly (Regex Form, Func<Match, Moment, bool> IsTrue)[] Forms =
    [
        (Leads(), static (match, now) => now.Node(match, "a") is { Role: Role.Leader, Health: NodeHealth.Running }),
        (LeadsTerm(), static (match, now) => now.IsElected(match, "a", Number(match, "t")) && now.Votes(match, "a", Number(match, "t")) >= Number(match, "n")
            && Number(match, "n") > Number(match, "m") / 2),
        (First(), static (match, now) => now.WasFirst(match.Groups["a"].Value)),
        (Crashed(), static (match, now) => match.Groups["a"].Captures.All(one => now.Node(one.Value).Health == NodeHealth.Crashed)),
        (Votes(), static (match, now) => now.Node(match, "a") is { Role: Role.Candidate } candidate && candidate.Votes.Count == Number(match, "n")),
        (Split(), static (_, now) => !now.Events.Any(line => LabEvents.IsElection(line) && line.Term == now.Status.Nodes.Max(static node => node.Term))),
        (Committed(), static (match, now) => now.Holders(match, "w") >= Number(match, "n") && now.IsCommitted(match, "w")),
        (On(), static (match, now) => now.Holders(match, "w") >= Number(match, "n")),
        (OnlyOn(), static (match, now) => now.Holders(match, "w") >= 1),
        (StillLeads(), static (match, now) => now.Node(match, "b") is { Role: Role.Leader } old && old.Term == Number(match, "t")),
        (NoLeader(), static (match, now) => match.Groups["a"].Captures.All(one => now.Node(one.Value).Role != Role.Leader)),
        (SteppedDown(), static (match, now) => now.Node(match, "b") is { Role: not Role.Leader, Health: NodeHealth.Running }),
        (Stuck(), static (match, now) => now.Holders(match, "w") >= 1 && !now.IsCommitted(match, "w")),
        (Replaced(), static (match, now) => now.Holders(match, "w") == 0),
        (Cannot(), static (match, now) => !now.IsCommitted(match, "w")),
        (Same(), static (_, now) => now.Status.Nodes.Where(static node => node.Health == NodeHealth.Running).DistinctBy(static node => node.LastIndex).Count() == 1),
        (Back(), static (match, now) => match.Groups["a"].Captures.All(one => now.Node(one.Value).Health == NodeHealth.Running)),
    ];

    /// <summary>Questions, and announcements of what the pictures show.</summary>
    private static readonly string[] Others =
    [
        "No node leads. Whose timer", "You picked ", "Each side has a write", "asks whether it could win", "ask for votes. A leader needs",
        "asks for votes and needs", "The network works again.", "No side of the network", "Only ", "No node is running.",
        "on the side with the majority",
    ];

    /// <summary>Fails for a sentence that is not so, and for one that nothing is known about.</summary>
    public static void Check(StoryReader reader)
    {
        foreach ((string sentence, GroupSample sample, LogWindow logs) in reader.Told)
        {
            // Sentences are told at the end of a look, so events of the same moment belong to it.
            Moment now = new(sample.Status, logs, [.. reader.Events.Where(line => line.Time <= sample.Time)]);
            var known = Forms.Select(form => (form.Form, Match: form.Form.Match(sentence), form.IsTrue)).Where(static form => form.Match.Success).ToArray();
            Assert.True(known.Length > 0 || Others.Any(sentence.Contains), $"no fact belongs to: {sentence}");
            Assert.All(known, form => Assert.True(
                form.IsTrue(form.Match, now),
                $"""
                At {sample.Time.TotalSeconds:0.000} s it is not so ({form.Form}): {sentence}
                {string.Join('\n', now.Events.TakeLast(30).Select(static line => $"{line.Time.TotalSeconds:0.000} {line.Details}"))}
                """));
        }
    }

    private static long Number(Match match, string group) => long.Parse(match.Groups[group].Value, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"^(?<a>n\d+) leads the group\. Its")]
    private static partial Regex Leads();

    [GeneratedRegex(@"^(?<a>n\d+) leads term (?<t>\d+)(?: after winning| with) (?<n>\d+) of (?<m>\d+) votes")]
    private static partial Regex LeadsTerm();

    [GeneratedRegex(@"(?<a>n\d+)'s timer ran out first")]
    private static partial Regex First();

    [GeneratedRegex(@"^(?:(?<a>n\d+)(?:, | and )?)+ (?:has|have) crashed")]
    private static partial Regex Crashed();

    [GeneratedRegex(@"^(?<a>n\d+) has (?<n>\d+) votes")]
    private static partial Regex Votes();

    [GeneratedRegex(@"^The votes are split")]
    private static partial Regex Split();

    [GeneratedRegex(@"^(?<w>x = \d+) is on (?<n>\d+) of \d+ nodes, so it is committed")]
    private static partial Regex Committed();

    [GeneratedRegex(@"^(?<w>x = \d+) is on (?<n>\d+) of \d+ nodes\.")]
    private static partial Regex On();

    [GeneratedRegex(@"^(?<w>x = \d+) is only on n")]
    private static partial Regex OnlyOn();

    [GeneratedRegex(@"\. (?<b>n\d+) does not know that, and still leads term (?<t>\d+)")]
    private static partial Regex StillLeads();

    [GeneratedRegex(@"^The network is cut\. (?:(?<a>n\d+)(?:, | and )?)+ cannot hear a leader")]
    private static partial Regex NoLeader();

    [GeneratedRegex(@"\. (?<b>n\d+) reached fewer than \d+ nodes, so it stepped down")]
    private static partial Regex SteppedDown();

    [GeneratedRegex(@"\. (?<w>x = \d+) is stuck in its log")]
    private static partial Regex Stuck();

    [GeneratedRegex(@"^(?<w>x = \d+) was never committed\. .* replaced it")]
    private static partial Regex Replaced();

    [GeneratedRegex(@"committed\. (?<w>x = \d+) cannot reach a majority")]
    private static partial Regex Cannot();

    [GeneratedRegex(@"all nodes have the same log")]
    private static partial Regex Same();

    [GeneratedRegex(@"^(?:(?<a>n\d+)(?:, | and )?)+ (?:is|are) running again")]
    private static partial Regex Back();

    /// <summary>The group at a moment, and all that had happened.</summary>
    private sealed record Moment(GroupStatus Status, LogWindow Logs, IReadOnlyList<LabEvent> Events)
    {
        public NodeStatus Node(Match match, string group) => Node(match.Groups[group].Value);

        public NodeStatus Node(string name) => Status.Node(NodeId.Parse(name));

        public bool IsElected(Match match, string group, long term) =>
            Events.Any(line => LabEvents.IsElection(line) && line.Term == term && $"{line.Node}" == match.Groups[group].Value);

        /// <summary>The votes that a node had in a term, its own included.</summary>
        public int Votes(Match match, string group, long term) => 1 + Events
            .Where(line => line is { Name: nameof(TraceKind.VoteReceived) } && line.Term == term && $"{line.Node}" == match.Groups[group].Value
                && !line.Details.EndsWith("PreVote", StringComparison.Ordinal))
            .DistinctBy(static line => line.Details).Count();

        /// <summary>Whether a node was the first to want an election after a fault, and no leader has been followed by another since.</summary>
        public bool WasFirst(string node)
        {
            LabEvent[] elections = [Events[0], Events[0], .. Events.Where(LabEvents.IsElection)];
            return Events.Any(started => started.Name == nameof(TraceKind.ElectionStarted) && $"{started.Node}" == node && started.Number > elections[^2].Number
                && Events.Last(fault => fault.Number < started.Number && (fault.Kind != LabEventKind.Node || LabEvents.IsElection(fault))) is var fault
                && !Events.Any(other => other.Name == nameof(TraceKind.ElectionStarted) && other.Number > fault.Number && other.Number < started.Number));
        }

        public int Holders(Match match, string group) => Logs.Rows.Count(row => row.Lines.Any(line => IsWrite(line, match, group)));

        public bool IsCommitted(Match match, string group) => Logs.Rows.Any(row => row.Lines.Any(line => IsWrite(line, match, group) && line.Committed));

        private static bool IsWrite(LogLine line, Match match, string group) => LogTexts.Brief(line) == match.Groups[group].Value;
    }
}
