using System.Text.Json;

namespace RaftOrleans.Lab;

/// <summary>Reads and writes the key-value store of a group. Values are JSON texts.</summary>
/// <remarks>
/// Methods throw an <see cref="ArgumentException"/> for an invalid key or value, and a <see cref="LabException"/> if the node cannot be
/// asked or the group has no keys.
/// </remarks>
public sealed class KeyValueClient(ILab lab, ILabGroup group)
{
    private const string Null = "null";

    /// <summary>Gives a key a value.</summary>
    /// <param name="options">Whom to ask, how long, in which session.</param>
    /// <param name="cancellation">Ends the wait; the write may still be applied.</param>
    public Task<KeyValueAnswer> SetAsync(
        string key, string json, CommandOptions options = default, CancellationToken cancellation = default) =>
        WriteAsync(OperationFunction.Write, key, json, expected: null, options, cancellation);

    /// <summary>Removes a key.</summary>
    /// <inheritdoc cref="SetAsync"/>
    public Task<KeyValueAnswer> DeleteAsync(string key, CommandOptions options = default, CancellationToken cancellation = default) =>
        WriteAsync(OperationFunction.Delete, key, json: null, expected: null, options, cancellation);

    /// <summary>Adds a value to the array that a key holds; an absent key counts as the empty array.</summary>
    /// <inheritdoc cref="SetAsync"/>
    public Task<KeyValueAnswer> AppendAsync(
        string key, string json, CommandOptions options = default, CancellationToken cancellation = default) =>
        WriteAsync(OperationFunction.Append, key, json, expected: null, options, cancellation);

    /// <summary>Gives a key a value if it holds the expected one.</summary>
    /// <param name="expected">The expected value; null for an absent key, which is something else than the JSON text <c>null</c>.</param>
    /// <param name="options">Whom to ask, how long, in which session.</param>
    /// <param name="cancellation">Ends the wait; the write may still be applied.</param>
    public Task<KeyValueAnswer> CompareAndSetAsync(
        string key, string? expected, string json, CommandOptions options = default, CancellationToken cancellation = default) =>
        WriteAsync(OperationFunction.Cas, key, json, expected, options, cancellation);

    /// <summary>Gives a key a value if it has none: it is absent or holds <c>null</c>, which look the same in many answers.</summary>
    /// <inheritdoc cref="SetAsync"/>
    public async Task<KeyValueAnswer> SetIfNullAsync(
        string key, string json, CommandOptions options = default, CancellationToken cancellation = default)
    {
        TimeSpan start = lab.Now;
        if (options.Session is null)
        {
            KeyValueAnswer answer = await CompareAndSetAsync(key, null, json, options, cancellation);
            return answer is { Status: KeyValueStatus.Mismatch, Value: Null }
                ? await CompareAndSetAsync(key, Null, json, Remaining(), cancellation)
                : answer;
        }

        // In a session one number is one command, so the client must know before which of the two it expects. Where the key changes between
        // absent and null in this moment, the command finds something else than it expects.
        KeyValueRead read = await GetAsync(key, default, via: null, options.Within, cancellation);
        return read.IsAnswered
            ? await CompareAndSetAsync(key, read.Value == Null ? Null : null, json, Remaining(), cancellation)
            : new KeyValueAnswer(
                group.Name, OperationFunction.Cas, key, ProposalAnswer.NotLeader(read.Answer.Leader), options with { Via = null });

        CommandOptions Remaining() => options.Within is not { } within ? options : options with
        {
            Within = TimeSpan.FromTicks(Math.Max(TimeSpan.TicksPerMillisecond, (start + within - lab.Now).Ticks)),
        };
    }

    /// <summary>Does a write of any kind.</summary>
    /// <param name="function">The operation: anything but a read.</param>
    /// <param name="json">The value, or null for a delete.</param>
    /// <param name="expected">For a compare-and-set the expected value, null for an absent key.</param>
    /// <param name="options">Whom to ask, how long, in which session.</param>
    /// <param name="cancellation">Ends the wait; the write may still be applied.</param>
    public async Task<KeyValueAnswer> WriteAsync(
        OperationFunction function,
        string key,
        string? json,
        string? expected,
        CommandOptions options = default,
        CancellationToken cancellation = default) =>
        await SendAsync(function, key, CommandOf(function, key, json, expected), options, cancellation);

    /// <summary>Sends a command that <see cref="CommandOf"/> has made.</summary>
    public async Task<KeyValueAnswer> SendAsync(
        OperationFunction function,
        string key,
        ReadOnlyMemory<byte> command,
        CommandOptions options = default,
        CancellationToken cancellation = default)
    {
        await KeyValueOnly.RequireAsync(lab, group, cancellation);
        return new KeyValueAnswer(group.Name, function, key, await group.SendAsync(command, options, cancellation), options);
    }

    /// <summary>Reads a key.</summary>
    /// <param name="rests">The consistency of the read, without its query; linearizable by default.</param>
    /// <param name="via">The node to ask, or null for the leader.</param>
    /// <param name="within">How long to wait, in the world's time; null for the lab's default.</param>
    public async Task<KeyValueRead> GetAsync(
        string key, ReadRequest rests = default, NodeId? via = null, TimeSpan? within = null, CancellationToken cancellation = default)
    {
        ReadOnlyMemory<byte> query = KeyValueQuery.Get(key);
        await KeyValueOnly.RequireAsync(lab, group, cancellation);
        return new KeyValueRead(key, await group.ReadAsync(rests with { Query = query }, via, within, cancellation));
    }

    /// <summary>Reads keys and values in order, page by page. Each later page comes from the same state or a newer one.</summary>
    /// <param name="prefix">Prefix of the keys; empty for all.</param>
    /// <param name="after">Only keys after this one; empty for all.</param>
    /// <param name="limit">Most keys, 1 or more.</param>
    /// <param name="rests">The consistency of the read, without its query; linearizable by default.</param>
    /// <param name="via">The node to ask, or null for the leader.</param>
    /// <param name="within">How long to wait for a page, in the world's time; null for the lab's default.</param>
    public async Task<StatePage> ListAsync(
        string prefix = "",
        string after = "",
        int limit = int.MaxValue,
        ReadRequest rests = default,
        NodeId? via = null,
        TimeSpan? within = null,
        CancellationToken cancellation = default)
    {
        await KeyValueOnly.RequireAsync(lab, group, cancellation);
        return await ListAsync(
            query => group.ReadAsync(rests with { Query = query }, via, within, cancellation), prefix, after, limit);
    }

    /// <summary>The command of a write, for checks before it is sent.</summary>
    /// <exception cref="ArgumentException">The store does not take such a key or value; the message is for people.</exception>
    public static ReadOnlyMemory<byte> CommandOf(OperationFunction function, string key, string? json, string? expected) => function switch
    {
        OperationFunction.Write => KeyValueCommand.Set(key, json!),
        OperationFunction.Delete => KeyValueCommand.Delete(key),
        OperationFunction.Append => KeyValueCommand.Append(key, json!),
        OperationFunction.Cas => KeyValueCommand.CompareAndSet(key, expected, json!),
        _ => throw new ArgumentOutOfRangeException(nameof(function), function, "not a write"),
    };

    /// <summary>The command that changes several keys at once, if each still has the value that was found. A null value deletes its key.</summary>
    internal static ReadOnlyMemory<byte> BatchOf(IReadOnlyList<(string Key, string? Found, string? Json)> changes) =>
        changes is [(string key, null, string json)] ? KeyValueCommand.Set(key, json) : KeyValueBatch.Make(changes);

    internal static async Task<StatePage> ListAsync(
        Func<ReadOnlyMemory<byte>, Task<ReadAnswer>> ask, string prefix = "", string after = "", int limit = int.MaxValue)
    {
        SortedDictionary<string, JsonElement> state = new(StringComparer.Ordinal);
        while (true)
        {
            ReadAnswer answer = await ask(KeyValueQuery.List(prefix, after, Math.Min(limit - state.Count, KeyValueQuery.MaxEntries)));
            if (answer.Outcome != ReadOutcome.Answered)
            {
                return new StatePage(answer, state, HasMore: true);
            }

            KeyValueResult page = KeyValueResult.Parse(answer.Result);
            foreach ((string key, string value) in page.Entries)
            {
                state[key] = JsonElement.Parse(value);
                after = key;
            }

            if (!page.HasMore || state.Count >= limit)
            {
                return new StatePage(answer, state, page.HasMore);
            }
        }
    }
}

/// <summary>The outcome of a write to the key-value store.</summary>
public sealed record KeyValueAnswer
{
    private readonly string _group;
    private readonly CommandOptions _options;
    private readonly KeyValueResult? _result;

    internal KeyValueAnswer(string group, OperationFunction function, string key, ProposalAnswer answer, CommandOptions options)
    {
        (_group, Function, Key, Answer, _options) = (group, function, key, answer, options);
        _result = answer.Outcome == ProposalOutcome.Applied ? KeyValueResult.Parse(answer.Result) : null;
    }

    /// <summary>The operation that was asked for.</summary>
    public OperationFunction Function { get; }

    /// <summary>The key.</summary>
    public string Key { get; }

    /// <summary>The group's answer: whether the command was applied, refused, or may have been applied.</summary>
    public ProposalAnswer Answer { get; }

    /// <summary>The store's answer to an applied command; null if it was not applied or the outcome is unknown.</summary>
    public KeyValueStatus? Status => _result?.Status;

    /// <summary>After a compare-and-set that found another value: this value, or null for an absent key.</summary>
    public string? Value => _result?.Value;

    /// <summary>Whether the store did what the client asked for.</summary>
    public bool IsDone => Status == KeyValueStatus.Ok;

    /// <summary>Whether an applied compare-and-set found what it expected; null for any other write.</summary>
    public bool? Swapped => Function == OperationFunction.Cas && Status is { } status ? status == KeyValueStatus.Ok : null;

    /// <summary>How the request that got this answer was sent.</summary>
    internal CommandOptions Options => _options;

    /// <summary>Describes the outcome for people: what changed, or why nothing did, or that the client cannot know.</summary>
    public string Describe() => Status switch
    {
        null => Answer.Describe(_group, _options),
        KeyValueStatus.Ok => Function switch
        {
            OperationFunction.Delete => $"deleted '{Key}'",
            OperationFunction.Append => $"appended to '{Key}'",
            _ => $"set '{Key}'",
        },
        KeyValueStatus.NotFound => $"there is no key '{Key}'",
        KeyValueStatus.Mismatch => $"nothing changed, because {(Value is null ? $"there is no key '{Key}'" : $"'{Key}' holds {Value}")}",
        KeyValueStatus.NotAnArray => $"nothing changed, because '{Key}' holds no array",
        _ => $"nothing changed, because {_result?.Reason ?? "the state machine refused the command"}",
    };
}

/// <summary>The outcome of a read of one key.</summary>
/// <param name="Answer">The group's answer: whether it could be read, and the index of the state.</param>
public sealed record KeyValueRead(string Key, ReadAnswer Answer)
{
    /// <summary>Whether the group answered.</summary>
    public bool IsAnswered => Answer.Outcome == ReadOutcome.Answered;

    /// <summary>The value as JSON text; null for an absent key or no answer.</summary>
    public string? Value { get; } = Answer.Outcome == ReadOutcome.Answered ? KeyValueResult.Parse(Answer.Result).Value : null;

    /// <summary>Describes the answer for people.</summary>
    public string Describe() => Value is null ? "there is no such key" : $"it answers {Value}";
}

/// <summary>Some or all of what a state machine holds.</summary>
/// <param name="Answer">The group's last answer; the state is complete only where it answered.</param>
/// <param name="State">Keys and values, or the members of another state machine, in order.</param>
/// <param name="HasMore">Whether there is more after the last of them.</param>
public sealed record StatePage(ReadAnswer Answer, IReadOnlyDictionary<string, JsonElement> State, bool HasMore);
