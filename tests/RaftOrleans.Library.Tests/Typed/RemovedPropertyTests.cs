using System.Text.Json;
using RaftOrleans.Consensus;

namespace RaftOrleans.Library.Tests.Typed;

/// <summary>Both versions send a command while one that has removed some of its properties is rolled out.</summary>
public sealed class RemovedPropertyTests
{
    private static readonly ReadOnlyMemory<byte> OldCommand = Node<V1.Orders>.Model.Encode(
        new V1.Put(new V1.Item(1, "red"), "note", DayOfWeek.Friday, [new V1.Parcel(new V1.Town("Oslo", DayOfWeek.Monday))]));

    private readonly Node<V1.Orders> _old = new();
    private readonly Node<V2.Orders> _new = new();

    [Theory]
    [InlineData("111 112 122 222")]
    [InlineData("111 -12 2-2 221 111")]
    [InlineData("211")]
    public void Old_and_new_commands_are_applied_at_each_step(string steps)
    {
        foreach (string versions in steps.Split(' '))
        {
            Agree(versions);

            Assert.Equal(1, Node<V1.Orders>.Model.ReadAnswer<int>(ApplyOnBoth(OldCommand)));
            Assert.Equal(2, Node<V2.Orders>.Model.ReadAnswer<int>(ApplyOnBoth(Node<V2.Orders>.Model.Encode(new V2.Put(new V2.Item(2))))));
            Assert.Null(Survey(versions).Decide());
        }
    }

    [Fact]
    public void A_property_that_the_group_never_had_is_refused_by_all_until_all_have_answered()
    {
        // A contract would refuse the first version here.
        Agree("222", recordsContract: false);
        Assert.EndsWith("update the application that sends it", Survey("222").Explain("Put:note", "orders"), StringComparison.Ordinal);

        Agree("12-");
        Assert.Equal(HandlerAnswer.NotAgreed.ToArray(), ApplyOnBoth(OldCommand));
        Assert.StartsWith("n3 of group 'orders' does not answer", Survey("12-").Explain("Put:note", "orders"), StringComparison.Ordinal);

        Agree("122");
        Assert.Equal(1, Node<V1.Orders>.Model.ReadAnswer<int>(ApplyOnBoth(OldCommand)));
    }

    [Fact]
    public void A_property_is_not_agreed_while_one_node_would_skip_what_another_refuses()
    {
        NodeWords[] nodes = [new(["Put", "Put:to"], null), new(["Put", "Put:to", "Put:to.zip"], null), new(["Put"], null) { Removed = ["Put:To"] }];

        Assert.Equal(["Put"], new VersionSurvey([.. nodes.Select(static (words, at) => (NodeId.Of(at + 1), (NodeWords?)words))], null).Decide()!.Words);
    }

    private static NodeWords WordsOf(IStateMachine node) => HandlerAnswer.Read<NodeWords>(node.Query(MessageBytes.Write(TypedWords.Vocabulary, "{}"u8)));

    /// <param name="versions">The version of each node; a dash for a silent one.</param>
    private VersionSurvey Survey(string versions) => new(
        [.. versions.Select((version, at) => (NodeId.Of(at + 1), version == '-' ? null : WordsOf(version == '1' ? _old.Machine : _new.Machine)))], WordsOf(_old.Machine).Agreed);

    private void Agree(string versions, bool recordsContract = true)
    {
        if (Survey(versions).Decide(recordsContract) is { } next)
        {
            ApplyOnBoth(MessageBytes.Write(TypedWords.Agree, JsonSerializer.SerializeToUtf8Bytes(next)));
        }
    }

    private byte[] ApplyOnBoth(ReadOnlyMemory<byte> entry)
    {
        byte[] answer = _old.Apply(entry).ToArray();
        Assert.Equal(answer, _new.Apply(entry).ToArray());
        return answer;
    }

    private static class V1
    {
        public sealed record Town(string Name, DayOfWeek Market);

        public abstract record Delivery;

        public sealed record Parcel(Town To) : Delivery;

        public sealed record Item(int Number, string Colour);

        public sealed record Put(Item Item, string Note, DayOfWeek Day, List<Delivery> Deliveries) : ICommand<int>;

        public sealed class Orders : IApply<Put, int>
        {
            public int Apply(Put command, long index) => command.Item.Number;
        }
    }

    private static class V2
    {
        [RemovedProperties("_colour")]
        public sealed record Item(int Number);

        [RemovedProperties("Note", "Day", "Deliveries")]
        public sealed record Put(Item Item) : ICommand<int>;

        public sealed class Orders : IApply<Put, int>
        {
            public int Apply(Put command, long index) => command.Item.Number;
        }
    }
}
