using System.Text.Json;

namespace RaftOrleans.Grains;

/// <summary>Carries the actions of users to the journal in a group's event feed, which all silos and consoles share.</summary>
/// <param name="isInSilo">A silo answers its user at once. A console waits for the feed, because its process ends next.</param>
internal sealed class JournalClient(string group, IGrainFactory grains, NodeClock clock, bool isInSilo) : IJournalOwner
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>A load on the REST API must not pay a call for each write when the journal is full or unreachable.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private Task _sent = Task.CompletedTask;
    private TimeSpan _pausedUntil;

    public Task RecordAsync(GroupAction action)
    {
        if (action.Kind == ActionKind.Write && clock.Now < _pausedUntil)
        {
            return Task.CompletedTask;
        }

        Task sent = _sent = SendAsync(action);
        return isInSilo ? Task.CompletedTask : sent;
    }

    public async Task<JournalContent> ReadJournalAsync(CancellationToken cancellation)
    {
        await _sent;
        RequestContext.Set(EventFeedGrain.FaultReader, true);
        Task<string> call = grains.GetEventFeed(group).ReadJournal();
        string json = await GrainCall.Run(call, $"the event feed of group '{group}'", clock.Provider, cancellation);
        return JsonSerializer.Deserialize<JournalContent>(json, LabTypeCodec.Options)!;
    }

    private async Task SendAsync(GroupAction action)
    {
        EventBatch batch = new([], JsonSerializer.Serialize(action, LabTypeCodec.Options));
        Task<bool> isFull = grains.GetEventFeed(group).Publish(batch).WaitAsync(Timeout, clock.Provider);
        await ((Task)isFull).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!isFull.IsCompletedSuccessfully || await isFull)
        {
            _pausedUntil = clock.Now + Pause;
        }
    }
}
