namespace RaftOrleans.Storage;

/// <summary>A file of the log that still counts, as the writer knows it.</summary>
/// <param name="FramesEnd">Where its frames end.</param>
/// <param name="MinLength">The length that the file must have.</param>
internal sealed record SegmentFile(int Number, long FramesEnd, long MinLength)
{
    private const int ChunkSize = 64 << 10;

    public string Name => SegmentStart.NameOf(Number);

    /// <summary>Reads the frames while the log continues, and yields the number of bytes of each step.</summary>
    /// <exception cref="StorageDamagedException">The file does not hold what was written.</exception>
    /// <exception cref="IOException">The file is missing or cannot be read.</exception>
    public IEnumerable<int> Verify(IStorageFiles files, Guid log)
    {
        files.DropCache(Name, FramesEnd);
        using BufferedStream file = new(files.OpenRead(Name), ChunkSize);
        if (file.Length < MinLength)
        {
            throw Damaged(files, file.Length, $"it should have {MinLength} bytes");
        }

        byte[] chunk = new byte[ChunkSize];
        long sequence = 0;
        for (long offset = 0; offset < FramesEnd;)
        {
            file.ReadExactly(chunk.AsSpan(0, FrameHeader.Size));
            if (!FrameHeader.TryRead(chunk, out FrameHeader header) || (offset == 0 ? header.Kind != LogFrameKind.Start : header.Sequence != sequence + 1))
            {
                throw Damaged(files, offset, "a frame cannot be read");
            }

            uint checksum = 0;
            for (int left = FrameHeader.Padded(header.Length); left > 0; left -= ChunkSize)
            {
                int length = Math.Min(left, ChunkSize);
                file.ReadExactly(chunk.AsSpan(0, length));
                checksum = Checksum.Append(checksum, chunk.AsSpan(0, length));
                yield return length;
            }

            if (checksum != header.Checksum)
            {
                throw Damaged(files, offset, "the checksum of a frame does not match");
            }

            if (offset == 0 && SegmentStart.Read(chunk.AsSpan(0, Math.Min(header.Length, ChunkSize)), Name) is var start && (start.Log, start.Number) != (log, Number))
            {
                throw Damaged(files, 0, "it is another file");
            }

            (sequence, offset) = (header.Sequence, offset + header.FrameSize);
            yield return FrameHeader.Size;
        }
    }

    private StorageDamagedException Damaged(IStorageFiles files, long offset, string reason) =>
        StorageDamagedException.At(Path.Combine(files.Path, Name), offset, reason);
}
