using RaftOrleans.Verification;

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
                ? await DescribeAsync(lab, name, cancellation).WaitAsync(Timeout, cancellation)
                : Section("Groups", groups);
        }
        catch (Exception failure) when (failure is LabException or TimeoutException)
        {
            return $"Its status is unknown: {failure.Message}";
        }
    }

    /// <summary>Gives violations the group's own time and plain words. The first also gets the events and the state behind it.</summary>
    /// <param name="start">When the group was created.</param>
    public static async Task<IReadOnlyList<Violation>> ExplainAsync(ILabGroup group, IReadOnlyList<Violation> violations, TimeSpan start)
    {
        if (violations.Count == 0)
        {
            return violations;
        }

        IReadOnlyList<LabEvent> story = await ReadStoryAsync(group, violations[0].Time, CancellationToken.None);
        IReadOnlyList<string> logs = await LogRows.ReadAsync(group, entry: null, CancellationToken.None);
        string scene = string.Join('\n', [.. FailureScene.Of(story, start, logs), $"  {LogRows.Legend}"]);
        return
        [
            .. violations.Select((violation, place) => violation with
            {
                Time = violation.Time - start,
                Fact = ViolationWords.Spell(violation.Property, violation.Fact),
                Conflict = ViolationWords.Spell(violation.Property, violation.Conflict),
                Scene = place == 0 ? scene : "",
            }),
        ];
    }

    private static async Task<IReadOnlyList<LabEvent>> ReadStoryAsync(ILabGroup group, TimeSpan end, CancellationToken cancellation)
    {
        GroupStory story = new();
        await foreach (LabEvent happened in group.EventsAsync(follow: false, cancellation: cancellation))
        {
            if (happened.Time <= end)
            {
                story.Add(happened);
            }
        }

        return story.Past;
    }

    /// <summary>The times of a held group count from the start of its hold, and those of others back from now.</summary>
    private static async Task<string> DescribeAsync(OrleansLab lab, string name, CancellationToken cancellation)
    {
        ILabGroup group = lab.Group(name);
        GroupStatus status = await group.GetStatusAsync(cancellation);
        IReadOnlyList<LabEvent> story = await ReadStoryAsync(group, TimeSpan.MaxValue, cancellation);
        HoldState? hold = status.IsHeld ? await lab.HoldOf(name).SteerAsync(new HoldOrder(HoldVerb.Look), cancellation) : null;
        string logs = hold is null ? "" : Section("Logs", await LogRows.ReadAsync(group, entry: null, cancellation));
        return (status.IsHeld ? "The group is held: only its Steps move it, until Steps.ResumeAsync.\n" : "")
            + Section("Status", status.Nodes.Select(Describe))
            + logs
            + Section("Faults", FaultsInForce.Of(status, await group.GetNetworkAsync(cancellation)))
            + Section("Last events", FailureScene.EventLines(story, hold?.Since ?? status.Time, MaxEvents));
    }

    private static string Describe(NodeStatus node) =>
        $"{node.Id}: {node.Health}, {node.Role} in term {node.Term}, log {node.LastIndex}, commit {node.CommitIndex}, applied {node.LastApplied}, on {node.Silo}";

    public static string Section(string heading, IEnumerable<string> lines) =>
        $"{heading}:\n  {string.Join("\n  ", lines.DefaultIfEmpty("none"))}\n";
}
