using System.Text.Json;

namespace RaftOrleans.Storage;

/// <summary>The last starts of a silo on one log. An older copy that was put back continues with other starts than its original.</summary>
/// <param name="LastFrame">Where this copy of the log ends.</param>
/// <param name="HasGaps">Whether the list may lack its last starts.</param>
internal sealed record LogRuns(LogRuns.Run[] All, long LastFrame, bool HasGaps)
{
    public const string Document = "runs";

    private const int MaxRuns = 64;

    public static Run[] Parse(ReadOnlyMemory<byte> document) => document.IsEmpty ? [] : JsonSerializer.Deserialize<Run[]>(document.Span)!;

    /// <summary>Adds the present run, before its nodes write.</summary>
    public static async Task RecordAsync(WriteAheadLog log)
    {
        LogDocuments documents = new(log);
        DocumentVersion found = await documents.ReadAsync(Document);
        Run[] all = [.. Parse(found.Bytes).TakeLast(MaxRuns - 1), new Run(Random.Shared.NextInt64(), log.FrameAtOpening)];
        await documents.WriteAsync(Document, found.Version, JsonSerializer.SerializeToUtf8Bytes(all));
    }

    /// <summary>Whether this copy has continued from the end of another.</summary>
    public Cover Continues(LogRuns copy)
    {
        if (!All.Intersect(copy.All).Any())
        {
            return Cover.Unknown;
        }

        int last = Array.IndexOf(All, copy.All[^1]);
        if (last < 0)
        {
            return Cover.No;
        }

        long end = last + 1 < All.Length ? All[last + 1].Frame : LastFrame;
        if (copy.LastFrame <= end)
        {
            return Cover.Yes;
        }

        return copy.HasGaps ? Cover.Unknown : Cover.No;
    }

    /// <param name="Frame">Where the log ended when the run began.</param>
    internal sealed record Run(long Id, long Frame);
}
