namespace RaftOrleans.Lab;

/// <content>Single events, open calls, and facts about single nodes.</content>
internal sealed partial class ScenarioBuilder
{
    private static readonly string[] Wishes = ["outcome", "swapped", "value", "absent", "unanswered", "stale"];

    private readonly SortedDictionary<string, ScenarioAction> _open = new(StringComparer.Ordinal);

    private static ReadWish WishOf(YamlMap? map) => map?["value"] is not null ? ReadWish.Value
        : map?["absent"] is not null ? ReadWish.Absent
        : map?["unanswered"] is not null ? ReadWish.Unanswered
        : map?["stale"] is not null ? ReadWish.Stale
        : ReadWish.Answered;

    private static string[] WishesOf(ScenarioAction call) => call switch
    {
        ScenarioAction.Read => Wishes[2..],
        ScenarioAction.Write { Function: OperationFunction.Cas } => Wishes[..2],
        ScenarioAction.OpenSession => [],
        _ => Wishes[..1],
    };

    private ScenarioAction BuildByHand(string name, YamlItem item, string path) => name switch
    {
        "fire" => new ScenarioAction.Fire(_nodes.One(item, path)),
        "sync" => new ScenarioAction.Sync(_nodes.One(item, path)),
        _ => BuildAnswer(item, path),
    };

    private ScenarioAction.OnMessage BuildMessageStep(string verb, YamlMap map, string path)
    {
        int? which = map.TextOrNull("which") switch
        {
            "first" => 1,
            "last" => ScenarioAction.OnMessage.Last,
            _ => Whole(map, "which"),
        };
        TimeSpan by = TimeOrNull(map, "by") ?? IWorldStepping.LongestHold;
        return new(Enumerated<MessageVerb>(verb), _nodes.ManyOrNull(map, "from", path), _nodes.ManyOrNull(map, "to", path), which, by)
        {
            Messages = ReadMessages(map["kind"]),
        };
    }

    /// <summary>Reads whether a call stays open.</summary>
    private ScenarioAction WithOpening(ScenarioAction call, YamlItem item, string path)
    {
        if (item is not YamlMap map || (map["open"] is null && !IsSet(map, "background")))
        {
            return call;
        }

        if (WishesOf(call).Select(key => map[key]).FirstOrDefault(static wish => wish is not null) is { } early)
        {
            problems.Add(early, path, "expects an outcome of a call that stays open; give it 'open: NAME', and expect that in 'answer'");
        }

        call = call with { OpenAs = map.TextOrNull("open") ?? "" };
        if (map["open"] is YamlText name && !_open.TryAdd(name.Text, call))
        {
            problems.Add(name, $"{path}.open", $"is '{name.Text}', which an earlier call has already: choose another name");
        }

        return call;
    }

    private ScenarioAction.Answer BuildAnswer(YamlItem item, string path)
    {
        YamlMap map = item as YamlMap ?? new YamlMap([], item.Line, item.Column);
        YamlText name = item as YamlText ?? (YamlText)map["of"]!;
        if (!_open.TryGetValue(name.Text, out ScenarioAction? call))
        {
            string advice = _open.Count == 0 ? $"give a call 'open: {name.Text}'" : Spelling.Advice(name.Text, [.. _open.Keys]);
            problems.Add(name, path, $"is '{name.Text}', which no earlier call has as its name; {advice}");
            return new(new ScenarioAction.Heal());
        }

        foreach (string key in Wishes.Except(WishesOf(call)).Where(key => map[key] is not null))
        {
            string allowed = WishesOf(call) is [_, ..] keys ? $"it takes {string.Join(", ", keys)}" : "it is always expected to succeed";
            problems.Add(map[key]!, $"{path}.{key}", $"does not go with the call '{name.Text}'; {allowed}");
        }

        return new(call switch
        {
            ScenarioAction.Write write =>
                write with { Outcomes = Expected(WriteOutcome.Applied), Swapped = ValueText.Flag(map.TextOrNull("swapped")) },
            ScenarioAction.Read read => read with { Wish = WishOf(map), Value = map["value"] is { } value ? YamlJson.Of(value) : null },
            ScenarioAction.Members change => change with { Call = change.Call with { Outcomes = Expected(ChangeOutcome.Applied) } },
            ScenarioAction.Transfer transfer => transfer with { Call = transfer.Call with { Outcomes = Expected(ChangeOutcome.Applied) } },
            _ => call,
        });

        T[] Expected<T>(T otherwise)
            where T : struct, Enum
        {
            if (Array.Find(Texts(map["outcome"]), static word => !Enum.TryParse<T>(word, ignoreCase: true, out _)) is not { } wrong)
            {
                return BuildOutcomes(map, otherwise);
            }

            string allowed = ScenarioGrammar.WordOf<T>().Allowed;
            problems.Add(map["outcome"]!, $"{path}.outcome", $"is '{wrong}', which this call cannot have; it must be {allowed}");
            return [];
        }
    }

    private ScenarioFact.HasVoted BuildVote(YamlMap map, string path) => new(
        _nodes.Many(map["of"]!, $"{path}.of"),
        ValueText.Word(map.Text("is"), ["none"]) is null ? _nodes.One(map["is"]!, $"{path}.is", "none") : null);

    private ScenarioFact.HasMembership BuildMembership(YamlMap map, string path) => new(
        _nodes.Many(map["of"]!, $"{path}.of"),
        _nodes.Many(map["voters"]!, $"{path}.voters"),
        _nodes.ManyOrNull(map, "learners", path),
        ValueText.Flag(map.TextOrNull("joint")));
}
