namespace RaftOrleans.Consensus;

/// <summary>The terms of a log's entries. It does not say where the log ends, so appending within a term does not change it.</summary>
/// <param name="Base">The last entry that was compacted.</param>
/// <param name="Starts">The first entry of each term, in order.</param>
internal sealed record LogTerms(LogPosition Base, LogPosition[] Starts)
{
    /// <returns>0 for an entry before <see cref="Base"/>, whose term the log no longer knows.</returns>
    public long TermAt(long index) => index == Base.Index ? Base.Term : Array.FindLast(Starts, start => start.Index <= index).Term;
}
