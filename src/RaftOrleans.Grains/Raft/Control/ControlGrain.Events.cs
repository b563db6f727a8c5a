namespace RaftOrleans.Grains;

/// <content>The events of its decisions, and those that nodes hold back.</content>
internal sealed partial class ControlGrain
{
    /// <summary>The event of the creation, where it waits for a reader; see <see cref="EventReporter"/>.</summary>
    private LabEvent? _held;

    /// <summary>The report of the creation. A node that started before its end could report first.</summary>
    private Task _announced = Task.CompletedTask;

    public async Task<EventBatch> TakeEvents()
    {
        LeaveUnlessNeeded();
        List<LabEvent> events = [.. TakeHeld()];
        await _nodes.TellAllAsync(async grain => events.AddRange((await grain.TakeEvents()).Events), _options.StatusTimeout);
        return new EventBatch([.. events.OrderBy(static happened => happened.Time)]);
    }

    private LabEvent[] TakeHeld() => Interlocked.Exchange(ref _held, null) is { } held ? [held] : [];

    private async Task ReportAsync(params LabEvent[] events)
    {
        try
        {
            await GrainFactory.GetEventFeed(_name).Publish(new EventBatch([.. TakeHeld(), .. events])).WaitAsync(_options.NodeTimeout, _clock.Provider);
        }
        catch (Exception error) when (error is TimeoutException or OrleansException)
        {
            // The change is in force even if the feed does not get its event.
        }
    }
}
