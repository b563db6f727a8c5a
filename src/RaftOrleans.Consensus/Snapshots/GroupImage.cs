using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace RaftOrleans.Consensus;

/// <summary>The state of a group at one entry, as a snapshot and the entries after it. It refers to immutable data of a node, so it costs no copy.</summary>
/// <remarks>
/// As bytes, with little-endian numbers: the last index of the snapshot, or 0 for none (8 bytes), and the number of entries (8). Each entry has its kind (1), its
/// timestamp in ticks (8), the length of its command (4) and the command. The bytes of the snapshot follow up to the end.
/// </remarks>
internal sealed class GroupImage
{
    public const int HeaderBytes = 16;
    public const int EntryHeaderBytes = 13;

    private readonly IReadOnlyList<ReadOnlyMemory<LogEntry>> _runs;

    private GroupImage(Snapshot? snapshot, IReadOnlyList<ReadOnlyMemory<LogEntry>> runs) => (Snapshot, _runs) = (snapshot, runs);

    public static GroupImage Empty { get; } = new(null, []);

    public Snapshot? Snapshot { get; }

    public IEnumerable<LogEntry> Entries => _runs.SelectMany(static run => MemoryMarshal.ToEnumerable(run));

    public long EstimatedBytes => (Snapshot?.EstimatedBytes ?? 0) + Entries.Sum(static entry => (long)EntryHeaderBytes + entry.Command.Length);

    /// <summary>The last entry that it covers.</summary>
    public LogPosition Last => _runs is [.., var run] ? run.Span[^1].Position : Snapshot?.Last ?? LogPosition.Start;

    public static GroupImage Of(Snapshot? snapshot, RaftLog log, long lastIndex) => new(snapshot, log.Slices((snapshot?.Last.Index ?? 0) + 1, lastIndex));

    /// <summary>All that a disk holds, committed or not. A crash may have left a log that a leader's snapshot has replaced; it does not count.</summary>
    public static GroupImage Of(PersistentState disk)
    {
        LogPosition last = disk.Snapshot?.Last ?? LogPosition.Start;
        return Of(disk.Snapshot, disk.LogContinues(last) ? [.. disk.Entries.Where(entry => entry.Index > last.Index)] : []);
    }

    public static GroupImage Of(Snapshot? snapshot, LogEntry[] entries) => new(snapshot, entries.Length == 0 ? [] : [entries]);

    /// <summary>Reads what <see cref="Write"/> wrote into the memory; see <see cref="ImageUpload"/>.</summary>
    public static GroupImage Read(SnapshotBytes bytes)
    {
        ImageUpload upload = new(home: null);
        for (long offset = 0; bytes.ChunkAt(offset) is { IsEmpty: false } chunk; offset += chunk.Length)
        {
            upload.Add(chunk);
        }

        return upload.End();
    }

    /// <summary>Any thread may call this while the node continues.</summary>
    public void Write(Stream output)
    {
        Span<byte> header = stackalloc byte[HeaderBytes];
        BinaryPrimitives.WriteInt64LittleEndian(header, Snapshot?.Last.Index ?? 0);
        BinaryPrimitives.WriteInt64LittleEndian(header[8..], _runs.Sum(static run => (long)run.Length));
        output.Write(header);
        foreach (LogEntry entry in Entries)
        {
            header[0] = (byte)entry.Kind;
            BinaryPrimitives.WriteInt64LittleEndian(header[1..], entry.Timestamp.Ticks);
            BinaryPrimitives.WriteInt32LittleEndian(header[9..], entry.Command.Length);
            output.Write(header[..EntryHeaderBytes]);
            output.Write(entry.Command.Span);
        }

        Snapshot?.Write(output);
    }

    public SnapshotBytes ToBytes() => SnapshotBytes.Of(Write);

    /// <summary>Applies it to an empty state machine, as a starting node does.</summary>
    /// <exception cref="InvalidDataException">The snapshot belongs to another state machine.</exception>
    /// <exception cref="FormatException">Its sessions are malformed.</exception>
    /// <exception cref="NewerVersionException">The contract or a recorded digest refuses this build.</exception>
    /// <param name="isChecked">Whether a <see cref="RecordedDigest"/> counts.</param>
    public ReplicatedState Replay(IStateMachine machine, bool isChecked = true) =>
        Replay(machine, isChecked, continues: static _ => true)!;

    /// <inheritdoc cref="Replay(IStateMachine, bool)"/>
    /// <param name="continues">Is asked before each entry.</param>
    /// <returns>Null if it has said no.</returns>
    public ReplicatedState? Replay(IStateMachine machine, bool isChecked, Func<LogEntry, bool> continues)
    {
        ReplicatedState state = new(machine, SafetyRules.Standard, Snapshot);
        CopyDigest? recorded = isChecked && Entries.LastOrDefault(RecordedDigest.IsIn) is { } last ? RecordedDigest.Decode(last) : null;
        foreach (LogEntry entry in Entries)
        {
            if (!continues(entry))
            {
                return null;
            }

            state.Apply(entry);
            if (entry.Index == recorded?.Index)
            {
                RecordedDigest.Require(recorded, state);
            }
        }

        MachineFailures.ThrowIfObjecting(machine);
        return state;
    }
}
