using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using Variants;

namespace RaftOrleans.Client.Tests;

/// <summary>Draws valid scenarios by walking the grammar, so that a new key takes part without a change here.</summary>
internal sealed class GrammarDraw(long seed)
{
    /// <summary>Each text of the grammar takes one of those that it accepts.</summary>
    private static readonly string[] Texts =
    [
        "", "0", "1", "2", "3", "5", "40", "10%", "50%", "1ms", "20ms", "150ms", "400ms", "1s", "50ms..90ms", "1KB", "10Mbit", "true",
        "false", "a", "b", "c", "a+1",
    ];

    private static readonly string[] Nodes =
        ["n1", "n2", "n3", "n4", "n5", "leader", "leader", "follower", "follower", "followers", "random", "all", "others", "crashed", "a"];

    private static readonly YamlMapShape Step =
        (YamlMapShape)((YamlListShape)ScenarioGrammar.Root.Fields.Single(static field => field.Name == "steps").Shape).Item;

    /// <summary>They keep Raft's quorums, because the checks of a drawn run count majorities.</summary>
    private static readonly RaftVariant[] MajorityVariants = [new PriorityElections(), new BackoffTimeouts(), new StretchedTimeouts()];

    private readonly DeterministicRandom _random = new((ulong)seed);

    /// <summary>The keys of the set-up and of steps, except those that need grains.</summary>
    public static IEnumerable<string> Keys =>
        new[] { ScenarioGrammar.Root, ScenarioGrammar.Group, ScenarioGrammar.Network, ScenarioGrammar.Workload, Step }
            .SelectMany(static shape => shape.Fields).Select(static one => one.Name).Except(["duplicate", "loseRecords"]);

    /// <returns>The lines of a file, with one for each step.</returns>
    public List<string> Draw()
    {
        List<string> lines = ["parameters: { short: 30ms }", "steps:", "- wait: $short", "- when: { leader: agreed }"];
        foreach (YamlMapField field in ScenarioGrammar.Root.Fields.OrderBy(static one => one.Name == "workload"))
        {
            if (field.Name is not ("parameters" or "steps") && _random.Chance(field.Name == "rules" ? 0.2 : 0.9))
            {
                Add(lines, 0, () => $"{field.Name}: {ValueOf(field, depth: 0)}");
            }
        }

        // Some splits meet the group while it is healthy, so that nothing else stops a client.
        foreach (string side in (string[])["n3", "n2", "[n2, n5]"])
        {
            Add(lines, lines.Count, () => $"- {{ partition: [{side}], for: 200ms }}");
        }

        // Long files bring all keys together. Short ones try many more set-ups in the same time.
        int actions = seed % 4 == 0 ? Step.Choice.Count : 3;
        foreach ((int place, string action) in Step.Choice.OrderBy(_ => _random.NextUInt64()).Take(actions).Index())
        {
            lines.AddRange(action == "resume" ? ["- pause: all"] : []);
            if (action == "answer")
            {
                Add(lines, lines.Count, static () => "- set: { key: k, value: 1, open: a }");
            }

            AddStep(action);

            // Splits let clients lose their majority. Without repairs, most steps would meet a group that is down.
            if (place % 5 == 2)
            {
                AddStep(Pick(["partition", "isolate", "wait"]));
                lines.AddRange(_random.Chance(0.5) ? ["- heal", "- restart: others", "- wait: 400ms"] : []);
            }
        }

        return lines;

        void AddStep(string action) => Add(lines, lines.Count, () => $"- {MapOf(Step, action, depth: 1)}");
    }

    public static Scenario Read(IEnumerable<string> lines) => ScenarioFile.Draft(string.Join('\n', lines), "drawn.yaml");

    private static void Add(List<string> lines, int place, Func<string> draw)
    {
        for (int attempt = 0; attempt < 8; attempt++)
        {
            lines.Insert(place, draw());
            if (Read(lines) is { Errors: [] } file && file.Worlds.Contains("simulated") && new RunSize(file).FewestRequests < 2_000
                && file.PlannedTime.TotalSeconds < 30)
            {
                return;
            }

            lines.RemoveAt(place);
        }
    }

    private static string Registered(RaftVariant variant)
    {
        variant.Register();
        return variant.Name;
    }

    private T Pick<T>(IReadOnlyList<T> choices) => choices[_random.NextInt32(choices.Count)];

    private string Several(Func<string> one) => string.Join(", ", Enumerable.Range(0, 1 + _random.NextInt32(3)).Select(_ => one()));

    /// <summary>Some values must fit each other, which chance would seldom bring about.</summary>
    private string ValueOf(YamlMapField field, int depth) => field.Name switch
    {
        "nodes" when field.Shape is YamlTextShape => Pick(["1", "2", "3", "3", "4", "5", "5"]),
        "delays" => "{ a: { b: 10ms, c: 3ms }, b: { a: 12ms, c: 20ms } }",
        "regions" => Pick(["[a, b, c]", "[a, a, b]", "[b, a]"]),
        "region" => Pick(["a", "b", "b", "c", "[a, b]"]),
        "loss" or "delay" or "jitter" when depth == 1 => field.Name == "loss" ? Pick(["0", "5%"]) : Pick(["0", "2ms", "10ms"]),
        "maxCommandBytes" => "2000",
        "variant" => Registered(Pick(MajorityVariants)),
        "variantParameters" => "{ factor: 2 }",
        "rate" => Pick(["5", "40"]),
        "timeout" => Pick(["20ms", "150ms", "400ms"]),
        "think" => Pick(["5ms", "20ms", "150ms"]),
        "clients" => Pick(["1", "2", "5"]),
        "repeat" => Pick(["0", "2", "3"]),
        _ => ValueOf(field.Shape, depth),
    };

    private string ValueOf(YamlShape shape, int depth) => shape switch
    {
        YamlMapShape map => MapOf(map, map.Choice is [] ? null : Pick(map.Choice), depth),
        YamlEitherShape either => ValueOf(Pick(either.Shapes), depth),
        YamlListShape list => $"[{Several(() => ValueOf(list.Item, depth))}]",
        YamlTableShape table => $"{{ {ValueOf(table.Entry.Key, depth)}: {ValueOf(table.Entry.Value, depth)} }}",
        YamlNestedShape => depth > 3 ? "[wait: 1ms]" : $"[{Several(() => ValueOf(Step, depth))}]",
        YamlTextShape text => $"'{Pick(ChoicesOf(text))}'",
        _ => Pick(["1", "a", "[1]", "null"]),
    };

    private static string[] ChoicesOf(YamlTextShape shape)
    {
        // The builder, and not the grammar, knows the words for nodes.
        bool takesAnything = shape.Read(new string('?', 5_000)) is not null;
        IEnumerable<string> words = shape.Schema([])["anyOf"]?[0]?["enum"]?.AsArray().GetValues<string>() ?? [];
        return takesAnything ? Nodes : [.. Texts.Concat(words).Where(text => shape.Read(text) is not null)];
    }

    private string MapOf(YamlMapShape map, string? choice, int depth)
    {
        bool isStop = map == Step && _random.Chance(0.1);
        bool waits = choice == "expect" || _random.Chance(0.05);
        IEnumerable<YamlMapField> fields =
            map.Fields.Where(field => map.Choice.Contains(field.Name) ? field.Name == choice : _random.Chance(ChanceOf(field)));
        return $"{{ {string.Join(", ", fields.Select(field => $"{field.Name}: {ValueOf(field, depth + 1)}"))} }}";

        double ChanceOf(YamlMapField field) => field switch
        {
            { IsRequired: true } or { Name: "within" or "regions" or "delays" } when map != Step => 1,
            { Name: "say" or "stop" or "ask" or "notes" } => isStop ? 1 : 0,
            { Name: "if" } => isStop ? 0.5 : 0,
            { Name: "when" or "within" } => waits && (field.Name, choice) != ("when", "expect") ? 1 : 0,
            { Name: "region" } => 0.8,
            { Name: "for" or "rate" or "timeout" } => 0.6,
            _ when map == Step => 0.15,
            _ => map.Fields.Count > 20 ? 0.04 : 0.4,
        };
    }
}
