namespace RaftOrleans.Lab.Dashboard;

/// <summary>Words of the page with the scenarios.</summary>
internal static class ScenarioTexts
{
    public const string Title = "Scenarios";
    public const string Search = "Search";
    public const string SearchHint = "number, word, fault, section";
    public const string All = "All scenarios";
    public const string None = "No scenario matches.";
    public const string World = "World";
    public const string Simulated = "simulated";
    public const string SimulatedHint = "The scenario runs quickly in virtual time, and the same seed always gives the same run.";
    public const string Orleans = "Orleans";
    public const string OrleansHint = "The scenario runs in real time, in a separate group on this host.";
    public const string Seed = "Seed";
    public const string Run = "Run";
    public const string Stop = "Stop";
    public const string Lesson = "Show me, step by step";
    public const string Off = "without its safeguard";
    public const string Report = "Report with plots";
    public const string Reading = "Loading...";
    public const string Running = "Running";
    public const string Stopped = "The run was stopped.";
    public const string NotRun = "There is no result";
    public const string GoThere = "Open this run at this moment";
    public const string WhatHappened = "What happened";
    public const string NoSilo = "this host is simulated; start it with --world orleans to use silos";
    public const string NeedsSilo = "this scenario needs a real silo";
    public const string NeedsSimulation =
        "this scenario needs exact control over a disk or the network, which only the simulated world offers";
    public const string NeedsBrokenRule = "this scenario deliberately breaks a rule, which is possible only in the simulated world";
    internal const string OwnFile = "Open your own scenario file as a lesson or study";
    internal const string Lecture = "A first lecture";
    internal const string Questions = "Questions";
    internal const string Others = "More scenarios";
    internal const string Explanation = "Show the explanation, with the answers";

    internal static string HintOf(string world, Scenario scenario) => world == ScenarioPlays.Simulated ? SimulatedHint
        : scenario.IsExact ? "The scenario runs one event at a time, in virtual time, in a separate group on this host."
        : OrleansHint;

    internal static string Problem(ScenarioError error) =>
        $"{error.File}, line {error.Line}, column {error.Column}: {error.Statement}";

    internal static string MoreProblems(int count) => $"and {count} more";

    public static string TooMany(int most) => $"{most} scenarios are already running; try again when one of them has finished";

    public static string Found(int count, int all) => count == all ? Plural.Of(all, "scenario") : $"{count} of {all}";

    public static string Nodes(int count) => count == 1 ? "1 node" : $"{count} nodes";

    public static string Section(string reference) => reference.Replace(" ", " §", StringComparison.Ordinal);

    public static string Broken(string rule) => $"broken rule: {rule}";

    public static string Verdict(ScenarioResult result)
    {
        int held = result.Expectations.Count(static expectation => expectation.Verdict == ScenarioVerdict.Held);
        string verdict = result.Held ? "The scenario holds"
            : result.Undecided is { } excuse ? $"No verdict, because {excuse}"
            : "The scenario does not hold";
        return $"{verdict}: {held} of {Plural.Of(result.Expectations.Count, "expectation")} met";
    }

    public static string Facts(ScenarioResult result) =>
        $"{result.Duration.TotalSeconds:0.000} s of {result.KindOfTime} time, seed {result.Seed}, elections: {result.Elections}, "
        + $"acknowledged writes: {result.Operations.AcknowledgedWrites}"
        + (result.EventHash is { } hash ? $", event hash {hash}" : "");

    public static string Name(ScenarioVerdict verdict) => verdict switch
    {
        ScenarioVerdict.Held => "met",
        ScenarioVerdict.Broken => "broken",
        _ => "not reached",
    };

    public static string Name(ScenarioFault fault) => fault == ScenarioFault.DiskLoss ? "lost disk" : Words.Of(fault);

    public static string Coverage(bool isBeyond) =>
        isBeyond ? "Raft is not designed to tolerate this fault" : "Raft is designed to tolerate this fault";
}
