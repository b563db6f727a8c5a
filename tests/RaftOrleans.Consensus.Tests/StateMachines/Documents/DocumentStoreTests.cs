using System.Text;

namespace RaftOrleans.Consensus.Tests.StateMachines.Documents;

public class DocumentStoreTests
{
    private readonly DocumentStore _store = new();
    private long _index;

    [Fact]
    public void A_write_replaces_only_the_version_that_it_names()
    {
        Assert.Equal(new DocumentOutcome(true, 1), Write("a", 0, "one"));
        Assert.Equal(new DocumentOutcome(false, 1), Write("a", 0, "two"));
        Assert.Equal(new DocumentOutcome(true, 3), Write("a", 1, "three"));
        Assert.Equal(new DocumentOutcome(true, 4), Write("a", DocumentCommand.AnyVersion, "four"));
        Assert.Equal(("a", 4, "four"), Assert.Single(Find(DocumentCommand.Read("a"))));
    }

    [Fact]
    public void Versions_stay_above_a_floor_also_after_a_snapshot()
    {
        Assert.Equal(new DocumentOutcome(true, 1_001), Apply(DocumentCommand.WriteAbove(1_000, "a", 0, default)));
        Apply(DocumentCommand.Remove("a", 1_001));
        using MemoryStream snapshot = new();
        _store.WriteSnapshot(snapshot);
        DocumentStore restored = new();
        restored.ReadSnapshot(new MemoryStream(snapshot.ToArray()));

        Assert.Equal(0, restored.Count);
        Assert.Empty(DocumentAnswer.Read(restored.Query(DocumentCommand.List())).Documents);
        Assert.Equal(new DocumentOutcome(true, 1_003), DocumentAnswer.ReadOutcome(restored.Apply(3, DocumentCommand.WriteAbove(5, "a", 0, default))));
    }

    [Fact]
    public void A_removal_takes_only_the_version_that_it_names_and_no_version_comes_back()
    {
        Write("a", 0, "one");
        Assert.Equal(new DocumentOutcome(false, 1), Apply(DocumentCommand.Remove("a", 7)));
        Assert.Equal(new DocumentOutcome(true, 0), Apply(DocumentCommand.Remove("a", 1)));
        Assert.Empty(Find(DocumentCommand.Read("a")));
        Assert.Equal(new DocumentOutcome(false, 0), Write("a", 1, "again"));
        Assert.Equal(new DocumentOutcome(true, 5), Write("a", 0, ""));
        Assert.Equal(("a", 5, ""), Assert.Single(Find(DocumentCommand.Read("a"))));
    }

    [Fact]
    public void A_query_finds_a_range_of_names_in_order()
    {
        foreach (string name in (string[])["b", "a", "c", "ab", "a\0"])
        {
            Write(name, 0, name);
        }

        Assert.Equal(["a", "a\0", "ab", "b", "c"], Names(DocumentCommand.List()));
        Assert.Equal(["ab", "b"], Names(DocumentCommand.List("aa", "c")));
        Assert.Equal(["a"], Names(DocumentCommand.Read("a")));

        DocumentAnswer page = DocumentAnswer.Read(_store.Query(DocumentCommand.List(limit: 2)));
        Assert.True(page.HasMore);
        Assert.Equal(["a", "a\0"], page.Documents.Select(document => document.Name));
    }

    [Fact]
    public void An_answer_ends_at_4_MB_but_holds_one_document_of_any_size()
    {
        string large = new('x', 5 << 20);
        Write("a", 0, large);
        Write("b", 0, large);
        DocumentAnswer page = DocumentAnswer.Read(_store.Query(DocumentCommand.List()));
        Assert.Equal("a", Assert.Single(page.Documents).Name);
        Assert.True(page.HasMore);
    }

    [Fact]
    public void A_snapshot_contains_names_versions_and_contents_of_any_size()
    {
        Write("a", 0, new string('x', 2 << 20));
        Write("ü", 0, "");
        MemoryStream snapshot = new();
        _store.WriteSnapshot(snapshot);
        snapshot.Position = 0;

        DocumentStore restored = new();
        restored.ReadSnapshot(snapshot);
        Assert.Equal(_store.Query(DocumentCommand.List()).ToArray(), restored.Query(DocumentCommand.List()).ToArray());
    }

    [Theory]
    [InlineData("")]
    [InlineData("add 5")]
    [InlineData("\u0001\u0000\u0000")]
    public void Malformed_commands_and_queries_change_nothing_and_say_so(string bytes)
    {
        Write("a", 0, "one");
        byte[] request = Encoding.UTF8.GetBytes(bytes);
        Assert.Throws<FormatException>(() => DocumentAnswer.ReadOutcome(_store.Apply(++_index, request)));
        Assert.Throws<FormatException>(() => DocumentAnswer.Read(_store.Query(request)));
        Assert.Equal(("a", 1, "one"), Assert.Single(Find(DocumentCommand.List())));
    }

    [Fact]
    public void Names_that_no_snapshot_could_hold_are_rejected()
    {
        Assert.Throws<ArgumentException>(() => DocumentCommand.Read(""));
        Assert.Throws<ArgumentException>(() => DocumentCommand.Read("\ud800"));
        Assert.Throws<ArgumentException>(() => DocumentCommand.Read(new string('a', DocumentCommand.MaxNameBytes + 1)));

        // The name is one byte that no text contains.
        DocumentOutcome outcome = Write("a", 0, "one");
        byte[] command = DocumentCommand.Write("b", 0, default).ToArray();
        command[3] = 0xFF;
        Assert.Throws<FormatException>(() => DocumentAnswer.ReadOutcome(_store.Apply(++_index, command)));
        Assert.True(outcome.IsDone);
        Assert.Equal(1, _store.Count);
    }

    [Fact]
    public void A_log_shows_commands_in_words()
    {
        Assert.Equal("write a, 3 bytes if there is none", _store.Describe(DocumentCommand.Write("a", 0, "one"u8.ToArray())));
        Assert.Equal("write a, 3 bytes if it has version 4", _store.Describe(DocumentCommand.Write("a", 4, "one"u8.ToArray())));
        Assert.Equal("remove a", _store.Describe(DocumentCommand.Remove("a", DocumentCommand.AnyVersion)));
    }

    private DocumentOutcome Write(string name, long expected, string content) =>
        Apply(DocumentCommand.Write(name, expected, Encoding.UTF8.GetBytes(content)));

    private DocumentOutcome Apply(ReadOnlyMemory<byte> command) => DocumentAnswer.ReadOutcome(_store.Apply(++_index, command));

    private IEnumerable<string> Names(ReadOnlyMemory<byte> query) => Find(query).Select(document => document.Item1);

    private IEnumerable<(string, long, string)> Find(ReadOnlyMemory<byte> query) =>
        DocumentAnswer.Read(_store.Query(query)).Documents.Select(document =>
            (document.Name, document.Version, Encoding.UTF8.GetString(document.Content.Span)));
}
