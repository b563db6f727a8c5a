using System.Runtime.Serialization;
using Newtonsoft.Json;

namespace RaftOrleans.Grains.Tests.StateFormats;

/// <summary>Each class has one private field without an attribute. It is a cache, or the write fails once it has changed.</summary>
public sealed class PrivateFieldTests
{
    private readonly Build _build = new(typeof(PrivateFieldTests));

    [Fact]
    public void Data_behind_an_iterator_a_lambda_or_an_async_method_fails_the_write()
    {
        Refuses<Iterated<int>>("_items", static state => state.Add(1));
        Refuses<Filtered>("_items", static state => state.Add(1));
        Refuses<Awaited>("_items", static state => state.Add(1));
        Refuses<Copied>("_items", static state => state.Add(1));
    }

    [Fact]
    public void Data_that_a_method_changes_without_any_stored_member_fails_the_write()
    {
        Refuses<Blocking>("_blocked", static state => state.Block("eve"));
        Refuses<Freezing>("_isFrozen", static state => state.Freeze());
        Refuses<Numbering>("_last", static state => state.Next());
        Refuses<Locking>("_until", static state => state.Lock(DateTime.UnixEpoch));
        Refuses<Marking>("_seen", static state => state.TryMark(1));
        Refuses<Depositing>("_balance", static state => state.Deposit(1));
    }

    [Fact]
    public void What_a_constructor_keeps_of_its_arguments_fails_the_write_unless_they_are_stored()
    {
        Refuses<Order>("Id._value", static state => state.Id = new OrderId(Guid.AllBitsSet));
        Refuses<Order>("Mail._text", static state => state.Mail = new Mail("a@b"));
        Assert.Equal("TEA", _build.Copy(new Title("tea")).ToString());
    }

    [Fact]
    public void A_cache_that_is_filled_again_keeps_working()
    {
        Assert.Equal(3, Copy<Invalidated>(static state => state.Sum()).Sum());
        Assert.Equal(3, Copy<Flagged>(static state => state.Sum()).Sum());
        Assert.Equal(4, Copy<Remembering>(static state => state.Square(2)).Square(2));
        Assert.False(Copy<Indexed>(static state => state.Has(2)).IsWarm());
        Assert.True(Copy<Restored>(static state => state.Replace(1, 3)).Has(3));
        Assert.True(Copy<Warmed>(static state => state.Warm()).Has(2));
        Assert.Equal(7, Copy<WrittenThrough>(static state => state.Add(7)).Last());
    }

    [Fact]
    public void Data_that_a_getter_or_a_setter_of_another_name_brings_back_is_stored()
    {
        Assert.Equal([1], Copy<Listed>(static state => state.Add(1)).Numbers);
        Assert.Equal("1", Copy<Converted>(static state => state.Raise()).Text);
    }

    [Fact]
    public void Services_handlers_and_what_an_ignored_getter_shows_are_no_data()
    {
        Assert.Empty(Copy<Raising>(static state => state.Raise("paid", static _ => { })).Events);
        Assert.Null(Copy<Attached>(static state => state.Attach(TimeProvider.System)).Age());
    }

    private T Copy<T>(Action<T> use)
        where T : new()
    {
        T state = new();
        use(state);
        return _build.Copy(state);
    }

    private void Refuses<T>(string field, Action<T> change)
        where T : new()
    {
        Assert.NotNull(Copy<T>(static _ => { }));
        Exception refusal = Assert.Throws<InvalidOperationException>(() => Copy(change));
        Assert.StartsWith($"its member '{field}", refusal.Message, StringComparison.Ordinal);
    }

    private class Counted
    {
        public int Count { get; set; }
    }

    private class Priced
    {
        public List<int> Prices { get; init; } = [1, 2];
    }

    private sealed class Iterated<T> : Counted
    {
        private readonly List<T> _items = [];

        public void Add(T item) => _items.Insert(Count++, item);

        public IEnumerable<T> All()
        {
            foreach (T item in _items)
            {
                yield return item;
            }
        }
    }

    private sealed class Filtered : Counted
    {
        private readonly List<int> _items = [];

        public void Add(int item) => _items.Insert(Count++, item);

        public IEnumerable<T> Known<T>(T[] asked, Func<T, int> number) => asked.Where(one => _items.Contains(number(one)));
    }

    private sealed class Awaited : Counted
    {
        private readonly List<int> _items = [];

        public void Add(int item) => _items.Insert(Count++, item);

        public async Task<bool> HasAsync(Task<int> item) => _items.Contains(await item);
    }

    private sealed class Copied : Counted
    {
        private readonly List<int> _items = [];

        public void Add(int item) => _items.Insert(Count++, item);

        public List<int> With(int item)
        {
            List<int> copy = [.. _items];
            copy.Add(item);
            return copy;
        }
    }

    private sealed class Blocking : Counted
    {
        private readonly HashSet<string> _blocked = [];

        public void Block(string name) => _blocked.Add(name);

        public bool MayBuy(string name) => Count > 0 && !_blocked.Contains(name);
    }

    private sealed class Freezing : Counted
    {
        private bool _isFrozen;

        public void Freeze() => _isFrozen = true;

        public void Add() => Count += _isFrozen ? 0 : 1;
    }

    private sealed class Numbering
    {
        private long _last;

        public long Next() => ++_last;
    }

    private readonly struct OrderId(Guid value)
    {
        private readonly Guid _value = value;

        public static implicit operator Guid(OrderId id) => id._value;
    }

    private sealed class Mail(string address)
    {
        private readonly string _text = address;

        public override string ToString() => _text;
    }

    private sealed class Title(string name)
    {
        private readonly string _upper = name.ToUpperInvariant();

        public string Name { get; } = name;

        public override string ToString() => _upper;
    }

    private sealed class Order
    {
        public OrderId Id { get; set; }

        public Mail? Mail { get; set; }
    }

    private sealed class Locking
    {
        private DateTime? _until;

        public void Lock(DateTime until) => _until = until;

        public bool IsLocked() => _until.HasValue;
    }

    private sealed class Marking
    {
        private readonly HashSet<int> _seen = [];

        public bool TryMark(int id) => _seen.Add(id);
    }

    private sealed class Depositing
    {
        private decimal _balance;

        public decimal Deposit(decimal amount) => _balance += amount;
    }

    private sealed class Raising
    {
        private readonly List<string> _events = [];
        private readonly List<Action<string>> _handlers = [];

        [JsonIgnore]
        public IReadOnlyList<string> Events => _events.AsReadOnly();

        public void Raise(string name, Action<string> handler)
        {
            _events.Add(name);
            _handlers.Add(handler);
        }
    }

    private sealed class Indexed : Priced
    {
        private HashSet<int>? _index;

        public bool Has(int price) => (_index ??= [.. Prices]).Contains(price);

        public bool IsWarm() => _index is not null;
    }

    private sealed class Restored : Priced
    {
        private readonly HashSet<int> _index = [1, 2];

        public void Replace(int old, int price)
        {
            Prices.Remove(old);
            _index.Remove(old);
            Prices.Add(price);
            _index.Add(price);
        }

        public bool Has(int price) => _index.Contains(price);

        [OnDeserialized]
        private void Rebuild(StreamingContext context)
        {
            _index.Clear();
            _index.UnionWith(Prices);
        }
    }

    private sealed class Invalidated : Priced
    {
        private int? _sum;

        public void Forget() => _sum = null;

        public int Sum() => _sum ??= Prices.Sum();
    }

    private sealed class Flagged : Priced
    {
        private bool _isStale = true;
        private int _sum;

        public void Forget() => _isStale = true;

        public int Sum()
        {
            if (_isStale)
            {
                (_sum, _isStale) = (Prices.Sum(), false);
            }

            return _sum;
        }
    }

    private sealed class Remembering
    {
        private readonly Dictionary<int, int> _squares = [];

        public void Suggest(int number) => _squares[number] = number * number;

        public int Square(int number) => _squares.TryGetValue(number, out int known) ? known : _squares[number] = number * number;
    }

    private sealed class Warmed : Priced
    {
        private HashSet<int>? _index;

        public void Warm() => _index = [.. Prices];

        public void Forget() => _index = null;

        public bool Has(int price) => _index?.Contains(price) ?? Prices.Contains(price);
    }

    private sealed class WrittenThrough : Priced
    {
        private int? _last;

        public void Add(int price)
        {
            Prices.Add(price);
            _last = price;
        }

        public int Last() => _last ?? Prices[^1];
    }

    private sealed class Listed
    {
        private List<int>? _all;

        public List<int> Numbers => _all ??= [];

        public void Add(int number) => (_all ??= []).Add(number);
    }

    private sealed class Converted
    {
        private char _digit = '0';

        public string Text { get => _digit.ToString(); private set => _digit = value[0]; }

        public void Raise() => _digit++;
    }

    private sealed class Attached : Counted
    {
        private TimeProvider? _clock;

        public void Attach(TimeProvider clock) => _clock = clock;

        public long? Age() => _clock?.GetTimestamp() - Count;
    }
}
