namespace RaftOrleans.Lab.Dashboard;

/// <summary>Words about runs that are opened from an address.</summary>
internal static class RunTexts
{
    public const string NoRun = "the address holds no complete run, so part of the link may be missing";
    public const string NotKept = "this run was too long for a link, and it is no longer kept";
    public const string Opening = "Opening the run...";
    public const string Failed = "The run in this link cannot be opened";
    public const string OnlyHere =
        "This run is too long for a link, so this address works only here, and only while this program is running.";
    public const string CopyLink = "Copy a link to this moment";
    internal const string CopyLinkShort = "Copy a link";
    public const string Copied = "Copied. The link will show this moment, whatever you do next.";
    public const string InAddressBar = "The link to this moment is in the address bar.";
    public const string Private = "This is a world of your own. Nothing you do here affects anyone else.";
    public const string BackToLive = "Back to the live world";
    public const string Watch = "Watch a scenario";
    internal const string ScenarioNotKept = "this scenario was too long for a link; open its file again on the Scenarios page";
    internal const string LinkedScenario = "the scenario in the link";

    internal static string Untitled(int nodes) => $"A scenario with {Plural.Of(nodes, "node")}";

    internal static string NeedsOrleans(string name) =>
        $"{name} runs in the orleans world only, and a lesson plays in the simulated world; run it with raft scenario run, or add simulated to its 'worlds'";

    internal static string WaitsTooLong(int line, TimeSpan maximum) =>
        $"in line {line}, the waits pass the {maximum.TotalMinutes:0} minutes that a lesson may have; shorten them, or run it with raft scenario run";

    internal static string TooLong(int line, int maxEvents) =>
        $"in line {line}, the run passes the {maxEvents:N0} events that a lesson may have; shorten its waits or its workload, or run it with raft scenario run";

    internal static string NoStop(string stop, Lesson? lesson) => lesson is null
        ? $"stop is '{stop}', but only a lesson has stops"
        : $"stop is '{stop}'; it must be {string.Concat(lesson.Stops.Select(static one => $"{one.Name}, "))}"
            + $"{LessonAddress.Beginning}, or a step from 1 to {lesson.Moments.Count}";

    internal static string NoPoint(RunPoint wanted, RunPoint found) =>
        $"events is {wanted.Events} and commands is {wanted.Commands}, but at that time the run has {found.Events} and {found.Commands}; "
        + "remove both to open the time alone";

    public static string Copy(long seed) => $"A saved run of seed {seed}";

    public static string TooFar(TimeSpan end, TimeSpan beyond) => $"the run ends at {end.TotalSeconds:0.###} s, and a link shows at most {beyond.TotalMinutes:0} minutes more";

    public static string NoScenario(string name) => $"there is no scenario '{name}'";
}

/// <summary>Words about files that were made on pages.</summary>
internal static class FileTexts
{
    public const string Gone = "this file is not kept any more, because no open page offers it; create it again on its page";
}
