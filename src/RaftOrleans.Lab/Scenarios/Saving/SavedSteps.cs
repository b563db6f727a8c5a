using static RaftOrleans.Lab.SavedYaml;

namespace RaftOrleans.Lab;

/// <summary>The steps that repeat the actions of a session, with the waits between them.</summary>
internal sealed class SavedSteps
{
    /// <summary>Room for the rest of the file.</summary>
    private const int ReservedSteps = 1, ReservedCharacters = 100_000;

    /// <summary>After this many election timeouts, a group has reacted to a fault.</summary>
    private const int SettlingTimeouts = 5;

    private static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan IdleWait = TimeSpan.FromSeconds(2);

    private readonly List<string> _steps = [];
    private readonly OrderedDictionary<string, SavedWrite?> _lastWrites = new(StringComparer.Ordinal);
    private readonly FaultyNodes _faulty;
    private readonly SavedRoles _roles;
    private readonly FaultStepWriter _faults;
    private readonly HandStepWriter _hand;

    /// <summary>A write to a broken disk may itself depose the leader. The console then retries it, and a file needs a session.</summary>
    private readonly bool _hasSession;
    private int _sequence;
    private RaftOptions _options;
    private GroupAction? _previous;
    private TimeSpan _time;
    private TimeSpan _stalledUntil;

    /// <param name="endsHeld">Whether the group stands still now.</param>
    public SavedSteps(int size, RaftOptions options, IReadOnlyList<GroupAction> actions, TimeSpan now, bool endsHeld = false)
    {
        // A variant may treat each node differently.
        bool hasVariant = options.Variant is not null;
        bool keepsNumbers = hasVariant || actions.Any(static action =>
            action is { Fault: NetworkFault.Shape or ProcessFault.Wipe } or { Kind: ActionKind.AddNode or ActionKind.Members });
        _options = options;
        _faulty = new FaultyNodes(size);
        _roles = new SavedRoles(_steps, _faulty, keepsNumbers) { AvoidsRoles = hasVariant };
        _faults = new FaultStepWriter(_roles, _faulty, size);
        _hand = new HandStepWriter(_roles);
        _hasSession = actions
            .SkipWhile(static action =>
                !FaultyNodes.MayStopNodes(action) && action.Fault is not MachineFault.Disk { Faults.Stall.Ticks: > 0 })
            .Any(static action => action.Kind == ActionKind.Write);
        if (_hasSession)
        {
            _steps.AddRange($"when: {{ leader: any }}{Within}", "openSession: S");
        }

        bool isHeld = false;
        foreach ((int place, GroupAction action) in actions.Index())
        {
            int count = _steps.Count;
            bool continues = HandStepWriter.ContinuesAfter(actions, place);
            if (action.Kind == ActionKind.Hold && continues)
            {
                Hold(action, size);
            }
            else if (isHeld || action.Kind == ActionKind.ByHand)
            {
                AddWhileHeld(action);
            }
            else if (action.Kind != ActionKind.Hold)
            {
                Add(action, overlapsNext: actions.ElementAtOrDefault(place + 1)?.Start < action.End);
            }

            isHeld = continues && (isHeld || action.Kind is ActionKind.Hold or ActionKind.ByHand);
            if (_steps.Count > Scenario.MaxSteps - ReservedSteps
                || _steps.Sum(static step => step.Length) > YamlReader.MaxCharacters - ReservedCharacters)
            {
                _steps.RemoveRange(count, _steps.Count - count);
                ActionsOverLimit = actions.Count - place;
                return;
            }
        }

        if (_previous?.Kind != ActionKind.ByHand || !endsHeld)
        {
            WaitUntil(now, isFault: false);
        }
    }

    public IReadOnlyList<string> Steps => _steps;

    public int ActionsOverLimit { get; }

    /// <summary>The writes that certainly decide the final value of their key.</summary>
    public IEnumerable<SavedWrite> FinalWrites => _lastWrites.Values.OfType<SavedWrite>();

    public string NamesOf(IEnumerable<NodeId> members) => List(members.Select(_roles.MemberName));

    private TimeSpan Settling => Max(IdleWait, _options.ElectionTimeoutMax * SettlingTimeouts);

    private string Within => Settling > IdleWait ? $"\n    within: {Time(Round(Settling * SettlingTimeouts))}" : "";

    private void Add(GroupAction action, bool overlapsNext)
    {
        bool isWrite = action.Kind == ActionKind.Write;
        WaitUntil(action.Start, isFault: !isWrite);
        if (isWrite)
        {
            AddWrite(action, isInBackground: overlapsNext);
        }
        else
        {
            // The calls of one command share the status from before the first.
            if (action.Request.Length == 0 || action.Request != _previous?.Request)
            {
                _roles.Observe(action.Leader, Within);
            }

            _steps.Add(_faults.Write(action));
        }

        if (action.Fault is MachineFault.Disk(_, var disk) && disk.Stall != DiskFaults.UntilMended)
        {
            _stalledUntil = Max(_stalledUntil, action.End + disk.Stall);
        }

        _options = action.Options ?? _options;
        (_previous, _time) = (action, overlapsNext ? action.Start : action.End);
    }

    /// <summary>Lets the replay come to rest with the same leader, as the group had when the user stopped it.</summary>
    private void Hold(GroupAction hold, int size)
    {
        WaitUntil(hold.Start - ShortestWait, isFault: false);
        _roles.Observe(hold.Leader, Within);
        _steps.AddRange(_steps is [] ? [] : [$"wait: {Time(ShortestWait)}"]);
        _roles.PickAll(size);
        _hand.Begin();
    }

    private void AddWhileHeld(GroupAction action)
    {
        if (action.Kind == ActionKind.Write && SavedWrite.Of(action.Command) is { } write)
        {
            _steps.Add(_hand.Write(action, write));
            _lastWrites[write.Key] = null;
        }
        else
        {
            _steps.AddRange(action.Kind == ActionKind.ByHand ? _hand.Write(action, _options) : [_faults.Write(action)]);
        }

        _options = action.Options ?? _options;
        (_previous, _time) = (action, action.Start);
    }

    private void AddWrite(GroupAction action, bool isInBackground)
    {
        SavedWrite write = SavedWrite.Of(action.Command)!;
        bool isCertain = action.Outcome == ProposalOutcome.Applied && !isInBackground;
        NodeId via = action.Nodes is [[var node]] ? node : NodeId.None;
        bool isRetried = isCertain && _hasSession && !_faulty.IsEmpty;
        if (!isRetried && LeaderAt(action, via, isInBackground) is { IsNone: false } leader)
        {
            _roles.Observe(leader, Within);
        }

        List<string?> fields = [.. write.Fields, isRetried ? $"session: S, sequence: {++_sequence}" : null];
        if (!via.IsNone && !isCertain)
        {
            _roles.Pick([via]);
            fields.Add($"via: {_roles.Name(via)}");
        }

        TimeSpan took = action.End - action.Start;
        if (action.Outcome == ProposalOutcome.Applied)
        {
            fields.Add(took > IdleWait ? $"timeout: {Time(Round(took * 3))}" : null);
        }
        else
        {
            bool hasTimedOut = via.IsNone || action.Outcome == ProposalOutcome.Unknown;
            fields.Add(hasTimedOut ? $"timeout: {Time(Round(Max(took, ShortestWait)))}" : null);
            fields.Add(isInBackground ? null : $"outcome: {Failure(action.Outcome, via)}");
        }

        _steps.Add($"{write.Verb}: {Map([.. fields, isInBackground ? "background: true" : null])}");
        _lastWrites[write.Key] = isCertain && write.Verb is "set" or "delete" ? write : null;
    }

    /// <summary>The leader that a write proves, or none. A faulty node may be wrong about it.</summary>
    private NodeId LeaderAt(GroupAction write, NodeId via, bool isInBackground) => write.Outcome switch
    {
        ProposalOutcome.Applied when !isInBackground => write.Leader,
        _ when via.IsNone || _faulty.Contains(via.Number) => NodeId.None,
        ProposalOutcome.NotLeader => write.Leader,
        _ => via,
    };

    /// <summary>The outcome that the user saw, or several where timing or the world decides among them.</summary>
    private string Failure(ProposalOutcome outcome, NodeId via) => outcome switch
    {
        _ when _faulty.Has<ProcessFault.Crash>(via.Number) || _faulty.Has<ProcessFault.Pause>(via.Number) => "[unavailable, unknown]",
        ProposalOutcome.NotLeader when !via.IsNone && !_faulty.Contains(via.Number) => "notLeader",
        ProposalOutcome.Unknown when _faulty.Has<NetworkFault.Isolate>(via.Number) && !_options.CheckQuorum => "unknown",
        _ => List(new[] { Word(outcome), "unknown", "notLeader", "dropped", "unavailable" }.Distinct()),
    };

    private void WaitUntil(TimeSpan time, bool isFault)
    {
        // A healthy group does nothing between writes.
        bool isQuiet = _previous is null || (_previous.Kind == ActionKind.Write && _time == _previous.End && _faulty.IsEmpty && !isFault);
        TimeSpan idle = time - _time;
        TimeSpan longest = Settling + Max(TimeSpan.Zero, _stalledUntil - _time);
        if (!isQuiet && idle >= ShortestWait)
        {
            _steps.Add(idle > longest ? $"wait: {Time(Round(longest))}  # shortened" : $"wait: {Time(Round(idle))}");
        }
    }

    /// <summary>Rounds to two significant digits, and to at most an hour.</summary>
    private static TimeSpan Round(TimeSpan time)
    {
        long ticks = Math.Min(time.Ticks, TimeSpan.TicksPerHour);
        long unit = Math.Max(ShortestWait.Ticks, (long)Math.Pow(10, Math.Floor(Math.Log10(ticks)) - 1));
        return TimeSpan.FromTicks((ticks + (unit / 2)) / unit * unit);
    }

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
