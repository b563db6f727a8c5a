using System.Globalization;
using System.Text;

namespace RaftOrleans.Storage;

/// <summary>Says without the log whose data a snapshot file or a store has, and how far the log went when that was written.</summary>
/// <remarks>
/// It is the end of a snapshot file, and the file <c>NODE</c> of a store. Its lines are the stream, the numbers, and the CRC-32C of both.
/// A label without a life has no line of numbers, as earlier releases expect.
/// </remarks>
/// <param name="Frame">A frame of the log that was durable before.</param>
internal sealed record CopyLabel(string Stream, long Life = 0, Guid Log = default, long Frame = 0, LogPosition Last = default)
{
    public const string StoreFile = "NODE";
    public const int MaxBytes = 2 * StreamChangeCodec.MaxNameBytes;

    /// <summary>The snapshot before the label, without its number.</summary>
    public SnapshotReference Content { get; init; }

    /// <summary>Reads the label of a snapshot file, or of the directory of a store.</summary>
    /// <returns>Null if it is missing or damaged.</returns>
    public static CopyLabel? Read(string path, Func<string, Stream> open)
    {
        bool isSnapshot = SnapshotFile.NumberOf(Path.GetFileName(path)) is not null;
        using ReadableFile file = new(isSnapshot ? path : Path.Combine(path, StoreFile), open);
        int count = (int)Math.Min(file.Length, MaxBytes);
        return Encoding.UTF8.GetString(file.Read(file.Length - count, count)).Split('\n') switch
        {
            [.., var stream, var numbers, var sum, ""] when sum == SumOf($"{stream}\n{numbers}") => Parse(stream, numbers.Split(' ')),
            [var stream, var sum, ""] when sum == SumOf(stream) => new CopyLabel(stream),
            _ => null,
        };
    }

    public byte[] ToBytes()
    {
        long[] numbers = [Life, Frame, Last.Index, Last.Term, Content.Length, Content.Checksum];
        string text = Life == Coverage.UnknownLife
            ? Stream
            : $"{Stream}\n{Log:N} {string.Join(' ', numbers.Select(static number => $"{number:x16}"))}";
        return Encoding.UTF8.GetBytes($"{text}\n{SumOf(text)}\n");
    }

    /// <summary>Overwrites the label of a store in place, so that a crash leaves the old one or the new one.</summary>
    public void TryWriteTo(string store)
    {
        try
        {
            using FileStream file = PrivateFile.Open(Path.Combine(store, StoreFile), FileMode.OpenOrCreate, FileShare.ReadWrite);
            file.Write(ToBytes());
            file.SetLength(file.Position);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The next snapshot tries again.
        }
    }

    private static string SumOf(string text) => $"{Checksum.Compute(Encoding.UTF8.GetBytes(text)):x8}";

    private static CopyLabel? Parse(string stream, string[] words)
    {
        long[] numbers = [.. words.Skip(1).Select(static word =>
            long.TryParse(word, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out long number) ? number : 0)];
        return Guid.TryParse(words[0], out Guid log) && numbers is [var life, var frame, var index, var term, var length, var sum, ..]
            ? new CopyLabel(stream, life, log, frame, new LogPosition(index, term)) { Content = new(0, length, (uint)sum) }
            : null;
    }
}
