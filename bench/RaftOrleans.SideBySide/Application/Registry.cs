namespace RaftOrleans.SideBySide;

public sealed record Put(string Key, string Value) : ICommand<long>;

public sealed record Get(string Key) : IQuery<string?>;

/// <summary>Adds a block of rows, so that a large state needs few commands.</summary>
public sealed record Fill(long Block, string Value) : ICommand<long>
{
    public const int Rows = 1_000;

    /// <summary>What a row takes in JSON beside its value: a key of 10 characters, four quotes, a colon and a comma.</summary>
    public const int RowOverhead = 16;
}

/// <summary>The state of the typed group: keys and values, as in etcd.</summary>
public sealed class Registry : IApply<Put, long>, IApply<Fill, long>, IAnswer<Get, string?>
{
    public SortedDictionary<string, string> Values { get; init; } = new(StringComparer.Ordinal);

    public static string KeyOf(long number) => $"key{number}";

    public long Apply(Put command, long index)
    {
        Values[command.Key] = command.Value;
        return index;
    }

    public long Apply(Fill command, long index)
    {
        for (long row = command.Block * Fill.Rows; row < (command.Block + 1) * Fill.Rows; row++)
        {
            // Each row gets its own string, as it would from its own command.
            Values[$"r{row:D9}"] = new string(command.Value.AsSpan());
        }

        return index;
    }

    public string? Answer(Get query) => Values.GetValueOrDefault(query.Key);
}
