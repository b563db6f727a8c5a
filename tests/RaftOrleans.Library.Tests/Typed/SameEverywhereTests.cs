using System.Collections.Immutable;
using System.Globalization;

namespace RaftOrleans.Library.Tests.Typed;

/// <summary>With ICU, a state orders and tells apart texts as a process without ICU does. Stored data keeps its content.</summary>
public sealed class SameEverywhereTests
{
    private const string Composed = "Zo\u00EB";
    private const string Decomposed = "Zoe\u0308";
    private const string Ordinal = $"B1,{Decomposed},{Composed},a1";

    private static readonly string[] Seats = ["a1", "B1", Composed, Decomposed];

    [IcuFact]
    public void The_default_comparer_of_a_declared_collection_is_ordinal()
    {
        Node<Hall> node = new();

        Assert.Equal(Ordinal, Seats.Select(seat => node.SendUnchecked(new Do(seat))).ToList()[^1]);
        Assert.Equal(Ordinal, node.Restart().State.ToString());
    }

    [IcuFact]
    public void So_are_those_of_collections_that_handlers_create_of_tuples_and_of_cultures()
    {
        Node<Building> node = new();

        string last = Seats.Select(seat => node.Send(new Do(seat))).ToList()[^1];

        Assert.Equal($"{Ordinal} {Ordinal} {Ordinal} a1,B1,{Decomposed},{Composed} B1", last);
        Assert.Equal(last, node.Restart().State.ToString());
    }

    [IcuFact]
    public void A_snapshot_keeps_the_comparer_that_the_other_nodes_still_have()
    {
        Node<Building> node = new();
        node.SendUnchecked(new Do("a1"));
        Node<Building> restarted = new Node<Building>().Restore(node.Snapshot());

        Assert.Equal(node.SendUnchecked(new Do("B1")), restarted.SendUnchecked(new Do("B1")));
    }

    [IcuFact]
    public void A_snapshot_from_a_machine_without_ICU_loses_no_key()
    {
        string state = $$$"""{"sold":{"$comparer":"default","$value":{"{{{Decomposed}}}":1,"{{{Composed}}}":2} }}""";
        using MemoryStream snapshot = new();
        byte[] json = System.Text.Encoding.UTF8.GetBytes(state);
        new TypedSnapshot(nameof(Hall), json.Length, IsOrdinal: false, null).Write(snapshot, json);

        Assert.Equal(2, new Node<Hall>().Restore(snapshot.ToArray()).State.Sold.Count);
    }

    [IcuFact]
    public void Entries_of_released_versions_replay_to_what_was_acknowledged_and_new_ones_are_ordinal()
    {
        Node<Hall> node = new Node<Hall>().Restore($$$"""{"sold":{"a1":0,"{{{Composed}}}":1}}""");

        // That seat was sold already to the version that applied this entry.
        node.Restart().ApplyReleased(nameof(Do), $$"""{"what":"{{Decomposed}}"}""");

        Assert.Equal($"a1,{Composed}", node.State.ToString());
        Assert.Equal($"B1,{Composed},a1", node.Send(new Do("B1")));
    }

    [Fact]
    public void Handlers_format_alike_in_every_culture()
    {
        CultureInfo.CurrentCulture = new CultureInfo("") { NumberFormat = { NumberDecimalSeparator = "," } };

        Assert.Equal("1.5", new Node<Prices>().Send(new Do("")));
        Assert.Equal("1,5", $"{1.5}");
    }

    /// <summary>The collection of the README's class.</summary>
    internal sealed class Hall : Scripted
    {
        public SortedDictionary<string, int> Sold { get; init; } = [];

        public override string ToString() => string.Join(',', Sold.Keys);

        protected override void Change(string what) => Sold.TryAdd(what, Sold.Count);
    }

    private sealed class Building : Scripted
    {
        public List<SortedSet<string>> Rooms { get; } = [];

        public SortedList<(int, string), bool> Rows { get; } = [];

        public ImmutableSortedSet<string> Names { get; set; } = [];

        public SortedSet<string> Guests { get; } = new(StringComparer.InvariantCultureIgnoreCase);

        public PriorityQueue<string, string> Queue { get; } = new();

        public override string ToString() =>
            $"{string.Join(',', Rooms[0])} {string.Join(',', Rows.Keys.Select(static key => key.Item2))} {string.Join(',', Names)} {string.Join(',', Guests)} {Queue.Peek()}";

        protected override void Change(string what)
        {
            Rooms.Add([]);
            _ = (Rooms[0].Add(what), Rows.TryAdd((1, what), true), Names = Names.Add(what), Guests.Add(what));
            Queue.Enqueue(what, what);
        }
    }

    private sealed class Prices : Scripted
    {
        public double Last { get; set; }

        public override string ToString() => $"{Last}";

        protected override void Change(string what) => Last = 1.5;
    }

    private sealed class IcuFactAttribute : FactAttribute
    {
        public IcuFactAttribute() => Skip = CultureInfo.InvariantCulture.CompareInfo.Compare("a", "B") < 0 ? null : "this process runs without ICU";
    }
}
