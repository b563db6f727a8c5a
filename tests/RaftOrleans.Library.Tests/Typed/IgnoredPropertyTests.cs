using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace RaftOrleans.Library.Tests.Typed;

/// <summary>An ignored property takes the field with its value along, and no other.</summary>
[SuppressMessage("Style", "IDE0032", Justification = "Handwritten fields are the subject.")]
public sealed class IgnoredPropertyTests
{
    private const string Secret = "4111";

    private readonly Node<Till> _node = new();

    [Fact]
    public void No_kind_of_backing_field_reaches_the_log()
    {
        Card card = new() { Number = Secret, Renamed = Secret, Notifying = Secret, Encoded = Secret, Inherited = Secret, Pattern = new Regex(Secret) };

        string json = Encoding.UTF8.GetString(Node<Till>.Model.ToJson(new Pay(card, new Login("eve", Secret, Secret))).Span);

        Assert.StartsWith("""{"card":{"changes":1},"login":{"user":"eve"},"sum":null""", json, StringComparison.Ordinal);
    }

    [Fact]
    public void Fields_that_an_ignored_property_only_uses_arrive_and_derived_ones_are_computed_again() =>
        Assert.Equal("3 4 5 EVE", _node.Send(new Pay(new Card(), new Login("eve", Secret, Secret), new Sum(2) { Euros = 3, Kept = 5 })));

    [Fact]
    public void A_constructor_that_demands_the_value_leaves_no_invented_one() => Assert.Null(_node.Ask(new Voucher(Secret)));

    [Fact]
    public void A_snapshot_omits_the_value_and_keeps_what_a_getter_only_shows()
    {
        _node.Send(new Pay(new Card()));
        _node.State.Cards[0].Number = _node.State.Token = Secret;

        Assert.DoesNotContain(Secret, Encoding.UTF8.GetString(_node.Snapshot()), StringComparison.Ordinal);
        Assert.Equal(_node.Parts(), _node.Restart().Parts());
        Assert.Null(Assert.Single(_node.State.Cards).Number);
    }

    [Fact]
    public void What_the_last_release_stored_is_read_and_its_senders_are_understood()
    {
        _node.RestoreState("""{"cards":[{"changes":1,"number":"1"}],"token":"2"}"""u8);
        _node.Apply(MessageBytes.Write(nameof(Pay), """{"card":{"changes":1,"number":"3"}}"""u8));

        Assert.Equal(("1", "2", "3"), (_node.State.Cards[0].Number, _node.State.Token, _node.State.Cards[1].Number));
        Assert.Contains("Pay:card.number", Node<Till>.Model.KnownWords);
    }

    [Fact]
    public void Snapshots_keep_the_value_as_long_as_a_node_runs_the_last_release()
    {
        Agree(1, Node<Till>.Model.KnownWords.Where(static word => word != TypedWords.Omits));
        _node.State.Cards.Add(new Card { Number = Secret, Pattern = new Regex(Secret) });
        Assert.Equal(Secret, _node.Restart().State.Cards[0].Number);

        Agree(2, Node<Till>.Model.KnownWords);
        Assert.Null(_node.Restart().State.Cards[0].Number);

        void Agree(int revision, IEnumerable<string> words) =>
            _node.Apply(MessageBytes.Write(TypedWords.Agree, JsonSerializer.SerializeToUtf8Bytes(new AgreedWords(revision, [.. words]))));
    }

    [Fact]
    public void Parts_in_which_the_last_release_follows_an_ignored_reference_are_not_compared_with_it()
    {
        _node.Send(new Pay(new Card()));

        Assert.Equal(["Count", "_cards (without ignored members)", "_cards._changes (without ignored members)"], _node.Parts().Keys.Order(StringComparer.Ordinal));
    }

    private class Entity
    {
        private protected string? _inherited;
    }

    private sealed class Card : Entity
    {
        private string? _number;
        private string? _other;
        private string? _observed;
        private byte[] _bytes = [];
        private Regex? _pattern;
        private int _changes;

        [JsonIgnore]
        public string? Number { get => _number; set => _number = value?.Trim(); }

        [JsonIgnore]
        public string? Renamed { get => _other; init => _other = value; }

        [JsonIgnore]
        public string? Notifying { get => _observed ?? ""; set => Set(ref _observed, value); }

        [JsonIgnore]
        public string Encoded { get => Decode(); set => _bytes = Encoding.UTF8.GetBytes(value); }

        [JsonIgnore]
        public string? Inherited { get => _inherited; set => _inherited = value; }

        [JsonIgnore]
        public Regex? Pattern { get => _pattern; set => _pattern = value; }

        public string? Last => _number?[^2..];

        private string Decode() => Encoding.UTF8.GetString(_bytes);

        private void Set(ref string? place, string? value) => (place, _changes) = (value, _changes + 1);
    }

    private sealed class Login(string user, string password, string pin)
    {
        private readonly string _digits = pin;
        private readonly string _upper = user.ToUpperInvariant();

        public string User { get; } = user;

        [JsonIgnore]
        public string Password => password;

        [JsonIgnore]
        public string Pin => _digits;

        [JsonIgnore]
        public string Upper => _upper;
    }

    private sealed class Sum(int count)
    {
        private int _cents;

        [JsonInclude]
        private int _kept;

        public int Amount { get => _cents; set => _cents = value; }

        [JsonIgnore]
        public int Euros { get => _cents / 100; set => _cents = value * 100; }

        [JsonIgnore]
        public int Twice => count * 2;

        [JsonIgnore]
        public int Kept { get => _kept; set => _kept = value; }
    }

    private sealed record Pay(Card Card, Login? Login = null, Sum? Sum = null) : ICommand<string>;

    private sealed class Voucher(string text) : IQuery<string?>
    {
        private readonly string _code = text.Trim();

        [JsonIgnore]
        public string Code => _code;
    }

    private sealed class Till : IApply<Pay, string>, IAnswer<Voucher, string?>
    {
        private readonly List<Card> _cards = [];
        private string? _token;

        public int Count { get; private set; }

        [JsonIgnore]
        public List<Card> Cards => _cards;

        [JsonIgnore]
        public string? Token { get => _token; set => _token = value; }

        public string? Answer(Voucher query) => query.Code;

        public string Apply(Pay command, long index)
        {
            _cards.Add(command.Card);
            Count++;
            return $"{command.Sum?.Euros} {command.Sum?.Twice} {command.Sum?.Kept} {command.Login?.Upper}";
        }
    }
}
