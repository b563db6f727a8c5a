using System.Collections.Immutable;
using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;
using RaftOrleans.Lab;

namespace RaftOrleans.Library.Tests.Typed;

/// <summary>A handler gets what was sent and the caller what was answered, or the sender is told why not.</summary>
public sealed class FaithfulMessageTests
{
    [Fact]
    [Tier(Tier.Gate)]
    public void Everyday_classes_arrive_as_they_were()
    {
        Assert.Equal(["a", "b"], Echo(new Tagged { Tags = { "a", "b" } }).Tags);
        Assert.Equal("Ada", Echo(new Tagged("Ada")).Name);
        Assert.Equal("ADA", Echo(new Shouting("Ada")).Loud);
        Assert.Equal(BigInteger.Pow(10, 40), Echo(BigInteger.Pow(10, 40)));
        Assert.Equal(4, Assert.IsType<Refund>(Echo<Payment>(new Refund { Amount = 4 })).Amount);
        Assert.Equal(3, Echo(new Stack<int>([1, 2, 3])).Peek());
        Assert.Equal("ab\uD83D", Echo("ab\uD83D"));
        Assert.Same(Size.Large, Echo(Size.Large));
        Assert.Equal(1, Echo<IReadOnlyDictionary<string, int>>(new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase) { ["a"] = 1 })["A"]);
        Assert.True(Echo<IReadOnlySet<string>>(new System.Collections.ObjectModel.ReadOnlySet<string>(new HashSet<string>(StringComparer.OrdinalIgnoreCase) { "a" })).Contains("A"));
        Assert.Equal(["$id", "\uD83D"], Echo(new Dictionary<string, int> { ["$id"] = 1, ["\uD83D"] = 2 }).Keys);
        Assert.Equal(20, Echo(Enumerable.Range(0, 20).ToImmutableDictionary(static key => $"{key}")).Count);

        Payment payment = new();
        (Payment one, Payment other) = Echo((payment, payment));
        Assert.Same(one, other);
    }

    [Fact]
    public void A_value_behind_object_keeps_its_type()
    {
        object[] values = [5, 5L, "5", 1.0m, Rights.Read, new Circle(1), (1, "a"), DateTime.UnixEpoch];

        Assert.Equal(values, Echo(values));
        Assert.Equal([1], Assert.IsType<List<int>>(Echo<object>(new List<int> { 1 })));
        Assert.Equal("""[{"a":1}]""", Assert.IsType<JsonElement>(Echo<object>(new[] { new { A = 1 } })).GetRawText());
        Assert.Equal("[1]", Assert.IsType<JsonElement>(Echo<object>(JsonElement.Parse("[1]"))).GetRawText());
    }

    [Fact]
    public void A_lazy_sequence_runs_once_and_arrives_as_its_elements()
    {
        Payment shared = new();
        int runs = 0;

        Assert.Equal(2, Echo(Enumerable.Range(0, 2).Select(_ => runs++ >= 0 ? shared : null)).Count());
        Assert.Equal(2, runs);
    }

    [Theory]
    [InlineData(0, DateTimeKind.Local, "0001-01-01T00:00:00 local")]
    [InlineData(639_395_442_000_000_000, DateTimeKind.Local, "2027-03-02T00:30:00 local")]
    [InlineData(639_395_442_000_000_001, DateTimeKind.Utc, "2027-03-02T00:30:00.0000001Z")]
    [InlineData(639_395_442_000_000_000, DateTimeKind.Unspecified, "2027-03-02T00:30:00")]
    public void A_time_travels_without_the_zone_of_its_sender(long ticks, DateTimeKind kind, string json)
    {
        DateTime time = new(ticks, kind);

        Assert.Contains($"\"value\":\"{json}\"", MessageBytes.Describe(Node<Mirror<DateTime>>.Model.Encode(new Carry<DateTime>(time))), StringComparison.Ordinal);
        Assert.Equal((ticks, kind), (Echo(time).Ticks, Echo(time).Kind));
    }

    [Fact]
    public void A_value_that_cannot_travel_is_refused_by_its_sender_with_path_and_remedy()
    {
        ArgumentException refusal = Assert.Throws<ArgumentException>(() => Echo(new Dictionary<string, object[]> { ["dice"] = [1, new Random(7)] }));

        Assert.Contains("Carry.Value[dice][1] is a Random, which cannot be kept; pass random numbers in the command", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_converter_of_the_application_is_used_and_its_result_is_read_back_before_it_is_sent()
    {
        Assert.Equal(new Price(2), Echo(new Price(2)));
        Assert.Contains("Carry.Value is changed by its JSON converter", Assert.Throws<ArgumentException>(() => Echo(new Price(2.5m))).Message, StringComparison.Ordinal);
        Assert.Contains("Carry.Value cannot be written: no debts", Assert.Throws<ArgumentException>(() => Echo(new Price(-1))).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Types_of_messages_and_answers_are_checked_with_the_state()
    {
        string refusal = Assert.Throws<InvalidOperationException>(TypedMachine.Define<Mirror<List<Func<int>>>>).Message;

        Assert.Contains("Carry.Value[] is a Func, which cannot be kept", refusal, StringComparison.Ordinal);
        Assert.Contains("the answer to Carry: List[] is a Func", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void An_answer_that_cannot_travel_says_that_the_handler_has_run()
    {
        Node<Careless> node = new();

        RaftCommandException refusal = Assert.Throws<RaftCommandException>(() => node.Send(new Carry<object>(1)));

        Assert.StartsWith("the handler of Carry has run, and its answer cannot be sent: Object is a Random", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("""{"name":"x"}""", Assert.IsType<JsonElement>(node.Send(new Carry<object>("x"))).GetRawText());
    }

    [Fact]
    public void No_exception_of_a_query_and_no_impossible_array_of_a_command_stops_the_node()
    {
        Node<Careless> node = new();

        Assert.Throws<RaftCommandException>(() => node.Send(new Carry<object>(int.MaxValue)));
        Assert.Equal("missing", Assert.Throws<RaftCommandException>(() => node.Ask(new Fail("missing"))).Message);
        Assert.Equal("half \uFFFD", Assert.Throws<RaftCommandException>(() => node.Ask(new Fail("half \uD83D"))).Message);
        Assert.Equal(nameof(WordlessException), Assert.Throws<RaftCommandException>(() => node.Ask(new Fail(null))).Message);
    }

    [Fact]
    public void A_command_that_needs_a_missing_assembly_stops_the_node_because_others_may_have_applied_it() =>
        Assert.Throws<FileNotFoundException>(() => new Node<Careless>().Send(new Carry<object>(true)));

    [Fact]
    public void The_console_takes_and_shows_plain_JSON()
    {
        StateMachineDefinition definition = TypedMachine.Define<Mirror<SortedSet<string>>>();
        ReadOnlyMemory<byte> answer = definition.Create().Apply(1, definition.EncodeCommand(["carry", """{ "Value": ["b", "a"] }"""]));

        Assert.Equal("""{"result":["a","b"]}""", definition.ReadResult(answer).Json);
        Assert.Equal("""{"result":[1]}""", definition.ReadResult("""{"ok":true,"result":{"$comparer":"default","$value":[1]}}"""u8.ToArray()).Json);
    }

    /// <summary>The value after it was a command and then an answer.</summary>
    private static T Echo<T>(T value) => new Node<Mirror<T>>().Send(new Carry<T>(value));

    [Orleans.Alias("Carry")]
    private sealed record Carry<T>(T Value) : ICommand<T>;

    private sealed record Fail(string? Reason) : IQuery<int>;

    [Orleans.Alias("Mirror")]
    private sealed class Mirror<T> : IApply<Carry<T>, T>
    {
        public T Apply(Carry<T> command, long index) => command.Value;
    }

    private sealed class Careless : IApply<Carry<object>, object>, IAnswer<Fail, int>
    {
        public object Apply(Carry<object> command, long index) => command.Value switch
        {
            string name => new { Name = name },
            bool => System.Reflection.Assembly.Load("Absent, Version=1.0.0.0, Culture=neutral, PublicKeyToken=null"),
            int.MaxValue => new List<string>(int.MaxValue),
            _ => new Random(7),
        };

        public int Answer(Fail query) => throw (query.Reason is null ? new WordlessException() : new TypeLoadException(query.Reason));
    }

    private sealed class WordlessException : Exception
    {
        public override string Message => throw new InvalidOperationException();
    }

    private sealed class Tagged
    {
        public Tagged()
        {
        }

        public Tagged(string name) => Name = name;

        public string? Name { get; }

        public List<string> Tags { get; } = [];
    }

    private sealed class Shouting(string name)
    {
        private readonly Lazy<string> _loud = new(name.ToUpperInvariant);

        public string Name { get; } = name;

        public string Loud => _loud.Value;
    }

    [JsonConverter(typeof(WholePrices))]
    private sealed record Price(decimal Amount);

    private sealed class WholePrices : JsonConverter<Price>
    {
        public override Price Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetString() is ['-', ..] ? throw new JsonException("no debts") : new Price(decimal.Parse(reader.GetString()!, CultureInfo.InvariantCulture));

        public override void Write(Utf8JsonWriter writer, Price value, JsonSerializerOptions options) => writer.WriteStringValue($"{value.Amount:0}");
    }
}
