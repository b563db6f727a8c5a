using System.Collections.Frozen;
using System.Collections.ObjectModel;
using System.Runtime.Serialization;
using Newtonsoft.Json;

namespace RaftOrleans.Grains.Tests.StateFormats;

/// <summary>The constructors, setters and converters of a class do after a read what they do with Orleans' JSON.</summary>
public sealed class OwnCodeTests
{
    private readonly Build _build = new(typeof(OwnCodeTests), static settings => settings.Converters.Add(new CentsAsNumber()));

    [Fact]
    public void A_constructor_and_a_setter_connect_what_is_not_stored()
    {
        Family read = _build.Copy(new Family([new Child()]) { Guest = new Child() });

        Assert.All([read.Children[0], read.Guest!], child => Assert.Same(read, child.Parent));
    }

    [Fact]
    public void Setters_run_in_the_order_of_the_members()
    {
        Menu read = _build.Copy(new Menu { Items = ["tea", "hat"], Index = 1, IsClosed = true });

        Assert.Equal(("hat", true), (read.Shown, read.IsClosed));
    }

    [Fact]
    public void A_static_instance_that_a_constructor_chooses_is_neither_changed_nor_copied()
    {
        List<Plan> read = _build.Copy(new List<Plan> { new(isGold: true), new(isGold: false) { Limits = [77] } });

        Assert.Equal((1, 77), (Plan.Silver[0], read[1].Limits[0]));
        Assert.Same(Unit.Kilo, read[0].Unit);
    }

    [Fact]
    public void Views_callbacks_and_converters_keep_working()
    {
        Index read = _build.Copy(new Index { Price = new Cents(5), Tags = null });
        read.Map["tea"] = 1;

        Assert.Equal(["tea"], read.Keys);
        Assert.Equal((5, 0), (read.Price!.Value.Amount, read.Tags!.Count));
        Assert.True(_build.Copy<IReadOnlySet<string>>(FrozenSet.Create(StringComparer.OrdinalIgnoreCase, "tea")).Contains("TEA"));
    }

    [Fact]
    public void A_view_of_a_field_that_is_not_stored_fails_the_write()
    {
        Basket basket = new();
        basket.Add(1);

        Exception refusal = Assert.Throws<InvalidOperationException>(() => _build.Write(basket));

        Assert.StartsWith("its member 'Items'", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_view_that_a_constructor_gives_to_an_init_fails_the_write()
    {
        CountedBasket basket = new();
        basket.Add(1);

        Exception refusal = Assert.Throws<InvalidOperationException>(() => _build.Write(basket));

        Assert.StartsWith("its member 'Items'", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_read_only_collection_that_only_initializers_set_is_no_view_of_a_cache()
    {
        Tagged read = _build.Copy(new Tagged { Tags = new(["tea", "hat"]) });

        Assert.Equal(["tea", "hat"], read.Tags);
        Assert.Equal(6, read.Letters);
    }

    [Fact]
    public void A_number_keeps_its_decimals_and_its_sign_although_it_equals_the_initial_one()
    {
        Checked read = _build.Copy(new Checked { Price = 1.50m, Slope = -0.0 });

        Assert.Equal((2, true), (read.Price.Scale, double.IsNegative(read.Slope)));
    }

    [Fact]
    public void A_setter_gets_a_pair_that_differs_from_the_initial_one() =>
        Assert.Equal(KeyValuePair.Create("tea", 2), _build.Copy(new Checked { Best = new("tea", 2) }).Best);

    [Fact]
    public void A_collection_expression_in_an_object_comes_back_as_a_list()
    {
        IReadOnlyList<int>[] written = [[0], [7], [1, 2]];

        List<object> read = _build.Copy(new List<object>(written));

        Assert.Equal(["0", "7", "1,2"], read.Select(static items => string.Join(',', Assert.IsType<List<int>>(items))));
    }

    private readonly record struct Cents(long Amount);

    private sealed class CentsAsNumber : JsonConverter<Cents>
    {
        public override void WriteJson(JsonWriter writer, Cents value, JsonSerializer serializer) => writer.WriteValue(value.Amount);

        public override Cents ReadJson(
            JsonReader reader, Type objectType, Cents existingValue, bool hasExistingValue, JsonSerializer serializer) =>
            new((long)reader.Value!);
    }

    private sealed class Child
    {
        [JsonIgnore]
        public Family? Parent { get; set; }
    }

    private sealed class Family
    {
        public Family(List<Child> children)
        {
            Children = children;
            children.ForEach(child => child.Parent = this);
        }

        public List<Child> Children { get; }

        public Child? Guest { get; set => (field = value)?.Parent = this; }
    }

    private sealed class Menu
    {
        public List<string> Items { get; set; } = [];

        public int Index { get; set => (field, Shown) = IsClosed ? throw new InvalidOperationException("closed") : (value, Items[value]); }

        public bool IsClosed { get; set; }

        [JsonIgnore]
        public string? Shown { get; private set; }
    }

    private sealed class Unit(string name)
    {
        public static readonly Unit Kilo = new("kg");

        public string Name { get; } = name;
    }

    private sealed class Plan(bool isGold)
    {
        public static readonly List<int> Gold = [9];
        public static readonly List<int> Silver = [1];

        public bool IsGold { get; } = isGold;

        public List<int> Limits { get; set; } = isGold ? Gold : Silver;

        public Unit Unit { get; } = Unit.Kilo;

        [JsonIgnore]
        public Lock Gate { get; } = new();
    }

    private sealed class Index
    {
        public Index() => Keys = Map.Keys;

        public Dictionary<string, int> Map { get; } = [];

        public IEnumerable<string> Keys { get; }

        public Cents? Price { get; set; }

        public List<string>? Tags { get; set; }

        [OnDeserialized]
        private void Fill(StreamingContext context) => Tags ??= [];
    }

    private sealed class Tagged
    {
        private int? _letters;

        public ReadOnlyCollection<string> Tags { get; init; } = ReadOnlyCollection<string>.Empty;

        public int Letters => _letters ??= Tags.Sum(static tag => tag.Length);
    }

    private sealed class Checked
    {
        public decimal Price { get; set => field = Math.Abs(value); } = 1.5m;

        public double Slope { get; set => field = Math.Min(value, 1); }

        public KeyValuePair<string, int> Best { get; set => (field, IsDirty) = (value, true); }

        [JsonIgnore]
        public bool IsDirty { get; set; }
    }

    /// <summary>Its list changes only together with a stored member, so it counts as a cache.</summary>
    private sealed class CountedBasket
    {
        private readonly List<int> _all = [];

        public CountedBasket() => Items = _all.AsReadOnly();

        public IReadOnlyList<int> Items { get; init; }

        public int Count { get; set; }

        public void Add(int item) => _all.Insert(Count++, item);
    }

    private sealed class Basket
    {
        private readonly List<int> _all = [];

        public Basket() => Items = _all.AsReadOnly();

        public IReadOnlyList<int> Items { get; }

        public void Add(int item) => _all.Add(item);
    }
}
