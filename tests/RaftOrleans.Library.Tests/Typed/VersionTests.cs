using System.Text;
using System.Text.Json;
using Orleans;
using RaftOrleans.Consensus;

namespace RaftOrleans.Library.Tests.Typed;

/// <summary>Nodes with different versions of an application apply the same log.</summary>
public sealed class VersionTests
{
    private readonly Node<V1.Ledger> _old = new();
    private readonly Node<V2.Ledger> _new = new();
    private int _revision;

    public static TheoryData<string> Novelties => ["command", "property", "nested property", "value of an enum", "derived type"];

    [Theory]
    [MemberData(nameof(Novelties))]
    public void Old_and_new_nodes_refuse_what_is_not_agreed_alike(string novelty)
    {
        Agree(Node<V1.Ledger>.Model.KnownWords);

        Assert.Equal(HandlerAnswer.NotAgreed.ToArray(), _old.Restart().Apply(CommandWith(novelty)).ToArray());
        Assert.Equal(HandlerAnswer.NotAgreed.ToArray(), _new.Restart().Apply(CommandWith(novelty)).ToArray());
        Assert.Empty(_new.State.Lines);
    }

    [Theory]
    [MemberData(nameof(Novelties))]
    public void A_node_that_was_rolled_back_stops_at_what_was_agreed_in_its_log_and_in_a_snapshot(string novelty)
    {
        Agree(Node<V2.Ledger>.Model.KnownWords);
        Assert.Equal(1, Node<V2.Ledger>.Model.ReadAnswer<int>(_new.Apply(CommandWith(novelty))));

        Assert.Contains("update this silo", Assert.Throws<NewerVersionException>(() => _old.Apply(CommandWith(novelty))).Message, StringComparison.Ordinal);
        Assert.Contains("update this silo", Assert.Throws<NewerVersionException>(() => _old.Restore(_new.Snapshot())).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void New_properties_with_their_initial_values_hinder_neither_a_rollout_nor_a_rollback()
    {
        Agree(Node<V1.Ledger>.Model.KnownWords);
        ReadOnlyMemory<byte> command = Node<V2.Ledger>.Model.Encode(new V2.Add(new V2.Line("tea"), 100));

        Assert.Equal(_old.Apply(command).ToArray(), _new.Apply(command).ToArray());
        Assert.Equal("tea", Assert.Single(_new.State.Lines).Name);
        Assert.Subset(_new.Parts().ToHashSet(), _old.Parts().ToHashSet());
        Assert.Equal(100, _old.Restore(_new.Snapshot()).State.Sum);

        V2.Ledger forward = _new.Restore(_old.Snapshot()).State;
        Assert.Equal((100, 5, 1), (forward.Sum, forward.Limits.Most, forward.Lines[0].Count));
    }

    [Fact]
    public void New_members_get_their_initial_values_and_ordinal_comparers_whatever_the_constructor_demands()
    {
        Node<V1.Bank> old = new();
        Node<V2.Bank> live = new();
        old.Send(new Do("a"));
        live.SendUnchecked(new Do("a"));

        Node<V2.Bank> updated = new Node<V2.Bank>().Restore(old.Snapshot());

        V2.Account account = Assert.Single(updated.State.Accounts);
        Assert.Equal((5, 100, 0, 7), (account.Cents, account.Limit, account.Debt, account.Level));
        Assert.All([updated.State.Names, account.Tags], static names => Assert.Same(StringComparer.Ordinal, names.Comparer));
        Assert.Equal(live.Parts(), updated.Parts());
        Assert.Subset(updated.Parts().ToHashSet(), old.Parts().ToHashSet());
        Assert.All([live.Snapshot(), updated.Snapshot()], snapshot => Assert.Equal(5, old.Restore(snapshot).State.Accounts[0].Cents));
    }

    [Fact]
    public void A_removed_property_must_be_declared_and_objects_that_it_shared_are_kept()
    {
        Agree(Node<V2.Ledger>.Model.KnownWords);
        _new.Send(new V2.Note("x"));
        _new.Apply(CommandWith("property"));

        Assert.Contains("or name the property by [RemovedProperties]", Assert.Throws<NewerVersionException>(() => _old.Restore(_new.Snapshot())).Message, StringComparison.Ordinal);
        Node<V3.Ledger> third = new Node<V3.Ledger>().Restore(_new.Snapshot());
        Assert.Equal(["x", "tea"], third.State.Lines.Select(static line => line.Name));
        Assert.Subset(_new.Parts().ToHashSet(), third.Parts().ToHashSet());
        third.Apply(CommandWith("property"));
        Assert.Equal(193, third.State.Sum);
    }

    [Fact]
    public void Entries_and_snapshots_of_released_versions_are_read_as_leniently_as_they_were()
    {
        _new.Restore("""{"gone":1,"lines":[{"name":"tea","gone":2}],"sum":5,"view":[{"name":"tea"}]}""");
        _new.ApplyReleased("Add", """{"amount":100,"gone":7,"line":{"name":"milk"}}""");

        Assert.Equal(105, _new.State.Sum);
        Assert.Equal([("tea", 1), ("milk", 1)], _new.State.Lines.Select(static line => (line.Name, line.Count)));
    }

    [Fact]
    public void A_query_with_a_new_property_is_refused_by_an_old_node_which_continues()
    {
        ReadOnlyMemory<byte> answer = _old.Machine.Query(Node<V2.Ledger>.Model.Encode(new V2.Total(WithFees: true)));

        Assert.Contains("the property 'withFees' of Total", Encoding.UTF8.GetString(answer.Span), StringComparison.Ordinal);
        Assert.Equal(0, Node<V2.Ledger>.Model.ReadAnswer<int>(_old.Machine.Query(Node<V2.Ledger>.Model.Encode(new V2.Total()))));
    }

    [Fact]
    public void An_agreement_that_was_decided_on_an_older_one_has_no_effect()
    {
        Agree(Node<V1.Ledger>.Model.KnownWords);
        _revision--;
        Agree(Node<V2.Ledger>.Model.KnownWords);

        Assert.Equal(HandlerAnswer.NotAgreed.ToArray(), _new.Apply(CommandWith("property")).ToArray());
    }

    [Theory]
    [InlineData("a", "ab ab ab", "ab")]
    [InlineData("a", "ab ab -", null)]
    [InlineData("a", "ab ab a", null)]
    [InlineData("ab", "ab - a", "a")]
    [InlineData(null, "ab abc -", "ab")]
    public void A_word_is_added_when_all_members_know_it_and_taken_away_by_any(string? agreed, string nodes, string? next)
    {
        AgreedWords? before = agreed is null ? null : new AgreedWords(1, Letters(agreed));
        (NodeId Id, NodeWords?)[] answers = [.. nodes.Split(' ').Select((known, at) => (NodeId.Of(at + 1), known == "-" ? null : new NodeWords(Letters(known), before)))];

        AgreedWords? decided = new VersionSurvey(answers, before).Decide();

        Assert.Equal(next, decided is null ? null : string.Concat(decided.Words));

        static string[] Letters(string text) => [.. text.Select(char.ToString)];
    }

    private static ReadOnlyMemory<byte> CommandWith(string novelty) => Node<V2.Ledger>.Model.Encode(novelty switch
    {
        "command" => new V2.Note("x"),
        "property" => new V2.Add(new V2.Line("tea"), 100, Fee: 7),
        "nested property" => new V2.Add(new V2.Line("tea", Count: 0), 100),
        "value of an enum" => new V2.Add(new V2.Line("tea") { Kind = V2.Kind.Gift }, 100),
        _ => new V2.Add(new V2.Discounted("tea"), 100),
    });

    private void Agree(IEnumerable<string> words)
    {
        ReadOnlyMemory<byte> entry = MessageBytes.Write(TypedWords.Agree, JsonSerializer.SerializeToUtf8Bytes(new AgreedWords(++_revision, [.. words])));
        _old.Apply(entry);
        _new.Apply(entry);
    }

    private static class V1
    {
        public enum Kind { Sale, Return }

        [Flags]
        public enum Access { Read = 1, Write = 2 }

        public sealed class Account
        {
            public Account(int start, Bank bank)
            {
                Cents = start > 0 ? start : throw new ArgumentOutOfRangeException(nameof(start));
                (Bank = bank).Accounts.Add(this);
            }

            public Bank Bank { get; }

            public int Cents { get; }

            public Access Access { get; } = Access.Read | Access.Write;
        }

        public sealed class Bank : Scripted
        {
            public List<Account> Accounts { get; } = [];

            protected override void Change(string what) => _ = new Account(5, this);
        }

        public record Line(string Name)
        {
            public Kind Kind { get; init; }
        }

        public sealed record Add(Line Line, int Amount) : ICommand<int>;

        public sealed record Total : IQuery<int>;

        public sealed class Ledger : IApply<Add, int>, IAnswer<Total, int>
        {
            public List<Line> Lines { get; } = [];

            public int Sum { get; private set; }

            public int Apply(Add command, long index)
            {
                Lines.Add(command.Line);
                Sum += command.Amount;
                return Lines.Count;
            }

            public int Answer(Total query) => Sum;
        }
    }

    private static class V2
    {
        public enum Kind { Sale, Gift, Return }

        [Flags]
        public enum Access { Read = 1, Write = 2, All = 3 }

        public sealed class Account
        {
            public Account(int start, Bank bank)
            {
                (Cents, Level) = (start > 0 ? start : throw new ArgumentOutOfRangeException(nameof(start)), 7);
                (Bank = bank).Accounts.Add(this);
            }

            public Bank Bank { get; }

            public int Cents { get; }

            public Access Access { get; } = Access.All;

            public int Limit { get; set; } = 100;

            public int Debt { get; set; }

            public int Level { get; }

            public SortedSet<string> Tags { get; } = [];
        }

        public sealed class Bank : Scripted
        {
            public List<Account> Accounts { get; } = [];

            public SortedSet<string> Names { get; } = [];

            protected override void Change(string what) => _ = new Account(5, this);
        }

        public record Line(string Name, int Count = 1)
        {
            public Kind Kind { get; init; }
        }

        public sealed record Discounted(string Name) : Line(Name);

        public sealed record Limits(int Most);

        public sealed record Add(Line Line, int Amount, int Fee = 0) : ICommand<int>
        {
            public Limits Limits { get; init; } = new(9);
        }

        public sealed record Note(string Text) : ICommand<int>;

        public sealed record Total(bool WithFees = false) : IQuery<int>;

        public sealed class Ledger : IApply<Add, int>, IApply<Note, int>, IAnswer<Total, int>
        {
            /// <summary>It sorts first, so the lines that it shares are written in here.</summary>
            public List<Line> Annotated { get; } = [];

            public int Fees { get; private set; }

            public Limits Limits { get; set; } = new(5);

            public List<Line> Lines { get; } = [];

            public IList<Line> View => Lines;

            public int Sum { get; private set; }

            public int Apply(Add command, long index)
            {
                Lines.Add(command.Line);
                (Sum, Fees) = (Sum + command.Amount - command.Fee, Fees + command.Fee);
                return Lines.Count;
            }

            public int Apply(Note command, long index)
            {
                Lines.Add(new Line(command.Text));
                Annotated.Add(Lines[^1]);
                return Lines.Count;
            }

            public int Answer(Total query) => Sum + (query.WithFees ? Fees : 0);
        }
    }

    private static class V3
    {
        [Alias("Add")]
        [RemovedProperties("Fee", "Limits")]
        public sealed record Book(V2.Line Line, int Amount) : ICommand<int>;

        [RemovedProperties("Annotated", "Fees")]
        public sealed class Ledger : IApply<Book, int>
        {
            public List<V2.Line> Lines { get; } = [];

            public int Sum { get; private set; }

            public int Apply(Book command, long index) => Sum += command.Amount;
        }
    }
}
