using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Numerics;
using System.Runtime.Serialization;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;

namespace RaftOrleans.Grains.Tests.StateFormats;

/// <summary>What one build writes, it reads back equal, or the write fails and names the member.</summary>
public sealed class DefaultFormatTests
{
    private readonly Build _build = new(typeof(DefaultFormatTests));

    [Fact]
    public void Zero_false_and_null_replace_what_an_initializer_gives()
    {
        Voucher read = _build.Copy(new Voucher { UsesLeft = 0, IsActive = false, Owner = null, Tags = [] });

        Assert.Equal((0, false, null, 0), (read.UsesLeft, read.IsActive, read.Owner, read.Tags.Count));
        Assert.True(_build.IsSure(typeof(Voucher)));
    }

    [Fact]
    public void Private_setters_and_fields_come_back_once_also_behind_two_getters()
    {
        Purse purse = new();
        purse.Buy("tea", 100);

        Purse read = _build.Copy(purse);

        Assert.Equal((100, "tea", "tea"), (read.Spent, string.Join(',', read.Items), string.Join(',', read.Sorted)));
        Assert.True(_build.IsSure(typeof(Purse)));
    }

    [Fact]
    public void A_read_changes_no_instance_that_an_initializer_shares()
    {
        Sharing read = _build.Copy(new Sharing { Tags = ["mine"], Inner = new Holder<List<string>> { Value = ["inner"] }, Second = [2] });

        Assert.Equal(["common"], Sharing.Common);
        Assert.Equal(("mine", "inner"), (Assert.Single(read.Tags), Assert.Single(read.Inner.Value!)));
        Assert.Equal((0, 1), (read.First.Count, read.Second.Count));
    }

    [Fact]
    public void A_view_and_a_comparer_of_the_constructor_still_work_after_a_read()
    {
        Wired state = new();
        state.Items.Add(1);
        state.ByLength.Add("tea");

        Wired read = _build.Copy(state);
        read.Items.Add(2);

        Assert.Equal([1, 2], read.View);
        Assert.Contains("hat", read.ByLength);
        WiredByArgument other = _build.Copy(new WiredByArgument([1]));
        other.Items.Add(2);
        Assert.Equal([1, 2], other.View);
    }

    [Fact]
    public void Collections_keep_their_kind_and_their_order()
    {
        int[] items = [3, 1, 2];
        Dictionary<int, int> map = items.ToDictionary(static key => key);
        IEnumerable[] all =
        [
            items, items.ToList(), new Stack<int>(items), new Queue<int>(items), new LinkedList<int>(items), items.ToHashSet(),
            new ConcurrentStack<int>(items), new ConcurrentQueue<int>(items), new SortedSet<int>(items), items.ToImmutableArray(),
            items.ToImmutableList(), ImmutableStack.Create(items), ImmutableQueue.Create(items), items.ToImmutableHashSet(),
            items.ToImmutableSortedSet(), items.AsReadOnly(), new ObservableCollection<int>(items),
            new ArrayList(items.Select(static one => (long)one).ToList()),
            map, new SortedDictionary<int, int>(map), new SortedList<int, int>(map), new OrderedDictionary<int, int>(map), map.AsReadOnly(),
            new ConcurrentDictionary<int, int>(map), map.ToImmutableDictionary(), map.ToImmutableSortedDictionary(),
            new[,] { { 1, 2 }, { 3, 4 } },
        ];

        Assert.All(all, one =>
        {
            IEnumerable read = (IEnumerable)new Build(typeof(Build)).Copy(new Holder<object> { Value = one }).Value!;
            Assert.Equal(one.GetType(), read.GetType());
            Assert.Equal(one.Cast<object>(), read.Cast<object>());
        });
    }

    [Fact]
    public void The_comparers_of_dotnet_are_kept()
    {
        StringComparer comparer = StringComparer.OrdinalIgnoreCase;

        Assert.Contains("TEA", _build.Copy(new HashSet<string>(["tea"], comparer)));
        Assert.Equal(1, _build.Copy(new SortedDictionary<string, int>(comparer) { ["tea"] = 1 })["TEA"]);
        Assert.Equal(1, _build.Copy(ImmutableDictionary.Create<string, int>(comparer).Add("tea", 1))["TEA"]);
        Assert.Equal(1, _build.Copy(new Dictionary<string, int>(comparer) { ["tea"] = 1 }.AsReadOnly())["TEA"]);
    }

    [Fact]
    public void Single_values_keep_their_type_also_where_it_is_not_declared()
    {
        object[] all =
        [
            1, 2L, 1.0, float.NaN, double.NegativeInfinity, 1.50m, 'x', "2030-01-01T00:00:00+02:00", true, DayOfWeek.Monday, Guid.NewGuid(),
            DateTime.UnixEpoch, DateTime.MaxValue, new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.FromHours(2)), TimeSpan.MinValue,
            DateOnly.MaxValue, ulong.MaxValue, BigInteger.Pow(10, 30), new Uri("urn:hat"), (1, "a"), Tuple.Create(1, 2),
            KeyValuePair.Create(1, 0),
        ];

        Assert.Equal(all, _build.Copy(all));
        Assert.True(_build.Copy(new Holder<ImmutableArray<int>>()).Value.IsDefault);
        Assert.Equal([1, 2], _build.Copy(new byte[] { 1, 2 }));
    }

    [Fact]
    public void A_union_keeps_its_case()
    {
        Answer[] read = _build.Copy<Answer[]>([new Point(1, 0), 2, default]);

        Assert.Equal([new Point(1, 0), 2, null], read.Select(static one => one.Value));
    }

    [Fact]
    public void Any_key_of_a_dictionary_comes_back()
    {
        Dictionary<string, string> texts = new() { ["$id"] = "a", ["$ref"] = "1" };
        Dictionary<Point, int> points = new() { [new Point(0, 1)] = 2 };

        Assert.Equal(texts, _build.Copy(texts));
        Assert.Equal(points, _build.Copy(points));
    }

    [Fact]
    public void Shared_objects_stay_one_also_in_a_cycle_through_a_constructor()
    {
        Person ann = new("ann", []);
        ann.Friends.Add(new Person("bob", [ann]));

        Person read = _build.Copy(ann);

        Assert.Same(read, read.Friends[0].Friends[0]);
    }

    [Fact]
    public void A_query_and_a_collection_expression_are_stored_by_their_items()
    {
        Assert.Equal(
            [2, 4], _build.Copy(new Holder<IEnumerable<int>> { Value = Enumerable.Range(1, 2).Select(static one => 2 * one) }).Value);
        Assert.Equal([1, 2], _build.Copy(new Holder<IReadOnlyList<int>> { Value = [1, 2] }).Value);
    }

    [Fact]
    public void A_class_with_a_cache_or_a_getter_that_depends_on_the_time_keeps_working()
    {
        Cached state = new() { Prices = [1, 2] };
        _ = state.Total + state.Square(2);

        Assert.Equal(3, _build.Copy(state).Total);
        Assert.DoesNotContain("total", _build.Write(state), StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public void The_converters_attributes_and_callbacks_of_the_application_count()
    {
        Build build = new(typeof(DefaultFormatTests), static settings =>
        {
            settings.Converters.Add(new StringEnumConverter());
            settings.ContractResolver = new DefaultContractResolver { NamingStrategy = new CamelCaseNamingStrategy() };
        });
        Annotated state =
            new() { Day = DayOfWeek.Sunday, Since = DateTime.UnixEpoch.AddDays(1), Secret = "hidden", Free = new JObject { ["a"] = 0 } };

        string json = build.Write(state);

        Assert.EndsWith("""
            "day":"Sunday","from":86400,"free":{"a":0}}
            """, json, StringComparison.Ordinal);
        Assert.Equal((state.Since, "restored"), (build.Read<Annotated>(json).Since, build.Read<Annotated>(json).Secret));
    }

    [Fact]
    public void What_the_format_cannot_bring_back_fails_the_write_with_its_member()
    {
        Counter counter = new();
        counter.Count();
        PriorityQueue<int, int> queue = new([(1, 1)]);

        Refuses("Value.IsUsed", counter);
        Refuses("Value._seen", new Sieve().Having(1));
        Refuses("Value.Note", new Inside { Note = "x" });
        Refuses("Value", new Random(1));
        Refuses("Value", queue);
        Refuses("Value", "\ud83d");
        Refuses("Value", new SortedSet<int>(Comparer<int>.Create(static (one, other) => other - one)) { 1 });
        Refuses("Value.Owner", new Labelled { Owner = "ann" });

        void Refuses<T>(string member, T value) => Assert.StartsWith(
            $"its member '{member}",
            Assert.Throws<InvalidOperationException>(() => _build.Write(new Holder<T> { Value = value })).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_state_that_is_too_deep_fails_its_write()
    {
        Holder<object> Chain(int length) =>
            Enumerable.Range(0, length).Aggregate(new Holder<object>(), static (next, _) => new() { Value = next });
        Build build = new(typeof(Build));

        Assert.NotNull(build.Copy(Chain(FormCatalog.MaxDepth - 2)).Value);
        Assert.Throws<InvalidOperationException>(() => build.Write(Chain(FormCatalog.MaxDepth)));
    }

    private sealed record Point(int X, int Y = 5);

    private union Answer(Point, int);

    private sealed class Holder<T>
    {
        public T? Value { get; set; }
    }

    private sealed class Voucher
    {
        public int UsesLeft { get; set; } = 3;

        public bool IsActive { get; set; } = true;

        public string? Owner { get; set; } = "nobody";

        public List<string> Tags { get; set; } = ["new"];
    }

    private sealed class Purse
    {
        private readonly List<string> _items = [];

        public long Spent { get; private set; }

        public IReadOnlyList<string> Items => _items.AsReadOnly();

        public List<string> Sorted => [.. _items.Order(StringComparer.Ordinal)];

        public void Buy(string item, long price)
        {
            _items.Add(item);
            Spent += price;
        }
    }

    private sealed class Sharing
    {
        public static readonly List<string> Common = ["common"];

        public Sharing() => First = Second = [];

        public List<string> Tags { get; set; } = Common;

        public Holder<List<string>> Inner { get; set; } = new() { Value = Common };

        public List<int> First { get; set; }

        public List<int> Second { get; set; }
    }

    private sealed class Wired
    {
        public Wired() => View = Items.AsReadOnly();

        public ReadOnlyCollection<int> View { get; }

        public List<int> Items { get; } = [];

        public HashSet<string> ByLength { get; } =
            new(EqualityComparer<string>.Create(static (one, other) => one?.Length == other?.Length, static text => text.Length));
    }

    private sealed class WiredByArgument(List<int> items)
    {
        public IReadOnlyList<int> View { get; } = items.AsReadOnly();

        public List<int> Items { get; } = items;
    }

    private sealed class Person(string name, List<Person> friends)
    {
        public string Name => name;

        public List<Person> Friends => friends;
    }

    private sealed class Cached
    {
        private readonly Dictionary<int, int> _squares = [];
        private int? _total;
        private int _looks;

        public List<int> Prices { get; init; } = [];

        public int Total => _total ??= Prices.Sum();

        public long Age => ++_looks + 0L;

        public int Square(int number) => _squares.TryGetValue(number, out int known) ? known : _squares[number] = number * number;
    }

    private sealed class Annotated
    {
        public DayOfWeek Day { get; set; } = DayOfWeek.Monday;

        [JsonProperty("from")]
        [JsonConverter(typeof(UnixDateTimeConverter))]
        public DateTime Since { get; set; }

        [JsonIgnore]
        public string? Secret { get; set; }

        public JObject? Free { get; set; }

        [OnDeserialized]
        private void Restore(StreamingContext context) => Secret = "restored";
    }

    private sealed class Counter
    {
        private int _calls;

        public int Step { get; set; } = 1;

        public bool IsUsed => _calls > 0;

        public void Count() => _calls += Step;
    }

    private sealed class Sieve
    {
        private readonly HashSet<int> _seen = [];

        public bool Has(int number) => _seen.Contains(number);

        public Sieve Having(int number)
        {
            _seen.Add(number);
            return this;
        }
    }

    private sealed class Inside
    {
        internal string? Note { get; set; }
    }

    private sealed class Labelled : List<int>
    {
        public string? Owner { get; set; }
    }
}
