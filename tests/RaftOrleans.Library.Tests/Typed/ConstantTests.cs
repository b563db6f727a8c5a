using System.Text;
using RaftOrleans.Consensus;

namespace RaftOrleans.Library.Tests.Typed;

/// <summary>A stored constant keeps its value under a new version, and its identity as long as that version has the same value.</summary>
public sealed class ConstantTests
{
    private readonly Node<Sales> _node = new();

    [Theory]
    [InlineData("\"cents\":1200", "\"cents\":1000", "1000 a,b eu=7 19")]
    [InlineData("[\"a\",\"b\"]", "[\"a\"]", "1200 a eu=7 19")]
    [InlineData("\"eu\":7", "\"us\":7", "1200 a,b us=7 19")]
    [InlineData("\"percent\":19", "\"percent\":16", "1200 a,b eu=7 16")]
    public void The_stored_value_wins_in_the_log_and_in_a_snapshot(string now, string then, string expected)
    {
        foreach (Node<Sales> node in StoredWith(now, then))
        {
            Assert.Equal([expected, expected], node.State.Paid.Select(static price => price.Text));
            Assert.Equal([expected, expected], node.Restart().State.Paid.Select(static price => price.Text));
        }

        Assert.Equal("1200 a,b eu=7 19", Price.Standard.Text);
    }

    [Theory]
    [InlineData("\"cents\":1200,", "\"cents\":1200,")]
    [InlineData("\"cents\":1200,", "")]
    [InlineData("\"cents\":1200,", "\"cents\":1200,\"currency\":\"EUR\",")]
    [InlineData("\"label\":null", "\"label\":\"19 %\"")]
    public void A_constant_keeps_its_identity_if_only_the_members_of_its_class_or_a_cache_differ(string now, string then) =>
        Assert.All(StoredWith(now, then), static node => Assert.Equal([Price.Standard, Price.Standard], node.State.Paid));

    [Fact]
    public void A_changed_constant_needs_no_other_words_than_an_equal_one()
    {
        string json = Encoding.UTF8.GetString(Node<Sales>.Model.ToJson(new Sell(Price.Standard, Price.Standard)).Span);

        Assert.Equal(WordsOf(json), WordsOf(json.Replace("1200", "1000", StringComparison.Ordinal)));

        static HashSet<string> WordsOf(string json)
        {
            ValueReader reader = new(Node<Sales>.Model.Values.Messages, Encoding.UTF8.GetBytes(json)) { UsedWords = [] };
            reader.ReadRoot(Node<Sales>.Model.Values.Messages.Of(typeof(Sell)));
            return reader.UsedWords;
        }
    }

    [Fact]
    public void A_constant_that_is_gone_is_named() => Assert.Matches(
        "'Price.Earlier' .* renamed, changed or removed", Assert.Throws<NewerVersionException>(() => StoredWith("Price.Standard", "Price.Earlier")).Message);

    /// <summary>Nodes that have read the log and the snapshot of a version that wrote another text.</summary>
    private Node<Sales>[] StoredWith(string now, string then)
    {
        Sell command = new(Price.Standard, Price.Standard);
        _node.Send(command);
        Node<Sales> replayed = new();
        replayed.Apply(MessageBytes.Write(nameof(Sell), Earlier(Node<Sales>.Model.ToJson(command))));
        return [replayed, new Node<Sales>().RestoreState(Earlier(TypedSnapshot.StateOf(_node.Snapshot())))];

        byte[] Earlier(ReadOnlyMemory<byte> json)
        {
            Assert.Contains(now, Encoding.UTF8.GetString(json.Span), StringComparison.Ordinal);
            return Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(json.Span).Replace(now, then, StringComparison.Ordinal));
        }
    }

    private sealed class Vat(int percent)
    {
        public static readonly Vat Full = new(19);

        public int Percent => percent;

        public string Label => field ??= $"{percent} %";
    }

    private sealed class Price
    {
        public static readonly Price Standard = new(1200, ["a", "b"], new() { ["eu"] = 7 }, Vat.Full);

        private Price(int cents, List<string> tags, SortedDictionary<string, int> fees, Vat vat) => (Cents, Tags, Fees, Vat, Family) = (cents, tags, fees, vat, [this]);

        public int Cents { get; }

        public List<Price> Family { get; }

        public SortedDictionary<string, int> Fees { get; }

        public IReadOnlyList<string> Tags { get; }

        public Vat Vat { get; }

        public string Text => $"{Cents} {string.Join(',', Tags)} {Fees.Single().Key}={Fees.Single().Value} {Vat.Percent}";
    }

    private sealed record Sell(Price First, Price Second) : ICommand<int>;

    private sealed class Sales : IApply<Sell, int>
    {
        public List<Price> Paid { get; } = [];

        public int Apply(Sell command, long index)
        {
            Paid.AddRange(command.First, command.Second);
            return Paid.Count;
        }
    }
}
