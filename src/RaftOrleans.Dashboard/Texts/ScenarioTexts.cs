namespace RaftOrleans.Web.Dashboard;

/// <summary>Words of the page with the scenarios.</summary>
public static class ScenarioTexts
{
    public const string Title = "Scenarios";
    public const string Search = "Search";
    public const string SearchHint = "number, word, fault, section";
    public const string All = "All scenarios";
    public const string None = "No scenario matches.";
    public const string World = "World";
    public const string Simulated = "simulated";
    public const string SimulatedHint = "virtual time: over in a moment, and the same seed gives the same run";
    public const string Orleans = "Orleans";
    public const string OrleansHint = "a group of its own on this host, in real time";
    public const string Seed = "Seed";
    public const string Run = "Run";
    public const string Stop = "Stop";
    public const string Lesson = "Show me, step by step";
    public const string Off = "without its safeguard";
    public const string Report = "Report with plots";
    public const string Reading = "Loading...";
    public const string Running = "Running";
    public const string Stopped = "It was stopped.";
    public const string NotRun = "There is no result";
    public const string GoThere = "Open the world of this run at this moment";
    public const string WhatHappened = "What happened";
    public const string NoSilo = "this is the simulated world; a host that was started with --world orleans has silos";
    public const string NeedsSilo = "it is about silos, and needs one";
    public const string NeedsSimulation = "it needs what only the simulated world can do: choose what a disk or the network does at one moment";
    public const string NeedsBrokenRule = "a rule is broken in it, and nodes can be broken in the simulated world only";
    internal const string OwnFile = "Open your own scenario file as a lesson or study";

    internal static string Problem(ScenarioError error) =>
        $"{error.File}, line {error.Line}, column {error.Column}: {error.Statement}";

    internal static string MoreProblems(int count) => $"and {count} more";

    public static string TooMany(int most) => $"{most} scenarios run here already; try again when one of them is over";

    public static string Found(int count, int all) => count == all ? Plural.Of(all, "scenario") : $"{count} of {all}";

    public static string Nodes(int count) => count == 1 ? "1 node" : $"{count} nodes";

    public static string Section(string reference) => reference.Replace(" ", " §", StringComparison.Ordinal);

    public static string Broken(string rule) => $"broken rule: {rule}";

    public static string Verdict(ScenarioResult result)
    {
        int held = result.Expectations.Count(static expectation => expectation.Verdict == ScenarioVerdict.Held);
        string verdict = result.Held ? "Everything held"
            : result.Undecided is { } excuse ? $"No verdict, because {excuse}"
            : "Not everything held";
        return $"{verdict}: {held} of {Plural.Of(result.Expectations.Count, "expectation")}";
    }

    public static string Facts(ScenarioResult result) => $"{result.Duration.TotalSeconds:0.000} s of {(result.EventHash is null ? "real" : "virtual")} time, seed {result.Seed}, elections: {result.Elections}, acknowledged writes: {result.Operations.AcknowledgedWrites}"
        + (result.EventHash is { } hash ? $", event hash {hash}" : "");

    public static string Name(ScenarioVerdict verdict) => verdict switch
    {
        ScenarioVerdict.Held => "held",
        ScenarioVerdict.Broken => "did not hold",
        _ => "not reached",
    };

    public static string Name(ScenarioFault fault) => fault == ScenarioFault.DiskLoss ? "lost disk" : Words.Of(fault);

    public static string Coverage(bool isBeyond) => isBeyond ? "beyond what Raft promises to survive" : "Raft promises to survive it";
}
