using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using RaftOrleans.RocksDb;

namespace RaftOrleans.Storage.Tests;

/// <summary>The contract on RocksDB, and what only files and native code can get wrong.</summary>
public sealed class RocksDbEngineTests : StateEngineContract
{
    private const long Memory = 32 << 20;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private readonly TemporaryDirectory _disk = new();

    /// <summary>A message of RocksDB contains the path, which must not decide what the message means.</summary>
    private string Stores => _disk.At("Zustände 状態 IO error");

    [Fact]
    [Tier(Tier.Gate)]
    public void A_flipped_bit_in_a_table_is_damage_and_never_other_content()
    {
        string many = string.Join(' ', Enumerable.Range(100, 300).Select(static key => $"{key}={new string('v', 100)}"));
        string name = StoreWith(many);
        string table = Assert.Single(FilesOf(name, "*.sst"));
        byte[] intact = File.ReadAllBytes(table);

        // Index, filter and footer are at the end.
        for (int offset = intact.Length - 1; offset >= 0; offset -= offset > intact.Length - 2_000 ? 23 : 3_001)
        {
            File.WriteAllBytes(table, Flip(intact, offset));
            using RocksDbEngine fresh = new(new EngineSetup(Stores, Memory, IsReadOnly: true));
            Assert.Contains(ContentOrDamage(fresh, name), (string[])[many, "damaged"]);
        }

        File.WriteAllBytes(table, Flip(intact, intact.Length / 2));
        using IStateStore store = Engine.Open(name);
        IStoreView view = store.View();
        Assert.NotNull(view.Find("100"u8));
        Assert.Throws<StorageDamagedException>(() => Content(view));
        Assert.Throws<StorageDamagedException>(() => Enumerable.Range(100, 300).Select(key => view.Find([.. $"{key}".Select(static digit => (byte)digit)])).ToList());
    }

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData("MANIFEST-*", 17)]
    [InlineData("CURRENT", 1)]
    public void A_cut_or_flipped_list_of_files_is_damage_or_a_state_that_the_store_once_had(string pattern, int step)
    {
        string name = StoreWith("a=1 b=1", "a=2 c=2", "b d=3");
        string file = Assert.Single(FilesOf(name, pattern));
        byte[] intact = File.ReadAllBytes(file);
        using RocksDbEngine reader = new(new EngineSetup(Stores, Memory, IsReadOnly: true));
        for (int offset = 0; offset < intact.Length; offset += step)
        {
            foreach (byte[] damaged in (byte[][])[intact[..offset], Flip(intact, offset)])
            {
                File.WriteAllBytes(file, damaged);
                Assert.Contains(ContentOrDamage(reader, name), (string[])["damaged", "", "a=1 b=1", "a=2 b=1 c=2", "a=2 c=2 d=3"]);
            }
        }

        File.WriteAllBytes(file, Flip(intact, 10));
        Assert.Equal("damaged", ContentOrDamage(Engine, name));
    }

    [OpenDeletionTheory]
    [InlineData("*.sst")]
    [InlineData("MANIFEST-*")]
    [InlineData("CURRENT")]
    public void A_deleted_file_is_damage_for_an_open_store_and_for_a_closed_one(string pattern)
    {
        string closed = StoreWith("a=1");
        using IStateStore open = Engine.Open(StoreWith("a=1"));
        open.CheckFiles();

        Array.ForEach([.. FilesOf(closed, pattern), .. FilesOf(open.Name, pattern)], File.Delete);

        Assert.Throws<StorageDamagedException>(open.CheckFiles);
        Assert.Throws<StorageDamagedException>(() => Engine.Open(closed));
    }

    /// <summary>On Windows, a flush that replaced that file would fail while a check or a reader has it open.</summary>
    [Fact]
    public void With_a_lasting_manifest_only_a_repair_replaces_the_file_CURRENT()
    {
        using RocksDbEngine engine = new(new EngineSetup(Stores, Memory, IsReadOnly: false)) { KeepsManifest = true };
        using IStateStore store = engine.Create();
        string current = Path.Combine(Stores, store.Name, "CURRENT");
        for (int repairs = 0; repairs < 2; repairs++)
        {
            string manifest = File.ReadAllText(current);
            using (File.OpenRead(current))
            {
                Write(store, $"a={repairs}");
                store.Flush();
            }

            Assert.Equal(manifest, File.ReadAllText(current));
            store.Relist();
            Assert.NotEqual(manifest, File.ReadAllText(current));
        }
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task Compactions_are_no_damage_for_the_owner_or_for_a_reader()
    {
        using IStateStore store = Engine.Create();
        using RocksDbEngine reader = new(new EngineSetup(Stores, Memory, IsReadOnly: true));
        Write(store, "a=first");
        store.Flush();
        using IStateStore early = reader.Open(store.Name);
        Task writing = Task.Run(() =>
        {
            for (int round = 0; round < 40; round++)
            {
                Write(store, $"a={round}");
                store.Flush();
            }
        });
        while (!writing.IsCompleted)
        {
            store.CheckFiles();
            Assert.StartsWith("a=", ContentOrDamage(reader, store.Name), StringComparison.Ordinal);
        }

        await writing;
        early.CheckFiles();
        Assert.Equal("a=first", Content(early.View()));
    }

    [Fact]
    public void A_reader_changes_no_file()
    {
        using RocksDbEngine reader = new(new EngineSetup(Stores, Memory, IsReadOnly: true));
        Assert.Empty(reader.List());
        Assert.Throws<StorageDamagedException>(() => reader.Open(new string('0', 32)));
        Assert.Throws<IOException>(reader.Create);
        Assert.False(Directory.Exists(Stores));
        string name = StoreWith("a=1", "b=2");
        string[] before = Describe();

        using (IStateStore store = reader.Open(name))
        {
            Assert.Equal("a=1 b=2", Content(store.View()));
            Assert.Throws<IOException>(() => Write(store, "c=3"));
            Assert.Throws<IOException>(store.Flush);
        }

        Assert.Throws<IOException>(() => reader.Delete(name));
        Assert.Equal(before, Describe());

        string[] Describe() => [.. FilesOf(name, "*").Order().Select(static file =>
            $"{file} {File.GetLastWriteTimeUtc(file).Ticks} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file)))}")];
    }

    [Fact]
    public void The_engine_touches_only_its_own_closed_stores()
    {
        using IStateStore store = Engine.Create();
        string foreign = Directory.CreateDirectory(Path.Combine(Stores, "notes")).FullName;

        Assert.Equal([store.Name], Engine.List());
        Assert.Throws<StorageDamagedException>(() => Engine.Delete("notes"));
        Assert.Throws<IOException>(() => Engine.Delete(store.Name));
        Assert.Throws<IOException>(() => Engine.Open(store.Name));
        Assert.True(Directory.Exists(foreign));
        store.CheckFiles();
    }

    [UnixFact("permissions of files")]
    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    public void A_group_that_may_write_a_store_may_take_its_lock()
    {
        string name = StoreWith("a=1"), directory = Path.Combine(Stores, name);
        File.SetUnixFileMode(directory, File.GetUnixFileMode(directory) | UnixFileMode.GroupWrite);

        using IStateStore store = Engine.Open(name);

        Assert.True(File.GetUnixFileMode(Path.Combine(directory, "LOCK")).HasFlag(UnixFileMode.GroupWrite));
    }

    [UnixFact("permissions of files")]
    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    public void New_directories_follow_the_group_of_the_data_directory_and_are_closed_to_other_users()
    {
        string data = Directory.CreateDirectory(Path.GetDirectoryName(Stores)!).FullName;
        foreach ((string prepared, string expected) in ((string, string)[])[("700", "700"), ("755", "750")])
        {
            File.SetUnixFileMode(data, (UnixFileMode)Convert.ToInt32(prepared, 8));
            string[] directories = [Stores, Path.Combine(Stores, StoreWith())];

            Assert.All(directories, directory => Assert.Equal(expected, Convert.ToString((int)File.GetUnixFileMode(directory), 8)));
            Directory.Delete(Stores, recursive: true);
        }
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void Batches_beyond_the_budget_leave_memory_without_a_flush()
    {
        using IStateStore store = Engine.Create();
        Write(store, "small=1");
        Assert.Empty(FilesOf(store.Name, "*.sst"));

        store.Write(static batch => batch.Put("large"u8, new byte[(Memory / 4) + 1]));

        Assert.NotEmpty(FilesOf(store.Name, "*.sst"));
        Assert.All(FilesOf(store.Name, "*.log"), static log => Assert.Equal(0, new FileInfo(log).Length));
    }

    [Fact]
    public void A_view_is_released_once_it_is_garbage_also_after_the_close()
    {
        RocksDbStore store = (RocksDbStore)Engine.Create();
        IStoreView kept = store.View();
        DropViews(store, isClosedMeanwhile: false);
        Collect();
        Assert.Equal(1, store.Views);
        Assert.Equal("", Content(kept));

        DropViews(store, isClosedMeanwhile: true);
        Collect();
        Assert.Throws<IOException>(() => Content(kept));

        static void Collect()
        {
            GC.Collect();
            GC.WaitForPendingFinalizers();
        }
    }

    [Fact]
    public async Task A_close_waits_for_a_running_read()
    {
        IStateStore store = Engine.Create();
        Write(store, "a=1 b=2");
        IStoreView view = store.View();
        Task? closing = null;
        int visits = 0;

        view.Read([], (_, _) =>
        {
            closing ??= Task.Run(store.Dispose);
            Assert.True(SpinWait.SpinUntil(() => Record.Exception(() => view.Find([])) is IOException, Timeout));
            Assert.False(closing.IsCompleted);
            return ++visits > 0;
        });

        await closing!.WaitAsync(Timeout);
        Assert.Equal(2, visits);
        Engine.Open(store.Name).Dispose();
    }

    [Fact]
    public void A_visitor_may_close_its_store_and_a_batch_ends_with_its_write()
    {
        IStateStore store = Engine.Create();
        IStoreBatch? kept = null;
        store.Write(batch => (kept = batch).Put("a"u8, "1"u8));
        Assert.Throws<InvalidOperationException>(() => kept!.Put("b"u8, "2"u8));

        store.View().Read([], (_, value) =>
        {
            store.Dispose();
            Assert.Equal("1"u8, value);
            return true;
        });

        Engine.Open(store.Name).Dispose();
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task Calls_that_race_with_the_close_of_the_engine_end_with_an_IOException()
    {
        for (int round = 0; round < 10; round++)
        {
            IStateEngine engine = Start();
            IStateStore store = engine.Create();
            Action[] calls = [() => Write(store, "a=1"), store.Flush, store.CheckFiles, () => Content(store.View()), () => store.View().Find("a"u8)];
            using CountdownEvent running = new(calls.Length);
            Task[] callers = [.. calls.Select(call => Task.Factory.StartNew(
                () =>
                {
                    for (running.Signal(); ; Thread.Yield())
                    {
                        call();
                    }
                },
                CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default))];
            Assert.True(running.Wait(Timeout));

            Parallel.Invoke(engine.Dispose, store.Dispose);

            await Assert.AllAsync(callers, static caller => Assert.ThrowsAsync<IOException>(() => caller.WaitAsync(Timeout)));
            Assert.Throws<IOException>(engine.Create);
        }
    }

    [Fact]
    public void A_missing_library_is_reported_with_the_platform_and_the_remedy()
    {
        string message = Assert.Throws<PlatformNotSupportedException>(static () => NativeLoader.Load("rocksdb-absent")).Message;

        Assert.Contains(System.Runtime.InteropServices.RuntimeInformation.RuntimeIdentifier, message, StringComparison.Ordinal);
        Assert.Contains("Raft:Engine=Memory", message, StringComparison.Ordinal);
    }

    private protected override IStateEngine Start() => new RocksDbEngine(new EngineSetup(Stores, Memory, IsReadOnly: false));

    private protected override void RemoveDisk() => _disk.Dispose();

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void DropViews(RocksDbStore store, bool isClosedMeanwhile)
    {
        IStoreView[] views = [store.View(), store.View()];
        Assert.Equal(3, store.Views);
        if (isClosedMeanwhile)
        {
            store.Dispose();
        }

        GC.KeepAlive(views);
    }

    private static byte[] Flip(byte[] bytes, int offset) => [.. bytes[..offset], (byte)(bytes[offset] ^ (1 << (offset % 8))), .. bytes[(offset + 1)..]];

    private static string ContentOrDamage(IStateEngine engine, string name)
    {
        try
        {
            using IStateStore store = engine.Open(name);
            return Content(store.View());
        }
        catch (StorageDamagedException)
        {
            return "damaged";
        }
    }

    private string[] FilesOf(string name, string pattern) => Directory.GetFiles(Path.Combine(Stores, name), pattern);

    private string StoreWith(params string[] batches)
    {
        using IStateStore store = Engine.Create();
        foreach (string batch in batches)
        {
            Write(store, batch);
            store.Flush();
        }

        return store.Name;
    }
}
