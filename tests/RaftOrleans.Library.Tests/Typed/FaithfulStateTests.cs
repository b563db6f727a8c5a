using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace RaftOrleans.Library.Tests.Typed;

public sealed record Do(string What) : ICommand<string>;

/// <summary>A state whose one command has no result but <see cref="object.ToString"/>.</summary>
public abstract class Scripted : IApply<Do, string>
{
    public string Apply(Do command, long index)
    {
        Change(command.What);
        return ToString()!;
    }

    protected abstract void Change(string what);
}

/// <summary>What <see cref="RandomStateTests"/> does not draw: constructors, attributes, and the words of refusals.</summary>
public sealed class FaithfulStateTests
{
    [Fact]
    [Tier(Tier.Gate)]
    public void A_chain_of_any_length_is_kept_in_JSON_that_any_parser_reads()
    {
        Node<Chained> node = new();
        int length = LongTests.Count(20_000, 100_000);
        node.Send(new Do($"{length}"));

        Assert.Equal($"{length + 1}", node.Restart().Send(new Do("1")));
        Assert.Equal(JsonValueKind.Object, JsonElement.Parse(TypedSnapshot.StateOf(node.Snapshot()).Span).ValueKind);
    }

    [Fact]
    public void Views_caches_and_computed_properties_follow_what_is_stored() => Assert.Equal("a,b a,b a,b 2 A-B", AfterRestart<Viewed>("a", "b"));

    [Fact]
    public void Comparers_that_a_declaration_gives_are_kept_also_where_they_read_the_state() =>
        Assert.Equal("b,cc,aaa aaa,b,cc Aaa,b,cc", AfterRestart<Ordered>("aaa", "cc", "b", "AAA"));

    [Fact]
    public void Constructors_setters_and_callbacks_restore_what_is_ignored() => Assert.Equal("True A,B b 2", AfterRestart<Restored>("a", "b"));

    [Fact]
    public void Keys_may_be_objects_that_refer_to_their_collection() => Assert.Equal("a,b,c", AfterRestart<Ringed>("b", "c", "a"));

    [Fact]
    public void Constants_and_shared_collection_expressions_keep_their_identity() => Assert.Equal("True True True True", AfterRestart<Identical>("a", "b"));

    [Fact]
    public void The_constructor_that_sets_an_ignored_member_runs_and_events_do_not_fire_again() => Assert.Equal("2 False 38", AfterRestart<Observed>("a", "b"));

    [Fact]
    public void A_type_that_cannot_be_kept_is_refused_with_each_path_and_a_remedy()
    {
        string refusal = Assert.Throws<InvalidOperationException>(TypedMachine.Define<Careless>).Message;

        Assert.Contains("Careless.Names is a Dictionary, whose order or content can differ between nodes; use SortedDictionary", refusal, StringComparison.Ordinal);
        Assert.Contains("Careless.Boxes[].Content is a HashSet, whose order or content can differ between nodes; use SortedSet", refusal, StringComparison.Ordinal);
        Assert.Contains("Careless._dice is a Random, which cannot be kept; pass random numbers in the command", refusal, StringComparison.Ordinal);
        Assert.Contains("Careless.Pattern is a Regex, which cannot be kept; keep the text", refusal, StringComparison.Ordinal);
        Assert.Contains("Careless.Filter has _regex, which is not stored, and no constructor can set it again", refusal, StringComparison.Ordinal);
        Assert.Contains("Careless.Indexed has _first, which is not stored, and refers to objects that a snapshot replaces", refusal, StringComparison.Ordinal);
        Assert.DoesNotContain("Cache", refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("lazy", "Risky.Numbers is a lazy sequence, which cannot be kept; copy its elements into a List<T>", "listed")]
    [InlineData("lambda", "Risky.Sets[0] has a comparer that other nodes cannot create; keep the comparer in a static readonly field", "static")]
    [InlineData("key", "Risky.Members", "rekey")]
    [InlineData("child", "Risky...Nodes is a part of another JsonNode in the state; keep its path, or a DeepClone()", "clone")]
    [InlineData("subscribe", "Risky.Watched has subscribers that no snapshot holds", "nothing")]
    [InlineData("wrap", "Risky...Wrapper wraps a list that stands elsewhere", "nothing")]
    public void A_value_that_cannot_be_kept_is_refused_at_its_command_and_the_remedy_works(string cause, string reason, string remedy)
    {
        Node<Risky> node = new();
        node.Send(new Do("nothing"));

        string refusal = Assert.Throws<RaftCommandException>(() => node.Send(new Do(cause))).Message;

        Assert.StartsWith($"Do was refused and has changed nothing, because after it {reason}", refusal, StringComparison.Ordinal);
        Assert.Equal("2", node.Send(new Do(remedy)));
        Assert.Equal("3", node.Restart().Send(new Do("nothing")));
    }

    [Fact]
    public void After_an_unchecked_command_the_snapshot_fails_instead_of_losing_and_a_command_can_repair_it()
    {
        Node<Risky> node = new();
        node.SendUnchecked(new Do("lazy"));

        Assert.Contains("Risky.Numbers is a lazy sequence", Assert.ThrowsAny<Exception>(node.Snapshot).Message, StringComparison.Ordinal);
        Assert.Equal("2", node.Send(new Do("nothing")));
        node.Send(new Do("listed"));
        Assert.Equal("4", node.Restart().Send(new Do("nothing")));
    }

    [Fact]
    public void Only_a_state_whose_types_leave_a_doubt_pays_for_checks()
    {
        Assert.False(Node<Chained>.Model.NeedsChecks);
        Assert.False(Node<SameEverywhereTests.Hall>.Model.NeedsChecks);
        Assert.True(Node<Risky>.Model.NeedsChecks);
        Assert.True(Node<Nested>.Model.NeedsChecks);
    }

    /// <summary>The last answer of a node that restarts before each command. A plain object must give the same.</summary>
    private static string AfterRestart<TState>(params string[] commands)
        where TState : Scripted, new()
    {
        Node<TState> node = new();
        TState plain = new();
        string[] answers = [.. commands.Select(what => node.Restart().Send(new Do(what)))];
        Assert.Equal(commands.Select(what => plain.Apply(new Do(what), 0)), answers);
        return answers[^1];
    }

    private sealed class Chained : Scripted
    {
        public Link<int>? First { get; set; }

        public override string ToString()
        {
            int length = 0;
            for (Link<int>? link = First; link is not null; link = link.Next)
            {
                length++;
            }

            return $"{length}";
        }

        protected override void Change(string what)
        {
            for (int left = int.Parse(what, CultureInfo.InvariantCulture); left > 0; left--)
            {
                First = new Link<int> { Next = First };
            }
        }
    }

    private sealed class Nested : Scripted
    {
        public SortedDictionary<string, Nested> Children { get; } = [];

        protected override void Change(string what) => Children[what] = new Nested();
    }

    private sealed class Viewed : Scripted
    {
        private readonly List<string> _items = [];

        [JsonIgnore]
        private readonly Func<string> _joined;

        public Viewed() => (Stored, Ignored, _joined) = (_items.AsReadOnly(), _items.AsReadOnly(), () => string.Join('-', _items).ToUpperInvariant());

        public ReadOnlyCollection<string> Stored { get; }

        [JsonIgnore]
        public ReadOnlyCollection<string> Ignored { get; }

        public IList<string> Computed => _items;

        public int Longest => _items.Max(static item => item.Length);

        public override string ToString() => $"{string.Join(',', Stored)} {string.Join(',', Ignored)} {string.Join(',', Computed)} {_items.Count} {_joined()}";

        protected override void Change(string what) => _items.Add(what);
    }

    private sealed class Ordered : Scripted
    {
        public Ordered() => ByArrival = new(Comparer<string>.Create((x, y) => Rank[x].CompareTo(Rank[y])));

        public SortedSet<string> ByLength { get; set; } = new(Comparer<string>.Create(static (x, y) => x.Length.CompareTo(y.Length)));

        public SortedSet<string> ByArrival { get; }

        public SortedDictionary<string, int> Rank { get; } = new(StringComparer.OrdinalIgnoreCase);

        public ImmutableSortedSet<string> Names { get; private set; } = ImmutableSortedSet.Create<string>(StringComparer.OrdinalIgnoreCase, "Aaa");

        public override string ToString() => $"{string.Join(',', ByLength)} {string.Join(',', ByArrival)} {string.Join(',', Names)}";

        protected override void Change(string what)
        {
            Rank.TryAdd(what, char.ToLowerInvariant(what[0]));
            _ = (ByLength.Add(what), ByArrival.Add(what), Names = Names.Add(what));
        }
    }

    private sealed class Word(string text)
    {
        public string Text { get; } = text;

        [JsonIgnore]
        public string Upper { get; } = text.ToUpperInvariant();
    }

    private sealed class Words : KeyedCollection<string, Word>
    {
        protected override string GetKeyForItem(Word item) => item.Text;
    }

    private sealed class Restored : Scripted, IJsonOnDeserialized
    {
        [JsonIgnore]
        private Regex _last = new("^$");

        [JsonIgnore]
        private int _count;

        public Words All { get; } = [];

        public string Pattern { get => _last.ToString(); set => _last = new Regex(value); }

        public void OnDeserialized() => _count = All.Count;

        public override string ToString() => $"{All.Contains("a")} {string.Join(',', All.Select(static word => word.Upper))} {_last} {_count}";

        protected override void Change(string what)
        {
            All.Add(new Word(what));
            (_last, _count) = (new Regex(_count == 0 || _last.IsMatch("a") ? what : "lost"), _count + 1);
        }
    }

    [System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "MA0096", Justification = "Only its order is tested.")]
    private sealed class Member(string name) : IComparable<Member>
    {
        public SortedSet<Member>? Club { get; set; }

        public string Name { get; set; } = name;

        public int CompareTo(Member? other) => string.CompareOrdinal(Name, other!.Name);
    }

    private sealed class Ringed : Scripted
    {
        public Member First { get; } = new("a") { Club = [] };

        public override string ToString() => string.Join(',', First.Club!.Select(static member => member.Name));

        protected override void Change(string what) => _ = First.Club!.Add(First) | First.Club.Add(new Member(what) { Club = First.Club });
    }

    private sealed class Role(string name)
    {
        public string Name => name;
    }

    private sealed class Option<T>
    {
        public static readonly Option<T> None = new();
    }

    private sealed record Line(IReadOnlyList<string> Tags);

    private sealed class Identical : Scripted
    {
        private static readonly Role Admin = new("admin");
        private static readonly object Tombstone = new();

        private readonly List<Line> _lines = [];
        private Role? _role;
        private Option<int>? _option;
        private object? _mark;

        public override string ToString() => $"{_role == Admin} {_option == Option<int>.None} {_mark == Tombstone} {_lines[0] == _lines[1]}";

        protected override void Change(string what)
        {
            _ = (_role ??= Admin, _option ??= Option<int>.None, _mark ??= Tombstone);
            Line line = new([what]);
            _lines.AddRange(line, line with { });
        }
    }

    private sealed class Tax
    {
        public Tax()
        {
        }

        public Tax(int percent) => (Percent, Twice) = (percent, 2 * percent);

        public int Percent { get; }

        [JsonIgnore]
        public int Twice { get; }
    }

    private sealed class Observed : Scripted
    {
        private readonly ObservableCollection<string> _items = [];
        private int _changes;
        private JsonObject? _json;
        private Tax? _tax;

        public Observed() => _items.CollectionChanged += (_, _) => _changes++;

        public override string ToString() => $"{_changes} {_json!["A"] is null} {_tax!.Twice}";

        protected override void Change(string what)
        {
            _items.Add(what);
            _ = (_json ??= new(new JsonNodeOptions { PropertyNameCaseInsensitive = true }) { ["a"] = 1 }, _tax ??= new Tax(19));
        }
    }

    private sealed class Filter(string text)
    {
        [JsonIgnore]
        private readonly Regex _regex = new(text);

        public string Pattern { get; } = text;

        public bool Accepts(string what) => _regex.IsMatch(what);
    }

    private sealed class Indexed
    {
        [JsonIgnore]
        private readonly Payment _first;

        public Indexed() => _first = Payments[0];

        public List<Payment> Payments { get; } = [new()];

        public int Amount => _first.Amount;
    }

    private sealed class Careless : Scripted
    {
        private readonly Random _dice = new(7);

        public Dictionary<string, int> Names { get; set; } = [];

        public List<Box<HashSet<int>>> Boxes { get; } = [];

        public Regex? Pattern { get; set; }

        public Filter? Filter { get; set; }

        public Indexed? Indexed { get; set; }

        [JsonIgnore]
        public Dictionary<string, int> Cache { get; } = [];

        protected override void Change(string what) => Names[what] = _dice.Next();
    }

    private sealed class Risky : Scripted
    {
        private static readonly Comparer<int> Backwards = Comparer<int>.Create(static (x, y) => y.CompareTo(x));

        public int Commands { get; private set; }

        public IEnumerable<int> Numbers { get; set; } = [];

        public List<SortedSet<int>> Sets { get; } = [];

        public List<JsonNode> Nodes { get; } = [new JsonObject { ["a"] = new JsonArray() }];

        public ObservableCollection<int> Watched { get; } = [];

        public Collection<SortedSet<int>>? Wrapper { get; set; }

        public SortedSet<Member> Members { get; } = [new("a"), new("b")];

        public override string ToString() => $"{Commands}";

        protected override void Change(string what)
        {
            Commands++;
            switch (what)
            {
                case "lazy": Numbers = Sets.Select(static set => set.Count); break;
                case "listed": Numbers = Sets.ConvertAll(static set => set.Count); break;
                case "lambda": Sets.Add(new(Comparer<int>.Create(static (x, y) => y.CompareTo(x)))); break;
                case "static": Sets.Add(new(Backwards)); break;
                case "child": Nodes.Add(Nodes[0]["a"]!); break;
                case "clone": Nodes.Add(Nodes[0]["a"]!.DeepClone()); break;
                case "subscribe": Watched.CollectionChanged += (_, _) => Commands++; break;
                case "wrap": Wrapper = new(Sets); break;
                case "key": Members.Min!.Name = "z"; break;
                case "rekey": _ = Members.Remove(Members.Min!) && Members.Add(new("z")); break;
            }
        }
    }
}
