using System.Text.Json;
using Orleans.Concurrency;

namespace RaftOrleans.Grains;

/// <summary>Numbers and keeps the events of one group. Nodes publish them, readers ask for those after their last one.</summary>
/// <remarks>The feed lives in memory. If its silo goes, numbers begin again: readers then ask for more than there are.</remarks>
[Reentrant]
[KeepAlive]
[GrainType("raft.events")]
internal sealed class EventFeedGrain : Grain, IEventFeedGrain
{
    /// <summary>How many events are kept at least; see <see cref="EventHistory"/>.</summary>
    public const int Capacity = 10_000;

    /// <summary>The same until the first reader comes, where the silo has no place left (<see cref="FeedPlaces"/>).</summary>
    public const int UnreadCapacity = 16;

    /// <summary>Name of the last event of a group.</summary>
    public const string Deleted = "Deleted";

    /// <summary>Marks in the request context a reader that does not keep the group awake. Earlier programs ignore it, so it needs no new version.</summary>
    public const string QuietReader = "raft.quiet-reader";

    /// <summary>A silo of 0.6.0 leaves the faults out of the journal unless the request context has this mark.</summary>
    public const string FaultReader = "RaftOrleans.FaultReader";

    private static readonly TimeSpan TellEvery = TimeSpan.FromSeconds(2);

    private readonly EventHistory _events;
    private readonly ActionJournal _journal = new();
    private readonly FeedPlaces _places;
    private readonly bool _hasPlace;
    private readonly SiloNodes _nodes;
    private readonly TimeProvider _time;
    private long? _toldAt;
    private Task _fetching = Task.CompletedTask;
    private TaskCompletionSource _more = new();
    private int _waiting;
    private bool _isClosed;

    public EventFeedGrain(FeedPlaces places, SiloNodes nodes, [Clock] TimeProvider time)
    {
        _time = time;
        _nodes = nodes;
        _places = places;
        _hasPlace = places.TryTake();
        _events = new EventHistory(this.GetPrimaryKeyString(), _hasPlace ? Capacity : UnreadCapacity);
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        if (_hasPlace)
        {
            _places.Free();
        }

        return Task.CompletedTask;
    }

    public Task<bool> Publish(EventBatch events)
    {
        if (events.Action is { } action)
        {
            _journal.Add(JsonSerializer.Deserialize<GroupAction>(action, LabTypeCodec.Options)!);
            return Task.FromResult(_journal.IsFull);
        }

        if (!_isClosed)
        {
            string group = this.GetPrimaryKeyString();
            foreach (LabEvent happened in events.Events)
            {
                _events.Add(happened);
                FaultMetrics.Count(group, happened);
                if (happened is { Kind: LabEventKind.Group, Name: "Created" })
                {
                    // A write to a deleted group of this name may have ended late.
                    _journal.Forget(late => late.Start < happened.Time);
                }
            }

            SignalMore();
        }

        return Task.FromResult(!_hasPlace && _toldAt is null);
    }

    public async Task<EventPage> Read(long after, int max, TimeSpan wait)
    {
        if (RequestContext.Get(QuietReader) is null)
        {
            NoteReader();
        }

        await _fetching;
        if (after == _events.LastNumber && !_isClosed && wait > TimeSpan.Zero)
        {
            // An empty answer is valid.
            _waiting++;
            await _more.Task.EndsWithinAsync(wait, _time);
            _waiting--;
        }

        if (_isClosed)
        {
            return new EventPage([], after, IsEnd: true);
        }

        if (_events.LastNumber == 0 && _waiting == 0 && _journal.IsEmpty)
        {
            // A client asks for the events of a deleted group, which need not be remembered for that. But a client that waits here would
            // not hear of an event that goes to the next activation.
            DeactivateOnIdle();
        }

        LabEvent[] events = [.. _events.Read(after, max)];
        return new EventPage(events, events.Length > 0 ? events[^1].Number : after, IsEnd: false);
    }

    public Task<string> ReadJournal() => Task.FromResult(JsonSerializer.Serialize(_journal.Read(TimeSpan.MaxValue), LabTypeCodec.Options));

    public Task Close()
    {
        _isClosed = true;
        SignalMore();
        DeactivateOnIdle();
        return Task.CompletedTask;
    }

    private void NoteReader()
    {
        _events.Enlarge(Capacity);
        if (!_isClosed && (_toldAt is not { } told || _time.GetElapsedTime(told) >= TellEvery))
        {
            _toldAt = _time.GetTimestamp();
            _fetching = _fetching.IsCompleted ? FetchAsync() : _fetching;
        }
    }

    /// <summary>Tells the group of its reader. On a silo with few nodes, the reader does not wait for what others hold back.</summary>
    private async Task FetchAsync()
    {
        IControlGrain control = GrainFactory.GetControl(this.GetPrimaryKeyString());
        try
        {
            if (_nodes.HaveBeenMany && await control.TakeEvents().WaitAsync(TellEvery, _time) is { Events.Length: > 0 } held)
            {
                await Publish(held);
            }
        }
        catch (Exception failure) when (failure is TimeoutException or OrleansException)
        {
            // The reader gets what the feed has.
        }

        control.StayAwake().Ignore();
    }

    private void SignalMore()
    {
        _more.SetResult();
        _more = new TaskCompletionSource();
    }
}

/// <summary>Limits how many feeds of a silo keep a long history without a reader. Thousands of them would fill its memory.</summary>
internal sealed class FeedPlaces
{
    public const int Count = 32;

    private int _taken;

    public bool TryTake()
    {
        if (Interlocked.Increment(ref _taken) <= Count)
        {
            return true;
        }

        Free();
        return false;
    }

    public void Free() => Interlocked.Decrement(ref _taken);
}
