namespace RaftOrleans.Library.Tests.Typed.Contracts;

/// <summary>A command, a query and a result declare their collection by an interface. The handler notes class and elements.</summary>
[Tier(Tier.Gate)]
public sealed class MessageInterfaceTests
{
    private const string Pairs = "{ [\"b\"] = 1, [\"a\"] = 2 }";

    private static readonly (string Before, string After, string Sample)[] Allowed =
    [
        ("SortedSet<int>", "IReadOnlyCollection<int>", "[2, 1]"),
        ("SortedSet<int>", "IReadOnlySet<long>", "[2, 1]"),
        ("SortedSet<string>", "ISet<string>", "new(new Backwards()) { \"a\", \"b\" }"),
        ("SortedDictionary<string, int>", "IReadOnlyDictionary<string, int>", $"new() {Pairs}"),
        ("SortedList<string, int>", "IDictionary<string, int>", $"new(new Backwards()) {Pairs}"),
        ("ImmutableSortedSet<int>", "IImmutableSet<int>", "[2, 1]"),
        ("List<SortedSet<int>>", "IReadOnlyList<ISet<int>>", "[[2, 1]]"),
        ("HashSet<int>", "IEnumerable<int>", "[2, 1]"),
        ("ISet<int>", "ICollection<int>", "new HashSet<int> { 2, 1 }"),
        ("Stack<int>", "IEnumerable<int>", "new([2, 1])"),
    ];

    private static readonly (string Before, string After, string Sample)[] Refused =
    [
        ("IDictionary<string, int>", "SortedDictionary<string, int>", $"new Dictionary<string, int> {Pairs}"),
        ("List<int>", "ISet<int>", "[1, 1]"),
        ("SortedSet<long>", "ISet<int>", "[1]"),
        ("SortedDictionary<string, int>", "IEnumerable<KeyValuePair<string, int>>", $"new() {Pairs}"),
        ("(Box<SortedSet<int>>, Box<ISet<int>>)[]", "(Box<ISet<int>>, Box<ISet<int>>)[]", "[]"),
    ];

    private static readonly Lazy<Build[][]> Builds = new(static () =>
    [
        .. Build.Compile([.. Allowed.Concat(Refused).SelectMany(static (change, at) =>
            new[] { Source(change.Before, change.Sample), Source(change.After, at == 0 ? change.Sample : "default") })]).Chunk(2),
    ]);

    [Fact]
    public void A_replay_gives_the_handler_the_collection_that_it_got_before() => Assert.All(Builds.Value[..Allowed.Length], static pair =>
    {
        StoredGroup group = new(pair[0]);
        string before = group.Shown;

        Assert.Equal(before, group.FromSnapshot(pair[1]));
        Assert.Equal(before, group.Deploy(pair[1]).Shown);
        Assert.Equal(pair[1].Contract.Fingerprint, group.Words.Agreed!.Contract!.Fingerprint);
        Assert.Equal(before, group.Deploy(pair[0]).Shown);
        Assert.Equal(before + before, group.TakeSnapshot().Send().Deploy(pair[1]).Shown);
    });

    [Fact]
    public void A_type_that_would_change_stored_elements_is_refused() => Assert.All(Builds.Value[Allowed.Length..], static pair =>
        Assert.Contains("declare it as before", new StoredGroup(pair[0]).RefusalOfLog(pair[1]), StringComparison.Ordinal));

    [Fact]
    public void A_rollback_stops_at_a_command_that_its_class_would_sort()
    {
        Build[] pair = Builds.Value[0];
        StoredGroup group = new StoredGroup(pair[0]).Deploy(pair[1]).Send();

        Assert.Equal("SortedSet`1[1,2]List`1[2,1]", group.Deploy(pair[1]).Shown);
        Assert.Contains("an order of the elements in 'items'", group.RefusalOfReplay(pair[0]), StringComparison.Ordinal);
    }

    private static string Source(string type, string sample) => $$"""
        public sealed class Backwards : IComparer<string> { public int Compare(string x, string y) => string.CompareOrdinal(y, x); }
        public sealed record Box<T>(T Content);
        public sealed record Put({{type}} Items) : ICommand<{{type}}>;
        public sealed record Echo({{type}} Items) : IQuery<{{type}}>;
        public sealed class Shelf : IApply<Put, {{type}}>, IAnswer<Echo, {{type}}>
        {
            string _seen = "";
            public static object Sample() => new Put({{sample}});
            public {{type}} Apply(Put put, long index) { _seen += put.Items.GetType().Name + Text.Of(put.Items); return put.Items; }
            public {{type}} Answer(Echo echo) => echo.Items;
            public override string ToString() => _seen;
        }
        """;
}
