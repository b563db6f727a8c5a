using System.ComponentModel;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;
using Newtonsoft.Json.Serialization;
using Orleans.Transactions;
using Orleans.Transactions.Abstractions;

namespace RaftOrleans.Grains.Tests.StateFormats;

/// <summary>The second build adds members. The first one returns, and changes what the second has stored.</summary>
public sealed class ClassVersionTests
{
    private readonly Build _first = new(typeof(First));
    private readonly Build _second = new(typeof(Second), static settings => settings.Converters.Add(new StringEnumConverter()));

    private string Stored => _second.Write(new Second.Cart
    {
        Coupons = ["spring"],
        Best = new Second.Line { Name = "best", Discount = 1 },
        Lines = [new() { Name = "tea", Discount = 2 }, new() { Name = "hat", Discount = 0 }],
        Saved = { ["a"] = new Second.Line { Name = "cap", Discount = 4 } },
    });

    [Fact]
    public void An_added_member_gets_its_initializer_from_an_earlier_state()
    {
        Second.Cart cart = _second.Read<Second.Cart>(_first.Write(new First.Cart { Lines = [new() { Name = "tea" }] }));

        Assert.Equal((9, 0), (cart.Lines[0].Discount, cart.Coupons.Count));
    }

    [Fact]
    public void It_survives_the_writes_of_the_earlier_build_where_names_keys_and_content_give_its_place()
    {
        string once = _first.Change<First.Cart>(Stored, static cart =>
        {
            (cart.Best!.Name, cart.Saved["a"].Name) = ("better", "red cap");
            cart.Lines.Reverse();
            cart.Lines.Insert(0, new First.Line { Name = "new" });
        });

        Second.Cart cart = _second.Read<Second.Cart>(_first.Change<First.Cart>(once, static cart => cart.Total = 7));

        Assert.Equal("better 1, new 9, hat 0, tea 2, red cap 4", string.Join(", ", [cart.Best, .. cart.Lines, cart.Saved["a"]]));
        Assert.Equal((7, "spring"), (cart.Total, Assert.Single(cart.Coupons)));
    }

    [Fact]
    public void It_goes_with_the_object_that_has_it()
    {
        string changed = _first.Change<First.Cart>(Stored, static cart =>
        {
            cart.Lines.RemoveAt(0);
            cart.Saved.Clear();
        });

        Assert.Equal("hat 0", string.Join(", ", _second.Read<Second.Cart>(changed).Lines));
    }

    [Fact]
    public void A_write_fails_where_it_cannot_tell_the_place()
    {
        string twice = _second.Write(new Second.Cart { Lines = [new() { Discount = 1 }, new() { Discount = 2 }] });

        Refuses(Stored, static cart => cart.Lines[0].Name = "green tea");
        Refuses(Stored, static cart => cart.Saved = new() { ["b"] = cart.Saved["a"] });
        Refuses(Stored, static cart => (cart.Best, cart.Saved["a"]) = (cart.Saved["a"], cart.Best!));
        Refuses(Stored, static cart => cart.Best = cart.Lines[0]);
        Refuses(Stored, static cart => (cart.Lines, cart.Best) = ([.. cart.Lines, cart.Best!], new First.Line()));
        Refuses(twice, static cart => cart.Lines.RemoveAt(0));

        void Refuses(string stored, Action<First.Cart> change) => Assert.Contains(
            "'Discount', which this build lacks",
            Assert.Throws<InvalidOperationException>(() => _first.Change(stored, change)).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_kept_member_keeps_a_shared_value_but_cannot_follow_a_shared_object()
    {
        (Second.Price price, Second.Line line) = (new(5), new());
        string values = _second.Write(new Second.Cart { Bonus = price, Price = price });
        string objects = _second.Write(new Second.Cart { Last = line, Best = line });

        Second.Cart cart = _second.Read<Second.Cart>(_first.Change<First.Cart>(values, static cart => cart.Price = new First.Price(6)));

        Assert.Equal((5, 6), (cart.Bonus!.Cents, cart.Price!.Cents));
        Assert.NotNull(_first.Read<First.Cart>(objects).Best);
        Assert.Throws<InvalidOperationException>(() => _first.Change<First.Cart>(objects, static cart => cart.Total++));
    }

    [Fact]
    public void An_item_that_refers_to_its_owner_does_not_change_with_it()
    {
        Second.Cart cart = new();
        cart.Lines.Add(new Second.Line { Discount = 2, Owner = cart });

        string changed = _first.Change<First.Cart>(_second.Write(cart), static read => read.Total++);

        Assert.Equal(2, _second.Read<Second.Cart>(changed).Lines[0].Discount);
    }

    [Fact]
    public void Ordinary_changes_of_a_class_read_as_their_author_expects()
    {
        First.Sheet sheet = new() { Name = "TEA", Hours = { [DayOfWeek.Monday] = 8 } };
        sheet.Add(5);
        string stored = _first.Write(sheet);

        Second.Sheet read = _second.Read<Second.Sheet>(stored);
        Exception refusal = Assert.Throws<InvalidOperationException>(() => new Build(typeof(Renamed)).Read<Renamed.Sheet>(stored));

        Assert.Equal((5, "tea", 9, 7, 8), (read.Sum, read.Lower, read.Limit, read.Pages, read.Hours[DayOfWeek.Monday]));
        Assert.Contains("lacks '_total'", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_rename_fails_the_read_with_both_names_and_each_remedy_works()
    {
        string stored = _first.Write(new First.Line { Name = "tea" });
        Build renamed = new(typeof(Renamed));
        Build removed = new(typeof(Removed));

        Exception refusal = Assert.Throws<InvalidOperationException>(() => renamed.Read<Renamed.Line>(stored));

        Assert.Matches("""has 'Name' and lacks 'Title'.*\[JsonProperty\("Name"\)\].*\[RemovedProperties\("Name"\)\]""", refusal.Message);
        Assert.Equal("tea", new Build(typeof(Declared)).Read<Declared.Line>(stored).Title);
        Assert.DoesNotContain("tea", removed.Change<Removed.Line>(stored, static line => line.Title = "hat"), StringComparison.Ordinal);
    }

    [Fact]
    public void Two_releases_add_one_member_and_remove_another_and_each_can_be_rolled_back()
    {
        (Build both, Build removed) = (new(typeof(Both)), new(typeof(Removed)));
        string first = _first.Write(new First.Line { Name = "tea" });

        string added = both.Change<Both.Line>(first, static line => line.Title = "hat");
        string last = removed.Change<Removed.Line>(added, static line => line.Title += "s");

        Assert.Equal("tea", _first.Read<First.Line>(added).Name);
        Assert.Equal("hats", both.Read<Both.Line>(last).Title);
        Assert.Throws<InvalidOperationException>(() => _first.Read<First.Line>(last));
    }

    [Fact]
    public void A_renamed_class_is_read_only_where_the_binder_maps_its_old_name()
    {
        string stored = _first.Write<object>(new First.Price(5)).Replace("+Price", "+Cost", StringComparison.Ordinal);
        Build mapping = new(typeof(First), static settings => settings.SerializationBinder = new CostAsPrice());

        Assert.Throws<InvalidOperationException>(() => _first.Read<object>(stored));
        Assert.Equal(new First.Price(5), mapping.Read<object>(stored));
    }

    [Fact]
    public void Each_state_of_a_transactional_record_keeps_the_members_of_the_state_that_it_came_from()
    {
        string stored = _second.Write(new TransactionalStateRecord<Second.Line>
        {
            CommittedSequenceId = 1,
            CommittedState = new() { Name = "one", Discount = 1 },
            PendingStates = [new() { SequenceId = 2, State = new() { Name = "two", Discount = 2 } }],
        });

        Assert.Equal("two 2, three 2", After(2, "two", "three"));
        Assert.Equal("one 1, other 1", After(1, "one", "other"));

        string After(long number, string committed, string pending)
        {
            TransactionalStateRecord<Second.Line> read = _second.Read<TransactionalStateRecord<Second.Line>>(
                _first.Change<TransactionalStateRecord<First.Line>>(stored, record =>
                {
                    (record.CommittedSequenceId, record.CommittedState) = (number, new First.Line { Name = committed });
                    record.PendingStates =
                        [new PendingTransactionState<First.Line> { SequenceId = number + 1, State = new() { Name = pending } }];
                }));
            return $"{read.CommittedState}, {read.PendingStates[0].State}";
        }
    }

    private static class First
    {
        public sealed record Price(int Cents);

        public sealed class Line
        {
            public string Name { get; set; } = "";

            public Cart? Owner { get; set; }
        }

        public sealed class Sheet
        {
            private int _total;

            public int Sum => _total;

            public string Name { get; set; } = "";

            public int? Limit { get; set; }

            public Dictionary<DayOfWeek, int> Hours { get; } = [];

            public void Add(int amount) => _total += amount;
        }

        public sealed class Cart
        {
            public int Total { get; set; }

            public Price? Price { get; set; }

            public Line? Best { get; set; }

            public List<Line> Lines { get; set; } = [];

            public Dictionary<string, Line> Saved { get; set; } = [];
        }
    }

    private static class Second
    {
        public sealed record Price(int Cents);

        public sealed class Line
        {
            public string Name { get; set; } = "";

            public int Discount { get; set; } = 9;

            public Cart? Owner { get; set; }

            public override string ToString() => $"{Name} {Discount}";
        }

        public sealed class Sheet
        {
            [Id(0)]
            private int _total;

            public int Sum => _total;

            public string Name { get; set => (field, Lower) = (value, value.ToLowerInvariant()); } = "";

            public string? Lower { get; private set; }

            public int Limit { get; set; } = 9;

            [DefaultValue(7)]
            [JsonProperty(DefaultValueHandling = DefaultValueHandling.Populate)]
            public int Pages { get; set; }

            public Dictionary<DayOfWeek, int> Hours { get; } = [];

            public void Add(int amount) => _total += amount;
        }

        public sealed class Cart
        {
            public List<string> Coupons { get; set; } = [];

            public Price? Bonus { get; set; }

            public Line? Last { get; set; }

            public int Total { get; set; }

            public Price? Price { get; set; }

            public Line? Best { get; set; }

            public List<Line> Lines { get; set; } = [];

            public Dictionary<string, Line> Saved { get; set; } = [];
        }
    }

    private static class Renamed
    {
        public sealed class Sheet
        {
            private int _total;

            public int Sum => Math.Max(_total, 0);

            public void Add(int amount) => _total += amount;
        }

        public sealed class Line
        {
            public string? Title { get; set; }

            public object? Owner { get; set; }
        }
    }

    private static class Declared
    {
        public sealed class Line
        {
            [JsonProperty("Name")]
            public string? Title { get; set; }
        }
    }

    private sealed class CostAsPrice : DefaultSerializationBinder
    {
        public override Type BindToType(string? assemblyName, string typeName) =>
            base.BindToType(assemblyName, typeName.Replace("+Cost", "+Price", StringComparison.Ordinal));
    }

    private static class Both
    {
        public sealed class Line
        {
            public string? Name { get; set; }

            public string? Title { get; set; }

            public object? Owner { get; set; }
        }
    }

    private static class Removed
    {
        [RemovedProperties("Name")]
        public sealed class Line
        {
            public string? Title { get; set; }

            public object? Owner { get; set; }
        }
    }
}
