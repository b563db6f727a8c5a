using System.Collections.Immutable;
using System.Text;
using System.Text.RegularExpressions;

namespace RaftOrleans.Grains.Tests.StateFormats;

/// <summary>The source of one state class, and of the classes that only it uses.</summary>
/// <remarks><c>Members</c> has the shapes of each member, by its number: first its own, and then those of its value.</remarks>
internal sealed record GeneratedState(string Namespace, string Class, string Source,
    Dictionary<int, string[]> Members, HashSet<string> Shapes);

/// <summary>Generates one state from a seed. Classes have members, whose values are scalars, containers or further classes.</summary>
internal sealed partial class StateGenerator(int seed)
{
    private const int MaxDepth = 2;

    private static readonly string[] Kinds =
        ["class", "class with [GenerateSerializer]", "derived class", "record", "positional record", "struct", "positional record struct"];

    private static readonly string[] Places = ["nested", "behind an interface", "behind an abstract class"];

    private readonly Random _random = new(seed);
    private readonly StringBuilder _source = new();
    private readonly List<string> _statics = [];
    private readonly Dictionary<int, string[]> _members = [];
    private readonly List<string> _shapes = [];
    private int _lastNumber;
    private bool _hasContainer;

    public static IEnumerable<string> AllShapes =>
    [
        .. Kinds, .. Places, MemberShape.Positional.Name, .. MemberShape.All.Select(static shape => shape.Name),
        .. ValueShape.Scalars.Concat(ValueShape.Keys).Concat(ValueShape.Containers).Select(static shape => shape.Name),
    ];

    public static HashSet<string> RefusableShapes { get; } =
    [
        .. MemberShape.All.Where(static shape => shape.MayBeRefused).Select(static shape => shape.Name),
        .. ValueShape.Containers.Where(static shape => shape.MayBeRefused).Select(static shape => shape.Name),
    ];

    public GeneratedState Generate()
    {
        string name = AddClass(Pick(Kinds), depth: 0);
        string space = $"{GeneratedAssembly.Namespace}.Seed{seed}";
        string statics =
            $"public static class Statics {{ public static object[] All() => new object[] {{ {string.Join(", ", _statics)} }}; }}";
        return new GeneratedState(space, name, $"namespace {space} {{\n{_source}{statics}\n}}\n", _members, [.. _shapes]);
    }

    [GeneratedRegex("#[A-Za-z]")]
    private static partial Regex Placeholder();

    private T Pick<T>(IReadOnlyList<T> all) => all[_random.Next(all.Count)];

    private string AddClass(string kind, int depth, string? parent = null, bool isBase = false)
    {
        _shapes.Add(kind);
        string name = $"Class{++_lastNumber}";
        string? filledParent = kind == "derived class" ? AddClass("class", MaxDepth, parent, isBase: true) : null;
        Member[] members = [.. PickShapes(kind, depth, isBase).Select(shape => CreateMember(shape, name, depth))];
        string Join(string separator, Func<MemberShape, string?> part) =>
            string.Join(separator, members.Where(one => part(one.Shape) is not null).Select(one => one.Expand(part(one.Shape)!)));

        string parameters = $"({Join(", ", static shape => shape.Parameter)})";
        bool isPositional = kind.StartsWith("positional", StringComparison.Ordinal);
        string keyword = string.Join(' ', kind.Split(' ').Where(static word => word is "class" or "record" or "struct"));
        string attribute = kind.Contains('[', StringComparison.Ordinal) ? "[GenerateSerializer] " : "";
        string bases = string.Join(", ", new[] { filledParent ?? parent, "IPart" }.OfType<string>());
        List<string> lines =
        [
            $"{attribute}public {keyword} {name}{(isPositional ? parameters : "")} : {bases} {{",
            Join("\n", static shape => shape.Declaration),
            isPositional ? "" : $"public {name}{parameters} {{ {Join(" ", static shape => shape.Constructor)} }}",
            $"public void Describe(Description to) {{ {(filledParent is null ? "" : "base.Describe(to);")}",
            Join(" ", static shape => $"to.{(shape.MayBeRefused ? "Unstored" : "")}Member(\"#N\", new object[] {{ {shape.Shown} }});"),
            "}",
            Join("", static shape => shape.HasStatic ? "public static object Static#D(int unused) => Common#D; " : null),
        ];

        // An initializer and the state may then hold different instances of a nested class.
        for (int variant = 0; variant < (depth == 0 ? 1 : 2); variant++)
        {
            string arguments = Join(", ", static shape => shape.Parameter is null ? null : shape.Argument);
            string inherited = filledParent is null ? "" : $"base.Fill{variant}();";
            lines.Add($"public void Fill{variant}() {{ {inherited} {Join(" ", static shape => shape.Fill)} }}");
            lines.Add($"public static {name} Create{variant}() {{ var made = new {name}({arguments})"
                + $" {{ {Join(", ", static shape => shape.Initializer)} }}; made.Fill{variant}(); return made; }}");
        }

        _statics.AddRange(members.Where(static one => one.Shape.HasStatic).Select(static one => one.Expand("#C.Static#D(0)")));
        _source.AppendJoin('\n', lines.Where(static line => line.Length > 0)).Append("\n}\n");
        return name;
    }

    private IEnumerable<MemberShape> PickShapes(string kind, int depth, bool isBase)
    {
        bool isPositional = kind.StartsWith("positional", StringComparison.Ordinal);

        // The equality and the text that the compiler gives a record would not end in a cycle.
        bool isClass = kind.Contains("class", StringComparison.Ordinal);
        MemberShape[] possible = Array.FindAll(MemberShape.All, shape => (isClass || !shape.NeedsClass)
            && !(isPositional && shape.Constructor is not null) && !(isBase && shape.Parameter is not null));
        _random.Shuffle(possible);
        IEnumerable<MemberShape> picked = possible.Take(_random.Next(1, depth == 0 ? 4 : 3));
        return isPositional ? picked.Skip(1).Prepend(MemberShape.Positional) : picked;
    }

    private Member CreateMember(MemberShape shape, string owner, int depth)
    {
        (int number, int first) = (++_lastNumber, _shapes.Count);
        _shapes.Add(shape.Name);
        bool hasValue = (shape.Declaration + shape.Parameter).Contains("#T", StringComparison.Ordinal);
        Value? value = hasValue ? CreateValue(depth) : null;
        _members[number] = [.. _shapes.Skip(first)];
        return new Member(shape, template => Placeholder().Replace(template, found => found.Value switch
        {
            "#N" => $"Item{number}",
            "#n" => $"item{number}",
            "#D" => $"{number}",
            "#C" => owner,
            _ => Expand(found.Value, value!),
        }));
    }

    private Value CreateValue(int depth, bool isObject = false) => _random.Next(depth < MaxDepth ? 10 : 4) switch
    {
        < 4 => CreateValue(Pick(ValueShape.Scalars), depth),
        < 8 => CreateValue(PickContainer(isObject), depth),
        _ => CreateObject(depth + 1),
    };

    /// <summary>The seeds take turns with the first container, so that no sweep misses one.</summary>
    private ValueShape PickContainer(bool isObject)
    {
        ValueShape[] possible = Array.FindAll(ValueShape.Containers, shape => !(isObject && shape.NeedsItsType));
        ValueShape picked = _hasContainer ? Pick(possible) : possible[seed % possible.Length];
        _hasContainer = true;

        // Only its declared type can bring an unset ImmutableArray back.
        return isObject && picked.Name == nameof(ImmutableArray) ? picked with { Values = picked.Values[..1] } : picked;
    }

    private Value CreateValue(ValueShape shape, int depth)
    {
        _shapes.Add(shape.Name);
        string all = shape.Type + string.Concat(shape.Values);
        bool Uses(params string[] placeholders) => placeholders.Any(one => all.Contains(one, StringComparison.Ordinal));
        ValueShape keys = shape.HasTextKeys ? ValueShape.TextKeys : Pick(ValueShape.Keys);
        if (Uses("#S", "#P"))
        {
            _shapes.Add(keys.Name);
        }

        Value? inner = Uses("#T", "#V") ? CreateValue(depth + 1, shape.Type is "object" or "List<object>") : null;
        string Fill(string template) => Placeholder().Replace(template, found => found.Value switch
        {
            "#K" => keys.Type,
            "#S" => $"new {keys.Type}[] {{ {string.Join(", ", PickKeys(keys))} }}",
            "#P" => $"new KeyValuePair<{keys.Type}, {inner!.Type}>[]"
                + $" {{ {string.Join(", ", PickKeys(keys).Select(key => $"new({key}, {inner.Make()})"))} }}",
            _ => Expand(found.Value, inner!),
        });

        string type = Fill(shape.Type);
        return new Value(type, () => $"(({type})({Fill(Pick(shape.Values))}))");
    }

    private Value CreateObject(int depth)
    {
        string place = Pick(Places);
        _shapes.Add(place);
        bool hasParent = place == "behind an abstract class";
        string name = AddClass(Pick(hasParent ? Kinds[..3] : Kinds), depth, hasParent ? "Part" : null);
        string type = place switch
        {
            "nested" => name,
            "behind an interface" => "IPart",
            _ => "Part",
        };
        return new Value(type, () => _random.Next(8) == 0 ? $"default({type})" : $"(({type}){name}.Create{_random.Next(2)}())");
    }

    private string Expand(string placeholder, Value value) => placeholder switch
    {
        "#T" => value.Type,
        "#V" => value.Make(),
        "#A" => $"new {value.Type}[] {{ {string.Join(", ", Enumerable.Range(0, Pick([0, 1, 2, 2, 3])).Select(_ => value.Make()))} }}",
        _ => throw new ArgumentException($"{placeholder} is no placeholder", nameof(placeholder)),
    };

    private string[] PickKeys(ValueShape keys)
    {
        string[] all = [.. keys.Values];
        _random.Shuffle(all);
        return all[..Pick([0, 1, 2, 3, 3])];
    }

    private sealed record Value(string Type, Func<string> Make);

    private sealed record Member(MemberShape Shape, Func<string, string> Expand);
}
