using RaftOrleans.Consensus;

namespace RaftOrleans.Grains.Tests.Backup;

public sealed class EntryHistoryTests
{
    /// <summary>Each digit is the term of an entry, and a dot is an entry that the piece lacks.</summary>
    [Theory]
    [InlineData("1111", "11", "..11")]
    [InlineData("11", "11", "...1")]
    [InlineData("11", "11", "..22")]
    [InlineData("1122", "112", "..22")]
    [InlineData("1133", "11111", ".133")]
    [InlineData("1244", "13", "124", "..44")]
    public void Pieces_are_joined_only_where_their_terms_prove_it(string expected, params string[] pieces) =>
        Assert.Equal(expected, TermsOf(new EntryHistory(pieces.Select(EntriesOf), LogPosition.Start).After(LogPosition.Start)));

    [Fact]
    public void A_log_that_a_snapshot_has_replaced_does_not_continue_it()
    {
        LogPosition snapshot = new(2, 2);

        Assert.Equal("2", TermsOf(new EntryHistory([EntriesOf("1133"), EntriesOf("..2"), EntriesOf("9")], snapshot).After(snapshot)));
    }

    private static string TermsOf(LogEntry[] entries) => string.Concat(entries.Select(static entry => entry.Term));

    private static LogEntry[] EntriesOf(string terms) =>
    [
        .. terms.Index().Where(static term => term.Item != '.')
            .Select(static term => new LogEntry(term.Index + 1, term.Item - '0', default, EntryKind.NoOp, default)),
    ];
}
