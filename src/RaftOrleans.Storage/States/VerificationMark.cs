using System.Text.Json;

namespace RaftOrleans.Storage;

/// <summary>How far the stores are verified. A silo that restarts often would otherwise never begin, or never reach the end.</summary>
/// <param name="Ended">When the last complete verification has ended.</param>
internal sealed record VerificationMark(DateTimeOffset Ended, StorePlace Next)
{
    public const string Name = "states.verified";

    /// <returns>Null if it is missing or malformed. It is not synchronised, so a crash can leave anything.</returns>
    public static VerificationMark? Read(string directory)
    {
        try
        {
            VerificationMark? mark = JsonSerializer.Deserialize<VerificationMark>(File.ReadAllBytes(Path.Combine(directory, Name)));
            return mark is { Next: { Store: not null, Key: not null } } ? mark : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or JsonException)
        {
            return null;
        }
    }

    /// <summary>A mark from the future means that the clock was set back.</summary>
    public bool IsDue(DateTimeOffset now, TimeSpan interval) => now - Ended >= interval || now < Ended;

    public void TryWrite(string directory)
    {
        try
        {
            using FileStream file = PrivateFile.Open(Path.Combine(directory, Name), FileMode.Create);
            file.Write(JsonSerializer.SerializeToUtf8Bytes(this));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // A full disk must not end the verification.
        }
    }
}
