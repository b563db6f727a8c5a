using System.Text;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Contract;

namespace RaftOrleans.Grains.Tests.Typed;

/// <summary>The contract of state machines for one that is made of a class.</summary>
[Tier(Tier.Gate)]
public sealed class TypedMachineContractTests : StateMachineContract
{
    protected override StateMachineDefinition Definition => TypedMachine.Define<Hall>();

    protected override IReadOnlyList<string[]> Commands { get; } =
    [
        ["Reserve", """{"seat":"A1","customer":"eve"}"""],
        ["Reserve", """{"seat":"a1","customer":"bob"}"""],
        ["Reserve", """{"seat":"B1","customer":"bob"}"""],
        ["Reserve", """{"seat":"Z9","customer":"bob"}"""],
        ["Free", """{"seat":"A1"}"""],
        ["Free", """{"seat":"b1"}"""],
    ];

    protected override IReadOnlyList<string[]> Queries { get; } =
        [["WhatIsSold"], ["Find", """{"seat":"A1"}"""], ["Find", """{"seat":"Z9"}"""], ["whole-state"], ["known-commands"]];
}

/// <summary>What keeps logs readable and nodes equal over versions of an application.</summary>
public sealed class TypedMachineTests
{
    private readonly IStateMachine _hall = TypedMachine.Define<Hall>().Create();

    [Fact]
    public void A_message_has_the_name_of_its_alias_and_a_missing_property_its_default()
    {
        Assert.Equal("Free {\"seat\":\"A1\"}", _hall.Describe(BytesOf<Hall>(new Return("A1"))));

        // An application with fewer properties has written this.
        Assert.Contains("\"customer\":null", Apply("Reserve", """{"seat":"A1"}"""), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Upgrade", "{}", "the message 'Upgrade' of the state machine 'Hall' is not known here")]
    [InlineData("Reserve", """{"seat":{"row":1}}""", "the message 'Reserve' of the state machine 'Hall' cannot be read")]
    public void A_command_of_a_newer_application_stops_the_node_and_says_to_update_it(string name, string json, string reason)
    {
        NewerVersionException stop = Assert.Throws<NewerVersionException>(() => Apply(name, json));

        Assert.StartsWith(reason, stop.Message, StringComparison.Ordinal);
        Assert.EndsWith("update this silo", stop.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_unknown_query_is_an_answer() => Assert.Contains(
        "\"ok\":false", Encoding.UTF8.GetString(_hall.Query(MessageBytes.Write("Upgrade", "{}"u8)).Span), StringComparison.Ordinal);

    [Fact]
    public void An_exception_of_a_handler_is_the_answer()
    {
        RaftCommandException refusal = Assert.Throws<RaftCommandException>(() => TypedModel<Hall>.Instance.ReadAnswer<Reserved>(
            _hall.Apply(1, BytesOf<Hall>(new Reserve("Z9", "eve")))));

        Assert.Equal("there is no seat Z9", refusal.Message);
    }

    [Fact]
    public void Two_messages_of_one_name_are_refused()
    {
        InvalidOperationException refusal = Assert.Throws<InvalidOperationException>(TypedMachine.Define<Ambiguous>);

        Assert.Contains("have the same name 'Set'; give one of them another by [Alias(\"...\")]", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Words_with_an_unknown_property_are_refused()
    {
        LabException refusal = Assert.Throws<LabException>(
            () => TypedMachine.Define<Hall>().EncodeCommand(["reserve", """{"seat":"A1","custmer":"eve"}"""]));

        Assert.Contains("custmer", refusal.Message, StringComparison.Ordinal);
    }

    private static ReadOnlyMemory<byte> BytesOf<TState>(object message)
        where TState : class, new() => TypedModel<TState>.Instance.Encode(message);

    private string Apply(string name, string json) =>
        Encoding.UTF8.GetString(_hall.Apply(1, MessageBytes.Write(name, Encoding.UTF8.GetBytes(json))).Span);

    private static class Names
    {
        public sealed record Set(string Name) : ICommand<string>;
    }

    private sealed record Set(int Number) : ICommand<string>;

    private sealed class Ambiguous : IApply<Names.Set, string>, IApply<Set, string>
    {
        public string Apply(Names.Set command, long index) => command.Name;

        public string Apply(Set command, long index) => $"{command.Number}";
    }
}
