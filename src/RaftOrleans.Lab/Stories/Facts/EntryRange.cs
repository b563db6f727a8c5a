namespace RaftOrleans.Lab;

/// <summary>Consecutive entries of one log. Logs may differ, so their words name the terms too.</summary>
/// <param name="Log">The terms of that log; null if the trace does not have them.</param>
internal sealed record EntryRange(long First, long Last, LogTerms? Log)
{
    private const int MaxListedTerms = 4;

    public bool IsEmpty => Last < First;

    /// <summary>The last entry alone.</summary>
    public EntryRange End => this with { First = Last };

    /// <summary>Each term once, in order; empty if one of them is unknown.</summary>
    public IReadOnlyList<long> Terms => Log?.TermAt(First) is > 0 and var first
        ? [first, .. Log.Starts.Where(start => start.Index > First && start.Index <= Last && start.Term != first).Select(one => one.Term)]
        : [];

    /// <summary>Both ranges as one; null if the other does not continue this one, or its log has compacted these entries.</summary>
    public EntryRange? Then(EntryRange next) =>
        !IsEmpty && next.First == Last + 1 && next with { First = First } is { Terms: not [] } both ? both : null;

    /// <summary><c>entry 2 of term 1</c>, or <c>entries 2 to 5 of terms 1 and 3</c>.</summary>
    public override string ToString() => (First == Last ? $"entry {Last}" : $"entries {First} to {Last}") + Terms switch
    {
        [] => "",
        [var only] => $" of term {only}",
        { Count: > MaxListedTerms } many => $" of terms {many[0]} to {many[^1]}",
        var few => $" of terms {Prose.List(few.Select(static term => $"{term}"))}",
    };
}
