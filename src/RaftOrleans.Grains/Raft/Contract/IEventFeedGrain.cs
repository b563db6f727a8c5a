using Orleans.Concurrency;

namespace RaftOrleans.Grains;

/// <summary>The events of one group; its key is the group's name.</summary>
[Alias("RaftOrleans.IEventFeedGrain")]
internal interface IEventFeedGrain : IGrainWithStringKey
{
    /// <summary>Takes events; the feed gives them their numbers.</summary>
    /// <returns>
    /// Whether the feed keeps only its last few events, because it has never had a reader. For an action, whether the journal is full.
    /// </returns>
    [AlwaysInterleave]
    [Alias("Publish")]
    Task<bool> Publish([Immutable] EventBatch events);

    /// <summary>Events after a number; waits for one where there is none yet.</summary>
    /// <param name="after">Number of the last event that is not wanted any more.</param>
    /// <param name="wait">How long to wait; zero not to.</param>
    [AlwaysInterleave]
    [Alias("Read")]
    Task<EventPage> Read(long after, int max, TimeSpan wait);

    /// <summary>The <see cref="JournalContent"/> as JSON. Only <c>scenario save</c> asks.</summary>
    [AlwaysInterleave]
    [Alias("ReadJournal")]
    Task<string> ReadJournal();

    /// <summary>The group is gone: forgets all events and ends all readers.</summary>
    [AlwaysInterleave]
    [Alias("Close")]
    Task Close();
}

/// <summary>Events on their way to the feed, which have no numbers yet.</summary>
/// <param name="Action">A <see cref="GroupAction"/> as JSON. Earlier programs skip it, so it needs no new version.</param>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.EventBatch")]
internal sealed record EventBatch([property: Id(0)] LabEvent[] Events, [property: Id(1)] string? Action = null);

/// <summary>Events of a group, from the feed.</summary>
/// <param name="Events">The events; gapless, but where one is of the kind <see cref="LabEventKind.Lost"/>.</param>
/// <param name="Next">The position to read from next.</param>
/// <param name="IsEnd">Whether the group is gone.</param>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.EventPage")]
internal sealed record EventPage([property: Id(0)] LabEvent[] Events, [property: Id(1)] long Next, [property: Id(2)] bool IsEnd);
