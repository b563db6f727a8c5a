using System.Text;
using NSubstitute;
using Orleans.Serialization.Serializers;
using Orleans.Storage;

namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>The documents of a grain storage over several groups. Here each group is a log of its own.</summary>
[Tier(Tier.Gate)]
public sealed class StorageGroupsTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly List<WriteAheadLog> _logs = [];
    private readonly List<LogDocuments> _groups = [];

    public StorageGroupsTests()
    {
        for (int i = 0; i < 4; i++)
        {
            _logs.Add(WriteAheadLog.Open(_directory.At($"group-{i}")));
            _groups.Add(new LogDocuments(_logs[i]));
        }
    }

    public void Dispose()
    {
        _logs.ForEach(static log => log.Dispose());
        _directory.Dispose();
    }

    [Fact]
    public async Task States_are_spread_over_all_groups_and_found_again()
    {
        string[] names = [.. Enumerable.Range(0, 40).Select(number => $"cart/cart/{number}")];
        StorageGroups storage = Over(4);
        foreach (string name in names)
        {
            Assert.NotNull(await storage.WriteAsync(name, 0, Encoding.UTF8.GetBytes(name)));
        }

        StorageGroups again = Over(4);
        foreach (string name in names)
        {
            Assert.Equal(name, Encoding.UTF8.GetString((await again.ReadAsync(name)).Bytes.Span));
        }

        foreach (LogDocuments group in _groups)
        {
            DocumentVersion[] found = await Task.WhenAll(names.Select(group.ReadAsync));
            Assert.InRange(found.Count(document => document.Version != 0), 5, 20);
        }
    }

    [Fact]
    public async Task Another_number_of_groups_is_refused_because_states_would_not_be_found()
    {
        await Over(4).WriteAsync("cart/cart/1", 0, "state"u8.ToArray());

        OrleansConfigurationException error = await Assert.ThrowsAsync<OrleansConfigurationException>(() => Over(3).ReadAsync("cart/cart/1"));

        Assert.Equal(
            "Groups of grain storage 'Default' is 3, but its states are spread over 4 groups, where they would not be found; it must be 4",
            error.Message);
    }

    [Fact]
    public async Task A_state_that_is_too_large_is_refused_with_its_name_its_size_and_the_limit()
    {
        InvalidOperationException error = await Assert.ThrowsAsync<InvalidOperationException>(
            () => Over(4).WriteAsync("cart/cart/1", 0, new byte[101]));

        Assert.Equal(
            "the state 'cart/cart/1' has 101 bytes; the maximum is 100; divide it between several states or grains", error.Message);
    }

    [Fact]
    public async Task A_state_near_the_limit_and_over_it_is_logged_once_each_with_its_grain()
    {
        using WatchedLog log = new();
        IGrainStorageSerializer serializer = Substitute.For<IGrainStorageSerializer>();
        serializer.Serialize(Arg.Any<int>()).Returns(static call => new BinaryData(new byte[call.Arg<int>()]));
        StorageGroups groups = new("Default", _groups, maxBytes: 100) { Logger = log };
        DocumentGrainStorage storage = new(groups, serializer, Substitute.For<IActivatorProvider>(), StorageGroups.NameOf);
        GrainState<int> state = new();

        foreach (int bytes in (int[])[74, 75, 100, 101, 102])
        {
            state.State = bytes;
            Exception? failure = await Record.ExceptionAsync(() => storage.WriteStateAsync("s", GrainId.Create("cart", "1"), state));
            Assert.Equal(bytes > 100, failure is not null);
        }

        await storage.WriteStateAsync("s", GrainId.Create("cart", "2"), new GrainState<int>(80));

        Assert.Equal(
            [
                "Warning: The state 's' of grain 'cart/1' in storage 'Default' has 75 bytes, and writes fail above 100",
                "Error: The state 's' of grain 'cart/1' in storage 'Default' was not written: it has 101 bytes, and the maximum is 100",
                "Warning: The state 's' of grain 'cart/2' in storage 'Default' has 80 bytes, and writes fail above 100",
            ],
            log.Take().Select(static line => line.Split(';')[0]));
    }

    [Fact]
    public void Different_states_have_different_names()
    {
        GrainId grain = GrainId.Create("t", "a/b");
        string[] names =
        [
            StorageGroups.NameOf("s", grain), StorageGroups.NameOf("s/t", GrainId.Create("a", "b")), StorageGroups.NameOf("s%2Ft", GrainId.Create("a", "b")),
        ];

        Assert.Equal(["s/t/a/b", "s%2Ft/a/b", "s%252Ft/a/b"], names);
    }

    [Fact]
    public async Task A_state_that_an_earlier_version_stored_under_an_inexact_name_is_read_until_it_is_cleared()
    {
        GrainId binary = GrainId.Create(GrainType.Create("t"), new IdSpan([0xFF]));
        await _groups[0].WriteAsync("s/t/\uFFFD", 0, "\"old\""u8.ToArray());
        IGrainStorageSerializer serializer = Substitute.For<IGrainStorageSerializer>();
        serializer.Deserialize<string>(Arg.Any<BinaryData>()).Returns(static call => call.Arg<BinaryData>()!.ToObjectFromJson<string>());
        DocumentGrainStorage storage = new(Over(1), serializer, Substitute.For<IActivatorProvider>(), StorageGroups.NameOf);
        GrainState<string> state = new();

        await storage.ReadStateAsync("s", binary, state);
        Assert.Equal("old", state.State);
        await storage.ClearStateAsync("s", binary, state);
        await storage.ReadStateAsync("s", binary, state);

        Assert.False(state.RecordExists);
    }

    [Fact]
    public void The_name_of_a_long_identity_never_changes()
    {
        Assert.Equal($"s/t/{new string('k', 1020)}", StorageGroups.NameOf("s", GrainId.Create("t", new string('k', 1020))));
        Assert.Equal(
            $"#t_{new string('k', 58)}#8ad199f91f8136a6384b242ee04730ced56d9b5e83554c1a304bfec0bf25814a",
            StorageGroups.NameOf("s", GrainId.Create("t", new string('k', 1021))));
    }

    private StorageGroups Over(int groups) => new("Default", [.. _groups.Take(groups)], maxBytes: 100);
}
