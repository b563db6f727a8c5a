using System.Text.RegularExpressions;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>Words of the page where users create and delete groups, and change their options.</summary>
internal static partial class GroupTexts
{
    public const string Title = "Groups";
    public const string Group = "Group";
    public const string Nodes = "Nodes";
    public const string Leader = "Leader";
    public const string Replicates = "Replicates";
    public const string Search = "Find a group";
    public const string NotFound = "No group matches.";
    public const string Previous = "Previous page";
    public const string Next = "Next page";
    public const string None = "There are no groups.";
    public const string NoLeader = "none";
    public const string Delete = "Delete";
    public const string New = "New group";
    public const string Name = "Name";
    public const string Create = "Create";
    public const string NameHint = "Letters, digits, '-', '_' or '.'";

    public const string Option = "Option";
    public const string Value = "Value";
    public const string Usual = "Default";
    public const string Allowed = "Allowed";
    public const string Reset = "Discard";

    public const string OptionsHint =
        "Changes apply to all nodes while they are running. CheckQuorum makes a leader step down when it is cut off "
        + "from the majority, so turn it off to write on both sides of a split.";

    internal const string Members = "Members";
    internal const string Variant = "Variant";
    internal const string FaultyOnly = "Only groups with no leader or with an active fault";

    /// <summary>The number of members, and how many of them run if not all do.</summary>
    public static string Running(GroupStatus group)
    {
        (int members, int running) = GroupMembers.Count(group);
        return running < members ? $"{running} of {members} run" : $"{running}";
    }

    /// <summary>Makes the large numbers of an option readable, without rounding: <c>64 MiB</c>, <c>10,000</c>.</summary>
    public static string Amount(string option, string text) => LargeNumber().Replace(text, match =>
    {
        long number = long.Parse(match.Groups["number"].Value);
        return (ValueText.CountsBytes(option), long.TrailingZeroCount(number)) switch
        {
            (true, >= 30) => $"{number >> 30} GiB",
            (true, >= 20) => $"{number >> 20} MiB",
            (true, >= 10) => $"{number >> 10} KiB",
            _ => $"{number:#,0}",
        };
    });

    internal static string Undecided(int most) => $"the quorums of a variant are decided for 1 to {most} voters only";

    public static string OptionsOf(string group) => $"Options of {group}";

    public static string DeleteQuestion(string group) => $"The nodes of {group} will stop, and all their data will be lost. Delete it?";

    public static string Sums(int groups, IReadOnlyList<LeaderCount> leaders) => Plural.Grouped(groups, "group")
        + (leaders.Count == 0 ? "" : $", {leaders.Sum(static silo => silo.Leaders):#,0} with a leader, {leaders.Sum(static silo => silo.Asleep):#,0} asleep");

    public static string Change(int options) => options == 1 ? "Change 1 option" : options == 0 ? "Change" : $"Change {options} options";

    /// <summary>Why an option may not change while nodes run, or only rise; empty if it may.</summary>
    public static string WhileRunning(GroupOption option) => option.Change switch
    {
        OptionChange.Any => "",
        OptionChange.Rising => $"This cannot be lowered while nodes are running, because {option.Reason}.",
        _ => $"This cannot be changed while nodes are running, because {option.Reason}.",
    };

    [GeneratedRegex(@"(?<![\w.,])(?<number>[0-9]{4,18})(?![\w.]|,[0-9])( bytes)?", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex LargeNumber();
}
