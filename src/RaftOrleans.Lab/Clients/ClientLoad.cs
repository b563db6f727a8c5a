namespace RaftOrleans.Lab;

/// <summary>Clients that read and write a few keys until they are stopped. Each part of their history has its own keys.</summary>
internal sealed class ClientLoad
{
    public const string Prefix = "load-";

    /// <summary>Operations of a part; judging one takes milliseconds.</summary>
    private const int PartSize = 800;

    private static readonly TimeSpan CleaningTime = TimeSpan.FromSeconds(2);

    private readonly ILab _lab;
    private readonly ILabGroup _group;
    private readonly LoadOptions _options;
    private readonly string _name;
    private readonly Lock _lock = new();
    private readonly List<HistoryPart> _parts = [];
    private int _lastPart;
    private int _operations;
    private volatile bool _isStopped;

    /// <param name="group">The group, which replicates the key-value store.</param>
    /// <param name="name">The prefix of its keys; no other client may use it.</param>
    public ClientLoad(ILab lab, ILabGroup group, LoadOptions options, string name)
    {
        _lab = lab;
        _group = group;
        _options = options;
        _name = name;
        _parts.Add(NewPart());
        Ended = RunAsync();
    }

    /// <summary>Completes when the last client has ended.</summary>
    public Task Ended { get; }

    /// <summary>The parts that are not forgotten yet, oldest first. Used by one caller at a time, like <see cref="Forget"/>.</summary>
    public IReadOnlyList<HistoryPart> Parts
    {
        get
        {
            lock (_lock)
            {
                return [.. _parts];
            }
        }
    }

    /// <summary>The key and the number of its part: <c>a3</c> for <c>load-5c1f-3/a</c>. Other keys stay as they are.</summary>
    public static string ShortNameOf(string key)
    {
        string[] parts = key.Split('-', '/');
        return parts.Length == 4 && key.StartsWith(Prefix, StringComparison.Ordinal) ? parts[3] + parts[2] : key;
    }

    /// <summary>Has all clients end after the operation they are at.</summary>
    public void Stop() => _isStopped = true;

    /// <summary>A part was judged and is not needed any more.</summary>
    public void Forget(HistoryPart part)
    {
        lock (_lock)
        {
            _parts.Remove(part);
        }
    }

    private HistoryPart NewPart() => new(_lab, _group, $"{_name}-{++_lastPart}/");

    private async Task RunAsync()
    {
        await Task.WhenAll(Enumerable.Range(1, _options.Clients).Select(LiveAsync));
        await CleanAsync(_parts[^1]);
    }

    private async Task LiveAsync(int client)
    {
        DeterministicRandom random = new(DeterministicRandom.Derive((ulong)client, 0, 0));
        string? lastSeen = null;
        while (!_isStopped && Interlocked.Increment(ref _operations) <= _options.MaxOperations)
        {
            try
            {
                await _lab.DelayAsync(_options.Think * (2 * random.NextDouble()));
                lastSeen = await OperateAsync(client, random, lastSeen);
            }
            catch (LabException)
            {
                // Time stands still, or the world was rewound: the operation has an unknown outcome, and the client continues.
                lastSeen = null;
            }
        }
    }

    private async Task<string?> OperateAsync(int client, DeterministicRandom random, string? lastSeen)
    {
        (HistoryPart part, HistoryPart? over) = Take();
        try
        {
            string key = $"{part.Prefix}{(char)('a' + random.NextInt32(_options.Keys))}";
            if (random.Chance(0.5))
            {
                ReadResult read = await part.Recorder.ReadAsync(
                    client, key, ReadConsistency.Linearizable, via: null, _options.Timeout, default);
                return read.Json;
            }

            bool isCas = lastSeen is not null && random.Chance(0.25);
            string value = $"{part.Begun}";
            Operation call = OperationRecorder.Call(
                client, isCas ? OperationFunction.Cas : OperationFunction.Write, key, value, isCas ? lastSeen : null);
            await part.Recorder.WriteAsync(call, new CommandOptions { Within = _options.Timeout }, default);
            return lastSeen;
        }
        finally
        {
            part.End();
            if (over is not null)
            {
                await CleanAsync(over);
            }
        }
    }

    /// <summary>The part that the next operation belongs to, and the one that is over by that.</summary>
    private (HistoryPart Part, HistoryPart? Over) Take()
    {
        lock (_lock)
        {
            HistoryPart part = _parts[^1];
            HistoryPart? over = null;
            if (part.Begun >= PartSize)
            {
                over = part;
                part = NewPart();
                _parts.Add(part);
            }

            part.Begin();
            return (part, over);
        }
    }

    /// <summary>Deletes the keys of a part when its clients have ended; if the group does not answer, they stay.</summary>
    private async Task CleanAsync(HistoryPart part)
    {
        try
        {
            await _lab.WaitUntilAsync(() => Task.FromResult(part.IsQuiet), CleaningTime);
            for (int i = 0; i < _options.Keys && part.IsQuiet; i++)
            {
                await _group.ProposeAsync(KeyValueCommand.Delete($"{part.Prefix}{(char)('a' + i)}"), within: CleaningTime);
            }
        }
        catch (LabException)
        {
            // The group or its world is gone, and the keys with it.
        }
    }
}

internal sealed record LoadOptions
{
    /// <summary>How many clients; 1 to 50, default 10. Each waits for its answer before the next operation.</summary>
    public int Clients { get; init; } = 10;

    /// <summary>How long a client thinks between two operations on average, in the world's time; 1 ms to 1 min, default 200 ms.</summary>
    public TimeSpan Think { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>How long a client waits for an answer, in the world's time; 10 ms to 1 min, default 1 s.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How many keys they share; 1 to 100, default 3. Few keys make clients meet.</summary>
    public int Keys { get; init; } = 3;

    /// <summary>After how many operations the load ends by itself; 1 to 1,000,000, default 30,000.</summary>
    public int MaxOperations { get; init; } = 30_000;

    public IReadOnlyList<string> Validate()
    {
        List<string> errors = [];
        errors.Require(Clients is >= 1 and <= 50, Clients, "1 to 50");
        errors.Require(Think >= TimeSpan.FromMilliseconds(1) && Think <= TimeSpan.FromMinutes(1), Think, "1 ms to 1 min");
        errors.Require(Timeout >= TimeSpan.FromMilliseconds(10) && Timeout <= TimeSpan.FromMinutes(1), Timeout, "10 ms to 1 min");
        errors.Require(Keys is >= 1 and <= 100, Keys, "1 to 100");
        errors.Require(MaxOperations is >= 1 and <= 1_000_000, MaxOperations, "1 to 1000000");
        return errors;
    }
}
