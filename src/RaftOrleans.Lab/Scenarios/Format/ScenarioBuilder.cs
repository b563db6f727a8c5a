namespace RaftOrleans.Lab;

/// <summary>
/// Makes a scenario from the valid parts of a file, and finds errors that only the whole shows: unknown names and nodes, and options that
/// conflict.
/// </summary>
internal sealed partial class ScenarioBuilder(ScenarioProblems problems)
{
    private const int DefaultNodes = 3;

    private static readonly string[] LastingFaults =
        ["crash", "pause", "slow", "work", "disk", "clock", "partition", "isolate", "cut", "link", "clog", "failures"];

    private readonly NodeWordReader _nodes = new(problems);
    private readonly HashSet<string> _marks = new(StringComparer.Ordinal);
    private readonly HashSet<string> _stops = new(StringComparer.Ordinal);
    private TimeSpan _lastAt;

    /// <param name="defaultName">The name of a scenario whose file gives none.</param>
    public Scenario Build(YamlMap root, string defaultName)
    {
        GroupSpecification group = BuildGroup(root) with { BrokenRule = (root["rules"] as YamlMap)?.Text("broken") };
        SetupReader setup = new(root["network"] as YamlMap, root["workload"] as YamlMap, problems);
        group = group with { Network = setup.ReadLinks(), Layout = setup.ReadLayout(), BeginsWithoutPromises = group.Logs is not null };
        group = group.WithVariant(ScenarioVariant.Read(root["group"] as YamlMap, group.Layout, problems));
        (_nodes.Count, _nodes.Layout) = (group.Nodes, group.Layout);
        string name = root.TextOrNull("name") ?? defaultName;
        string[] parameters = [.. (root[ScenarioParameters.Key] as YamlMap)?.Entries.Select(static entry => entry.Key.Text) ?? []];
        IReadOnlyList<ScenarioStep> steps = BuildSteps((YamlList)root["steps"]!, "steps", isRepeated: false);
        Scenario scenario = new()
        {
            Name = name,
            Number = Whole(root, "number") ?? 0,
            Title = root.TextOrNull("title") ?? name,
            Lesson = root.TextOrNull("lesson")?.Trim() ?? "",
            Model = BuildModel(root, group, steps),
            Group = group,
            Off = root["off"] is YamlMap off ? BuildOff(off, group) : null,
            Seed = Long(root, "seed") ?? 1,
            Workload = setup.ReadWorkload(),
            Steps = steps,
            Expectations = root["expect"] is YamlList expected ? BuildExpectations(expected) : [],
            Worlds = BuildWorlds(root, group, steps),
            SaysExact = IsSet(root, "exact"),
            IsByHand = IsSet(root, "byHand"),
            IsNarrated = IsSet(root, "narrated"),
            IsNamed = root["name"] is not null,
            NamesVariant = (root["group"] as YamlMap)?["variant"] is not null,
            Parameters = parameters,
            Study = root["study"] is YamlMap study ? BuildStudy(study, parameters) : null,
            TeachesViolation = root["lesson"] is not null && root["expect"] is not null && (root["rules"] is not null || SaysBeyond(root)),
        };
        if (problems.IsEmpty)
        {
            // An invalid file lacks some of its steps and values, so nothing can be computed from it.
            setup.CheckLimits(scenario);
        }

        if (steps.Count(static step => step.Action is ScenarioAction.Measure) > 1)
        {
            problems.Add(root["steps"]!, "steps", "has 'measure' more than once; a run has one measurement, which ends with its last step");
        }

        return scenario;
    }

    private static bool SaysBeyond(YamlMap root) =>
        root["model"] is YamlMap model && model.Entries.Any(static entry => entry.Value is YamlText { Text: "beyond" });

    public static TimeSpan Time(string text) => ValueText.Time(text) ?? throw new FormatException(text);

    public static TimeSpan? TimeOrNull(YamlMap map, string key) => map.TextOrNull(key) is { } text ? Time(text) : null;

    public static T Enumerated<T>(string word)
        where T : struct, Enum => Enum.Parse<T>(word, ignoreCase: true);

    public static T Enumerated<T>(YamlMap map, string key, T otherwise)
        where T : struct, Enum => map.TextOrNull(key) is { } word ? Enumerated<T>(word) : otherwise;

    public static bool IsSet(YamlMap? map, string key) => map?.TextOrNull(key) == "true";

    public static int? Whole(YamlMap? map, string key) => (int?)Long(map, key);

    private static long? Long(YamlMap? map, string key) => map?.TextOrNull(key) is { } number ? ValueText.Whole(number) : null;

    public static double? Number(YamlMap map, string key) => map.TextOrNull(key) is { } number ? ValueText.Number(number) : null;

    /// <summary>A single text, or those of a list.</summary>
    public static string[] Texts(YamlItem? item) =>
        item is YamlText one ? [one.Text] : [.. (item as YamlList)?.Items.Select(static text => ((YamlText)text).Text) ?? []];

    /// <summary>One mapping, or those of a list. An invalid one has lost its entries.</summary>
    private static IEnumerable<YamlMap> Maps(YamlItem item) =>
        (item is YamlList list ? list.Items : [item]).OfType<YamlMap>().Where(static map => map.Entries.Count > 0);

    private ScenarioStudy BuildStudy(YamlMap map, IReadOnlyList<string> parameters)
    {
        List<Variation> variations = [];
        foreach ((YamlText names, YamlItem values) in (map["vary"] as YamlMap)?.Entries ?? [])
        {
            try
            {
                variations.Add(Variation.Read(names.Text, ((YamlList)values).Items.Select(static one => ((YamlText)one).Text), parameters));
            }
            catch (LabException invalid)
            {
                problems.Add(names, "study.vary", invalid.Message);
            }
        }

        return new ScenarioStudy(variations, Whole(map, "runs")) { Show = Texts(map["show"]) };
    }

    private GroupSpecification BuildGroup(YamlMap root)
    {
        YamlMap? map = root["group"] as YamlMap;

        // An invalid size must not make every step that names a node invalid too.
        int nodes = Whole(map, "nodes") ?? ((map ?? root).HasErrors ? Scenario.MaxNodes : DefaultNodes);
        RaftOptions options = map?["preset"] is null ? RaftOptions.Default : PaperPreset.PlainElections;
        if (map?["options"] is YamlMap { HasErrors: false } given)
        {
            foreach ((YamlText key, YamlItem value) in given.Entries)
            {
                options = GroupOptions.With(options, key.Text, ((YamlText)value).Text);
            }

            foreach (InvalidOption option in options.FindInvalid())
            {
                string key = ScenarioGrammar.Camel(option.Name);
                problems.Add(given[key] ?? given, $"group.options.{key}", option.Problem);
            }
        }

        return new GroupSpecification { Name = "scenario", Nodes = nodes, Options = options, Logs = BuildLogs(map?["logs"] as YamlMap, nodes) };
    }

    private SortedDictionary<ScenarioFault, FaultCoverage> BuildModel(
        YamlMap root, GroupSpecification group, IReadOnlyList<ScenarioStep> steps)
    {
        SortedDictionary<ScenarioFault, FaultCoverage> model = FaultModel.Of(group, steps);
        foreach ((YamlText key, YamlItem value) in (root["model"] as YamlMap)?.Entries ?? [])
        {
            ScenarioFault fault = Enumerated<ScenarioFault>(key.Text);
            FaultCoverage declared = Enumerated<FaultCoverage>(((YamlText)value).Text);
            if (ScenarioFaults.CoveragesOf(fault) is var allowed && !allowed.Contains(declared))
            {
                string only = ScenarioGrammar.Camel(allowed[0].ToString());
                problems.Add(
                    value,
                    $"model.{key.Text}",
                    $"is {((YamlText)value).Text}, but this fault is always {only}; see `raft fuzz --list-faults` for the reason");
            }
            else if (model.ContainsKey(fault))
            {
                model[fault] = declared;
            }
        }

        return model;
    }

    /// <summary>Writes out repetitions and the ends of faults, so that a run and a lesson see a flat list.</summary>
    private List<ScenarioStep> BuildSteps(YamlList list, string listPath, bool isRepeated)
    {
        List<ScenarioStep> steps = [];
        for (int i = 0; i < list.Items.Count; i++)
        {
            YamlMap map = (YamlMap)list.Items[i];
            string path = $"{listPath}[{i + 1}]";
            int times = Whole(map, "repeat") ?? 1;
            CheckTime(map, path, isRepeated);
            List<ScenarioStep> round = BuildRound(map, path, isRepeated || times > 1);
            if (steps.Count + (times * round.Count) > Scenario.MaxRepeatedSteps)
            {
                problems.Add(map, path, $"makes the scenario longer than {Scenario.MaxRepeatedSteps} steps; repeat fewer times");
                return [];
            }

            for (int time = 0; time < times; time++)
            {
                steps.AddRange(time == 0 ? round : round.Select(static step => step with { Stop = null, Question = null }));
            }
        }

        return steps;
    }

    private List<ScenarioStep> BuildRound(YamlMap map, string path, bool isRepeated)
    {
        ScenarioStep step = BuildStep(map, path);
        List<ScenarioStep> round = step is { Action: null, When: null, Say: null, At: null } ? [] : [step];
        if (map["steps"] is YamlList inner)
        {
            round.AddRange(BuildSteps(inner, $"{path}.steps", isRepeated));
        }

        if (TimeOrNull(map, "for") is { } duration)
        {
            round.Add(new ScenarioStep { Line = map.Line, Action = new ScenarioAction.EndFault(duration) });
        }

        return round;
    }

    private void CheckTime(YamlMap map, string path, bool isRepeated)
    {
        if (TimeOrNull(map, "at") is not { } at)
        {
            return;
        }

        if (isRepeated)
        {
            problems.Add(map["at"]!, $"{path}.at", "counts from the start of the run, so it cannot be repeated; use wait");
        }
        else if (at < _lastAt)
        {
            string times = $"is {ScenarioDuration.Format(at)}, before that of an earlier step, {ScenarioDuration.Format(_lastAt)}";
            problems.Add(map["at"]!, $"{path}.at", times);
        }

        _lastAt = at;
    }

    private ScenarioStep BuildStep(YamlMap map, string path)
    {
        string? name = map.Entries.Select(entry => entry.Key.Text).FirstOrDefault(ScenarioGrammar.ActionNames.Contains);
        if (name is null && map["when"] is null && map["say"] is null && map["at"] is null && map["steps"] is null)
        {
            problems.Add(
                map, path, $"does nothing; it needs when, at, say, steps or an action ({string.Join(", ", ScenarioGrammar.ActionNames)})");
        }

        if (map["within"] is { } within && map.Lacks("when")
            && name is not ("expect" or "deliver" or "drop" or "delay" or "duplicate" or "sync"))
        {
            problems.Add(within, $"{path}.within", "needs a 'when' or 'expect' beside it; operations have a 'timeout'");
        }

        foreach (string key in (string[])["for", "add"])
        {
            if (map[key] is { } item && !map.HasErrors && !LastingFaults.Contains(name) && MachineSteps.ReaderOf(name) is null)
            {
                problems.Add(item, $"{path}.{key}", $"needs one of these faults beside it: {string.Join(", ", LastingFaults)}");
            }
        }

        if (map["when"] is { } when && name == "expect")
        {
            problems.Add(when, $"{path}.when", "cannot be combined with 'expect'; use two steps");
        }

        // Read in the order of time, because a condition may name nodes that the action uses.
        ScenarioFact? condition = map["when"] is YamlMap fact ? BuildFact(fact, $"{path}.when") : null;
        ScenarioAction? action = name is null ? null : BuildAction(name, map[name]!, $"{path}.{name}");
        string? given = map["as"] is YamlText text ? BuildName(text, map, action, $"{path}.as") : null;
        return BuildTelling(map, path) with
        {
            At = TimeOrNull(map, "at"),
            When = condition,
            Within = TimeOrNull(map, "within") ?? ScenarioStep.DefaultWithin,
            Action = action,
            As = given,
            Adds = ValueText.Flag(map.TextOrNull("add")),
            IsTimed = map["for"] is not null,
        };
    }

    /// <summary>Reads what a step or an expectation tells people who watch the run.</summary>
    private ScenarioStep BuildTelling(YamlMap map, string path)
    {
        foreach ((string key, string needed) in new[] { ("stop", "say"), ("ask", "stop"), ("notes", "say"), ("if", "say") })
        {
            if (map[key] is { } item && map.Lacks(needed))
            {
                problems.Add(item, $"{path}.{key}", $"needs a '{needed}' beside it");
            }
        }

        if (map["stop"] is YamlText stop && !_stops.Add(stop.Text))
        {
            problems.Add(stop, $"{path}.stop", $"is '{stop.Text}', as that of an earlier step: choose another name");
        }

        return new ScenarioStep
        {
            Line = map.Line,
            Say = map.TextOrNull("say")?.Trim(),
            SaysIf = map["if"] is { } facts ? [.. Maps(facts).Select(fact => BuildFact(fact, $"{path}.if"))] : null,
            Stop = map.TextOrNull("stop"),
            Question = map.TextOrNull("ask")?.Trim(),
            Notes = map.TextOrNull("notes")?.Trim(),
        };
    }

    private string BuildName(YamlText text, YamlMap step, ScenarioAction? action, string path)
    {
        if (action?.Subject is null && !step.HasErrors)
        {
            problems.Add(text, path, "names the node that an action is done to, and there is no such action here");
        }
        else if (action?.Subject is { } subject && !_nodes.IsOne(subject))
        {
            problems.Add(text, path, $"names one node, and '{subject}' may be several");
        }

        _nodes.Name(text, path, isOne: true);
        return text.Text;
    }

    private List<ScenarioStep> BuildExpectations(YamlList list) =>
    [
        .. list.Items.Cast<YamlMap>().Select((map, i) => BuildTelling(map, $"expect[{i + 1}]") with
        {
            Action = map.Entries.Count == 0 ? null : new ScenarioAction.Expect(BuildFact(map, $"expect[{i + 1}]")),
            Within = TimeOrNull(map, "within") ?? ScenarioStep.DefaultWithin,
        }),
    ];
}
