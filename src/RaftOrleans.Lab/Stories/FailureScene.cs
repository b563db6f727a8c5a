namespace RaftOrleans.Lab;

/// <summary>What a failed scenario and a failed test show of their group: its last events, and its state.</summary>
internal static class FailureScene
{
    private const int MaxEvents = 12;

    /// <param name="story">The events that have led to the failure, oldest first.</param>
    /// <param name="origin">The time that is printed as 0.</param>
    /// <param name="logs">The rows of <see cref="LogRows"/>.</param>
    public static IReadOnlyList<string> Of(IReadOnlyList<LabEvent> story, TimeSpan origin, IReadOnlyList<string> logs) =>
    [
        "The events that led to it:",
        .. EventLines(story, origin, MaxEvents).DefaultIfEmpty("none").Select(static line => $"  {line}"),
        "The nodes now:",
        .. logs.Select(static row => $"  {row}"),
    ];

    /// <summary>
    /// The last events with their times. An election takes one line, and one more for each vote that a loser did not get.
    /// </summary>
    public static IEnumerable<string> EventLines(IReadOnlyList<LabEvent> story, TimeSpan origin, int count) =>
        StoryPart.Of(story).SelectMany(static part => part.Summary).TakeLast(count).Select(line => FormattableString.Invariant(
            $"{line.Time.Since(origin).TotalSeconds,7:0.000} s  {Narrator.Story(line, Membership.None)}"));
}
