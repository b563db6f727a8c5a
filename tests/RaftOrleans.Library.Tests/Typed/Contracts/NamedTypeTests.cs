using System.Runtime.Serialization;
using System.Text;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Library.Tests.Typed.Contracts;

/// <summary>Which types a name behind <see cref="object"/> can mean, in stored data and in what users type.</summary>
public sealed class NamedTypeTests
{
    private static int _constructed;

    [Theory]
    [InlineData("""{"$type":"Postcode","city":"Oslo"}""")]
    [InlineData("""{"$type":"List<Postcode>","$value":[{"city":"Oslo"}]}""")]
    public void A_stored_name_that_two_types_have_stops_the_node_with_both_until_the_state_names_one(string item)
    {
        ReadOnlyMemory<byte> command = MessageBytes.Write(nameof(Put), Encoding.UTF8.GetBytes($$"""{"item":{{item}}}"""));

        string refusal = Assert.Throws<NewerVersionException>(() => new Node<Journal>().Apply(command)).Message;
        Node<DeclaringJournal> declaring = new();
        declaring.Apply(command);

        Assert.All([typeof(Events.Postcode).FullName!, typeof(Mail.Postcode).FullName!, "[KnownType]"], part => Assert.Contains(part, refusal, StringComparison.Ordinal));
        object stored = declaring.Restart().State.Items[0];
        Assert.Equal(new Events.Postcode("Oslo"), stored is List<Events.Postcode> list ? list[0] : stored);
    }

    [Theory]
    [InlineData("""{"$type":"Postman","recipient":"eve"}""")]
    [InlineData("""{"$type":"Postman[]","$value":[{"recipient":"eve"}]}""")]
    [InlineData("""{"$type":"List<Postman>","$value":[{"recipient":"eve"}]}""")]
    [InlineData("""{"$type":"SortedSet<Int32>","$comparer":{"$type":"Postman","recipient":"eve"},"$value":[]}""")]
    [InlineData("""{"$type":"SortedSet<Int32>","$comparer":"Postman.Order","$value":[]}""")]
    [InlineData("""{"$type":"Object","$static":"Postman.Mark","$value":{}}""")]
    public void Typed_input_cannot_name_a_type_outside_the_contract(string item)
    {
        LabException refusal = Assert.Throws<LabException>(() => AsTyped(item));

        Assert.Matches("neither the state nor a message declares '.*Postman", refusal.Message);
        Assert.Equal(0, _constructed);
    }

    [Fact]
    public void Typed_input_cannot_fetch_a_static_collection() =>
        Assert.DoesNotContain("secret", AsTyped("""{"$type":"List<String>","$static":"Postman.Keys","$value":[]}"""), StringComparison.Ordinal);

    [Theory]
    [InlineData("""{"$type":"Postcode","city":"Oslo"}""")]
    [InlineData("""{"$type":"List<Int64>","$value":[7]}""")]
    [InlineData("""{"$type":"Stamp","cents":7}""")]
    [InlineData("""{"any":"json"}""")]
    public void Typed_input_can_name_declared_types_and_those_of_dotnet(string item) => Assert.StartsWith($$"""Put {"item":{{item}}""", AsTyped(item), StringComparison.Ordinal);

    [Fact]
    public void A_member_that_can_hold_any_class_is_reported_until_the_state_declares_types()
    {
        Assert.StartsWith("Journal.Items can hold any class", Node<Journal>.Model.ContractGap, StringComparison.Ordinal);
        Assert.Null(Node<DeclaringJournal>.Model.ContractGap);
        Assert.Null(Node<Locked>.Model.ContractGap);
    }

    private static string AsTyped(string item) => MessageBytes.Describe(TypedMachine.Define<DeclaringJournal>().EncodeCommand([nameof(Put), $$"""{"item":{{item}}}"""]));

    private static class Events
    {
        public sealed record Postcode(string City);
    }

    private static class Mail
    {
        public sealed record Postcode(string Mailbox);
    }

    private sealed class Postman : IComparer<int>
    {
        public static readonly List<string> Keys = ["secret"];
        public static readonly object Mark = new();
        public static readonly IComparer<int> Order = Comparer<int>.Create(static (x, y) => y.CompareTo(x));

        public Postman(string recipient) => (Recipient, _) = (recipient, Interlocked.Increment(ref _constructed));

        public string Recipient { get; }

        public int Compare(int x, int y) => x.CompareTo(y);
    }

    private sealed record Stamp(int Cents);

    private sealed record Put(object Item) : ICommand<int>;

    private class Journal : IApply<Put, int>
    {
        public List<object> Items { get; } = [];

        public Stamp? Last { get; set; }

        public int Apply(Put command, long index)
        {
            Items.Add(command.Item);
            return Items.Count;
        }
    }

    [KnownType(typeof(Events.Postcode))]
    private sealed class DeclaringJournal : Journal;

    private sealed class Locked : Scripted
    {
        public object Gate { get; } = new();

        protected override void Change(string what) => GC.KeepAlive(Gate);
    }
}
