using System.Buffers;
using System.Buffers.Binary;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Storage;

namespace RaftOrleans.Client.Tests;

/// <summary>The binary forms of messages, entries, commands and snapshots. Every decoder gets every input.</summary>
internal sealed class CodecInputs : InputReader
{
    private static readonly StateMachineRegistry Machines = new();

    private static readonly Func<ReadOnlyMemory<byte>, object>[] Decoders =
    [
        static bytes => MessageCodec.Decode(bytes),
        static bytes => string.Join<Message>(' ', MessageBatch.Decode(bytes)),
        static bytes => string.Join(' ', EntryCodec.DecodeRun(bytes).Select(entry => LogLines.Of(entry, new KeyValueStore(), true))),
        static bytes => MembershipCodec.Decode(bytes),
        static bytes => SnapshotCodec.Decode(bytes),
        static bytes => SessionCommand.Decode(bytes),
    ];

    public override bool IsText => false;

    public static Membership Members { get; } = Membership.Of([NodeId.Of(1)]);

    public static LogEntry[] Entries { get; } =
    [
        new(1, 1, default, EntryKind.NoOp, default),
        new(2, 1, default, EntryKind.Command, KeyValueCommand.Set("x", """{"a":[1,"b"]}""")),
        new(3, 2, default, EntryKind.Membership, MembershipCodec.Encode(Members)),
        new(4, 2, default, EntryKind.Command, KeyValueCommand.CompareAndSet("y", null, "2")),
    ];

    public static Snapshot Snapshot()
    {
        KeyValueStore store = new();
        store.Apply(1, Entries[1].Command);
        using MemoryStream state = new();
        store.WriteSnapshot(state);
        return new Snapshot(Entries[0].Position, Members, 0, state.ToArray());
    }

    public override Task<IReadOnlyList<byte[]>> SamplesAsync()
    {
        (NodeId one, NodeId two, LogPosition last) = (NodeId.Of(1), NodeId.Of(2), new LogPosition(4, 2));
        Message[] messages =
        [
            new RequestVote(one, two, 3, one, last, isPreVote: true, isForced: false),
            new AppendEntries(one, two, 2, one, default, Entries, 1, 5),
            new AppendEntriesReply(two, one, 2, isSuccess: false, 4, last, 5),
            new InstallSnapshot(one, two, 2, last, Members, 3, 9L, 7, 0L, "abc"u8.ToArray(), 5),
            new ReadIndexReply(one, two, 2, 1, isGranted: true, 4),
        ];
        return Task.FromResult<IReadOnlyList<byte[]>>(
        [
            .. messages.Select(message => Bytes(output => MessageCodec.Encode(message, output))),
            Bytes(output => MessageBatch.Encode(messages, output)),
            Bytes(output => EntryCodec.EncodeRun(Entries, output)),
            Bytes(output => SnapshotCodec.Encode(Snapshot(), output)),
            MembershipCodec.Encode(Members).ToArray(),
            Entries[1].Command.ToArray(),
            DocumentCommand.Write("name", 0, "text"u8.ToArray()).ToArray(),
            Snapshot().Data.ToArray(),
        ]);
    }

    public override Task<string?> FeedAsync(byte[] input)
    {
        List<string?> errors = [.. Decoders.Select(decode => ErrorOf<CodecException>(() => Assert.NotNull(decode(input).ToString())))];
        foreach (IStateMachine machine in Machines.Names.Select(Machines.Create))
        {
            errors.Add(ErrorOf<InvalidDataException>(() => machine.ReadSnapshot(new MemoryStream(input))));

            // A state machine cannot reject a command from the log, so none of these may throw.
            machine.Apply(1, input);
            machine.Query(input);
            errors.Add(machine.Describe(input) is var words && words.StartsWith("SET ", StringComparison.Ordinal) ? null : words);
            machine.WriteSnapshot(Stream.Null);
        }

        return Task.FromResult(errors.Contains(null) ? null : errors[0]);
    }

    private static string? ErrorOf<TException>(Action read)
        where TException : Exception
    {
        try
        {
            read();
            return null;
        }
        catch (TException failure)
        {
            return Explained(failure.Message);
        }
    }

    private static byte[] Bytes(Action<IBufferWriter<byte>> write)
    {
        ArrayBufferWriter<byte> output = new();
        write(output);
        return output.WrittenSpan.ToArray();
    }
}

/// <summary>A data directory: inspected, exported, and opened as a host opens it.</summary>
/// <remarks>
/// An input is the files of the directory with a separator between them. Each input is also tried with the checksums of its frames
/// corrected, because otherwise nearly no mutation gets past them.
/// </remarks>
internal sealed class LogInputs : InputReader
{
    private const string Node = "default/n1";
    private const int HeaderSize = 40;

    private static readonly WriteAheadLogOptions Options = new() { SegmentBytes = WriteAheadLogOptions.MinSegmentBytes, Fsync = FsyncPolicy.Never };
    private static readonly string[] Names = ["00000001.log", "000001000001.snapshot", "log.end"];

    public override bool IsText => false;

    private static ReadOnlySpan<byte> Separator => "<next file>"u8;

    public override async Task<IReadOnlyList<byte[]>> SamplesAsync()
    {
        string directory = PathOf("sample");
        using (WriteAheadLog log = WriteAheadLog.Open(directory, Options))
        {
            await new LogDocuments(log).WriteAsync("control", 0, """{"Group":{"Name":"default","Nodes":1,"StateMachine":"key-value"}}"""u8.ToArray());
            FileNodeStorage disk = new(log, Node);
            await disk.OpenAsync();
            StorageWrite[] writes =
            [
                new(1, new HardState(2, NodeId.Of(1)), 0, [CodecInputs.Entries]),
                new(2, null, CodecInputs.Snapshot(), new LogStart(CodecInputs.Entries[0].Position, IsReset: false), 4, []),
            ];
            foreach (StorageWrite write in writes)
            {
                StorageBatch batch = new();
                batch.Add(write);
                await disk.WriteAsync(batch);
            }
        }

        byte[][] files = [.. Names.Select(name => File.ReadAllBytes(Path.Combine(directory, name)))];

        // The unused end of the log file would get most of the mutations.
        return [[.. files[0].AsSpan().TrimEnd((byte)0), .. Separator, .. files[1], .. Separator, .. files[2]]];
    }

    public override async Task<string?> FeedAsync(byte[] input)
    {
        await FeedAsync(input, correctsChecksums: false);
        return await FeedAsync(input, correctsChecksums: true);
    }

    private async Task<string?> FeedAsync(byte[] input, bool correctsChecksums)
    {
        string directory = Unpack(input, correctsChecksums);
        try
        {
            string? error = await RunAsync(new LogCommands(), ["log", "--dir", directory]);
            error ??= await RunAsync(new LogCommands(), ["log", "n1", "--dir", directory]);
            error = await RunAsync(new LogCommands(), ["log", "--dir", directory, "--export", PathOf("export")]) ?? error;
            using WriteAheadLog log = WriteAheadLog.Open(directory, Options);
            await new FileNodeStorage(log, Node).ReadAsync();
            return error;
        }
        catch (StorageDamagedException damage)
        {
            return Explained(damage.Message);
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    private string Unpack(byte[] input, bool correctsChecksums)
    {
        string directory = Directory.CreateDirectory(PathOf("data")).FullName;
        int number = 0;
        foreach (Range part in input.AsSpan().Split(Separator))
        {
            byte[] file = input[part];
            if (number == 0)
            {
                Array.Resize(ref file, Math.Max(file.Length, Options.SegmentBytes));
            }

            if (correctsChecksums)
            {
                CorrectChecksums(file);
            }

            File.WriteAllBytes(Path.Combine(directory, Names[Math.Min(number++, Names.Length - 1)]), file);
        }

        return directory;
    }

    private static void CorrectChecksums(Span<byte> rest)
    {
        while (rest.Length >= HeaderSize && rest.StartsWith("RFL1"u8))
        {
            long padded = (BinaryPrimitives.ReadUInt32LittleEndian(rest[4..]) + 7L) & ~7L;
            int length = (int)Math.Min(padded, rest.Length - HeaderSize);
            BinaryPrimitives.WriteUInt32LittleEndian(rest[24..], Checksum.Compute(rest.Slice(HeaderSize, length)));
            BinaryPrimitives.WriteUInt32LittleEndian(rest[36..], Checksum.Compute(rest[..36]));
            rest = rest[(HeaderSize + length)..];
        }
    }
}
