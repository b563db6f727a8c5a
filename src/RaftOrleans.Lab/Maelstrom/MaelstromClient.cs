namespace RaftOrleans.Lab;

/// <summary>A client of the workload <c>lin-kv</c>: it does one operation after the other and records what it was answered.</summary>
/// <param name="number">Its number, from 1.</param>
/// <param name="onWrongAnswer">Gets an answer that is none to its request.</param>
internal sealed class MaelstromClient(
    int number,
    MaelstromOptions options,
    RealTimeEvents events,
    MaelstromNetwork network,
    MaelstromHistory history,
    Action<MaelstromMessage> onWrongAnswer)
{
    /// <summary>Keys that are used at the same time.</summary>
    private const int Keys = 5;

    /// <summary>Values of different clients differ: each has numbers of its own.</summary>
    private const int ValuesPerClient = 1_000_000;

    private const ulong ClientPurpose = 2UL << 32;

    /// <summary>How long a client waits for an answer.</summary>
    private static readonly TimeSpan RequestTime = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan LongestThink = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan LongestRest = TimeSpan.FromMilliseconds(100);

    /// <summary>New keys after this time. Many writes of unknown outcome on one key make its history hard to check.</summary>
    private static readonly TimeSpan KeyTime = TimeSpan.FromSeconds(20);

    private readonly DeterministicRandom _random = new(DeterministicRandom.Derive((ulong)options.Seed, ClientPurpose, (ulong)number));
    private readonly Dictionary<string, string> _seen = new(StringComparer.Ordinal);
    private readonly Queue<(OperationFunction Function, string Key)> _last = new();
    private Action? _onServed;
    private int _node = number % options.Nodes;
    private long _lastId;
    private Operation? _open;
    private bool _isOpenLast;

    private string Name => $"c{number}";

    public void Start()
    {
        network.Add(Name, OnMessage);
        Think(LongestThink);
    }

    /// <summary>Lets the client write once and then read the keys of the last time and those before, all successfully.</summary>
    /// <param name="onServed">Called when it has done so.</param>
    public void Finish(Action onServed)
    {
        int first = FirstKey();
        _last.Enqueue((OperationFunction.Write, $"{first}"));
        for (int key = Math.Max(0, first - Keys); key < first + Keys; key++)
        {
            _last.Enqueue((OperationFunction.Read, $"{key}"));
        }

        _onServed = onServed;
    }

    /// <summary>Gives up waiting, as the run is over. What it had asked for may have happened.</summary>
    public void Stop()
    {
        if (_open is { } open)
        {
            history.Add(open);
            _open = null;
        }
    }

    private void Think(TimeSpan longest) => events.After(_random.NextTime(TimeSpan.Zero, longest), Operate);

    private void Operate()
    {
        _isOpenLast = _last.TryPeek(out (OperationFunction Function, string Key) wanted);
        if (_isOpenLast)
        {
            Ask(wanted.Function, wanted.Key);
            return;
        }

        Ask(
            _random.NextInt32(10) switch
            {
                < 5 => OperationFunction.Read,
                < 8 => OperationFunction.Write,
                _ => OperationFunction.Cas,
            },
            $"{FirstKey() + _random.NextInt32(Keys)}");
    }

    /// <summary>The first of the keys that are used now. New ones after the last fault would have nothing to show.</summary>
    private int FirstKey()
    {
        TimeSpan last = options.Time - new TimeSpan(1);
        return (int)((history.Now < last ? history.Now : last) / KeyTime) * Keys;
    }

    private void Ask(OperationFunction function, string key)
    {
        long id = ++_lastId;
        _open = new Operation
        {
            Client = number,
            Function = function,
            Key = key,
            Value = function == OperationFunction.Read ? null : $"{(number * ValuesPerClient) + id}",
            From = function == OperationFunction.Cas ? _seen.GetValueOrDefault(key, "0") : null,
            Call = history.Microseconds,
            Outcome = OperationOutcome.Info,
        };
        var body = LinKv.Request(_open);
        body["msg_id"] = id;
        events.After(RequestTime, () =>
        {
            if (_lastId == id && _open is { } unanswered)
            {
                Complete(unanswered);
            }
        });
        network.Send(MaelstromMessage.Create(Name, options.NameOf(NodeId.Of(_node + 1)), body));
    }

    private void OnMessage(MaelstromMessage message)
    {
        // An answer that comes too late changes nothing: the history says already that the outcome is unknown.
        if (_open is not { } open || message.InReplyTo != _lastId)
        {
            return;
        }

        if (LinKv.Complete(open, message, history.Microseconds) is { } completed)
        {
            Complete(completed, message.From);
        }
        else
        {
            onWrongAnswer(message);
        }
    }

    private void Complete(Operation operation, string? server = null)
    {
        history.Add(operation, server);
        _open = null;
        bool isServed = operation.Outcome == OperationOutcome.Ok;
        if (isServed && (operation.Output ?? operation.Value) is { } value && value is not ("false" or "null"))
        {
            _seen[operation.Key] = value;
        }

        // A client stays with a node that serves it, also when the others have left that one behind. Now and then it looks elsewhere.
        if (!isServed || _random.Chance(0.1))
        {
            _node = _random.NextInt32(options.Nodes);
        }

        if (isServed && _isOpenLast && _last.TryDequeue(out _) && _last.Count == 0)
        {
            _onServed!();
            return;
        }

        Think(isServed ? LongestThink : LongestRest);
    }
}
