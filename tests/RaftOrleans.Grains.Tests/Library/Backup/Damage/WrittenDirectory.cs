using System.Text;
using RaftOrleans.Consensus;

namespace RaftOrleans.Grains.Tests.Backup;

/// <summary>A real data directory whose groups got seeded writes, conflicts and removals, and a copy of it from an earlier run.</summary>
internal sealed class WrittenDirectory : IDisposable
{
    public const int States = 150;

    /// <summary>The files do not say that the last one has documents, so a recovery treats it like a typed group.</summary>
    public static readonly string[] Groups = ["orleans-storage-Default-1", "orleans-storage-Default-2", "typed"];

    private static readonly WriteAheadLogOptions Options = new() { SegmentBytes = 128 << 10, Fsync = FsyncPolicy.Never };

    private readonly TemporaryDirectory _root = new();

    public string Data => At("data");

    public string Older => At("older");

    /// <summary>The final content of each state.</summary>
    public Dictionary<(string Group, string Name), string> Expected { get; } = [];

    /// <summary>All contents that a command has had.</summary>
    public HashSet<(string Group, string Name, string Content)> Sent { get; } = [];

    public static async Task<WrittenDirectory> WriteAsync(RaftEngine engine, int seed)
    {
        (WrittenDirectory written, Random random) = (new(), new(seed));
        await written.RunAsync(engine, random, rounds: 35);
        Copy(written.Data, written.Older);
        await written.RunAsync(engine, random, rounds: 14);
        return written;
    }

    public static IEnumerable<(string Name, string Content)> StatesOf(ReplicatedState state) => ((DocumentStore)state.Machine).Documents
        .Select(static document => (Encoding.UTF8.GetString(document.Key), Encoding.Latin1.GetString(document.Content)));

    public string At(string name) => _root.At(name);

    /// <summary>Copies the directory, over an earlier copy of that name.</summary>
    public string CopyTo(string name)
    {
        if (Directory.Exists(At(name)))
        {
            Directory.Delete(At(name), recursive: true);
        }

        Copy(Data, At(name));
        return At(name);
    }

    public void Dispose() => _root.Dispose();

    public static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        Array.ForEach(Directory.GetFiles(from), file => File.Copy(file, Path.Combine(to, Path.GetFileName(file))));
        Array.ForEach(Directory.GetDirectories(from), inner => Copy(inner, Path.Combine(to, Path.GetFileName(inner))));
    }

    private async Task RunAsync(RaftEngine engine, Random random, int rounds)
    {
        using WriteAheadLog log = WriteAheadLog.Open(Data, Options);
        log.Stores.IsInUse = true;
        List<Node> nodes = [];
        foreach (string group in Groups)
        {
            bool hasStore = engine == RaftEngine.RocksDb && group != Groups[^1];
            FileNodeStorage disk = new(log, $"{group}/n1") { Home = hasStore ? log.Stores.NewHome() : null };
            nodes.Add(new Node(group, disk, await disk.OpenAsync()));
        }

        for (int round = 1; round <= rounds; round++)
        {
            foreach (Node node in nodes)
            {
                LogEntry[] entries = [.. Enumerable.Range(0, 10).Select(_ => node.Apply(CommandFor(node, random)))];
                await node.StoreAsync(entries, isCompacted: round % 10 == 0);
            }
        }

        Expected.Clear();
        nodes.ForEach(node => StatesOf(node.State).ToList().ForEach(state => Expected[(node.Group, state.Name)] = state.Content));
    }

    private ReadOnlyMemory<byte> CommandFor(Node node, Random random)
    {
        // The last two sort differently in UTF-8 and UTF-16.
        int number = random.Next(States);
        string name = $"cart/{(number % 10) switch { 0 => "\uFF21", 1 => "\U0001F600", _ => "" }}{number}";
        long version = DocumentAnswer.Read(node.State.Query(DocumentCommand.Read(name)).Answer).Documents is [var old] ? old.Version : 0;
        byte[] content = new byte[random.Next(30) == 0 ? 20_000 : random.Next(4_000)];
        random.NextBytes(content);
        Sent.Add((node.Group, name, Encoding.Latin1.GetString(content)));
        return random.Next(12) switch
        {
            0 => DocumentCommand.Remove(name, version),
            1 => DocumentCommand.Write(name, Math.Max(1, version - 1), content),
            _ => DocumentCommand.WriteAbove(floor: 1_000_000L * (1 + (Sent.Count / 50)), name, version, content),
        };
    }

    /// <summary>One run of a node without Raft, in a term and a session of its own.</summary>
    private sealed class Node(string group, FileNodeStorage disk, PersistentState found)
    {
        private readonly long _term = found.HardState.Term + 1;
        private readonly long _session = found.LastIndex + 1;
        private long _index = found.LastIndex;

        public string Group => group;

        public ReplicatedState State { get; } = GroupImage.Of(found).Replay(new DocumentStore { Home = disk.Home });

        public LogEntry Apply(ReadOnlyMemory<byte> command)
        {
            long sequence = ++_index - _session;
            LogEntry entry = sequence == 0
                ? new(_index, _term, default, EntryKind.OpenSession, SessionOptions.Default.Encode())
                : new(_index, _term, default, EntryKind.SessionCommand, new SessionCommand(_session, sequence, sequence, command).Encode());
            Assert.Equal(ProposalOutcome.Applied, State.Apply(entry).Outcome);
            return entry;
        }

        public async Task StoreAsync(LogEntry[] entries, bool isCompacted)
        {
            await WriteAsync(new StorageWrite(1, new HardState(_term, NodeId.None), 0, [entries]));
            if (isCompacted)
            {
                IStateView view = disk.Home is null ? State.Freeze() : State.Seal();
                Snapshot snapshot = Snapshot.Of(entries[^1].Position, Membership.Of(NodeId.Of(1)), 0, view);
                await WriteAsync(new StorageWrite(1, null, snapshot, new LogStart(entries[0].Position, IsReset: false), 0, []));
            }
        }

        private Task WriteAsync(StorageWrite write)
        {
            StorageBatch batch = new();
            batch.Add(write);
            return disk.WriteAsync(batch);
        }
    }
}
