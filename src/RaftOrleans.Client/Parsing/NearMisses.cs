using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>Finds the command or option that a wrong word was meant to be.</summary>
internal static class NearMisses
{
    /// <summary>
    /// What other tools, scenario files and the dashboard call some commands. Their nearest names here do something else: that of
    /// <c>put</c> is <c>cut</c>.
    /// </summary>
    private static readonly Dictionary<string, string> OtherNames = new(StringComparer.OrdinalIgnoreCase)
    {
        ["put"] = "set",
        ["del"] = "delete",
        ["rm"] = "delete",
        ["kill"] = "crash",
        ["stop"] = "crash",
        ["start"] = "restart",
        ["restore"] = "backup restore",
        ["elect"] = "force <node> candidate",
        ["campaign"] = "force <node> candidate",
        ["stepdown"] = "force <node> follower",
        ["step-down"] = "force <node> follower",
        ["run"] = "scenario run",
        ["play"] = "scenario run",
        ["study"] = "scenario run <file> --runs <n>",
        ["lesson"] = "scenario run <name> --step",
        ["stop-time"] = "pause-world",
        ["freeze"] = "pause-world",
        ["hold"] = "pause-world' or 'delay <event>",
        ["continue"] = "resume-world",
        ["next"] = "step",
        ["leader"] = "status",
        ["nodes"] = "status",
        ["split"] = "partition",
        ["disconnect"] = "isolate",
        ["reconnect"] = "heal",
        ["addnode"] = "members new",
        ["add-node"] = "members new",
    };

    private static readonly Dictionary<string, string[]> OtherOptions = new(StringComparer.OrdinalIgnoreCase)
    {
        ["--host"] = ["--on host", "--server"],
        ["--url"] = ["--server"],
        ["--port"] = ["--server"],
        ["--world"] = ["--on"],
        ["--simulated"] = ["--on simulated"],
        ["--bug"] = ["--break"],
        ["--nodes"] = ["--set nodes=<n>"],
        ["--seeds"] = ["--runs"],
        ["--stats"] = ["--verbose"],
    };

    /// <summary>Commands about one node or message, which without it are meant for the whole group.</summary>
    private static readonly Dictionary<string, string> WithoutArgument = new(StringComparer.Ordinal)
    {
        ["pause"] = "to stop the time of the whole group, use `raft pause-world`",
        ["resume"] = "to let a held group run again, use `raft resume-world`",
    };

    /// <returns>The words after <c>raft</c> that were meant, or null.</returns>
    public static string? OfCommand(Command parent, string word)
    {
        Command[] known = [.. parent.Subcommands.Where(static one => !one.Hidden)];
        string? near = RequestNames.Nearest(word, [.. known.Select(static one => one.Name)]);
        string? scenario = IsScenario(word) ? $"scenario run {word}" : null;
        if (parent is not RootCommand)
        {
            bool isOfScenarios = parent.Name == "scenario";
            string? other = isOfScenarios && word.IsWord("study") ? OtherNames[word] : null;
            return other ?? (isOfScenarios ? scenario : null) ?? (near is null ? null : $"{parent.Name} {near}");
        }

        string[] inner = [.. from one in known from sub in one.Subcommands where word.IsWord(sub.Name) select $"{one.Name} {sub.Name}"];
        return OtherNames.GetValueOrDefault(word) ?? scenario ?? (inner.Length > 0 ? string.Join("' or '", inner) : near);
    }

    /// <param name="known">The names of the options of the command.</param>
    public static string? OfOption(string word, IReadOnlyList<string> known) =>
        OtherOptions.GetValueOrDefault(word)?.FirstOrDefault(other => known.Contains(other.Split(' ')[0]))
        ?? RequestNames.Nearest(word, known);

    /// <summary>Advice for a command that was given no argument, or null.</summary>
    public static string? OfBare(Command command) => WithoutArgument.GetValueOrDefault(command.Name);

    private static bool IsScenario(string word) => word.EndsWith(".yaml", StringComparison.OrdinalIgnoreCase)
        || ScenarioLibrary.Shipped.Files.Concat(ScenarioLibrary.Shipped.Studies.Files)
            .Any(file => word.IsWord(Path.GetFileNameWithoutExtension(file)));
}
