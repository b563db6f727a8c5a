namespace RaftOrleans.Lab.Dashboard;

/// <summary>Words of the panel that tells what happened.</summary>
internal static class StoryTexts
{
    public const string Title = "What happened";
    public const string Nothing = "Nothing yet. Crash the leader and watch.";

    internal const string Earlier = "The earlier questions and their answers";
    internal const string Deleted = "The run is over, and its group has been deleted.";
    internal const string ToDefault = "Go to the default group";
    internal const string Unread = "Its log could not be read.";

    internal static string Stop(ScenarioStop stop) =>
        $"This is stop {stop.Number} of {stop.Count}. Press Enter in the console to continue.";

    public const string ShowMessages = "Show the messages of this moment";

    public static string Steps(int count) => $"{Plural.Of(count, "step")} of this election";

    public static string Committed(long first, long last) =>
        first == last ? $"Entry {last} is committed" : $"Entries {first} to {last} are committed, the last of them";

    public static string Taken(NodeId leader, long index) => $"{leader} has appended entry {index}, which is not committed yet";
}
