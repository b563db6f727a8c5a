using System.Text.Json;

namespace RaftOrleans.Grains;

/// <summary>The counter of a group that replicates a <see cref="CounterMachine"/>.</summary>
internal sealed class RaftCounter(GroupClient group) : IRaftCounter
{
    public async Task<long> AddAsync(long number, CancellationToken cancellation = default) =>
        Read(await group.SendAsync(CounterMachine.Add(number), cancellation));

    public async Task<long> ReadAsync(CancellationToken cancellation = default) =>
        Read((await group.AskAsync(CounterMachine.Read(), ReadConsistency.Linearizable, cancellation)).Result);

    private static long Read(ReadOnlyMemory<byte> bytes)
    {
        Answer answer = JsonSerializer.Deserialize<Answer>(bytes.Span, JsonSerializerOptions.Web)!;
        return answer.Ok ? answer.Value : throw new RaftCommandException(answer.Error ?? "no reason");
    }

    private sealed record Answer(bool Ok, long Value, string? Error);
}
