using System.Globalization;
using System.Text;

namespace RaftOrleans.Consensus;

/// <summary>Locks that belong to client sessions: a lock passes to its next waiter when its holder releases it or the holder's session ends.</summary>
/// <remarks>
/// Tokens only rise, so whatever a lock protects can reject a holder that has lost it and does not know yet. Commands and queries are words
/// in UTF-8, results are JSON. A session that serves many callers numbers their claims, and names a floor that their tokens must exceed.
/// </remarks>
public sealed class LockMachine : ISessionStateMachine
{
    /// <summary>The maximum number of locks that are held at a time: the state of a group is in the memory of every node.</summary>
    public const int MaxLocks = 10_000;

    /// <summary>The maximum number of waiters for all locks together.</summary>
    public const int MaxWaiters = 100_000;

    private LockTable _table = new();

    /// <summary>The search lowers the limits to reach them.</summary>
    internal (int Locks, int Waiters) Limits { get; init; } = (MaxLocks, MaxWaiters);

    /// <summary>Whether a lock may have this name: 1 to 100 letters (a-z, A-Z), digits, <c>-</c>, <c>_</c>, <c>.</c> or <c>/</c>.</summary>
    public static bool IsName(string name) =>
        name is { Length: > 0 and <= 100 } && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.' or '/');

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Apply(long index, ReadOnlyMemory<byte> command) =>
        LockAnswers.Refusal("a lock belongs to a session, and the command came in none");

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Apply(long index, long session, ReadOnlyMemory<byte> command) => Words(command) switch
    {
        ["acquire", var name] when IsName(name) => Acquire(new LockClaim(name, session, 0), index),
        ["release", var name] when IsName(name) => _table.HolderOf(name) is { } holder && holder.Session == session
            ? Drop(holder)
            : LockAnswers.Refusal("this session does not hold the lock"),
        [var verb and ("take" or "wait"), var name, var claim, var floor] when IsName(name) && Number(claim) > 0 && Number(floor) is >= 0 and < 1L << 62 =>
            Take(new LockClaim(name, session, Number(claim)), Math.Max(Number(floor), index), mayWait: verb == "wait"),
        ["drop", var name, var claim] when IsName(name) && Number(claim) > 0 => Drop(new LockClaim(name, session, Number(claim))),
        _ => LockAnswers.Refusal("the command is malformed"),
    };

    /// <inheritdoc/>
    public void EndSession(long session) => _table.RemoveAll(session);

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => Words(query) switch
    {
        ["holder", var name] when IsName(name) => LockAnswers.Holder(_table.HolderOf(name)),
        ["waiters", var name] when IsName(name) => LockAnswers.Waiters(_table.WaitersFor(name)),
        ["list"] => LockAnswers.List(_table.Holders),
        ["claims", var session] when Number(session) > 0 => LockAnswers.Claims(_table.ClaimsOf(Number(session))),
        ["turns", var session] when Number(session) > 0 => LockAnswers.Claims(_table.TurnsOf(Number(session))),
        _ => LockAnswers.Refusal("the query is malformed"),
    };

    /// <inheritdoc/>
    public string Describe(ReadOnlyMemory<byte> command) => Encoding.UTF8.GetString(command.Span);

    /// <inheritdoc/>
    public void WriteSnapshot(Stream output) => LockSnapshot.Write(output, _table);

    /// <inheritdoc/>
    public void ReadSnapshot(Stream input) => _table = LockSnapshot.Read(input);

    private static string[] Words(ReadOnlyMemory<byte> text) => Encoding.UTF8.GetString(text.Span).Split(' ');

    private static long Number(string word) => long.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : -1;

    private byte[] Acquire(LockClaim claim, long index) => _table.HolderOf(claim.Name) switch
    {
        null when _table.Locks >= Limits.Locks => LockAnswers.TooManyLocks(Limits.Locks),
        null => LockAnswers.Holder(_table.Hold(claim, _table.TokenAt(index))),
        { } holder => holder.Session == claim.Session ? LockAnswers.Holder(holder) : LockAnswers.Taken(holder),
    };

    // A claim that holds its lock already gets a new token.
    private byte[] Take(LockClaim claim, long floor, bool mayWait) => _table.HolderOf(claim.Name) switch
    {
        null when _table.Locks >= Limits.Locks => LockAnswers.TooManyLocks(Limits.Locks),
        null => LockAnswers.Holder(_table.Hold(claim, _table.TokenAbove(floor))),
        var holder when holder == _table.Find(claim) => LockAnswers.Holder(_table.Hold(claim, _table.TokenAbove(floor))),
        var holder when !mayWait || _table.Find(claim) is not null => LockAnswers.Taken(holder),
        _ when _table.Waiters >= Limits.Waiters => LockAnswers.Refusal($"{Limits.Waiters} callers wait for locks, which is the maximum"),
        var holder => Enqueue(claim, floor, holder),
    };

    private byte[] Enqueue(LockClaim claim, long floor, LockClaim holder)
    {
        _table.Raise(floor);
        _table.Enqueue(claim);
        return LockAnswers.Taken(holder);
    }

    private byte[] Drop(LockClaim claim)
    {
        _table.Remove(claim);
        return LockAnswers.Done();
    }
}
