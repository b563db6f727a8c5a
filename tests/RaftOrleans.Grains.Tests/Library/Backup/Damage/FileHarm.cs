namespace RaftOrleans.Grains.Tests.Backup;

internal enum Harm
{
    FlippedBit,
    Truncation,
    Deletion,
    OlderCopy,
    ReadError,
}

/// <summary>Damages the files of a directory, and opens them as the damaged disk would.</summary>
internal sealed class FileHarm(string directory, string older, Random random)
{
    private const int SectorBytes = 4 << 10;

    private (string Path, int Start) _badSector;

    /// <summary>Leaves out empty files, such as RocksDB's own log.</summary>
    public static string[] Find(string directory, string pattern) =>
    [
        .. Directory.GetFiles(directory, pattern, SearchOption.AllDirectories).Where(static path => new FileInfo(path).Length > 0)
            .OrderBy(StableNameOf, StringComparer.Ordinal),
    ];

    public static void Flip(string path, double share)
    {
        byte[] bytes = File.ReadAllBytes(path);
        bytes[(int)(bytes.Length * share)] ^= 1;
        File.WriteAllBytes(path, bytes);
    }

    /// <returns>What it has done.</returns>
    public string Apply(string pattern, Harm harm)
    {
        string path = random.GetItems(Find(directory, pattern), 1)[0];
        byte[] bytes = File.ReadAllBytes(path);

        // Headers, indexes and footers are small, so half of the damage aims at the ends.
        int used = Math.Max(1, bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 1);
        int place = random.Next(4) switch
        {
            0 => random.Next(Math.Min(used, 100)),
            1 => used - 1 - random.Next(Math.Min(used, 3_000)),
            _ => random.Next(used),
        };
        switch (harm)
        {
            case Harm.FlippedBit:
                bytes[place] ^= (byte)(1 << random.Next(8));
                break;
            case Harm.Truncation:
                bytes = bytes[..place];
                break;
            case Harm.OlderCopy:
                bytes = OlderCopyOf(path, pattern, bytes, place);
                break;
            case Harm.ReadError:
                // RocksDB reads past Open, and must not get the sector either.
                _badSector = (path, place - (place % SectorBytes));
                random.NextBytes(bytes.AsSpan(_badSector.Start, Math.Min(SectorBytes, bytes.Length - _badSector.Start)));
                break;
            default:
                File.Delete(path);
                return $"{harm} of {path}";
        }

        File.WriteAllBytes(path, bytes);
        return $"{harm} of {path} at byte {place} of {used}";
    }

    public Stream Open(string path) =>
        path == _badSector.Path ? new BadSectorStream(File.ReadAllBytes(path), _badSector.Start) : ReadableFile.OpenShared(path);

    /// <summary>Stores have random names.</summary>
    private static string StableNameOf(string path) =>
        CopyLabel.Read(Path.GetDirectoryName(path)!, ReadableFile.OpenShared)?.Stream + Path.GetFileName(path);

    /// <summary>A segment had zeros in place of its later frames. Other files become one of their kind from the earlier run.</summary>
    private byte[] OlderCopyOf(string path, string pattern, byte[] bytes, int place)
    {
        if (pattern != "*.log")
        {
            string earlier = Path.Combine(older, Path.GetRelativePath(directory, Path.GetDirectoryName(path)!));
            return File.ReadAllBytes(random.GetItems(Find(earlier, pattern), 1)[0]);
        }

        int end = 0;
        while (FrameHeader.TryRead(bytes.AsSpan(end), out FrameHeader header) && (end == 0 || end + header.FrameSize <= place))
        {
            end += (int)header.FrameSize;
        }

        bytes.AsSpan(end).Clear();
        return bytes;
    }

    private sealed class BadSectorStream(byte[] bytes, int start) : MemoryStream(bytes)
    {
        public override int Read(Span<byte> buffer) => Position < start + SectorBytes && start < Position + buffer.Length
            ? throw new IOException("Input/output error")
            : base.Read(buffer);
    }
}
