namespace RaftOrleans.Lab;

/// <content>Actions, facts and the nodes they name.</content>
internal sealed partial class ScenarioBuilder
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(5);

    private ScenarioAction BuildAction(string name, YamlItem item, string path)
    {
        switch (name)
        {
            case "mark":
                AddMark((YamlText)item, path);
                return new ScenarioAction.Mark(((YamlText)item).Text);
            case "pick":
                return BuildPick((YamlMap)item, path);
            case "set" or "delete" or "append" or "cas":
                return WithOpening(BuildWrite(name, (YamlMap)item, path), item, path);
            case "get":
                return WithOpening(BuildRead((YamlMap)item, path), item, path);
            case "crash" or "pause" or "resume":
                return new ScenarioAction.Process(Enumerated<ProcessAction>(name), _nodes.Many(item, path));
            case "restart":
                return BuildRestart(item, path);
            case "stepDown":
                return new ScenarioAction.StepDown(_nodes.One(item, path));
            case "campaign":
                return item is YamlMap map
                    ? new ScenarioAction.Campaign(_nodes.One(map["node"]!, $"{path}.node"), IsSet(map, "forced"))
                    : new ScenarioAction.Campaign(_nodes.One(item, path), IsForced: false);
            case "transfer":
                return item is YamlMap transfer
                    ? WithOpening(
                        new ScenarioAction.Transfer(_nodes.One(transfer["node"]!, $"{path}.node"), BuildCall(transfer, path)), item, path)
                    : new ScenarioAction.Transfer(_nodes.One(item, path), BuildCall(null, path));
            case "snapshot":
                return new ScenarioAction.TakeSnapshot(_nodes.Many(item, path));
            case "wipe":
                return new ScenarioAction.Wipe(_nodes.One(item, path));
            case "deliver" or "drop" or "delay" or "duplicate" when item is YamlMap message:
                return BuildMessageStep(name, message, path);
            case "fire" or "sync" or "answer":
                return BuildByHand(name, item, path);
            case "duplicate":
                return new ScenarioAction.Duplicate(_nodes.One(item, path));
            case "loseRecords":
                return new ScenarioAction.LoseRecords(_nodes.One(item, path));
            case "addNode":
                _nodes.Count++;
                _nodes.Name((YamlText)item, path, isOne: true);
                return new ScenarioAction.AddNode(((YamlText)item).Text);
            case "members":
                return WithOpening(BuildMembers((YamlMap)item, path), item, path);
            case "partition" when item is YamlMap shape:
                return BuildShape(shape, path);
            case "partition":
                return new ScenarioAction.Partition([.. ((YamlList)item).Items.Select((side, i) => _nodes.Many(side, $"{path}[{i + 1}]"))]);
            case "isolate":
                return new ScenarioAction.Isolate(_nodes.Many(item, path));
            case "reconnect":
                return new ScenarioAction.Reconnect(_nodes.Many(item, path));
            case "cut" or "mend" or "link" or "clog" or "release":
                return BuildLink(name, (YamlMap)item, path) with { Messages = ReadMessages(((YamlMap)item)["messages"]) };
            case var _ when MachineSteps.ReaderOf(name) is { } read:
                return BuildMachine(read, (YamlMap)item, path);
            case "openSession":
                return WithOpening(BuildOpenSession(item, path), item, path);
            case "options":
                return BuildChangeOptions((YamlMap)item, path);
            case "heal":
                return new ScenarioAction.Heal();
            case "expect":
                return new ScenarioAction.Expect(BuildFact((YamlMap)item, path));
            default:
                return BuildTiming(name, item, path);
        }
    }

    private ScenarioAction BuildTiming(string name, YamlItem item, string path)
    {
        switch (name)
        {
            case "measure":
                return new ScenarioAction.Measure();
            case "failures" when item is YamlMap failures:
                NodeSet failing = _nodes.ManyOrNull(failures, "nodes", path) ?? new NodeSet(["all"]);
                return new ScenarioAction.Failures(failing, Time(failures.Text("mttf")), Time(failures.Text("mttr")));
            default:
                TimeSpan[] range = Array.ConvertAll(((YamlText)item).Text.Split(".."), Time);
                return new ScenarioAction.Wait(range[0]) { Spread = range[^1] - range[0] };
        }
    }

    private ScenarioAction.Members BuildMembers(YamlMap map, string path)
    {
        NodeSet? voters = _nodes.ManyOrNull(map, "add", path);
        NodeSet? learners = _nodes.ManyOrNull(map, "learn", path);
        NodeSet? removed = _nodes.ManyOrNull(map, "remove", path);
        if (voters is null && learners is null && removed is null)
        {
            problems.Add(map, path, "changes no node; it needs add, learn or remove");
        }

        return new ScenarioAction.Members(voters, learners, removed, IsSet(map, "atOnce"), IsSet(map, "joint"), BuildCall(map, path));
    }

    private ScenarioAction.ChangeCall BuildCall(YamlMap? map, string path) => map is null
        ? new(null, DefaultTimeout, [ChangeOutcome.Applied])
        : new(BuildVia(map, path), TimeOrNull(map, "timeout") ?? DefaultTimeout, BuildOutcomes(map, ChangeOutcome.Applied));

    private NodeSet? BuildVia(YamlMap map, string path) => map["via"] is { } via ? _nodes.One(via, $"{path}.via") : null;

    private static T[] BuildOutcomes<T>(YamlMap map, T otherwise)
        where T : struct, Enum => map["outcome"] switch
        {
            YamlText outcome => [Enumerated<T>(outcome.Text)],
            YamlList outcomes => [.. outcomes.Items.Select(outcome => Enumerated<T>(((YamlText)outcome).Text))],
            _ => [otherwise],
        };

    private ScenarioAction.Pick BuildPick(YamlMap map, string path)
    {
        List<KeyValuePair<string, NodeSet>> picked = [];
        foreach ((YamlText name, YamlItem nodes) in map.Entries)
        {
            NodeSet set = _nodes.Many(nodes, $"{path}.{name.Text}");
            _nodes.Name(name, $"{path}.{name.Text}", _nodes.IsOne(set));
            picked.Add(new(name.Text, set));
        }

        return new ScenarioAction.Pick(picked);
    }

    private ScenarioAction.Write BuildWrite(string name, YamlMap map, string path)
    {
        OperationFunction function = name switch
        {
            "set" => OperationFunction.Write,
            "delete" => OperationFunction.Delete,
            "append" => OperationFunction.Append,
            _ => OperationFunction.Cas,
        };
        ScenarioAction.Write write = new(
            function,
            map.Text("key"),
            map["value"] is { } value ? YamlJson.Of(value) : null,
            map["from"] is { } from ? YamlJson.Of(from) : null,
            BuildVia(map, path),
            TimeOrNull(map, "timeout") ?? DefaultTimeout,
            BuildOutcomes(map, WriteOutcome.Applied),
            map.TextOrNull("swapped") is { } swapped ? swapped == "true" : null,
            BuildSession(map, path),
            Long(map, "sequence") ?? 0,
            IsSet(map, "background"));
        CheckStore(map, path, () => KeyValueClient.CommandOf(write.Function, write.Key, write.Value, write.From));
        return write;
    }

    private ScenarioAction.Read BuildRead(YamlMap map, string path)
    {
        ScenarioAction.Read read = new(
            map.Text("key"),
            Enumerated(map, "consistency", ReadConsistency.Linearizable),
            BuildVia(map, path),
            TimeOrNull(map, "timeout") ?? DefaultTimeout,
            WishOf(map),
            map["value"] is { } value ? YamlJson.Of(value) : null);
        CheckStore(map, path, () => KeyValueQuery.Get(read.Key));
        return read;
    }

    private ScenarioAction BuildLink(string name, YamlMap map, string path)
    {
        NodeSet from = _nodes.Many(map["from"]!, $"{path}.from");
        NodeSet to = _nodes.Many(map["to"]!, $"{path}.to");
        bool isOneWay = IsSet(map, "oneWay");
        LinkFaults faults = new(
            Share("drop"), Share("duplicate"), Share("reorder"), TimeOrNull(map, "delay") ?? default, TimeOrNull(map, "jitter") ?? default,
            Enumerated(map, "distribution", LatencyDistribution.Uniform));
        return name switch
        {
            "cut" => new ScenarioAction.Cut(from, to, isOneWay),
            "mend" => new ScenarioAction.Mend(from, to, isOneWay),
            "clog" or "release" => new ScenarioAction.Clogging(from, to, isOneWay, Number(map, "share") ?? 1, name == "release"),
            _ => new ScenarioAction.Link(from, to, faults, isOneWay),
        };

        double Share(string key) => Number(map, key) ?? 0;
    }

    private static MessageTypes ReadMessages(YamlItem? item) => item switch
    {
        YamlText name => MessageFilter.TryParse(name.Text)!.Value,
        YamlList names => names.Items.Aggregate(MessageTypes.None, static (all, name) => all | ReadMessages(name)),
        _ => MessageTypes.All,
    };

    private ScenarioAction BuildMachine(Func<NodeSet, YamlMap, ScenarioAction> read, YamlMap map, string path)
    {
        ScenarioAction action = read(_nodes.Many(map["node"]!, $"{path}.node"), map);
        string key = action.Machine!.Step.Fields is [var only] ? only.Key : "node";
        foreach (string error in action.Machine.Validate())
        {
            problems.Add(map[key] ?? map, $"{path}.{key}", error);
        }

        return action;
    }

    private ScenarioFact BuildFact(YamlMap map, string path)
    {
        string name = map.Entries.Select(entry => entry.Key.Text).First(ScenarioGrammar.FactNames.Contains);
        YamlItem item = map[name]!;
        path = $"{path}.{name}";
        switch (name)
        {
            case "leader":
                return BuildLeader(item, path);
            case "role":
                return new ScenarioFact.HasRole(
                    _nodes.Many(((YamlMap)item)["of"]!, $"{path}.of"), Enumerated<Role>(((YamlMap)item).Text("is")));
            case "vote":
                return BuildVote((YamlMap)item, path);
            case "membership":
                return item is YamlMap believed ? BuildMembership(believed, path) : new ScenarioFact.SettledMembership();
            case "voters":
                return new ScenarioFact.Voters(_nodes.Many(item, path));
            case "term" or "commit" or "log" or "snapshot" or "elections" or "acknowledged" or "inflight" or "applied" or "nextIndex" or "matchIndex":
                return BuildMeasure(Enumerated<ScenarioQuantity>(name), (YamlMap)item, path);
            case "messages" or "bytes":
                (long? least, long? limit) = BuildBounds((YamlMap)item, path, text => long.Parse(text, null));
                _countsTraffic = true;
                return new ScenarioFact.Traffic(name == "bytes", BuildSince((YamlMap)item, path), least, limit);
            case "gap":
                (TimeSpan? shortest, TimeSpan? longest) = BuildBounds((YamlMap)item, path, text => Time(text));
                return new ScenarioFact.Gap(BuildSince((YamlMap)item, path), shortest, longest);
            case "process":
                return new ScenarioFact.HasHealth(
                    _nodes.Many(((YamlMap)item)["of"]!, $"{path}.of"), Enumerated<NodeHealth>(((YamlMap)item).Text("is")));
            case "copies":
                (long? fewest, long? most) = BuildBounds((YamlMap)item, path, text => long.Parse(text, null));
                return new ScenarioFact.Copies(
                    BuildEntry((YamlText)((YamlMap)item)["entry"]!, $"{path}.entry"),
                    fewest,
                    most,
                    Long((YamlMap)item, "term"));
            case "logs":
                return new ScenarioFact.EqualLogs { Of = item is YamlMap some ? _nodes.ManyOrNull(some, "equal", path) : null };
            case "value":
                return BuildHasValue((YamlMap)item, path);
            case "writes":
                return new ScenarioFact.WritesAreKept();
            case "history":
                return new ScenarioFact.IsLinearizable();
            default:
                return item is YamlMap safety
                    ? new ScenarioFact.IsViolated(Enumerated<SafetyProperty>(safety.Text("violated")))
                    : new ScenarioFact.IsSafe();
        }
    }

    private ScenarioFact.Leader BuildLeader(YamlItem item, string path) => item switch
    {
        YamlMap map => new(LeaderState.IsNot, _nodes.One(map["not"]!, $"{path}.not")),
        YamlText text when !_nodes.IsName(text.Text) && ValueText.Word(text.Text, ["any", "none", "agreed"]) is { } word =>
            new(Enumerated<LeaderState>(word), null),
        _ => new(LeaderState.Is, _nodes.One(item, path, "any", "none", "agreed")),
    };

    private ScenarioFact.Measure BuildMeasure(ScenarioQuantity quantity, YamlMap map, string path)
    {
        (long? least, long? most) = BuildBounds(map, path, text => long.Parse(text, null));
        if (map["each"] is { } each && map["of"] is not null)
        {
            problems.Add(each, $"{path}.each", "cannot be combined with 'of'; name the nodes here, as in each: all");
        }

        NodeSet? nodes = _nodes.ManyOrNull(map, "of", path) ?? _nodes.ManyOrNull(map, "each", path);
        return new ScenarioFact.Measure(quantity, nodes, BuildSince(map, path), least, most)
        {
            IsForEach = map["each"] is not null,
            IsOfOne = nodes is not null && _nodes.IsOne(nodes),
        };
    }

    private ScenarioFact.HasValue BuildHasValue(YamlMap map, string path)
    {
        NodeSet? of = _nodes.ManyOrNull(map, "of", path);
        CheckStore(map, path, () => KeyValueQuery.Get(map.Text("key")));
        return new ScenarioFact.HasValue(map.Text("key"), map["is"] is { } value ? CanonicalJson.Canonicalize(YamlJson.Of(value)) : null, of);
    }

    private (T? Least, T? Most) BuildBounds<T>(YamlMap map, string path, Func<string, T> parse)
        where T : struct, IComparable<T>
    {
        T? exactly = Bound("exactly");
        T? least = Bound("atLeast");
        T? most = Bound("atMost");
        if ((exactly is null) == (least is null && most is null))
        {
            problems.Add(map, path, "needs atLeast, atMost or both, or exactly");
        }

        if (least is { } from && most is { } to && from.CompareTo(to) > 0)
        {
            problems.Add(map, path, $"has atLeast {map.Text("atLeast")} above atMost {map.Text("atMost")}");
        }

        return (exactly ?? least, exactly ?? most);

        T? Bound(string key) => map.TextOrNull(key) is { } text ? parse(text) : null;
    }

    private EntryReference BuildEntry(YamlText text, string path)
    {
        int plus = text.Text.IndexOf('+', StringComparison.Ordinal);
        string? mark = plus < 0 ? null : text.Text[..plus];
        if (mark is not null)
        {
            CheckMark(text, mark, path);
        }

        return new EntryReference(mark, long.Parse(text.Text.AsSpan(plus + 1), null));
    }

    private string? BuildSince(YamlMap map, string path)
    {
        if (map["since"] is YamlText since)
        {
            CheckMark(since, since.Text, $"{path}.since");
        }

        return map.TextOrNull("since");
    }

    private void AddMark(YamlText text, string path)
    {
        if (!_marks.Add(text.Text))
        {
            problems.Add(text, path, $"is '{text.Text}', which an earlier step has marked already: choose another name");
        }
    }

    private void CheckMark(YamlText at, string mark, string path)
    {
        if (!_marks.Contains(mark))
        {
            string advice = _marks.Count == 0
                ? $"add the step mark: {mark}"
                : Spelling.Advice(mark, [.. _marks.Order(StringComparer.Ordinal)]);
            problems.Add(at, path, $"is '{mark}', which no earlier step marks; {advice}");
        }
    }

    /// <summary>Reports commands that the store would reject, with their place in the file.</summary>
    private void CheckStore(YamlMap map, string path, Func<ReadOnlyMemory<byte>> make)
    {
        try
        {
            make();
        }
        catch (ArgumentException e)
        {
            problems.Add(map, path, e.Message);
        }
    }
}
