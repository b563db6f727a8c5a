namespace RaftOrleans.Lab.Dashboard;

/// <summary>Words of the page that searches for runs which violate a property.</summary>
internal static class SearchTexts
{
    public const string Title = "Search";
    public const string Rules = "Known bugs of Raft implementations";
    public const string Hint = "number, word, property, section";
    public const string None = "No known bug matches.";
    public const string RealNode = "The real node";
    public const string RealNodeHint = "nothing is broken";
    public const string File = "A run from a file";
    public const string FileHint = "saved by a search, a test or a host";
    public const string FileTitle = "Open a run from a file";
    public const string FileIntro =
        "Open a failing run saved by raft fuzz or by a test of your own class to see it replayed and explained, "
        + "ending with the two facts that conflict. "
        + "A run saved with raft record save opens on the ring.";
    public const string Unreadable = "the browser cannot read the file; choose it again";
    public const string FileNotFailing = "this run no longer violates any property, so it was either edited or saved by another version";
    public const string Real = "Search for a run that violates a property";
    public const string RealIntro =
        "Each seed generates its own group, clients and faults, and every property is checked after every event. "
        + "At the end all faults are healed, and the group must recover. If you find a run that breaks this node, you have found a bug.";
    public const string BrokenIntro =
        "The nodes follow every rule except this one. Below is the smallest known run that shows what goes wrong. "
        + "You can also let the search find one. It tries one "
        + "seed after another, then shrinks the first failing run as far as it can.";
    public const string FirstSeed = "First seed";
    public const string SeedHint = "The search counts up from this seed. The same seed always gives the same run.";
    public const string Runs = "Runs";
    public const string Seconds = "Seconds";
    public const string NoLimit = "no limit";
    internal const string Nodes = "Nodes";
    internal const string NodesHint = "Only groups of these sizes, such as 3,5";
    internal const string Drawn = "drawn";
    internal const string StopIt = "Stop it";
    internal const string OfOtherVersion = "the last search of this tab cannot be shown, because another version has saved it";
    public const string Faults = "Faults";
    public const string Beyond = "beyond Raft's model";
    public const string DrawnToo = "plus the faults drawn from each seed";
    public const string Start = "Search";
    public const string Find = "Find it";
    public const string Enough = "Small enough";
    public const string CommandHint = "The equivalent terminal command";
    public const string Searching = "Searching";
    public const string Failed = "The search has failed";
    internal const string NoLesson = $"there is no lesson, because {GapScenario.WhyNone}";
    public const string OnRing = "See it on the ring";
    public const string InMessages = "See its messages";

    internal static string Explain(FaultDescription fault) => Prose.Sentences(
        fault.Meaning,
        fault.Coverage == FaultCoverage.Covered ? $"Raft tolerates this because {fault.Reason}" : $"as a result, {fault.Reason}");

    public static string TooLarge(long most) => $"the file is larger than {most / 1_000_000} MB, so it is not a run";

    public static string Found(int count, int all) => count == all ? $"{all} known bugs" : $"{count} of {all}";

    public static string TooMany(int most) => $"{most} searches are already running; try again when one of them has finished";

    public static string Chosen(FaultKinds faults) => faults == FaultKinds.None
        ? "drawn from each seed"
        : string.Join(", ", FaultCatalog.In(faults).Select(static fault => fault.Name.Replace('-', ' ')));

    public static string FoundIn(long seed) => $"Seed {seed} fails";

    public static string Shrinking(int runs, SearchPlan plan) =>
        $"Shrinking, {Plural.Of(runs, "run")} so far: {Count(plan.Nodes, "node")}, {Count(plan.Schedule?.Count ?? 0, "scheduled fault")}";

    internal static string Stopped(bool isForBug) => isForBug ? "Stopped before the bug was found" : "Stopped with no violations so far";

    internal static string StillRuns(string? bug) => $"The search {(bug is null ? "of the real node" : $"for '{bug}'")} is still running";

    public static string GoOnFrom(long seed) => $"Continue from seed {seed}";

    public static string Violated(SearchFinding finding, bool isKnown) =>
        (isKnown ? "The smallest run known: " : $"Seed {finding.Run.Plan.Seed}: ")
        + $"{ChecksTexts.Name(finding.Violation.Property)} is violated";

    public static string Size(SearchFinding finding)
    {
        string nodes = Count(finding.Lesson.Nodes.Count, "node");
        string[] parts = [nodes, Count(finding.Run.Plan.Clients, "client"), .. finding.Lesson.Faults.DefaultIfEmpty("no fault")];
        return $"It takes {string.Join(", ", parts[..^1])} and {parts[^1]}.";
    }

    public static string Expected(IReadOnlyList<string> beyond) =>
        $"This is to be expected: {string.Join(", ", beyond)} {(beyond.Count == 1 ? "goes" : "go")} beyond Raft's model.";

    public static string SaveHint(FailingRun run) => $"{Replay(run)} repeats it";

    internal static string Replay(FailingRun run) => $"raft replay {run.FileName}{VariantsOption.For(run.Plan.Options.Variant)}";

    public static string Earlier(int count) => $"Show {Plural.Of(count, "earlier moment")}";

    private static string Count(int count, string what) => $"{count} {what}{(count == 1 ? "" : "s")}";
}
