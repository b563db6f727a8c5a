namespace RaftOrleans.Client;

/// <summary>Says in words, and as a document, what an exhaustive search has found.</summary>
internal static class ExploreTeller
{
    /// <summary>Searches, with the progress on a terminal.</summary>
    public static ExplorationReport Exploring(Terminal terminal, Func<Action<ExplorationProgress>?, ExplorationReport> search) =>
        SearchTeller.WithBar(terminal, "exploring", bar => search(bar is null ? null : progress =>
        {
            // The number of states is not known before the end.
            bar.IsIndeterminate = true;
            bar.Description =
                $"{Plural.Of(progress.Steps, "step")}, {Plural.Grouped(progress.States, "state")}, {progress.Waiting:N0} to continue";
        }));

    public static void Tell(Terminal terminal, ExplorationReport report, bool isInterrupted, string? noVerdict = null)
    {
        ExplorationProgress progress = report.Progress;
        string states = progress.States == 1 ? "1 state" : $"{progress.States:N0} states";
        if (report.Doubt is { Shortcut: not SearchShortcut.Content } doubt && report.Bounds.Broken is null)
        {
            terminal.Line($"the search was repeated with fewer shortcuts, because {doubt.Step}");
        }

        terminal.Line($"{states} of {Describe(report.Bounds)} in {progress.Elapsed.TotalSeconds:N1} s");
        if (report.Way is { } way)
        {
            ViolationPrinter.PrintRule(terminal, report.Bounds.Broken);
            Tell(terminal, way);
            return;
        }

        string what = report.Bounds.Broken is { } broken ? $"'{broken.Name}' was not found" : "no property was violated";
        ReachedBounds reached = report.Reached;
        terminal.Line(report.Ending switch
        {
            _ when noVerdict is not null => $"{what}, but that is no verdict, because {noVerdict}",
            ExplorationEnding.Exhausted => $"{what} in any order of events within these bounds; "
                + $"the longest takes {Plural.Of(progress.Steps - 1, "step")}, "
                + $"with up to {Plural.Of(reached.Committed, "entry")} committed",
            ExplorationEnding.Inconclusive => $"{what}, but that is no proof, because {report.Doubt!.Step}",
            ExplorationEnding.Violation => "a property was violated, but the path to it could not be repeated: please report this",
            _ => $"{what} within {Plural.Of(progress.Steps, "step")}, where the search ended because of "
                + (report.Ending == ExplorationEnding.TooManyStates ? "--states" : isInterrupted ? "Ctrl+C" : "--time")
                + $"; it reached term {reached.Terms}, {Plural.Of(reached.Writes, "write")} and {Crashes(reached.Crashes)}, "
                + (progress.Waiting == 0 ? "in the middle of a step" : $"with {Plural.Grouped(progress.Waiting, "state")} left"),
        });
    }

    public static object Document(ExplorationReport report, string? noVerdict = null) => new
    {
        report.Bounds.Nodes,
        report.Bounds.Terms,
        report.Bounds.Writes,
        report.Bounds.Crashes,
        report.Bounds.SlowDisks,
        Thorough = !report.Bounds.SkipsDetours,
        Broken = report.Bounds.Broken?.Name,
        report.Bounds.Variant,
        KnownVariants.Find(report.Bounds.Variant)?.Build,
        NoVerdict = noVerdict,
        report.Progress.States,
        report.Progress.Steps,
        report.Progress.Waiting,
        ElapsedSeconds = report.Progress.Elapsed.TotalSeconds,
        Ending = report.Ending.ToString(),
        Doubt = report.Doubt?.Step,
        report.Reached,
        Violation = report.Way is not { } way ? null : new
        {
            Property = way.Violation.Property.ToString(),
            way.Violation.Fact,
            way.Violation.Conflict,
            Way = way.Steps.Select(step => new
            {
                Node = $"{step.Node}",
                step.What,
                Role = $"{step.After.Role}",
                step.After.Term,
                Vote = $"{step.After.Vote}",
                step.After.Length,
                step.After.LastTerm,
                step.After.Commit,
            }),
        },
    };

    private static void Tell(Terminal terminal, ExploredWay way)
    {
        terminal.Table([Column.Right("step"), "what happens", "the node afterwards"], way.Steps.Index(), static step =>
        {
            (NodeId node, string what, TraceState after) = step.Item;
            string log = after.Length == 0 ? "an empty log" : $"log to {new LogPosition(after.Length, after.LastTerm)}";
            return [$"{step.Index + 1}", $"{node} {what}", $"{after.Role}, term {after.Term}, {log}, commit {after.Commit}"];
        });
        terminal.Line($"this violates {way.Violation.Property}:");
        ViolationPrinter.Print(terminal, way.Violation);
    }

    private static string Describe(ExplorationBounds bounds) =>
        Plural.Of(bounds.Nodes, "node") + (bounds.Variant is { } variant ? $" of the variant '{variant}'" : "")
        + $", {Plural.Of(bounds.Terms, "term")}, {Plural.Of(bounds.Writes, "write")}, {Crashes(bounds.Crashes)}"
        + (bounds.SlowDisks ? ", slow disks" : "");

    private static string Crashes(int count) => count == 1 ? "1 crash" : $"{count} crashes";
}
