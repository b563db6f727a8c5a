using RaftOrleans.Consensus;

namespace RaftOrleans.Storage.Tests;

/// <summary>A node cannot tell from answers or bytes which engine another one has.</summary>
[Tier(Tier.Gate)]
public sealed class BothEnginesTests : IDisposable
{
    /// <summary>The last two sort in UTF-16 the other way round than in UTF-8.</summary>
    private static readonly string[] Letters = ["a", "b", "/", "\0", "é", "\uE000", "\uFFFD", "😀"];

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Random_commands_get_equal_answers_and_leave_equal_bytes(int seed)
    {
        Random random = new(seed);
        using WriteAheadLog plain = WriteAheadLog.Open(_directory.At("memory")), log = WriteAheadLog.Open(_directory.At("disk"));
        (DocumentNode memory, DocumentNode disk) = (await DocumentNode.OpenAsync(plain, isOnDisk: false), await DocumentNode.OpenAsync(log));
        for (int round = 0; round < 12; round++)
        {
            Run(150);

            // Commands continue while a snapshot is being saved, and its view stays as it was.
            (Snapshot sealedOne, byte[] bytes) = (disk.Seal(), memory.Bytes);
            Run(round % 3 == 2 ? 0 : 50);
            await disk.SaveAsync(sealedOne);
            Assert.Equal((bytes.Length, Checksum.Compute(bytes)), (sealedOne.Length, sealedOne.Checksum));
            Assert.Equal(bytes, sealedOne.Data.ToArray());
            disk = round % 3 == 2 ? await DocumentNode.OpenAsync(log) : disk;
            Assert.Equal(memory.Bytes, disk.Bytes);
        }

        Assert.Single(Directory.GetDirectories(log.StoreDirectory));

        void Run(int commands)
        {
            for (int i = 0; i < commands; i++)
            {
                long next = CollectionAnswer.Decode(memory.Ask(new CollectionRequest(CollectionStep.Look).Encode())).Collection.Next;
                ReadOnlyMemory<byte> command = random.Next(20) switch
                {
                    0 => new CollectionRequest(CollectionStep.Advance, Next: next).Encode(),
                    1 => new CollectionRequest(CollectionStep.Sweep, Name()).Encode(),
                    2 => DocumentQuota.Encode(new LoggedQuota(random.Next(20_000, 200_000), 1)),
                    3 => DocumentCommand.WriteAbove(random.Next(10_000), Name(), 0, new byte[1]),
                    < 8 => DocumentCommand.Remove(Name(), DocumentCommand.AnyVersion),
                    _ => DocumentCommand.Write(Name(), random.Next(2) - 1, new byte[random.Next(3) * random.Next(1_000)]),
                };
                Assert.Equal(memory.Apply(command), disk.Apply(command));
                foreach (ReadOnlyMemory<byte> query in (ReadOnlyMemory<byte>[])
                    [DocumentCommand.Read(Name()), DocumentCommand.List(random.Next(4) == 0 ? "" : Name(), Name(), random.Next(1, 99)), new CollectionRequest(CollectionStep.List).Encode()])
                {
                    Assert.Equal(memory.Ask(query), disk.Ask(query));
                }
            }
        }

        string Name() => string.Concat(random.GetItems(Letters, random.Next(1, 4)));
    }

    [Fact]
    public async Task Pages_in_any_order_are_the_bytes_of_the_snapshot()
    {
        using WriteAheadLog log = WriteAheadLog.Open(_directory.Path);
        DocumentNode node = (await DocumentNode.OpenAsync(log)).Fill(300, 1_000).Fill(2, 200_000);
        await node.SaveAsync();
        (ReadOnlyMemory<byte> sessions, DocumentView view) = node.Fill(5, 10).Seal().Documents!.Value;
        byte[] bytes = node.Bytes;

        using SnapshotPager pager = new(sessions, view);
        foreach ((int offset, int length) in (ReadOnlySpan<(int, int)>)[(0, 2), (2, 70_000), (70_002, 1), (400_000, 9), (5, 500_000), (bytes.Length - 3, 3), (0, bytes.Length)])
        {
            Assert.Equal(bytes[offset..(offset + length)], pager.ReadPage(offset, length));
        }
    }

    [Theory]
    [InlineData(0, null)]
    [InlineData(-1, "breaks off")]
    [InlineData(1, "something follows")]
    public async Task An_image_goes_to_the_disk_in_pieces_of_any_size_and_counts_only_if_it_is_whole(int surplus, string? refusal)
    {
        using WriteAheadLog log = WriteAheadLog.Open(_directory.Path);
        DocumentNode node = (await DocumentNode.OpenAsync(log, isOnDisk: false)).Fill(50, 100_000);
        Snapshot snapshot = node.Seal();
        ReadOnlyMemory<byte> last = DocumentCommand.Write("last", 0, new byte[9]);
        node.Apply(last);
        SnapshotBytes image = GroupImage.Of(snapshot, [new LogEntry(node.Index, 1, default, EntryKind.Command, last)]).ToBytes();
        byte[] bytes = [.. image.Slice(0, (int)image.Length).Span, 0];

        using StateHome scratch = log.Stores.NewHome(isScratch: true);
        ImageUpload upload = new(scratch);
        for (int offset = 0, size = 1, end = bytes.Length - 1 + surplus; offset < end; offset += size, size += 1 + (size / 4))
        {
            upload.Add(bytes.AsMemory(offset, Math.Min(size, end - offset)));
        }

        if (refusal is null)
        {
            GroupImage uploaded = upload.End();
            Assert.NotNull(uploaded.Snapshot!.Documents?.View.Stored);
            Assert.Equal(node.Bytes, snapshot.With(uploaded.Replay(new DocumentStore()).Freeze()).Data.ToArray());
        }
        else
        {
            Assert.Contains(refusal, Assert.Throws<InvalidDataException>(upload.End).Message, StringComparison.Ordinal);
        }
    }
}
