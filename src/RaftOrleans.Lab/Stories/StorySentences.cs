namespace RaftOrleans.Lab;

/// <summary>Events as sentences, the same in the dashboard and in the console.</summary>
internal static class StorySentences
{
    /// <param name="members">The group's members, which decide whether a side of the network is a majority.</param>
    public static string Of(LabEvent line, Membership members) => Narrator.Story(line, members);
}
