using System.Text.RegularExpressions;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;
using RaftOrleans.Simulation;
using RaftOrleans.Verification;

namespace RaftOrleans.Web.Tests;

/// <summary>
/// Runs a scenario, reads its nodes after every event, and compares them with all that its console and its lesson tell and mark.
/// </summary>
internal sealed partial class StoryCheck(Scenario scenario, Dictionary<string, int> seen)
{
    private const string Group = GroupSpecification.DefaultName;

    /// <summary>The lines of a lesson that are not about a log, a vote or a role.</summary>
    private static readonly HashSet<string?> OtherEvents =
    [
        null, TraceEvents.Client, TraceEvents.Crash, TraceEvents.Restart, TraceEvents.Wipe, TraceEvents.Violation,
        nameof(NodeFact.KeepsLog),
        nameof(TraceKind.MessageIgnored), nameof(TraceKind.ProposalRefused), nameof(TraceKind.ReadRefused), nameof(TraceKind.ReadConfirmed),
        nameof(TraceKind.TransferStarted), nameof(TraceKind.TransferEnded), nameof(TraceKind.VoteReceived),
    ];

    /// <summary>For each step of the trace, its node; null for a step without a process.</summary>
    private readonly List<NodeChange?> _changes = [];
    private readonly Dictionary<NodeId, NodeCopy> _latest = [];
    private readonly List<string> _mistakes = [];

    /// <returns>What is wrong.</returns>
    public async Task<IReadOnlyList<string>> RunAsync()
    {
        (ScenarioResult? result, RunRecording? recording, int told) = (null, null, 0);
        SimulatedLab.Run(new SimulatedLabOptions { Seed = scenario.Seed }, async lab =>
        {
            using IDisposable following = await lab.FollowAsync(Group, step => Read(lab, step));
            result =
                await ScenarioRunner.RunAsync(lab, scenario, new() { Group = Group, KeepGroup = true, RecordsAll = true, Narrate = Tell });
            recording = await lab.GetRecordingAsync();
        });
        Lesson lesson = Lesson.Of(scenario, result!);
        CheckLines(lesson);
        CheckQuestions(lesson);
        await CheckPicturesAsync(lesson, recording!);
        return _mistakes;

        void Tell(TimelineEntry entry)
        {
            if (scenario.IsByHand && entry.Report?.Deed is not null)
            {
                CheckConsole(entry, told);
            }

            told = _changes.Count;
        }
    }

    [GeneratedRegex(@"\bn\d+(\.\d+)?", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Node();

    private void Read(SimulatedLab lab, TraceStep step)
    {
        // The founders start while their group is being created, and have no past.
        if (step.State is null || lab.World.Groups is not [var group]
            || group.Nodes.FirstOrDefault(one => one.Id == step.Node) is not { } node)
        {
            _changes.Add(null);
            return;
        }

        NodeCopy now = NodeCopy.Of(node);
        _changes.Add(new NodeChange(_latest.GetValueOrDefault(step.Node, now), now, step.Event == TraceEvents.Restart));
        _latest[step.Node] = now;
    }

    private NodeChange[] Between(int from, int to) => [.. _changes[from..to].OfType<NodeChange>()];

    private void Require(bool isTrue, string kind, string what)
    {
        seen[kind] = seen.GetValueOrDefault(kind) + 1;
        if (!isTrue)
        {
            _mistakes.Add($"{kind}: {what}");
        }
    }

    /// <returns>The kinds of its claims.</returns>
    private string[] CheckSentence(string view, string text, int from, int to)
    {
        string node = Node().Match(text).Value;
        NodeChange[] own = [.. Between(from, to).Where(change => $"{change.After.Id}" == node)];

        // A node may change its log at an input and again at the end of that turn, and the console joins the turns of a step.
        int span = view == "console" ? own.Length : 2;
        own = [.. own.SelectMany((first, place) => own.Skip(place).Take(span).Select(last => first with { After = last.After }))];
        List<(string Kind, bool IsTrue)> claims = Claims.Of(text, own, _changes.Take(to).OfType<NodeChange>().Select(one => one.After));
        claims.ForEach(claim => Require(claim.IsTrue, $"{view} {claim.Kind}", text));
        return [.. claims.Select(claim => $"{node} {claim.Kind}")];
    }

    /// <summary>A step by hand must tell all that it has changed, and nothing else.</summary>
    private void CheckConsole(TimelineEntry entry, int from)
    {
        string printed = string.Join(' ', new RunTranscript().Of(entry).Select(static line => line.Text));
        HashSet<string> told = [];
        foreach (string text in entry.Report!.Effect?.Split("; ") ?? [])
        {
            string[] kinds = CheckSentence("console", text, from, _changes.Count);
            bool isOther = ((string[])["ignores the message", "refuses the request", "although", "forgets", "from an earlier term"])
                .Any(text.Contains);
            Require((kinds.Length > 0 || isOther) && (entry.Verdict is not null || printed.Contains(text)), "console sentence", text);
            told.UnionWith(kinds);
        }

        foreach (NodeChange change in Between(from, _changes.Count))
        {
            RequireTold(change.HasRemoved, "replace", "remove");
            RequireTold(change.HasAdded, "replace", "append");
            RequireTold(change.HasWon, "lead");
            RequireTold(change.HasVoted, "vote", "stand", "lead");
            RequireTold(!change.IsRestart && change.After.Commit > change.Before.Commit, "commit", "install");
            RequireTold(!change.IsRestart && (change.Before.Role, change.After.Role) == (Role.Leader, Role.Follower), "step down");

            void RequireTold(bool hasHappened, params string[] kinds) => Require(
                !hasHappened || kinds.Any(kind => told.Contains($"{change.After.Id} {kind}")),
                "console is complete",
                $"line {entry.Line} does not tell that {change.After.Id} does '{kinds[0]}': {printed}");
        }
    }

    private void CheckLines(Lesson lesson)
    {
        HashSet<string> told = [];
        (int from, int to) = (0, 0);
        foreach (LessonMoment moment in lesson.Moments)
        {
            // Several moments may tell the same events.
            if (moment.StepCount > to)
            {
                RequireRemovals();
                (from, to) = (to, moment.StepCount);
            }

            foreach (LessonLine line in moment.Lines.Where(static line => !OtherEvents.Contains(line.Event)))
            {
                string[] kinds = CheckSentence("lesson", line.Words, from, to);
                Require(kinds.Length > 0, "lesson sentence", line.Words);
                told.UnionWith(kinds);
            }
        }

        RequireRemovals();

        void RequireRemovals()
        {
            foreach (NodeId node in Between(from, to).Where(static change => change.HasRemoved).Select(static change => change.After.Id))
            {
                Require(
                    told.Contains($"{node} replace") || told.Contains($"{node} remove"), "lesson is complete", $"{node} removes entries");
            }

            told.Clear();
        }
    }

    private void CheckQuestions(Lesson lesson)
    {
        foreach (LessonStop stop in lesson.Stops)
        {
            LessonMoment asked = lesson.Moments[stop.Place];
            LessonMoment? answered =
                lesson.Moments.Skip(stop.Place + 1).TakeWhile(one => one.Question is null).FirstOrDefault(one => one.Answer is not null);
            Require(answered is not null, "question", $"no answer to: {asked.Question}");
            Require(stop.Name is "end" or "repair" || Node().IsMatch(asked.Question!), "question", $"no node in: {asked.Question}");
            if (stop.Name == "election" && answered is not null)
            {
                CheckElection(asked, answered);
            }
        }
    }

    private void CheckElection(LessonMoment asked, LessonMoment answered)
    {
        string candidate = Node().Match(asked.Question!).Value;
        NodeChange[] changes = Between(asked.StepCount, answered.StepCount);
        NodeChange? won = changes.FirstOrDefault(change => change.HasWon && $"{change.After.Id}" == candidate);
        string[] voters =
        [
            .. changes.TakeWhile(change => !ReferenceEquals(change, won)).Append(won).OfType<NodeChange>()
                .Where(change => change.HasVoted && $"{change.After.Vote}" == candidate).Select(static change => $"{change.After.Id}"),
        ];
        string answer = answered.Answer!.Split(": ")[0];
        HashSet<string> named = [.. Node().Matches(answer).Select(static match => match.Value)];
        Require(
            answer.Contains($"wins term {won?.After.Term}") == (won is not null), won is null ? "lost election" : "won election", answer);
        Require(answer.Contains("would vote") || named.SetEquals(voters), "voters", $"{answer}, but they are {string.Join(", ", voters)}");
    }

    private async Task CheckPicturesAsync(Lesson lesson, RunRecording recording)
    {
        await using SimulatedLab lab = await SimulatedLab.OpenAsync(recording, TimeSpan.Zero);
        ILabGroup group = lab.Group(Group);
        LogReader reader = new(group);
        foreach (RunPoint point in lesson.Moments.Select(static moment => moment.Point).Distinct())
        {
            await lab.VisitAsync(point);
            NodeCopy[] nodes = await lab.InTurnAsync<NodeCopy[]>(() => [.. lab.Find(Group).Nodes.Select(NodeCopy.Of)]);
            LogWindow window = await reader.ReadNewestAsync(await group.GetStatusAsync(), lesson.Columns, default);
            string[] rows = [.. await LogRows.ReadAsync(group, entry: null, default)];
            foreach ((LogRow row, NodeCopy node) in window.Rows.Zip(nodes))
            {
                CheckCells(
                    window, row, node, nodes.Where(static one => one is { IsRunning: true, Role: Role.Leader }).MaxBy(one => one.Term));
                CheckRow(rows, node);
            }
        }

        // Otherwise the page would say that its user has left the lesson.
        await lab.VisitAsync(lesson.Moments[0].Point);
        Require(
            (await lab.Stepping.GetKnownRunAsync()).Commands.Count == recording.Commands.Count, "way back", "the rest of the run is lost");
    }

    private void CheckCells(LogWindow window, LogRow row, NodeCopy node, NodeCopy? leader)
    {
        for (long index = window.First; index <= window.Last; index++)
        {
            LogCell cell = window.Cell(row, index);
            string[] marks = LogGrid.ClassOf(cell).Split(' ');
            long term = node.Log.GetValueOrDefault(index);
            string what = $"{node.Id} has term {term} at {index}, and shows {cell.Line?.Term} as {string.Join(' ', marks)}";
            bool follows = leader is not null && leader.Term >= node.Term;
            bool differs = term > 0 && follows && index > leader!.Base.Index && leader.TermAt(index) != term;
            Require((cell.Line?.Term ?? 0) == term, "cell", what);
            Require(marks.Contains("different") == differs || (differs && term == leader!.Term), differs ? "red cell" : "plain cell", what);
            Require(marks.Contains("missing") == (term == 0 && index > node.Base.Index && follows && index <= leader!.Last), "missing cell",
                what);
            Require(marks.Contains("committed") == (term > 0 && index <= node.Commit), "committed cell", what);
            Require(marks.Contains("unsynced") == (term > 0 && index > node.Synced), cell.IsUnsynced ? "unsynced cell" : "cell", what);
        }
    }

    private void CheckRow(string[] rows, NodeCopy node)
    {
        string header = "";
        foreach (string row in rows)
        {
            header = row.TrimStart().StartsWith("index", StringComparison.Ordinal) ? row : header;
            if (!row.StartsWith($"{node.Id} ", StringComparison.Ordinal)
                || row.EndsWith($"ends with entry {node.Last}", StringComparison.Ordinal))
            {
                continue;
            }

            IEnumerable<string> cells = header.Split(' ', StringSplitOptions.RemoveEmptyEntries).Skip(1).Select(long.Parse).Select(CellAt);
            string drawn = row[(header.IndexOf('x') + 1)..].Replace("]", "] ");

            // A crashed node shows the term in which it crashed.
            Require((!node.IsRunning || row.Contains($"term {node.Term}")) && row.Length <= 78, "row", $"{row} for term {node.Term}");
            string expected = string.Join(' ', cells.Where(static cell => cell != ""));
            Require(string.Join(' ', drawn.Split(' ', StringSplitOptions.RemoveEmptyEntries)) == expected, "row", $"{row} for {expected}");
        }

        string CellAt(long index) => index switch
        {
            _ when index <= node.Base.Index => "s",
            _ when index > node.Last => "",
            _ => $"{(index > node.Synced ? "*" : "")}{node.Log[index]}",
        } + (index == node.Commit ? "]" : "");
    }
}
