using System.Text.Json;

namespace RaftOrleans.Consensus;

/// <summary>Writes the answers of a <see cref="LockMachine"/>. Sessions keep them in snapshots, so their bytes must not change.</summary>
internal static class LockAnswers
{
    public static readonly JsonSerializerOptions Json = new(JsonSerializerOptions.Strict) { PropertyNamingPolicy = JsonNamingPolicy.CamelCase };

    public static byte[] Done() => Write(new { ok = true });

    public static byte[] Refusal(string error) => Write(new { ok = false, error });

    public static byte[] TooManyLocks(int limit) => Refusal($"{limit} locks are held, and there are no more");

    public static byte[] Holder(LockClaim? holder) => Write(new { ok = true, holder = holder is null ? null : LockHolder.Of(holder) });

    public static byte[] Taken(LockClaim holder) => Write(new { ok = false, error = "another session holds the lock", holder = LockHolder.Of(holder) });

    public static byte[] Waiters(int waiters) => Write(new { ok = true, waiters });

    public static byte[] List(IEnumerable<LockClaim> holders) => Write(new { ok = true, locks = LockHolder.ByName(holders) });

    public static byte[] Claims(IEnumerable<LockClaim> claims) =>
        Write(new { ok = true, claims = claims.Select(static claim => claim.Number), tokens = claims.Select(static claim => claim.Token) });

    private static byte[] Write<T>(T answer) => JsonSerializer.SerializeToUtf8Bytes(answer, Json);
}

internal sealed record LockHolder(long Session, long Token)
{
    public static LockHolder Of(LockClaim claim) => new(claim.Session, claim.Token);

    public static SortedDictionary<string, LockHolder> ByName(IEnumerable<LockClaim> holders)
    {
        SortedDictionary<string, LockHolder> byName = new(StringComparer.Ordinal);
        foreach (LockClaim holder in holders)
        {
            byName.Add(holder.Name, Of(holder));
        }

        return byName;
    }
}

/// <summary>Any answer of a <see cref="LockMachine"/>, as a client reads it.</summary>
/// <param name="Tokens">One for each of the claims; 0 for a waiter.</param>
internal sealed record LockAnswer(bool Ok, string? Error, LockHolder? Holder, int Waiters, long[]? Claims, long[]? Tokens)
{
    public static LockAnswer Read(ReadOnlyMemory<byte> answer) => JsonSerializer.Deserialize<LockAnswer>(answer.Span, JsonSerializerOptions.Web)!;
}
