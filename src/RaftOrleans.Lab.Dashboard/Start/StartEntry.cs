namespace RaftOrleans.Lab.Dashboard;

/// <summary>A write to <see cref="GroupActions.Key"/>, as the logs show it.</summary>
/// <param name="Words">The write, as <c>x = 1</c>.</param>
/// <param name="Holders">The nodes whose logs have the entry.</param>
/// <param name="IsCommitted">Whether one of them knows that it is committed.</param>
internal sealed record StartEntry(long Index, long Term, string Words, IReadOnlyList<NodeId> Holders, bool IsCommitted)
{
    /// <summary>All such writes in a part of the logs, the newest last.</summary>
    public static IReadOnlyList<StartEntry> Of(LogWindow logs) =>
    [
        .. logs.Rows
            .SelectMany(static row => row.Lines.Select(line => (row.Node.Id, Line: line)))
            .Where(static one => one.Line.ReadWrite() is { IsSet: true, Key: GroupActions.Key })
            .GroupBy(static one => (one.Line.Term, one.Line.Index))
            .OrderBy(static same => same.Key)
            .Select(static same => new StartEntry(
                same.Key.Index,
                same.Key.Term,
                LogTexts.Brief(same.First().Line),
                [.. same.Select(static one => one.Id)],
                same.Any(static one => one.Line.Committed))),
    ];

    public bool IsSame(StartEntry? other) => other is not null && (other.Index, other.Term) == (Index, Term);
}
