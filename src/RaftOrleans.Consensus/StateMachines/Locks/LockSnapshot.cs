using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Consensus;

/// <summary>The snapshot of a <see cref="LockMachine"/>.</summary>
/// <remarks>
/// A table that has never had a numbered claim is written as its holders by name, which is the format of earlier versions. Any other begins
/// with a property that no lock can have as its name.
/// </remarks>
internal static class LockSnapshot
{
    public static void Write(Stream output, LockTable table)
    {
        if (table.LastToken == 0)
        {
            JsonSerializer.Serialize(output, LockHolder.ByName(table.Holders), LockAnswers.Json);
            return;
        }

        SavedClaim[] claims = [.. table.All.Select(static claim => new SavedClaim(claim.Name, claim.Session, claim.Number, claim.Token, claim.HasTurn))];
        JsonSerializer.Serialize(output, new SavedTable(table.LastToken, claims), LockAnswers.Json);
    }

    /// <exception cref="InvalidDataException">The bytes are not such a snapshot.</exception>
    public static LockTable Read(Stream input)
    {
        using MemoryStream bytes = new();
        input.CopyTo(bytes);
        SavedTable saved = Parse(bytes.GetBuffer().AsSpan(0, (int)bytes.Length)) ?? throw Invalid();
        LockTable table = new();
        table.Raise(saved.LastToken);
        foreach (SavedClaim? one in saved.Claims)
        {
            LockClaim claim = one is { Session: > 0, Number: >= 0 } && LockMachine.IsName(one.Name)
                ? new LockClaim(one.Name, one.Session, one.Number) { Token = one.Token, HasTurn = one.HasTurn }
                : throw Invalid();
            bool fits = table.HolderOf(claim.Name) is null ? claim.Token > 0 : claim is { Token: 0, HasTurn: false } && table.Find(claim) is null;
            table.Append(fits ? claim : throw Invalid());
        }

        return table;
    }

    private static SavedTable? Parse(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return bytes.StartsWith("{\"$lastToken\""u8) ? JsonSerializer.Deserialize<SavedTable>(bytes, LockAnswers.Json)
                : JsonSerializer.Deserialize<Dictionary<string, LockHolder?>>(bytes, LockAnswers.Json) is { } holders
                    ? new SavedTable(0, [.. holders.Select(static held => new SavedClaim(held.Key, held.Value?.Session ?? 0, 0, held.Value?.Token ?? 0, HasTurn: false))])
                    : null;
        }
        catch (JsonException error)
        {
            throw new InvalidDataException("these are not the locks of a snapshot", error);
        }
    }

    private static InvalidDataException Invalid() => new("a lock of the snapshot has no name, no holder, or several holders");

    private sealed record SavedTable([property: JsonPropertyName("$lastToken")] long LastToken, SavedClaim?[] Claims);

    private sealed record SavedClaim(string Name, long Session, long Number, long Token, bool HasTurn);
}
