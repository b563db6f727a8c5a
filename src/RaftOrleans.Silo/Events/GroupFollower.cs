using System.Collections.Concurrent;
using RaftOrleans.Grains;

namespace RaftOrleans.Silo;

/// <summary>Collects the events of one group until it is deleted, without keeping it awake.</summary>
internal sealed class GroupFollower : IAsyncDisposable
{
    /// <summary>Further events are dropped until the waiting ones are taken, as when the terminal blocks.</summary>
    private const int MaxWaiting = 2_000;

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly ILabGroup _group;
    private readonly TimeSpan _since;
    private readonly ConcurrentQueue<LabEvent> _waiting = new();
    private readonly GroupStory _story = new();
    private readonly CancellationTokenSource _stop;
    private readonly Task _following;
    private long _last;
    private long _electedTerm;
    private long _caughtUpTerm;

    /// <param name="since">Earlier events are history: a silo that joins does not repeat them.</param>
    public GroupFollower(ILabGroup group, TimeSpan since, CancellationToken stopping)
    {
        (_group, _since) = (group, since);
        _stop = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        _following = FollowAsync(_stop.Token);
    }

    public string Name => _group.Name;

    public bool HasEnded => _following.IsCompleted;

    public bool HasNumberedNodes { get; private set; }

    public Headlines Headlines { get; } = new();

    /// <summary>The events since the last call in order of time, without routine and repetitions.</summary>
    public List<LabEvent> Take()
    {
        List<LabEvent> events = [];
        while (events.Count < MaxWaiting && _waiting.TryDequeue(out LabEvent? next))
        {
            events.Add(next);
        }

        return [.. events.OrderBy(static happened => happened.Time)];
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private async Task FollowAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                await ReadAsync(stop);
                return;
            }
            catch (LabException failure) when (failure.Reason is LabFailure.Unavailable or LabFailure.TimedOut)
            {
                await Task.Delay(RetryAfter, stop);
            }
        }
    }

    private async Task ReadAsync(CancellationToken stop)
    {
        HasNumberedNodes = await NumberedNodes.AreInAsync(_group, stop);
        await foreach (LabEvent next in _group is OrleansLabGroup grains ? grains.FollowQuietlyAsync(_last, stop) : _group.EventsAsync(_last, follow: true, stop))
        {
            if (next.Kind == LabEventKind.Lost)
            {
                await CatchUpAsync(stop);
            }
            else if (next.Time >= _since && !(next.Term == _caughtUpTerm && LabEvents.IsElection(next)))
            {
                Add(next);
            }

            _last = next.Number;
        }
    }

    /// <summary>The feed may be lost with the leader's silo, and with it the events of the election that follows.</summary>
    private async Task CatchUpAsync(CancellationToken stop)
    {
        GroupStatus status = await _group.GetStatusAsync(stop);
        if (!status.Leader.IsNone && status.Node(status.Leader) is var leader && leader.Term > _electedTerm)
        {
            _caughtUpTerm = leader.Term;
            TraceEvent won = new(
                TraceKind.RoleChanged, status.Time, leader.Id, leader.Term, Role.Leader, NodeId.None, 0, "some earlier events are lost");
            Add(LabEvents.Of(won) with { Group = Name });
        }
    }

    private void Add(LabEvent next)
    {
        _electedTerm = LabEvents.IsElection(next) ? next.Term : _electedTerm;
        _story.Add(next);
        if ((_story.TakePast().Count > 0 || next.Name == LabEvents.TakenBack) && _waiting.Count < MaxWaiting)
        {
            _waiting.Enqueue(next);
        }
    }
}
