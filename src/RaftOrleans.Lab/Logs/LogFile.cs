using System.Text;
using System.Text.Json;
using RaftOrleans.Storage;

namespace RaftOrleans.Lab;

/// <summary>
/// A node's log as files: <c>n1.txt</c> has a line <c>index, term, command</c> for each committed entry, <c>n1.json</c> has term, vote, log
/// and state machine.
/// </summary>
internal sealed record LogFile
{
    private static readonly JsonSerializerOptions Json = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        Encoder = ReadableJsonEncoder.Instance,
        MaxDepth = 512,
        WriteIndented = true,
    };

    public required string NodeId { get; init; }

    public required long CurrentTerm { get; init; }

    public required string? VotedFor { get; init; }

    /// <summary>Index of the last entry that is known to be committed; null if unknown.</summary>
    public required long? CommitIndex { get; init; }

    public required IReadOnlyList<LogFileEntry> Log { get; init; }

    public required IReadOnlyDictionary<string, JsonElement> StateMachine { get; init; }

    /// <summary>Writes both files atomically: a reader finds either the old or the new ones.</summary>
    /// <param name="directory">Where; it is made where it is missing.</param>
    /// <exception cref="IOException">They cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">They cannot be written.</exception>
    public IReadOnlyList<string> Write(string directory)
    {
        Directory.CreateDirectory(directory);
        return
        [
            Write(Path.Combine(directory, NodeId + ".txt"), WriteLines),
            Write(Path.Combine(directory, NodeId + ".json"), WriteDocument),
        ];
    }

    private static string Write(string path, Action<Stream> write)
    {
        string unfinished = path + ".tmp";

        // A leftover would pass on its permissions, and the target of a link would be overwritten.
        File.Delete(unfinished);
        using (FileStream file = PrivateFile.Open(unfinished, FileMode.CreateNew))
        {
            write(file);
        }

        File.Move(unfinished, path, overwrite: true);
        return path;
    }

    private void WriteDocument(Stream file)
    {
        JsonSerializer.Serialize(file, this, Json);
        file.WriteByte((byte)'\n');
    }

    private void WriteLines(Stream file)
    {
        using StreamWriter text = new(file, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false)) { NewLine = "\n" };
        foreach (LogFileEntry entry in Log)
        {
            if (entry.Committed != false)
            {
                text.WriteLine($"{entry.Index}, {entry.Term}, {OneLine(entry.Command)}");
            }
        }
    }

    private static string OneLine(string command) => command.Replace('\r', ' ').Replace('\n', ' ');
}

/// <summary>An entry as it stands in a <see cref="LogFile"/>.</summary>
/// <param name="Timestamp">When the leader appended the entry, in seconds of the log's time, where that is known.</param>
/// <param name="Kind">Its kind as the REST API names it, if known.</param>
/// <param name="Committed">Whether it is known to be committed; null if unknown.</param>
internal sealed record LogFileEntry(long Index, long Term, string Command, double? Timestamp, string? Kind, bool? Committed)
{
    public static LogFileEntry From(LogLine line) =>
        new LogFileEntry(line.Index, line.Term, line.Command, line.Timestamp.TotalSeconds, WordOf(line.Kind), line.Committed);

    private static string WordOf(EntryKind kind) => JsonNamingPolicy.SnakeCaseLower.ConvertName(kind.ToString());
}
