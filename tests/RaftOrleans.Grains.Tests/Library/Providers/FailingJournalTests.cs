using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.EventSourcing.StateStorage;
using Orleans.Storage;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>Orleans repeats a journal's failed call of its storage for ever. Each write shows as another ETag.</summary>
[Tier(Tier.Gate)]
public sealed class FailingJournalTests : IDisposable
{
    private readonly WatchedLog _log = new();
    private readonly Moody _serializer = new();

    [Theory]
    [InlineData(0, typeof(InvalidOperationException), "its journal cannot be written: it is in a bad mood")]
    [InlineData(17 << 20, typeof(InvalidOperationException), "the maximum is")]
    [InlineData(200_000, typeof(RaftQuotaExceededException), "quota")]
    public async Task A_write_that_is_not_stored_fails_its_call_with_the_cause_and_is_not_repeated(int padding, Type failure, string cause)
    {
        await using RaftTestSilos silos = await StartAsync();
        IFaultJournal journal = FaultJournal.Of(silos[0].Grains, "a", isLog: false);
        await journal.Add(1);
        string? before = await TagOfAsync(silos, journal);
        (_serializer.FailsWrites, _serializer.Padding) = (padding == 0, padding);

        Assert.Contains(cause, (await Assert.ThrowsAsync(failure, () => journal.Add(2))).Message, StringComparison.Ordinal);
        Assert.Equal(before, await TagOfAsync(silos, journal));
        await Assert.ThrowsAsync(failure, () => journal.Add(3));

        (_serializer.FailsWrites, _serializer.Padding) = (false, 0);
        await journal.Add(4);
        Assert.Equal((int[])[1, 4], await journal.Read());
        Assert.Single(_log.Take(), static line => line.StartsWith("Error: The journal of grain", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_refresh_writes_nothing_and_neither_does_a_load_that_cannot_be_deserialized()
    {
        await using RaftTestSilos silos = await StartAsync();
        IFaultJournal journal = FaultJournal.Of(silos[0].Grains, "a", isLog: false);
        await journal.Add(1);
        string? before = await TagOfAsync(silos, journal);

        await journal.Read();
        _serializer.FailsReads = true;
        Exception failure = await Assert.ThrowsAsync<InvalidOperationException>(journal.Read);
        Exception next = await Assert.ThrowsAnyAsync<Exception>(journal.Read);
        _serializer.FailsReads = false;

        Assert.Contains("its journal cannot be read: it is in a bad mood", failure.Message, StringComparison.Ordinal);
        Assert.Contains("it is in a bad mood", $"{next}", StringComparison.Ordinal);
        Assert.Equal(before, await TagOfAsync(silos, journal));
        Assert.Equal((int[])[1], await journal.Read());
    }

    public void Dispose() => _log.Dispose();

    private static async Task<string?> TagOfAsync(RaftTestSilos silos, IFaultJournal journal)
    {
        GrainState<GrainStateWithMetaData<List<int>>> state = new();
        DocumentGrainStorage storage = (DocumentGrainStorage)silos[0].Services.GetRequiredService<IGrainStorage>();
        await storage.PeekAsync(FaultJournal.ClassOf(isLog: false), journal.GetGrainId(), state);
        return state.ETag;
    }

    private Task<RaftTestSilos> StartAsync() => RaftTestSilos.StartAsync(1, silo => FaultJournal.AddTo(silo)
        .ConfigureLogging(logging => logging.AddProvider(_log))
        .AddRaftGrainStorageAsDefault(storage =>
            (storage.Groups, storage.QuotaBytes, storage.GrainStorageSerializer) = (1, 65_536, _serializer)));

    private sealed class Moody : IGrainStorageSerializer
    {
        private readonly IGrainStorageSerializer _json = Serializers.Named("json");

        public bool FailsWrites { get; set; }

        public bool FailsReads { get; set; }

        public int Padding { get; set; }

        public BinaryData Serialize<T>(T? input) =>
            FailsWrites ? throw new FormatException("it is in a bad mood") : new($"{_json.Serialize(input)}{new string(' ', Padding)}");

        public T? Deserialize<T>(BinaryData input) =>
            FailsReads ? throw new FormatException("it is in a bad mood") : _json.Deserialize<T>(input);
    }
}
