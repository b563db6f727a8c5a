using RaftOrleans.Web.Dashboard;

namespace RaftOrleans.Testing;

/// <summary>Describes a group for the message of a failed test.</summary>
internal static class GroupReport
{
    private const int MaxEvents = 15;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    public static async Task<string> WriteAsync(OrleansLab lab, string name, CancellationToken cancellation)
    {
        try
        {
            IReadOnlyList<string> groups = await lab.GetGroupsAsync(cancellation).WaitAsync(Timeout, cancellation);
            return groups.Contains(name)
                ? await WriteAsync(lab.Group(name), cancellation).WaitAsync(Timeout, cancellation)
                : Section("Groups", groups);
        }
        catch (Exception failure) when (failure is LabException or TimeoutException)
        {
            return $"Its status is unknown: {failure.Message}";
        }
    }

    private static async Task<string> WriteAsync(ILabGroup group, CancellationToken cancellation)
    {
        GroupStatus status = await group.GetStatusAsync(cancellation);
        GroupStory story = new();
        await foreach (LabEvent happened in group.EventsAsync(follow: false, cancellation: cancellation))
        {
            story.Add(happened);
        }

        return (status.IsHeld ? "The group is held: only its Steps move it, until Steps.ResumeAsync.\n" : "")
            + Section("Status", status.Nodes.Select(Describe))
            + Section("Faults", FaultsInForce.Of(status, await group.GetNetworkAsync(cancellation)))
            + Section("Last events", StoryPart.Of(story.Past).TakeLast(MaxEvents).Select(part => FormattableString.Invariant(
                $"{(part.Headline.Time - status.Time).TotalSeconds,7:0.000} s  {StorySentences.Of(part.Headline, Membership.None)}")));
    }

    private static string Describe(NodeStatus node) =>
        $"{node.Id}: {node.Health}, {node.Role} in term {node.Term}, log {node.LastIndex}, commit {node.CommitIndex}, applied {node.LastApplied}, on {node.Silo}";

    public static string Section(string heading, IEnumerable<string> lines) =>
        $"{heading}:\n  {string.Join("\n  ", lines.DefaultIfEmpty("none"))}\n";
}
