using System.Collections.Immutable;

namespace RaftOrleans.Library.Tests.Typed.Contracts;

/// <summary>The source of a state in which each value has a number that no refactoring changes. The state shows its values by these numbers.</summary>
internal sealed record RandomVersion(ImmutableList<RandomVersion.Slot> Slots)
{
    private const int KindsOfFeatures = 6;

    private static readonly string[][] Families =
    [
        ["byte", "short", "int", "long", "int?", "long?", "decimal", "double", "float"],
        ["List<int>", "int[]", "IReadOnlyList<int>", "ImmutableArray<int>", "Queue<int>", "Stack<int>", "SortedSet<int>", "List<int?>", "List<long>"],
        ["SortedDictionary<string, int>", "SortedList<string, long>", "SortedDictionary<string, int?>"],
        ["string", "Stage", "Stage?", "DateTime", "DateTimeOffset", "bool"],
        ["Shape", "Price", "Part"],
    ];

    public string Subtype { get; init; } = "Circle";

    public bool HasAlias { get; init; }

    public string Stages { get; init; } = "New, Paid";

    public string Comparer { get; init; } = "Ordinal";

    public int FirstNumber { get; init; } = 1;

    public int UsualPrice { get; init; } = 1000;

    public string PartKind { get; init; } = "class";

    /// <summary>Whether the sum of a part is stored, and not computed at each call.</summary>
    public bool StoresSum { get; init; }

    /// <summary>Whether the class has a field with the name of one in its base class.</summary>
    public bool HidesField { get; init; }

    /// <summary>How the state declares its sorted set.</summary>
    public string SetType { get; init; } = "SortedSet";

    /// <summary>The numbers of the features that no command uses. Each adds one kind of stored name.</summary>
    public ImmutableSortedSet<int> Features { get; init; } = [];

    /// <summary>Whether every change from the first version is one that the manual allows.</summary>
    public bool IsAllowed { get; init; } = true;

    public static RandomVersion Draw(Random random) => new([.. Enumerable.Range(0, 5).Select(number =>
    {
        string type = OneOf(random, Families[random.Next(2) == 0 ? number : random.Next(Families.Length)]);
        return new Slot(number, type, $"Value{number}", ValueOf(type, random)) { Style = random.Next(3), IsInBase = random.Next(4) == 0 };
    })]);

    public RandomVersion Refactor(Random random)
    {
        Slot slot = Slots[random.Next(5)];
        return random.Next(18) switch
        {
            < 4 => With(slot with { Type = OneOf(random, Array.Find(Families, family => family.Contains(slot.Type))!) }, isAllowed: false),
            4 => With(slot with { Type = OneOf(random, OneOf(random, Families)) }, isAllowed: false),
            5 => With(slot with { Type = slot.Type switch { "byte" or "short" or "int" => "long?", "List<int>" or "Queue<int>" => "int[]", var same => same } }),
            6 => With(slot with { Name = $"Renamed{slot.Number}" }, isAllowed: false),
            7 => With(slot with { Name = $"Kept{slot.Number}", HasStoredName = true }),
            8 => With(slot with { Style = random.Next(3), IsInBase = !slot.IsInBase }),
            9 => With(slot with { IsRemoved = true, HasStoredName = random.Next(2) == 0 }, isAllowed: false),
            10 => this with { Slots = Slots.Add(new Slot(Slots.Count, "string", $"Added{Slots.Count}", "\"new\"") { IsAdded = true }) },
            11 => random.Next(2) == 0 ? this with { Subtype = "Disc", HasAlias = true } : this with { Subtype = "Disc", IsAllowed = false },
            12 => this with { Stages = "Paid, Draft, New", PartKind = "record" },
            13 => this with { Comparer = "OrdinalIgnoreCase", IsAllowed = false },
            14 => this with { FirstNumber = 500 },
            15 => this with { UsualPrice = 1200 },
            16 => this with { StoresSum = true, IsAllowed = false },
            _ => this with { HidesField = true, IsAllowed = false },
        };

        RandomVersion With(Slot changed, bool isAllowed = true) => this with { Slots = Slots.Replace(slot, changed), IsAllowed = IsAllowed && isAllowed };
    }

    /// <summary>A change that keeps all stored values. Such changes can be combined in any order.</summary>
    public RandomVersion Extend(Random random)
    {
        Slot slot = Slots[random.Next(5)];
        string wider = slot.Type switch { "byte" or "short" or "int" => "long?", "List<int>" => "List<long>", var same => same };
        return random.Next(5) switch
        {
            0 => this with { SetType = SetType == "ISet" ? "SortedSet" : "ISet" },
            1 => this with { Slots = Slots.Replace(slot, slot with { Type = wider, Style = random.Next(3) }) },
            _ => this with { Features = Features.Add(random.Next(3 * KindsOfFeatures)) },
        };
    }

    /// <summary>The source of this version.</summary>
    /// <param name="last">The last version. Both show the values that it has, and an older one shows the initial value of an added member.</param>
    public string Source(RandomVersion last)
    {
        Slot[] present = [.. Slots.Where(static slot => !slot.IsRemoved)];
        IEnumerable<string> shown = last.Slots.Where(static slot => !slot.IsRemoved)
            .Select(slot => $"Text.Of({Slots.ElementAtOrDefault(slot.Number)?.Name ?? slot.Value})");
        string sample = ReferenceEquals(this, last) ? "null" : $$"""
            new Put { Item = new Item(new Part { Prices = [3, 4] }) { Revision = 7, {{string.Join(", ", Slots.Select(static slot => $"{slot.Name} = {slot.Value}"))}} } }
            """;
        return $$"""
            public enum Stage { {{Stages}} {{Added(0, ", Stage#")}} }
            public abstract class Shape;
            {{Added(1, "public sealed class Shape# : Shape;")}}
            {{Added(2, "public sealed class Order# : ICommand<int>;")}}
            {{(HasAlias ? "[Alias(\"Circle\")]" : "")}} public sealed class {{Subtype}}(int radius) : Shape { public override string ToString() => $"round {radius}"; }
            public sealed class Price(int cents) { public static readonly Price Usual = new({{UsualPrice}}); public override string ToString() => $"price {cents}"; }
            public sealed {{PartKind}} Part { public List<int> Prices { get; set; } = []; public override string ToString() => $"part {Text.Of(Prices)}"; }
            public abstract class Entity
            {
                private int _count;
                public int Revision { get => _count; set => _count = value; }
                {{string.Concat(present.Where(static slot => slot.IsInBase))}}
            }
            {{string.Concat(Slots.Where(static slot => slot is { IsRemoved: true, HasStoredName: true }).Select(static slot => $"[RemovedProperties(\"Value{slot.Number}\")]"))}}
            public sealed class Item(Part part) : Entity
            {
                public Part Part { get; } = part;
                {{Added(3, "public int Extra# { get; set; } = #;")}}
                public int Sum {{(StoresSum ? "{ get; } = part?.Prices.Sum() ?? 0;" : "=> Part.Prices.Sum();")}}
                {{(HidesField ? "private int _count;" : "")}}
                {{string.Concat(present.Where(static slot => !slot.IsInBase))}}
                public override string ToString() => string.Join(' ', [$"{Revision} {Sum}", {{string.Join(", ", shown)}}]);
            }
            public sealed class Put : ICommand<int> { public Item Item; {{Added(4, "public string Note#;")}} }
            public sealed class Shelf : IApply<Put, int> {{Added(2, ", IApply<Order#, int>")}}
            {
                {{Added(2, "public int Apply(Order# order, long index) => 0;")}}
                {{Added(5, "public List<Stage> Stages# { get; } = [];")}}
                public List<Item> Items { get; } = [];
                public {{SetType}}<string> Names { get; } = new SortedSet<string>(StringComparer.{{Comparer}});
                public int Next { get; private set; } = {{FirstNumber}};
                public static object Sample() => {{sample}};
                public int Apply(Put put, long index) { Items.Add(put.Item); Names.UnionWith(["eve", "EVE"]); return Next++; }
                public override string ToString() => $"{Next} {Text.Of(Names)} {Text.Of(Items)}";
            }
            """;
    }

    /// <summary>The code of the features of one kind, each with its number in place of <c>#</c>.</summary>
    private string Added(int kind, string code) => string.Concat(Features
        .Where(number => number % KindsOfFeatures == kind).Select(number => code.Replace("#", $"{number}", StringComparison.Ordinal)));

    private static T OneOf<T>(Random random, params T[] values) => values[random.Next(values.Length)];

    private static string ValueOf(string type, Random random) => type switch
    {
        "byte" or "short" => "7",
        "int" => OneOf(random, "-1", "int.MaxValue"),
        "long" => OneOf(random, "7", "(1L << 53) + 1"),
        "int?" or "long?" => OneOf(random, "null", "7"),
        "decimal" => "1.10m",
        "double" => OneOf(random, "0.1 + 0.2", "7"),
        "float" => "0.1f",
        "Queue<int>" or "Stack<int>" => "new([2, 1, 3])",
        "List<int?>" => "[1, null]",
        "string" => OneOf(random, "null", "\"7\"", "\"Paid\""),
        "Stage" => "Stage.Paid",
        "Stage?" => OneOf(random, "null", "Stage.Paid"),
        "DateTime" => "DateTime.UnixEpoch",
        "DateTimeOffset" => "DateTimeOffset.UnixEpoch.ToOffset(TimeSpan.FromHours(2))",
        "bool" => "true",
        "Shape" => "new Circle(3)",
        "Price" => "Price.Usual",
        "Part" => "new Part { Prices = [5] }",
        _ => type.Contains("string", StringComparison.Ordinal) ? $"new() {{ [\"a\"] = {(type.Contains('?', StringComparison.Ordinal) ? "null" : "1")} }}" : "[2, 1, 2]",
    };

    /// <summary>A member of the stored item. Its value is what the first version stores in it, or the initializer of an added one.</summary>
    internal sealed record Slot(int Number, string Type, string Name, string Value)
    {
        /// <summary>An auto-property, a property with a handwritten field, or a public field.</summary>
        public int Style { get; init; }

        public bool IsInBase { get; init; }

        public bool IsAdded { get; init; }

        public bool IsRemoved { get; init; }

        /// <summary>Whether an attribute has its first name.</summary>
        public bool HasStoredName { get; init; }

        public override string ToString() => (HasStoredName ? $"[JsonPropertyName(\"value{Number}\")] " : "") + Style switch
        {
            0 => $"public {Type} {Name} {{ get; set; }}{(IsAdded ? $" = {Value};" : "")}\n",
            1 => $"public {Type} {Name} {{ get => _{Name}; set => _{Name} = value; }} private {Type} _{Name};\n",
            _ => $"public {Type} {Name};\n",
        };
    }
}
