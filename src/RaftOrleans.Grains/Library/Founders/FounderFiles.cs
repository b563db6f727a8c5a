using System.Text.Json;

namespace RaftOrleans.Grains;

/// <summary>What a silo stores about the founding group beside its node: its own record, and the table of seats.</summary>
/// <param name="log">Null for a process without files, which stores nothing.</param>
internal sealed class FounderFiles(WriteAheadLog? log)
{
    // A name with a slash would be handed over to the group (see FormerGroups).
    private const string RecordName = "founders";
    private const string SeatsName = "seats";

    private readonly LogDocuments? _own = log is null ? null : new LogDocuments(log);

    /// <summary>Reads both while the services of a silo are created, which cannot await.</summary>
    public (FoundingRecord? Record, SeatTable Seats) Read() => Task
        .Run(async () => (await ReadAsync<FoundingRecord>(RecordName), await ReadAsync<SeatTable>(SeatsName) ?? SeatTable.Empty))
        .GetAwaiter().GetResult();

    /// <param name="record">Null removes it.</param>
    public Task WriteRecordAsync(FoundingRecord? record) => WriteAsync(RecordName, record);

    public Task WriteSeatsAsync(SeatTable table) => WriteAsync(SeatsName, table);

    /// <summary>Hands over what this silo has stored about groups while it was alone.</summary>
    public Task HandOverEarlierGroupsAsync(IDocuments shared) => _own is null ? Task.CompletedTask : FormerGroups.HandOverAsync(_own, shared);

    private async Task<T?> ReadAsync<T>(string name)
        where T : class =>
        _own is not null && await _own.ReadAsync(name) is { Version: not 0 } found ? JsonSerializer.Deserialize<T>(found.Bytes.Span) : null;

    private async Task WriteAsync<T>(string name, T? value)
        where T : class
    {
        if (_own is null)
        {
            return;
        }

        long version = (await _own.ReadAsync(name)).Version;
        bool isDone = value is null
            ? await _own.RemoveAsync(name, version)
            : await _own.WriteAsync(name, version, JsonSerializer.SerializeToUtf8Bytes(value)) is not null;
        if (!isDone)
        {
            throw new InvalidOperationException("two founders write to the same files");
        }
    }
}
