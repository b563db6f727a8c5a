using System.Text.Json;

namespace RaftOrleans.Core;

/// <summary>Reads all that a state machine holds, as its members in JSON.</summary>
internal static class WholeState
{
    /// <summary>Reads it from a group.</summary>
    /// <param name="rests">The consistency of the read, without its query; linearizable by default.</param>
    /// <param name="via">The node to ask, or null for the leader.</param>
    /// <param name="within">How long to wait for an answer, in the world's time; null for the lab's default.</param>
    /// <param name="limit">Most keys of the key-value store. A document store ends with the page that reaches it; others answer with all they hold.</param>
    /// <returns>The members in order, or null where the state machine does not show its whole state.</returns>
    public static async Task<StatePage?> ReadAsync(
        ILab lab,
        ILabGroup group,
        ReadRequest rests = default,
        NodeId? via = null,
        TimeSpan? within = null,
        int limit = int.MaxValue,
        CancellationToken cancellation = default)
    {
        string machine = await group.GetStateMachineAsync(cancellation);
        return await ReadAsync(
            lab.StateMachines, machine, query => group.ReadAsync(rests with { Query = query }, via, within, cancellation), limit, cancellation);
    }

    /// <summary>Reads it from anything that answers queries.</summary>
    /// <returns>The members in order, or null where the state machine does not show its whole state.</returns>
    /// <exception cref="LabException">There is no such state machine.</exception>
    public static async Task<IReadOnlyDictionary<string, JsonElement>?> ReadAsync(
        IStateMachineCatalog catalog,
        string machine,
        Func<ReadOnlyMemory<byte>, Task<ReadOnlyMemory<byte>>> ask,
        CancellationToken cancellation = default)
    {
        StatePage? page = await ReadAsync(
            catalog,
            machine,
            async query => new ReadAnswer(ReadOutcome.Answered, 0, await ask(query), NodeId.None),
            int.MaxValue,
            cancellation);
        return page?.State;
    }

    private static async Task<StatePage?> ReadAsync(
        IStateMachineCatalog catalog,
        string machine,
        Func<ReadOnlyMemory<byte>, Task<ReadAnswer>> ask,
        int limit,
        CancellationToken cancellation)
    {
        if (machine == StateMachineRegistry.KeyValue)
        {
            return await KeyValueClient.ListAsync(ask, limit: limit);
        }

        if (machine == StateMachineRegistry.Documents)
        {
            return (await DocumentsDefinition.ListAsync(ask, after: "", limit)).Page;
        }

        IReadOnlyList<StateMachineDescription> all = await catalog.ListAsync(cancellation);
        if (all.FirstOrDefault(description => description.Name == machine)?.StateQuery is not { } words)
        {
            return null;
        }

        ReadAnswer answer = await ask(await catalog.EncodeQueryAsync(machine, words.Split(' '), cancellation));
        SortedDictionary<string, JsonElement> state = new(StringComparer.Ordinal);
        if (answer.Outcome == ReadOutcome.Answered)
        {
            StateMachineResult result = await catalog.ReadResultAsync(machine, answer.Result, cancellation);
            foreach (JsonProperty member in JsonElement.Parse(result.Json).EnumerateObject())
            {
                state[member.Name] = member.Value;
            }
        }

        return new StatePage(answer, state, HasMore: answer.Outcome != ReadOutcome.Answered);
    }
}
