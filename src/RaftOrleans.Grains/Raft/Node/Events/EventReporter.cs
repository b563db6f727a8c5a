namespace RaftOrleans.Grains;

/// <summary>Collects what happens to a node and hands it to the event feed now and then. The node never waits for the feed.</summary>
/// <remarks>
/// One call to the feed is under way at a time: one-way calls could overtake each other, and would pile up if the feed is slow. What does
/// not fit is counted and reported as lost. Of successive commit events only the last one is kept.
/// </remarks>
/// <param name="isHolding">
/// Whether it keeps its latest events to itself until a user reads them or the process is disturbed. Reporting is a large part of starting a group.
/// </param>
internal sealed class EventReporter(string group, IGrainFactory grains, NodeClock clock, NodeTimer timer, bool isHolding)
    : INodeReporter
{
    public const int MaxWaiting = 4_096;

    /// <summary>Most steps that a holding node keeps: enough for an election.</summary>
    public const int MaxHeld = 8;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(10);

    /// <summary>For events without a reader. The reports of many groups would otherwise cost more than their work.</summary>
    private static readonly TimeSpan LongPatience = TimeSpan.FromSeconds(1);

    private readonly List<TraceEvent> _waiting = [];
    private TimeSpan _flushAt = TimeSpan.MaxValue;
    private int _lastCommitted = -1;
    private int _lastConfirmed = -1;
    private long _lost;
    private Task _sent = Task.CompletedTask;
    private bool _isSending;
    private bool _isStopped;
    private bool _isFeedShort;
    private TimeSpan _readUntil;
    private bool _isHolding = isHolding;
    private LabEvent? _heldStart;

    /// <summary>Whether the waiting events, and those sent last, stand for more commits or reads than they list.</summary>
    private (bool Waiting, bool Sent) _isFolded;

    /// <summary>A call that fails is expensive, and the feeds of thousands of groups may be lost with one silo.</summary>
    private bool _hasFailed;

    /// <summary>Gives the time of the group while it is held.</summary>
    public Func<TimeSpan?>? HeldAt { get; init; }

    public Action<NodeId, long>? Leads { get; init; }

    /// <summary>Told of each step about copies or failed snapshots.</summary>
    public Action<TraceEvent>? Warns { get; init; }

    private TimeSpan GroupTime => HeldAt?.Invoke() ?? clock.Now;

    private bool HasNews => !_isHolding && (_waiting.Count > 0 || _heldStart is not null);

    private bool CanWait => _isFeedShort || (_isFolded.Sent && _waiting.Count == (_lastCommitted < 0 ? 0 : 1) + (_lastConfirmed < 0 ? 0 : 1));

    /// <summary>The feed has a reader, so events are sent promptly until the given time.</summary>
    public void Hurry(TimeSpan until)
    {
        (_readUntil, _isHolding) = (until, false);
        SendSoon(clock.Now);
    }

    /// <summary>Hands over what it holds. It holds later events until <see cref="Hurry"/>, because they would overtake these.</summary>
    public LabEvent[] TakeHeld() => _isHolding ? [.. TakeWaiting(clock.Now)] : [];

    public void Report(List<TraceEvent> trace, TimeSpan now)
    {
        if (_isStopped)
        {
            return;
        }

        foreach (TraceEvent step in trace)
        {
            Add(step with { Time = now });
            if (step is { Kind: TraceKind.RoleChanged, Role: Role.Leader })
            {
                Leads?.Invoke(step.Node, step.Term);
            }
            else if (step.Kind is TraceKind.CopiesDiffer or TraceKind.CopiesAgree or TraceKind.SnapshotFailed)
            {
                Warns?.Invoke(step);
            }
        }

        SendSoon(clock.Latest);
    }

    /// <summary>Completes when the feed has all events so far, or will never have them.</summary>
    public Task FlushAsync()
    {
        _isHolding = false;
        return HasNews ? SendAsync([.. TakeWaiting(clock.Now)]) : _sent;
    }

    /// <summary>As <see cref="ReportProcessAsync"/>, but the first start is no disturbance.</summary>
    public Task ReportStartAsync(NodeId node, long restarts, string place)
    {
        LabEvent start = LabEvents.Start(GroupTime, node, restarts, place);
        if (!_isHolding || _heldStart is not null)
        {
            return ReportAtOnceAsync(start);
        }

        _heldStart = start;
        return Task.CompletedTask;
    }

    /// <returns>Completes when the feed has it, or will never have it.</returns>
    public Task ReportProcessAsync(string what, NodeId node, string details = "") =>
        ReportAtOnceAsync(LabEvents.Process(GroupTime, node, what, details));

    public Task ReportLostRecordsAsync(NodeId node) => ReportAtOnceAsync(LabEvents.LostRecords(GroupTime, node));

    private Task ReportAtOnceAsync(LabEvent happened)
    {
        _isHolding = false;
        List<LabEvent> events = TakeWaiting(happened.Time);
        events.Add(happened with { Group = group });
        return SendAsync([.. events]);
    }

    /// <summary>Sends what waits, and nothing afterwards: an event after the end of the group would revive its feed.</summary>
    public Task StopAsync()
    {
        _isStopped = true;
        return _waiting.Count == 0 || _isHolding ? _sent : SendAsync([.. TakeWaiting(clock.Now)]);
    }

    public void OnTimer(TimeSpan now)
    {
        if (_flushAt > now)
        {
            timer.SetAtLatest(_flushAt);
            return;
        }

        _flushAt = TimeSpan.MaxValue;
        if (!_isSending && HasNews)
        {
            SendWaitingAsync(now).Ignore();
        }
    }

    private void SendSoon(TimeSpan now)
    {
        if (HasNews && !_isSending)
        {
            TimeSpan due = now + (_hasFailed ? Timeout : now >= _readUntil && CanWait ? LongPatience : Patience);
            _flushAt = due < _flushAt ? due : _flushAt;
            timer.SetAtLatest(_flushAt);
        }
    }

    private void Add(in TraceEvent step)
    {
        switch (step.Kind)
        {
            case TraceKind.Committed when _lastCommitted >= 0:
                _waiting[_lastCommitted] = step;
                _isFolded.Waiting = true;
                return;
            case TraceKind.ReadConfirmed when _lastConfirmed >= 0:
                _waiting[_lastConfirmed] = step;
                _isFolded.Waiting = true;
                return;
        }

        if (_isHolding && _waiting.Count == MaxHeld)
        {
            _waiting.RemoveAt(0);
            _lastCommitted = Math.Max(_lastCommitted - 1, -1);
            _lastConfirmed = Math.Max(_lastConfirmed - 1, -1);
            _lost++;
        }
        else if (_waiting.Count >= MaxWaiting)
        {
            _lost++;
            return;
        }

        switch (step.Kind)
        {
            case TraceKind.Committed:
                _lastCommitted = _waiting.Count;
                break;
            case TraceKind.ReadConfirmed:
                _lastConfirmed = _waiting.Count;
                break;
            default:
                _lastCommitted = -1;
                _lastConfirmed = -1;
                break;
        }

        _waiting.Add(step);
    }

    private async Task SendWaitingAsync(TimeSpan now)
    {
        _isSending = true;
        await SendAsync([.. TakeWaiting(now)]);
        _isSending = false;
        SendSoon(clock.Now);
    }

    /// <returns>Completes, always well, when the feed has them or will never have them.</returns>
    private Task SendAsync(LabEvent[] events) => _sent = SendAfterAsync(_sent, events);

    private async Task SendAfterAsync(Task earlier, LabEvent[] events)
    {
        await earlier;
        try
        {
            // A stall must not cost an exact run its events.
            TimeSpan timeout = HeldAt?.Invoke() is null ? Timeout : LongTimeout.Time;
            _isFeedShort = await grains.GetEventFeed(group).Publish(new EventBatch(events)).WaitAsync(timeout, clock.Provider);
            _hasFailed = false;
        }
        catch (Exception)
        {
            // The feed or its silo is gone: these events are lost, and its readers are informed.
            _lost += events.Length;
            _hasFailed = true;
        }
    }

    private List<LabEvent> TakeWaiting(TimeSpan now)
    {
        List<LabEvent> events = new(_waiting.Count + 1);
        if (_heldStart is { } start)
        {
            events.Add(start);
            _heldStart = null;
        }

        foreach (TraceEvent step in _waiting)
        {
            events.Add(LabEvents.Of(in step) with { Group = group });
        }

        if (_lost > 0)
        {
            events.Add(new LabEvent(
                0, now, group, LabEventKind.Lost, "Lost", NodeId.None, 0, $"a node could not report {Plural.Of(_lost, "event")}"));
            _lost = 0;
        }

        _waiting.Clear();
        _waiting.Capacity = _isFeedShort ? 0 : _waiting.Capacity;
        _isFolded = (false, _isFolded.Waiting);
        _lastCommitted = -1;
        _lastConfirmed = -1;
        return events;
    }
}
