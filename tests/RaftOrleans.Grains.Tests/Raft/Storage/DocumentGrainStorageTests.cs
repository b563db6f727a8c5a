using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Serialization.Serializers;
using Orleans.Storage;

namespace RaftOrleans.Grains.Tests.Storage;

/// <summary>What grains know, in the log that holds the nodes' disks.</summary>
public sealed class DocumentGrainStorageTests : IDisposable
{
    private static readonly IActivatorProvider Activators =
        new ServiceCollection().AddSerializer().BuildServiceProvider().GetRequiredService<IActivatorProvider>();

    private static readonly GrainId Grain = GrainId.Create("control", "default");
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Records_survive_reopening_the_directory()
    {
        string? tag;
        using (WriteAheadLog log = WriteAheadLog.Open(_directory.Path))
        {
            GrainState<StoredRecord> record = Record("first");
            DocumentGrainStorage storage = Storage(log);
            await storage.WriteStateAsync("a", Grain, record);
            record.State = new StoredRecord { Bytes = "second"u8.ToArray() };
            await storage.WriteStateAsync("a", Grain, record);
            tag = record.ETag;
        }

        using WriteAheadLog again = WriteAheadLog.Open(_directory.Path);
        GrainState<StoredRecord> found = new();
        await Storage(again).ReadStateAsync("a", Grain, found);

        Assert.Equal("second", Encoding.UTF8.GetString(found.State!.Bytes));
        Assert.Equal((true, tag), (found.RecordExists, found.ETag));
    }

    [Fact]
    public async Task A_change_of_an_older_version_fails_even_if_the_entry_was_removed()
    {
        using WriteAheadLog log = WriteAheadLog.Open(_directory.Path);
        DocumentGrainStorage storage = Storage(log);
        GrainState<StoredRecord> first = Record("first");
        await storage.WriteStateAsync("a", Grain, first);
        GrainState<StoredRecord> second = Record("second");
        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.WriteStateAsync("a", Grain, second));

        await storage.ReadStateAsync("a", Grain, second);
        await storage.ClearStateAsync("a", Grain, second);
        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.WriteStateAsync("a", Grain, first));
        await storage.WriteStateAsync("a", Grain, second);
        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.WriteStateAsync("a", Grain, first));
        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.ClearStateAsync("a", Grain, first));
    }

    [Fact]
    public async Task Each_name_has_its_own_document()
    {
        using WriteAheadLog log = WriteAheadLog.Open(_directory.Path);
        DocumentGrainStorage storage = Storage(log);
        await storage.WriteStateAsync("a", Grain, Record("one"));
        GrainState<StoredRecord> other = new();
        await storage.ReadStateAsync("b", Grain, other);

        Assert.Equal((false, null), (other.RecordExists, other.ETag));
        Assert.Empty(other.State!.Bytes);
        Assert.Equal(default, await new FileNodeStorage(log, "a/default").PeekAsync());
    }

    private static DocumentGrainStorage Storage(WriteAheadLog log) =>
        new(new LogDocuments(log), new RecordSerializer(new Utf8Serializer()), Activators, static (name, grain) => $"{name}/{grain.Key}");

    private static GrainState<StoredRecord> Record(string text) => new(new StoredRecord { Bytes = Encoding.UTF8.GetBytes(text) });

    private sealed class Utf8Serializer : IGrainStorageSerializer
    {
        public BinaryData Serialize<T>(T? input) => new($"{input}");

        public T? Deserialize<T>(BinaryData input) => throw new NotSupportedException();
    }
}
