using System.Globalization;
using System.Net;

namespace RaftOrleans.Silo;

/// <summary>Prints what users need at the start: what runs where, what it will not survive, and what to type next.</summary>
internal static class Banner
{
    private const int Label = 9;

    /// <summary>The address that the console uses without <c>--server</c>.</summary>
    private const string ConsoleDefault = "http://127.0.0.1:8080";

    /// <summary>Prints it. Groups that existed before have their status in <paramref name="kept"/>.</summary>
    public static void Write(
        TextWriter output, SiloSettings settings, IReadOnlyDictionary<string, GroupStatus> kept, string world, string storage, Listeners listeners)
    {
        bool hasToken = settings.Http.Token is not null;
        HashSet<int> known = [];
        Line("World", world);
        foreach (GroupSpecification group in settings.Groups)
        {
            GroupStatus? earlier = kept.GetValueOrDefault(group.Name);
            int[] numbers = [.. earlier?.Nodes.Select(static node => node.Id.Number) ?? Enumerable.Range(1, group.Nodes)];
            known.UnionWith(numbers);
            string nodes = Nodes(group.Name, numbers, listeners);
            Line("Group", $"{group.Name}: {(earlier?.NumberedNodes ?? group.NumberedNodes ? NumberedNodes.InSentence(nodes) : nodes)}");
        }

        Line("Storage", storage);
        if (settings.Logs.Path is { } logs)
        {
            Line("Logs", $"those of the nodes are kept current in {Path.GetFullPath(logs)}");
        }

        if (NodeId.TryParse(settings.Logs.Follow, out NodeId followed) && !known.Contains(followed.Number))
        {
            Line("Beware", $"{SettingKeys.Follow} is {followed}, but no group above has such a node; no events are printed until one has");
        }

        Line("Settings", settings.File ?? "the defaults; there is no silo.json");
        if (settings.Preset is { } preset)
        {
            Line("Preset", $"{preset}: election timeouts of {Duration.Format(settings.Raft.ElectionTimeoutMin)} to {Duration.Format(settings.Raft.ElectionTimeoutMax)}");
        }

        Line("Look", $"{listeners.Main} in a browser{(hasToken ? ", which asks for the access token" : "")}");
        Line("API", $"{listeners.Main}, documented at {listeners.Main}/docs{(hasToken ? ", with the access token" : "")}");
        if (hasToken && settings.Http.Certificate.Loaded is null && !IPAddress.IsLoopback(settings.Http.Address))
        {
            Line("Beware", "anyone on the network path can see the access token; Http:Certificate:Path enables HTTPS");
        }

        string server = listeners.Main == ConsoleDefault ? "" : $" --server {listeners.Main}";
        Line("Next", $"{Programs.Console} scenario run leader-crash --on host{server}");
        Line("", $"{Programs.Console} demo{server}");
        Line("", $"curl {(hasToken ? "-H 'Authorization: Bearer ...' " : "")}{listeners.Main}/api/status");
        Line("Stop", "Ctrl+C");

        void Line(string label, string text) => WriteLine(output, label, text);
    }

    /// <summary>Prints the settings without effect, because their group existed before.</summary>
    public static void WriteKept(TextWriter output, IReadOnlyList<string> lines)
    {
        for (int i = 0; i < lines.Count; i++)
        {
            WriteLine(output, i == 0 ? "Kept" : "", lines[i]);
        }
    }

    private static void WriteLine(TextWriter output, string label, string text) =>
        output.WriteLine($"{(label.Length == 0 ? "" : label + ":").PadRight(Label)} {text}");

    private static string Nodes(string group, int[] numbers, Listeners listeners)
    {
        string[] urls =
            [.. listeners.Nodes.Where(node => node.Group == group && numbers.Contains(node.Node.Number)).Select(node => $"{node.Node} {node.Url}")];
        string count = Plural.Of(numbers.Length, "node");
        return urls.Length == 0 ? $"{count}, without ports of their own"
            : urls.Length < numbers.Length ? $"{count}, with ports of their own: {string.Join(", ", urls)}"
            : string.Join(", ", urls);
    }
}

/// <summary>Finds the settings without effect, because a group from an earlier start keeps what it was created with.</summary>
internal static class KeptSettings
{
    /// <summary>Describes each difference in a line, with the command that changes the group.</summary>
    public static IReadOnlyList<string> Find(GroupSpecification wanted, GroupStatus status, RaftOptions options)
    {
        List<string> lines = [];
        int voters = GroupMembers.Of(status.Nodes).Voters.Length;
        if (voters != wanted.Nodes)
        {
            string count = string.Create(CultureInfo.InvariantCulture, $"{voters} {(voters == 1 ? "voter" : "voters")}");
            Add($"has {count}, not {wanted.Nodes}", voters < wanted.Nodes ? "raft members add" : "raft members remove");
        }

        if (status.StateMachine != wanted.StateMachine)
        {
            lines.Add(
                $"{wanted.Name} replicates '{status.StateMachine}', not '{wanted.StateMachine}'; only a new group can have another state machine");
        }

        if (status.NumberedNodes != wanted.NumberedNodes)
        {
            lines.Add($"{wanted.Name} names its nodes {(status.NumberedNodes ? "1, 2, 3" : "n1, n2, n3")}; only a new group can name them otherwise");
        }

        if (status.Variant != wanted.Options.Variant)
        {
            lines.Add($"{wanted.Name} runs the variant '{status.Variant ?? KnownVariants.Standard}'; only a new group can run another");
        }

        // One command, because the options limit each other.
        (GroupOption Has, GroupOption Asked)[] changed = [.. GroupOptions.Describe(options).Zip(GroupOptions.Describe(wanted.Options))
            .Where(static two => two.First.Value != two.Second.Value)];
        string has = $"has {string.Join(", and ", changed.Select(static one => $"{one.Has.Name} {one.Has.Value}, not {one.Asked.Value}"))}";
        if (Prose.List(GroupOptions.FindFixed(options, wanted.Options with { Variant = options.Variant })) is { Length: > 0 } names)
        {
            lines.Add($"{wanted.Name} {has}; only a new group can have the wanted {names}");
        }
        else if (changed.Length > 0)
        {
            Add(has, $"raft options set {string.Join(' ', changed.Select(static one => $"{one.Asked.Name}={one.Asked.Value}"))}");
        }

        return lines;

        void Add(string difference, string command) => lines.Add(Line(wanted.Name, difference, command));
    }

    /// <summary>Describes each stored fault of links and machines in a line.</summary>
    public static IEnumerable<string> Faults(GroupStatus status, NetworkStatus network)
    {
        return FaultsInForce.OfNetwork(status, network).Select(fault => Describe(fault, "raft heal")).Concat(
            status.Nodes.SelectMany(MachineFault.InForce).Select(one => Describe(one.Line, $"raft {one.Step.Key} {one.Node} --ok")));

        string Describe(string fault, string command) =>
            Line(status.Group, $"has {(status.Leader.IsNone ? "no leader and " : "")}the fault '{fault}'", command);
    }

    private static string Line(string group, string difference, string command) =>
        $"{group} {difference}; to change it: {command}{(group == RaftApiOptions.DefaultGroup ? "" : $" --group {group}")}";
}
