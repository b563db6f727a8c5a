using RaftOrleans.Consensus;

namespace RaftOrleans.Storage.Tests;

/// <summary>The documents and the disk of one life of a node, without Raft. Each command is committed at once, and only snapshots are written.</summary>
internal sealed class DocumentNode
{
    public const string Stream = "g/n1";

    private static readonly Membership Members = Membership.Of(NodeId.Of(1));

    private DocumentNode(FileNodeStorage disk, PersistentState found)
    {
        (Disk, Found, Index) = (disk, found, found.Snapshot?.Last.Index ?? 0);
        State = new ReplicatedState(new DocumentStore { Home = disk.Home }, SafetyRules.Standard, found.Snapshot);
    }

    public FileNodeStorage Disk { get; }

    public PersistentState Found { get; }

    public ReplicatedState State { get; }

    public long Index { get; private set; }

    public long Term { get; set; } = 1;

    public byte[] Bytes => Snapshot.Of(new LogPosition(Index, Term), Members, 0, State.Freeze()).Data.ToArray();

    public static async Task<DocumentNode> OpenAsync(WriteAheadLog log, bool isOnDisk = true, int owner = 0)
    {
        log.Stores.IsInUse = true;
        FileNodeStorage disk = new(log, Stream, owner) { Home = isOnDisk ? log.Stores.NewHome() : null };
        return new DocumentNode(disk, await disk.OpenAsync());
    }

    public byte[] Apply(ReadOnlyMemory<byte> command) => State.Apply(new LogEntry(++Index, Term, default, EntryKind.Command, command)).Result.ToArray();

    public byte[] Ask(ReadOnlyMemory<byte> query) => State.Query(query).Answer.ToArray();

    /// <summary>Writes documents with random contents.</summary>
    public DocumentNode Fill(int count, int bytes)
    {
        for (int number = 0; number < count; number++)
        {
            byte[] content = new byte[bytes];
            new Random(number).NextBytes(content);
            Apply(DocumentCommand.Write($"state/{Index}", DocumentCommand.AnyVersion, content));
        }

        return this;
    }

    public Snapshot Seal() => Snapshot.Of(new LogPosition(Index, Term), Members, 0, Disk.Home is null ? State.Freeze() : State.Seal());

    public Task SaveAsync(Snapshot? snapshot = null)
    {
        snapshot ??= Seal();
        StorageBatch batch = new();
        batch.Add(new StorageWrite(1, new HardState(Term, NodeId.Of(1)), snapshot, new LogStart(snapshot.Last, IsReset: true), 0, []));
        return Disk.WriteAsync(batch);
    }
}
