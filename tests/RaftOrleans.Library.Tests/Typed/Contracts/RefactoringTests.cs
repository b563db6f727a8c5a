using System.Text.Json;
using Microsoft.CodeAnalysis;

namespace RaftOrleans.Library.Tests.Typed.Contracts;

/// <summary>Each everyday change of a class keeps the stored values, or is refused with its old form, its new form and a remedy.</summary>
[Tier(Tier.Gate)]
public sealed class RefactoringTests
{
    private const string Basket = "public sealed class Basket { public List<int> Prices { get; init; } = []; }";
    private const string Plain = "public class Item { public int Total { get; set; } }";
    private const string Filled = "new Item(new Basket { Prices = [3, 4] })";
    private const string Shapes = "public sealed record Item(Shape Total); public abstract record Shape;";
    private const string Queued = "public record Item(int Total, PriorityQueue<string, Stage>? Jobs = null);";
    private const string Staged = "public sealed record Item(Stage Total);";

    /// <summary>The state shows <c>Item.Total</c>. In a source, <c>«old|new»</c> stands for the two versions.</summary>
    private static readonly Dictionary<string, Change> Changes = new()
    {
        ["property to field"] = new("public class Item { «public int Total { get; set; }|int _total; public int Total { get => _total; set => _total = value; }» }"),
        ["class to record"] = new("public «class Item(int total) { public int Total => total; }|record Item(int Total);»", "new Item(7)"),
        ["class to struct"] = new("public «class|struct» Item { public int Total { get; set; } }"),
        ["move to a base class"] = new("public class Item «|: Entity { } public abstract class Entity» { public int Total { get; set; } }"),
        ["rename a class"] = new("public record Item(«Sum|Amount» Total); public record «Sum|Amount»(int Cents) { public override string ToString() => $\"{Cents}\"; }", "new Item(new(7))"),
        ["rename with the stored name"] = new("public class Item { «public int Total { get; set; }|[JsonPropertyName(\"total\")] int _sum; public int Total => _sum;» }"),
        ["int to long?"] = new("public record Item(«int|long?» Total);", "new Item(7)"),
        ["int to decimal"] = new("public record Item(List<«int|decimal»> Total);", "new Item([7])"),
        ["list to array"] = new("public record Item(«List<int>|int[]» Total);", "new Item([1, 2])"),
        ["interface to list"] = new("public record Item(«IReadOnlyList|List»<int> Total);", "new Item([1, 2])") { Stored = "put.Item with { Total = «put.Item.Total.ToArray()|put.Item.Total» }" },
        ["reorder an enum"] = new($"{Staged} public enum Stage {{ «New, Paid|Paid, Draft, New» }}", "new Item(Stage.Paid)"),
        ["add a priority"] = new($"{Queued} public enum Stage {{ New, «|Draft,» Paid }}", "new Item(7)"),
        ["rename a subtype with an alias"] = new($"{Shapes} «|[Alias(\"Circle\")]» public record «Circle|Disc» : Shape {{ public override string ToString() => \"round\"; }}", "new Item(new Circle())"),
        ["remove a member with the attribute"] = new("«|[RemovedProperties(\"Note\")]» public record Item(int Total«, string Note|»);", "new Item(7, \"x\")"),
        ["remove an unused value with the attribute"] = new($"{Staged} public enum Stage {{ New«, Lost|» }}", "new Item(Stage.New)") { Attribute = "«|[RemovedProperties(\"Lost\")]»" },
        ["compute a new member from a number"] = new("public record Item(int Count) { public int Total «=>|{ get; } =» 2 * Count; }", "new Item(7)") { IsUsed = true },
        ["initialize a new member"] = new($"{Basket} public record Item(Basket Basket) {{ public List<int> Total «=>|{{ get; }} =» [1, 2]; }}", Filled),
        ["set a new member in a constructor"] = new(
            $"{Basket} public class Item {{ public Item(Basket basket) {{ ArgumentNullException.ThrowIfNull(basket); «|Total = 5;» Basket = basket; }} public Basket Basket {{ get; }} public int Total «=> 5;|{{ get; }}» }}",
            Filled)
        {
            IsUsed = true,
        },
        ["change a constant"] = new("public record Item(Price Paid) { public int Total => Paid.Cents; } public class Price(int cents) { public static readonly Price Usual = new(«10|12»); public int Cents => cents; }", "new Item(Price.Usual)"),
        ["change how the state begins"] = new("public class Item { public int Total { get; set; } }") { More = "public int Next { get; private set; } = «1|1000»; public List<string> Admins { get; } = [\"«root|admin»\"];", Shown = "Next + Text.Of(Admins)" },
        ["add a derived class that cannot be created"] = new(
            $"{Shapes} public record Circle : Shape; «|public record Broken : Shape {{ static Broken() => throw new InvalidOperationException(); public int Size {{ get; set; }} = 1; }}»", "new Item(new Circle())"),
        ["a collection of itself"] = new("public class Item : List<List<Item>> { public «int|long» Total { get; set; } }"),
        ["sorted map to its interface"] = Held("«SortedDictionary|IDictionary»<string, int>", "SortedDictionary<string, int>"),
        ["interface to its sorted map"] = Held("«IDictionary|SortedDictionary»<string, int>", "SortedDictionary<string, int>"),
        ["ordered map to its interface"] = Held("«OrderedDictionary|IDictionary»<string, int>", "OrderedDictionary<string, int>"),
        ["another sorted map behind an interface"] = Held("IDictionary<string, int>", "Sorted«List|Dictionary»<string, int>"),
        ["sorted set to its interface"] = Held("«SortedSet|ISet»<int>", "SortedSet<int>", "Held.UnionWith([2, 1]);"),
        ["inner set to its interface"] = Held("Box", "Box", "Held.Set.UnionWith([2, 1]);") with { Item = Boxed("«SortedSet|ISet»") },

        ["inner interface to its set"] = Held("Box", "Box", "") with { Item = Boxed("«ISet|SortedSet»"), Refusal = "was ISet<Int32>" },
        ["sort a map behind an interface"] = Held("«Ordered|I»Dictionary<string, int>", "«Ordered|Sorted»Dictionary<string, int>") with
        {
            Refusal = "held a map and now holds a sorted map",
        },
        ["unsort a map behind an interface"] = Held("IDictionary<string, int>", "«Sorted|Ordered»Dictionary<string, int>") with
        {
            Refusal = "held a sorted map and now holds a map",
        },
        ["narrow a set behind an interface"] = Held("«SortedSet<long>|ISet<int>»", "SortedSet<«long|int»>", "") with
        {
            Refusal = "was SortedSet<Int64> and is now ISet<Int32>",
        },
        ["sorted set to its interface in a command"] = new(
            "public class Item { public «SortedSet|ISet»<int> Total { get; } = new SortedSet<int>(); }", "new Item()")
        {
            Refusal = "was SortedSet<Int32> and is now ISet<Int32>",
        },
        ["float to double"] = new("public record Item(«float|double» Total);", "new Item(0.1f)") { Refusal = "Single and is now Double" },
        ["rename a private field"] = new("public class Item { int «_total|_sum»; public int Total { get => «_total|_sum»; set => «_total|_sum» = value; } }")
        {
            Refusal = "Item.Total was stored as 'total' and is gone, and the build has added Item._sum as 'sum'; if it was renamed, keep the stored name by [JsonPropertyName(\"total\")]",
        },
        ["add a field that the base class has"] = new("public class Entity { int _count; public int Total { get => _count; set => _count = value; } } public class Item : Entity { «|int _count;» }")
        {
            Refusal = "'count' held Entity._count and would now be read into Item._count",
        },
        ["swap stored names"] = new("public class Item { [JsonPropertyName(\"«a|b»\")] public int Total { get; set; } [JsonPropertyName(\"«b|a»\")] public int Tax { get; set; } }")
        {
            Refusal = "'a' held Item.Total and would now be read into Item.Tax",
        },
        ["ignore a stored property"] = new("public class Item { int _total; «|[JsonIgnore]» public int Total { get => _total; set => _total = value; } }") { Refusal = "Item.Total was stored as 'total' and is gone" },
        ["compute a new member from an object"] = new($"{Basket} public record Item(Basket Basket) {{ public int Total «=>|{{ get; }} =» Basket?.Prices.Sum() ?? 0; }}", Filled)
        {
            Refusal = "Item.Total was not stored and is now stored as 'total', but no constructor can compute it for the stored objects; give it a constant initializer",
        },
        ["set a new member under a condition"] = new(
            $"{Basket} public class Item {{ public Item(Basket basket) {{ «|if (basket.Prices.Count > 0) Total = 5;» Basket = basket; }} public Basket Basket {{ get; }} public int Total «=> 5;|{{ get; }}» }}", Filled)
        {
            Refusal = "Item.Total was not stored",
        },
        ["fill a new member from an object"] = new(
            $"{Basket} public class Item {{ public Item(Basket basket) {{ Basket = basket; «|Total.AddRange(basket.Prices);» }} public Basket Basket {{ get; }} public List<int> Total «=> Basket.Prices;|{{ get; }} = [];» }}", Filled)
        {
            Refusal = "Item.Total was not stored",
        },
        ["add a random member"] = new("public class Item { public int Total { get; set; } «|public Guid Id { get; } = Guid.NewGuid();» }") { Refusal = "Item.Id was not stored" },
        ["int? to int"] = new("public record Item(«int?|int» Total);", "new Item(Total: null)") { Refusal = "Item.Total, stored as 'total', was Int32? and is now Int32; declare it as before" },
        ["int? to int in a list"] = new("public record Item(List<«int?|int»> Total);", "new Item([null])") { Refusal = "was List<Int32?> and is now List<Int32>" },
        ["long to double"] = new("public record Item(«long|double» Total);", "new Item(7)") { Refusal = "was Int64 and is now Double" },
        ["list to stack"] = new("public record Item(«List|Stack»<int> Total);", "new Item([1, 2])") { Refusal = "was List<Int32> and is now Stack<Int32>" },
        ["reorder a tuple"] = new("public record Item(«(int Net, int Tax)|(int Tax, int Net)» Total);", "new Item((7, 1))") { Refusal = "had the tuple elements (Net, Tax) and now has (Tax, Net)" },
        ["declare the base class"] = new("public record Item(«Gift|Sale» Total); public record Sale(int Cents); public record Gift(int Cents) : Sale(Cents);", "new Item(new Gift(7))") { Refusal = "was Gift and is now Sale" },
        ["reorder priorities"] = new($"{Queued} public enum Stage {{ «New, Paid|Paid, New» }}", "new Item(7)")
        {
            Refusal = "had the priorities New, Paid; keep the order",
        },
        ["rename a value"] = new($"{Staged} public enum Stage {{ New, «Paid|Settled» }}", "new Item(Stage.Paid)")
        {
            Refusal = "The value Stage.Paid was stored as 'Paid' and is gone, and the build has added Stage.Settled as 'Settled'; if it was renamed, keep the stored name by [JsonStringEnumMemberName(\"Paid\")]",
        },
        ["rename a subtype"] = new($"{Shapes} public record «Circle|Disc» : Shape;", "new Item(new Circle())")
        {
            Refusal = "The derived type Circle was stored as 'Circle' and is gone, and the build has added Disc as 'Disc'; if it was renamed, keep the stored name by [Alias(\"Circle\")]",
        },
        ["rename a command"] = new("public class Item { public int Total { get; set; } }") { Command = "«|[Alias(\"Add\")]»", Refusal = "The command Put was stored as 'Put' and is gone" },
        ["class with a constant to record"] = new("public «class Item(int total)|record Item(int Total)» { public static readonly Item Usual = new(7); «public int Total => total;|» }", "Item.Usual")
        {
            Refusal = "The constant Item.Usual was stored as 'Item.Usual' and is gone; keep it in a class",
        },
        ["change a comparer"] = new("public class Item { public int Total { get; set; } }")
        {
            More = "public SortedSet<string> Names { get; } = «[]|new(StringComparer.OrdinalIgnoreCase)»;",
            Refusal = "Shelf.Names, stored as 'names', had the comparer 'ordinal' and now has 'ordinalIgnoreCase'",
        },
        ["add a converter"] = new("public class Item { «|[JsonConverter(typeof(Euros))]» public int Total { get; set; } } public class Euros : JsonConverter<int> {"
            + " public override int Read(ref System.Text.Json.Utf8JsonReader json, Type t, System.Text.Json.JsonSerializerOptions o) => json.GetInt32() * 100;"
            + " public override void Write(System.Text.Json.Utf8JsonWriter json, int value, System.Text.Json.JsonSerializerOptions o) => json.WriteNumberValue(value / 100); }")
        {
            Refusal = "was Int32 and is now [Euros] Int32",
        },
        ["change a known type"] = new("public record Item(object Total); public record Memo(«int?|int» Lines);", "new Item(new Memo(Lines: null))")
        {
            Attribute = "[KnownType(typeof(Memo))]",
            Refusal = "Memo.Lines, stored as 'lines', was Int32? and is now Int32",
        },
    };

    /// <summary>The constructors of a debug build have other instructions.</summary>
    private static readonly Lazy<Dictionary<string, Build[][]>> Builds = new(static () =>
    {
        string[] sources = [.. Changes.Values.SelectMany(static change => new[] { change.Source(isNew: false), change.Source(isNew: true) })];
        Build[][][] levels = [.. new[] { OptimizationLevel.Release, OptimizationLevel.Debug }.Select(level => Build.Compile(sources, level).Chunk(2).ToArray())];
        return Changes.Keys.Select((name, at) => (name, new[] { levels[0][at], levels[1][at] })).ToDictionary();
    });

    public static TheoryData<string> Allowed => [.. Changes.Where(static one => one.Value.Refusal is null).Select(static one => one.Key)];

    public static TheoryData<string> Refused => [.. Changes.Where(static one => one.Value.Refusal is not null).Select(static one => one.Key)];

    [Theory]
    [MemberData(nameof(Allowed))]
    public void An_allowed_change_keeps_the_values_of_log_and_snapshot_and_can_be_rolled_back(string change) => Assert.All(Builds.Value[change], pair =>
    {
        StoredGroup group = new(pair[0]);
        string before = group.Shown;

        Assert.Equal(before, group.FromSnapshot(pair[1]));
        Assert.Equal(before, group.Deploy(pair[1]).Shown);
        Assert.Equal(pair[1].Contract.Fingerprint, group.Words.Agreed!.Contract!.Fingerprint);
        Assert.Equal(Changes[change].IsUsed ? null : before, group.RefusalOfSnapshot(pair[0]) is null ? group.FromSnapshot(pair[0]) : null);
        Assert.Equal(before, group.Deploy(pair[0]).Shown);
    });

    [Theory]
    [MemberData(nameof(Refused))]
    public void Any_other_change_is_refused_at_the_start(string change) => Assert.All(Builds.Value[change], pair =>
    {
        StoredGroup group = new(pair[0]);

        Assert.Contains(Changes[change].Refusal!, group.RefusalOfLog(pair[1]), StringComparison.Ordinal);
        Assert.Equal(group.RefusalOfLog(pair[1]), group.RefusalOfSnapshot(pair[1]));
        Assert.DoesNotContain("update this silo", group.RefusalOfLog(pair[1]), StringComparison.Ordinal);
    });

    [Fact]
    public void No_contract_refuses_its_own_build() => Assert.All(
        Builds.Value.Values.SelectMany(static levels => levels[0]), static build => Assert.Null(build.Contract.Refuse(build.Contract)));

    [Fact]
    public void Debug_and_release_builds_have_the_same_contract() =>
        Assert.All(Builds.Value.Values, static levels => Assert.Equal(levels[0][1].Contract.Fingerprint, levels[1][1].Contract.Fingerprint));

    [Fact]
    public void A_group_without_a_contract_gets_one_from_its_next_build_and_is_then_protected_from_its_first_entry()
    {
        Build[] pair = Builds.Value["add a field that the base class has"][0];
        StoredGroup group = new(pair[0], records: false);
        Assert.Null(group.RefusalOfLog(pair[1]));

        Assert.Contains("'count' held Entity._count", group.Deploy(pair[0]).RefusalOfLog(pair[1]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("int? to int")]
    [InlineData("int? to int in a list")]
    public void Without_a_contract_a_stored_null_still_does_not_become_zero(string change) => Assert.Contains(
        "is null, and no Int32", new StoredGroup(Builds.Value[change][0][0], records: false).RefusalOfSnapshot(Builds.Value[change][0][1]), StringComparison.Ordinal);

    [Fact]
    public void A_library_that_does_not_know_what_an_interface_holds_gets_the_same_fingerprint()
    {
        StoredContract contract = Builds.Value["sorted set to its interface in a command"][0][1].Contract;
        string json = JsonSerializer.Serialize(contract, MessageJson.Options);
        string older = json.Replace("\"holds\":\"sorted set\",", "", StringComparison.Ordinal);

        Assert.NotEqual(json, older);
        Assert.Empty(contract.TypesInCommands);
        Assert.Equal(contract.Fingerprint, JsonSerializer.Deserialize<StoredContract>(older, MessageJson.Options)!.Fingerprint);
    }

    /// <summary>A change of a member that only the state has, and that the handler fills.</summary>
    private static Change Held(string declared, string created, string fill = "Held[\"b\"] = 1; Held[\"a\"] = 2;") => new(Plain)
    {
        More = $"public {declared} Held {{ get; }} = new {created}(); Item Fill(Item item) {{ {fill} return item; }}",
        Stored = "Fill(put.Item)",
        Shown = "Text.Of(Held)",
    };

    private static string Boxed(string set) => $$"""
        {{Plain}}
        public class Box
        {
            public {{set}}<int> Set { get; init; } = new SortedSet<int>();
            public override string ToString() => Text.Of(Set);
        }
        """;

    /// <param name="Item">The class of what the state keeps, with the types that it needs.</param>
    /// <param name="Sample">The item that the old version sends.</param>
    private sealed record Change(string Item, string Sample = "new Item { Total = 7 }")
    {
        /// <summary>A part of the refusal; null if the change is allowed.</summary>
        public string? Refusal { get; init; }

        /// <summary>Whether a new member has a value of its own, so that the old version stops at a snapshot of the new one.</summary>
        public bool IsUsed { get; init; }

        public string Attribute { get; init; } = "";

        public string Command { get; init; } = "";

        public string More { get; init; } = "";

        public string Shown { get; init; } = "Text.Of(Items[0].Total)";

        public string Stored { get; init; } = "put.Item";

        public string Source(bool isNew) => string.Concat($$"""
            {{Item}}
            {{Command}} public sealed class Put : ICommand<int> { public Item Item; }
            {{Attribute}} public sealed class Shelf : IApply<Put, int>
            {
                {{More}}
                public List<Item> Items { get; } = [];
                «public static object Sample() => new Put { Item = {{Sample}} };|»
                public int Apply(Put put, long index) { Items.Add({{Stored}}); return 0; }
                public override string ToString() => {{Shown}};
            }
            """.Split('«', '»').Select((part, at) => at % 2 == 0 ? part : part.Split('|')[isNew ? 1 : 0]));
    }
}
