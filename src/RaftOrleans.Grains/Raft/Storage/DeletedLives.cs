using System.Text.Json;

namespace RaftOrleans.Grains;

/// <summary>The shared note of groups that were deleted while a silo was away. That silo deletes its disks when it returns.</summary>
/// <remarks>A missing record proves no deletion, because the silos may have lost their records. Earlier programs keep such disks.</remarks>
internal sealed class DeletedLives(IDocuments shared)
{
    /// <summary>For one name. The disk of an older life is kept.</summary>
    private const int MaxLives = 256;

    public async Task<long[]> ReadAsync(string group) => Parse(await shared.ReadAsync(NameOf(group)));

    public async Task AddAsync(string group, CopyHistory history)
    {
        while (true)
        {
            DocumentVersion found = await shared.ReadAsync(NameOf(group));
            long[] lives = [.. Parse(found).Union([.. history.Replaced, history.Life]).TakeLast(MaxLives)];
            if (await shared.WriteAsync(NameOf(group), found.Version, JsonSerializer.SerializeToUtf8Bytes(lives)) is not null)
            {
                return;
            }
        }
    }

    private static string NameOf(string group) => $"deleted/{group}";

    private static long[] Parse(DocumentVersion note) => note.Version == 0 ? [] : JsonSerializer.Deserialize<long[]>(note.Bytes.Span)!;
}
