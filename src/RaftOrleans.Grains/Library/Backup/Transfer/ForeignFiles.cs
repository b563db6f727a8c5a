namespace RaftOrleans.Grains;

/// <summary>Recognises the files that an import gets by mistake from their first bytes.</summary>
internal static class ForeignFiles
{
    private const int HeadBytes = 512;
    private const int NameInZip = 30;
    private const int MarkInTar = 257;

    /// <summary>The zeros of UTF-16 and UTF-32, byte order marks, and white space.</summary>
    private static ReadOnlySpan<byte> BeforeText => [0, 0xEF, 0xBB, 0xBF, 0xFE, 0xFF, 0x09, 0x0A, 0x0D, 0x20];

    /// <summary>Leaves the position of the stream as it is.</summary>
    /// <exception cref="ImportFormatException">The file is not text.</exception>
    public static void Reject(Stream input)
    {
        Span<byte> head = stackalloc byte[HeadBytes];
        head = head[..input.ReadAtLeast(head, HeadBytes, throwOnEndOfStream: false)];
        input.Position -= head.Length;
        if (Describe(head) is { } problem)
        {
            throw new ImportFormatException(1, null, $"is the start of {problem}");
        }
    }

    private static string? Describe(ReadOnlySpan<byte> head) => head switch
    {
        _ when head.TrimStart(BeforeText) is [(byte)'{', ..] => null,
        [(byte)'P', (byte)'K', 3, 4, ..] when Has(head, NameInZip, "groups/"u8) || Has(head, NameInZip, "manifest.json"u8) =>
            "a backup, not of an export; load it with `raft backup restore`",
        [(byte)'P', (byte)'K', 3, 4, ..] => Packed("zip"),
        [0x1F, 0x8B, ..] => Packed("gzip"),
        [0xFD, (byte)'7', (byte)'z', (byte)'X', (byte)'Z', ..] => Packed("xz"),
        [0x28, 0xB5, 0x2F, 0xFD, ..] => Packed("zstd"),
        [(byte)'B', (byte)'Z', (byte)'h', ..] => Packed("bzip2"),
        [0x04, 0x22, 0x4D, 0x18, ..] => Packed("lz4"),
        [(byte)'7', (byte)'z', 0xBC, 0xAF, ..] => Packed("7z"),
        _ when Has(head, MarkInTar, "ustar"u8) => "a tar archive; unpack it first",
        _ when head.StartsWith("PGDMP"u8) || head.StartsWith("SQLite format"u8) || head.StartsWith("PAR1"u8) =>
            "the binary file of a database; write its rows as JSON lines first",
        _ when head.ContainsAnyInRange((byte)1, (byte)8) || head.ContainsAnyInRange((byte)14, (byte)31) || Has(head, 0, [0, 0, 0, 0]) =>
            "a binary file, which may be compressed, encrypted or damaged; an import reads JSON lines",
        _ => null,
    };

    private static bool Has(ReadOnlySpan<byte> head, int offset, ReadOnlySpan<byte> bytes) => head.Length > offset && head[offset..].StartsWith(bytes);

    private static string Packed(string format) => $"a file that is compressed with {format}; unpack it first";
}
