using System.Text.RegularExpressions;
using RaftOrleans.Consensus;

namespace RaftOrleans.Web.Tests;

/// <summary>What each phrase of the console and of a lesson claims of a node, and how the node itself bears that out.</summary>
internal static class Claims
{
    private const string Y = @"(?<y>n\d+(\.\d+)?)";
    private const string Term = @"term (?<term>\d+)";
    private const string Why = @"(,? because (?<why>[^;]+?)(?=\. |\.?$))";

    private static readonly (string Kind, Regex Form, Func<Claim, bool> IsTrue)[] All =
    [
        Rule("replace", $"replaces {Entries("old")} with {Entries("new")}", it => it.Removes("old") && it.Adds("new") && it.IsConflict),
        Rule("remove", $"removes {Entries("old")}", it => it.Removes("old") && it.After.Last == it.Number("oldFirst") - 1),
        Rule("append", $"appends {Entries("new")}", it => it.Adds("new") && it.Before.Last == it.Number("newFirst") - 1),
        Rule("lose", $"has lost {Entries("old")}", it => it.Change.IsRestart && it.Removes("old") && it.IsConflict),
        Rule("lose vote", $"has lost its vote for (itself|{Y}) in {Term}", it => it.Change.IsRestart && it.IsIn(it.Before)
            && $"{it.Before.Vote}" == (it["y"] == "" ? $"{it.Before.Id}" : it["y"])
            && (it.After.Vote, it.After.Term) != (it.Before.Vote, it.Before.Term)),
        Rule("send", $"sends {Entries("new")} to", it => it.After.Role == Role.Leader && it.Has(it.After, "new")),
        Rule("commit", $"(commits|treats|a majority holds|learns from the leader that) {Entries("new")}",
            it => it.Before.Commit < it.Number("newFirst") && it.After.Commit >= it.Last("new") && it.Has(it.After, "new")),
        Rule("install", $@"(installs a|has installed \S+) snapshot up to {Entries("new")}",
            it => it.Before.Snapshot < it.Last("new") && it.After.Snapshot == it.Last("new")
                && (it["newTerms"] == "" || it.Has(it.After, "new"))),
        Rule("snapshot", $"(takes a|sends( {Y})? its) snapshot up to {Entries("new")}", it => it.After.Snapshot == it.Last("new")),
        Rule("members",
            @"(new membership|old membership|old one)( in its log(, and uses it at once)?)?(: | \()(?<members>[^.)]+(\.\d[^.)]*)*)",
            it => $"{it.After.Members}" == it["members"] || it.After.LoggedMembers.Contains(it["members"])),
        Rule("stand", $"(starts an election for|It enters) {Term}",
            it => it.IsIn(it.After) && it.After.Vote == it.After.Id && it.Change.HasVoted),
        Rule("pre-vote", "asks for pre-votes|It first asks whether", it => it.After.Role == Role.PreCandidate),
        Rule("refuse vote", $"(does|would) not vote for {Y}( in {Term})?{Why}", it => it.IsReason()),
        Rule("would vote", $"would vote for {Y}(?!\\. It enters)", it => it.Other("y").Any(other => other.Role == Role.PreCandidate)),
        Rule("vote", $"(votes for {Y}|gives {Y} its vote) in {Term}{Why}?",
            it => it.IsIn(it.After) && $"{it.After.Vote}" == it["y"] && it.AreLogs()),
        Rule("count", $"counts the (pre-)?vote of {Y}", it => it.After.Role != Role.Follower),
        Rule("lead", $"(becomes leader of|(?<!although it )leads) {Term}(?=,| and| because|;|$)",
            it => it.IsIn(it.After) && it.Change.HasWon),
        Rule("step down", $"steps down in {Term}",
            it => it.IsIn(it.After) && (it.Before.Role, it.After.Role) == (Role.Leader, Role.Follower)),
        Rule("follow", $"(becomes|is) a follower in {Term}",
            it => it.IsIn(it.After) && it.Before.Role != Role.Follower && it.After.Role == Role.Follower),
        Rule("term", $"(?<!It )enters {Term}", it => it.IsIn(it.After) && it.Before.Term < it.After.Term),
        Rule("leader", $"hears from {Y}, which was elected in {Term}", it => it.IsIn(it.After) && $"{it.After.Leader}" == it["y"]),
        Rule("refuse entries", $"refuses (entries|a heartbeat) from {Y}{Why}", it => !it.Change.HasAdded && it.IsReason()),
    ];

    /// <param name="text">A sentence about one node.</param>
    /// <param name="changes">What that node has done in the step.</param>
    /// <param name="past">All nodes as they have been up to the end of the step.</param>
    /// <returns>The kinds of its claims, each with its verdict.</returns>
    public static List<(string Kind, bool IsTrue)> Of(string text, IReadOnlyList<NodeChange> changes, IEnumerable<NodeCopy> past) =>
    [
        .. All.SelectMany(rule => rule.Form.Matches(text)
            .Select(match => (rule.Kind, changes.Any(change => rule.IsTrue(new Claim(match, text, change, past)))))),
    ];

    private static string Entries(string name) =>
        $@"entr(y|ies) (?<{name}First>\d+)( to (?<{name}Last>\d+))?( of terms? (?<{name}Terms>\d+((, | and | to )\d+)*))?";

    private static (string, Regex, Func<Claim, bool>) Rule(string kind, string form, Func<Claim, bool> isTrue) =>
        (kind, new Regex(form, RegexOptions.ExplicitCapture, TimeSpan.FromSeconds(10)), isTrue);

    private sealed record Claim(Match Match, string Text, NodeChange Change, IEnumerable<NodeCopy> Past)
    {
        public NodeCopy Before => Change.Before;

        public NodeCopy After => Change.After;

        /// <summary>Whether the first entry that has gone is not there any more, unless the text says otherwise.</summary>
        public bool IsConflict => Before.TermAt(Number("oldFirst")) != After.TermAt(Number("oldFirst")) != Text.Contains("not a conflict");

        public string this[string name] => Match.Groups[name].Value;

        public long Number(string name) => long.Parse(this[name]);

        public long Last(string range) => Number(this[$"{range}Last"] == "" ? $"{range}First" : $"{range}Last");

        public bool IsIn(NodeCopy node) => node.Term == Number("term");

        public IEnumerable<NodeCopy> Other(string name) => Past.Where(node => $"{node.Id}" == this[name]);

        public bool Removes(string range) => Last(range) == Before.Last && Has(Before, range, needsTerms: true);

        public bool Adds(string range) => Last(range) == After.Last && Has(After, range, needsTerms: true);

        public bool Has(NodeCopy node, string range, bool needsTerms = false)
        {
            long first = Number($"{range}First");
            long[] terms = [.. Enumerable.Range(0, (int)(Last(range) - first + 1)).Select(place => node.TermAt(first + place)).Distinct()];
            string told = this[$"{range}Terms"];
            return Last(range) <= node.Last && terms switch
            {
                _ when told == "" => !needsTerms,
                _ when told.Contains("to") => told == $"{terms[0]} to {terms[^1]}",
                _ => told.Replace(" and", ",") == string.Join(", ", terms),
            };
        }

        /// <summary>Whether the voter's log ends as told, and the candidate's did when it was a candidate.</summary>
        public bool AreLogs() => this["why"] switch
        {
            "" => true,
            "both logs are empty" => After.Last == 0 && Asked().Any(other => other.Last == 0),
            var why => Asked().Any(other => why == $"{other.Id}'s log {other.End}, while {After.Id}'s log {After.End}"
                || (other.End == After.End && why == $"both logs {After.End.Replace("ends", "end")}")),
        };

        public bool IsReason() => this["why"] switch
        {
            var why when why.Contains("'s log") => AreLogs(),
            var why when why.Contains("has voted") =>
                why == $"{After.Id} has voted for {(After.Vote == After.Id ? "itself" : After.Vote)} in term {After.Term}",
            var why when why.Contains("already") => why.EndsWith($"{After.Id} is already in term {After.Term}", StringComparison.Ordinal),
            var why when why.Contains("committed") => After.Commit > 0,
            var why => why == $"{After.Id} lacks the preceding entry"
                && Other("y").Any(leader => leader.Role == Role.Leader && leader.TermAt(leader.Last) != After.TermAt(leader.Last)),
        };

        private IEnumerable<NodeCopy> Asked() => Other("y").Where(static other => other.Role is Role.Candidate or Role.PreCandidate);
    }
}
