using System.Text;

namespace RaftOrleans.Storage.Tests;

/// <summary>What every engine for states promises.</summary>
public abstract class StateEngineContract : IDisposable
{
    private IStateEngine? _engine;

    private protected IStateEngine Engine => _engine ??= Start();

    [Fact]
    public void A_new_store_is_empty_and_survives_a_crash()
    {
        Assert.Empty(Engine.List());
        IStateStore store = Engine.Create();
        string name = store.Name;

        using IStateStore again = Crash(store);

        Assert.Equal([name], Engine.List());
        Assert.Equal("", Content(again.View()));
    }

    [Fact]
    public void A_batch_puts_replaces_and_removes_in_its_order()
    {
        using IStateStore store = Engine.Create();
        Write(store, "a=1 b=2 c=3");
        store.Flush();
        Write(store, "a=4 b d=5 d e e=6 missing");
        Write(store, "");

        IStoreView view = store.View();
        Assert.Equal("a=4 c=3 e=6", Content(view));
        Assert.Equal("4"u8.ToArray(), view.Find("a"u8));
        Assert.Null(view.Find("b"u8));
    }

    [Fact]
    public void Keys_sort_as_bytes_and_keys_and_values_have_any_length()
    {
        byte[][] keys = [[], [0], [0, 0], [0x7F], [0x80], [.. Enumerable.Repeat((byte)0xFF, 1_024)]];
        byte[][] values = [Noise(8), [], Noise(16 << 20), Noise(1), Noise(1_000), Noise(100_000)];
        IStateStore store = Engine.Create();
        store.Write(batch => keys.Zip(values).Reverse().ToList().ForEach(pair => batch.Put(pair.First, pair.Second)));
        store.Flush();

        using IStateStore again = Crash(store);
        IStoreView view = again.View();
        int count = 0;
        view.Read([], (key, value) => key.SequenceEqual(keys[count]) && value.SequenceEqual(values[count]) && ++count > 0);
        Assert.Equal(keys.Length, count);
        Assert.All(keys.Zip(values), pair => Assert.True(view.Find(pair.First) is { } found && found.AsSpan().SequenceEqual(pair.Second)));
    }

    [Theory]
    [InlineData("", 2, "b=1 d=2")]
    [InlineData("d", 9, "d=2 f=3")]
    [InlineData("c", 1, "d=2")]
    [InlineData("g", 9, "")]
    public void A_read_begins_at_a_key_and_ends_when_the_visitor_says(string from, int count, string expected)
    {
        using IStateStore store = Engine.Create();
        Write(store, "b=1 d=2 f=3");

        Assert.Equal(expected, Content(store.View(), from, count));
    }

    [Fact]
    public void A_view_keeps_its_content_through_later_batches()
    {
        using IStateStore store = Engine.Create();
        Write(store, "a=old b=old");
        IStoreView view = store.View();
        for (int round = 0; round < 12; round++)
        {
            Write(store, $"a={round} b c=new");
            store.Flush();
        }

        Assert.Equal("a=old b=old", Content(view));
        Assert.Null(view.Find("c"u8));
        Assert.Equal("a=11 c=new", Content(store.View()));
    }

    [Fact]
    public void A_crash_keeps_what_was_flushed_and_a_prefix_of_the_later_batches()
    {
        IStateStore store = Engine.Create();
        Write(store, "a=1 b=1");
        store.Flush();
        Write(store, "a=2 c=2");
        Write(store, "b=3 d=3");

        using IStateStore again = Crash(store);

        Assert.Contains(Content(again.View()), (string[])["a=1 b=1", "a=2 b=1 c=2", "a=2 b=3 c=2 d=3"]);
    }

    [Fact]
    public void A_fill_or_a_visitor_that_throws_changes_nothing()
    {
        using IStateStore store = Engine.Create();
        for (int round = 0; round < 5; round++)
        {
            Assert.Throws<FormatException>(() => store.Write(static batch =>
            {
                batch.Put("half"u8, "1"u8);
                throw new FormatException();
            }));
        }

        Write(store, "a=1");
        Assert.Throws<FormatException>(() => store.View().Read([], static (_, _) => throw new FormatException()));
        Assert.Equal("a=1", Content(store.View()));
    }

    [Fact]
    public void A_deleted_store_is_missing_and_leaves_the_others_alone()
    {
        using IStateStore kept = Engine.Create();
        IStateStore deleted = Engine.Create();
        Write(kept, "a=kept");
        Write(deleted, "a=deleted b=deleted");
        deleted.Dispose();
        Engine.Delete(deleted.Name);

        Assert.Throws<StorageDamagedException>(() => Engine.Open(deleted.Name));
        Assert.Equal([kept.Name], Engine.List());
        Assert.Equal("a=kept", Content(kept.View()));
        kept.CheckFiles();
        using IStateStore next = Engine.Create();
        Assert.DoesNotContain(next.Name, (string[])[kept.Name, deleted.Name]);
    }

    [Fact]
    public void A_closed_store_and_its_views_refuse_calls_even_when_it_is_open_again()
    {
        IStateStore store = Engine.Create();
        IStoreView view = store.View();
        store.Dispose();
        store.Dispose();
        using IStateStore again = Engine.Open(store.Name);

        Action[] calls = [() => Write(store, "a=1"), store.Flush, () => store.View(), store.CheckFiles, () => view.Find([]), () => Content(view)];
        Assert.All(calls, static call => Assert.ThrowsAny<IOException>(call));
    }

    public void Dispose()
    {
        _engine?.Dispose();
        RemoveDisk();
        GC.SuppressFinalize(this);
    }

    /// <summary>Writes one batch, in which <c>a=1</c> puts a key and <c>a</c> removes it.</summary>
    private protected static void Write(IStateStore store, string changes) => store.Write(batch =>
    {
        foreach (string[] change in changes.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static change => change.Split('=')))
        {
            if (change is [string key, string value])
            {
                batch.Put(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value));
            }
            else
            {
                batch.Remove(Encoding.UTF8.GetBytes(change[0]));
            }
        }
    });

    private protected static string Content(IStoreView view, string from = "", int count = int.MaxValue)
    {
        List<string> pairs = [];
        view.Read(Encoding.UTF8.GetBytes(from), (key, value) =>
        {
            pairs.Add($"{Encoding.UTF8.GetString(key)}={Encoding.UTF8.GetString(value)}");
            return pairs.Count < count;
        });
        return string.Join(' ', pairs);
    }

    private protected static byte[] Noise(int length)
    {
        byte[] bytes = new byte[length];
        new Random(length).NextBytes(bytes);
        return bytes;
    }

    /// <summary>Starts an engine on the disk of this test. The one before is disposed, and has lost what a crash would lose.</summary>
    private protected abstract IStateEngine Start();

    private protected virtual void RemoveDisk()
    {
    }

    private IStateStore Crash(IStateStore store)
    {
        store.Dispose();
        Engine.Dispose();
        _engine = null;
        return Engine.Open(store.Name);
    }
}
