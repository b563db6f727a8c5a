namespace RaftOrleans.Lab;

/// <content>Where a scenario can run, and what only one world can do.</content>
internal sealed partial class ScenarioBuilder
{
    /// <summary>Whether a fact that was built so far counts messages or bytes.</summary>
    private bool _countsTraffic;

    private IReadOnlyList<string> BuildWorlds(YamlMap root, GroupSpecification group, IReadOnlyList<ScenarioStep> steps)
    {
        YamlList? list = root["worlds"] as YamlList;
        IReadOnlyList<string> worlds = list is null ? Scenario.AllWorlds : [.. list.Items.Cast<YamlText>().Select(world => world.Text)];
        if (worlds.Distinct().Count() < worlds.Count)
        {
            problems.Add(list!, "worlds", "names a world twice");
        }

        if (group.BeyondGrains is { } what)
        {
            Require("simulated", what);
        }

        if (_countsTraffic)
        {
            Require("simulated", "count messages and bytes");
        }

        foreach (ScenarioStep step in steps.Where(static step => step.Action?.Worlds.Count == 1))
        {
            Require(step.Action!.Worlds[0], $"do the step in line {step.Line}");
        }

        return worlds;

        void Require(string world, string what)
        {
            if (list is null && worlds.Contains(world))
            {
                worlds = [world];
            }
            else if (worlds.FirstOrDefault(other => other != world) is { } other)
            {
                string has = list is null ? $"the file needs the {other} world" : $"has {other}";
                problems.Add((YamlItem?)list ?? root, "worlds", $"{has}, but only the {world} world can {what}");
            }
        }
    }

    private SortedDictionary<int, IReadOnlyList<long>>? BuildLogs(YamlMap? map, int nodes)
    {
        if (map is null)
        {
            return null;
        }

        SortedDictionary<int, IReadOnlyList<long>> logs = [];
        foreach ((YamlText name, YamlItem terms) in map.Entries)
        {
            int node = NodeId.Parse(name.Text).Number;
            logs[node] = [.. ((YamlList)terms).Items.Select(term => long.Parse(((YamlText)term).Text, null))];
            GroupSpecification one = new() { Name = "scenario", Nodes = nodes, Logs = new Dictionary<int, IReadOnlyList<long>> { [node] = logs[node] } };
            foreach (string error in one.Validate())
            {
                problems.Add(name, $"group.logs.{name.Text}", error);
            }
        }

        if (InitialLogs.FindMismatch(logs) is { } mismatch)
        {
            problems.Add(map, "group.logs", mismatch);
        }

        return logs;
    }

    private ScenarioOff BuildOff(YamlMap map, GroupSpecification group)
    {
        if (map.TextOrNull("broken") is { } broken)
        {
            return new ScenarioOff(broken, []);
        }

        YamlMap options = (YamlMap)map["options"]!;
        KeyValuePair<string, string>[] changes =
            [.. options.Entries.Select(entry => new KeyValuePair<string, string>(entry.Key.Text, ((YamlText)entry.Value).Text))];
        RaftOptions without = changes.Aggregate(group.Options, static (all, option) => GroupOptions.With(all, option.Key, option.Value));
        foreach (string error in without.Validate().Except(group.Options.Validate()))
        {
            problems.Add(options, "off.options", error);
        }

        return new ScenarioOff(null, changes);
    }

    private ScenarioAction.Process BuildRestart(YamlItem item, string path) => item is YamlMap map
        ? new(ProcessAction.Restart, _nodes.Many(map["nodes"]!, $"{path}.nodes"), map.TextOrNull("outcome") == "refused")
        : new(ProcessAction.Restart, _nodes.Many(item, path));

    private ScenarioAction.Shaped BuildShape(YamlMap map, string path)
    {
        // The grammar has let through nothing but names of shapes.
        return ShapeNames.TryParse(map.Text("shape"), out Simulation.PartitionShape shape)
            ? new ScenarioAction.Shaped(shape, map["around"] is { } around ? _nodes.One(around, $"{path}.around") : null)
            : throw new InvalidOperationException($"'{map.Text("shape")}' is no shape");
    }

    private static readonly TimeSpan DefaultLifetime = TimeSpan.FromMinutes(10);

    private readonly SortedSet<string> _sessions = new(StringComparer.Ordinal);

    private ScenarioAction.OpenSession BuildOpenSession(YamlItem item, string path)
    {
        YamlText name = item as YamlText ?? (YamlText)((YamlMap)item)["name"]!;
        if (!_sessions.Add(name.Text))
        {
            problems.Add(name, path, $"is '{name.Text}', which an earlier step has opened already: choose another name");
        }

        return item is YamlMap map
            ? new(name.Text, TimeOrNull(map, "lifetime") ?? DefaultLifetime) { Via = BuildVia(map, path) }
            : new(name.Text, DefaultLifetime);
    }

    /// <summary>The session of a write, or null where it has none.</summary>
    private string? BuildSession(YamlMap map, string path)
    {
        if (map["session"] is not YamlText session)
        {
            if (map["sequence"] is { } lonely && map.Lacks("session"))
            {
                problems.Add(lonely, $"{path}.sequence", "is the number in a session, and there is no session here");
            }

            return null;
        }

        if (!_sessions.Contains(session.Text))
        {
            string advice = _sessions.Count == 0
                ? $"add the step openSession: {session.Text}"
                : Spelling.Advice(session.Text, [.. _sessions]);
            problems.Add(session, $"{path}.session", $"is '{session.Text}', which no earlier step opens; {advice}");
        }

        if (map["sequence"] is null)
        {
            problems.Add(map, $"{path}.sequence", "is missing: the write's number in its session, 1 or more");
        }

        return session.Text;
    }

    private ScenarioAction.ChangeOptions BuildChangeOptions(YamlMap map, string path)
    {
        const string outcome = "outcome";
        KeyValuePair<string, string>[] changes =
        [
            .. map.Entries.Where(entry => entry.Key.Text != outcome)
                .Select(entry => new KeyValuePair<string, string>(entry.Key.Text, ((YamlText)entry.Value).Text)),
        ];
        if (changes.Length == 0)
        {
            problems.Add(map, path, "changes nothing; it takes the options of 'group.options'");
        }

        return new ScenarioAction.ChangeOptions(changes, map.TextOrNull(outcome) == "refused");
    }
}
