namespace RaftOrleans.Lab;

/// <summary>Turns two quorums that do not meet into a scenario that fails with them, and holds with majorities.</summary>
internal static class GapScenario
{
    /// <summary>Why <see cref="Find"/> has no result.</summary>
    public const string WhyNone = "the variant's other hooks or an earlier membership keep these sets from acting";

    /// <summary>Time for an election or a change of members, in which no timer of the usual options ends.</summary>
    private const string Wait = "wait: 50ms";

    public static SafetyProperty PropertyOf(QuorumGap gap) =>
        gap.OtherCommits ? SafetyProperty.CommittedOnQuorum : SafetyProperty.ElectionSafety;

    /// <returns>Null if no choice of candidates shows it, as where the variant's other hooks keep them from standing.</returns>
    public static FoundScenario? Find(QuorumGap gap, string variant)
    {
        SketchTarget target = new(PropertyOf(gap), Bug: null) { PlainOptions = PaperPreset.PlainElections with { Variant = variant } };
        foreach ((NodeId one, NodeId other) in gap.Electing.SelectMany(_ => gap.Other, static (one, other) => (one, other)))
        {
            FoundFile file = new(target, gap.Voters[^1].Number, target.PlainOptions, [.. Steps(gap, one, other)]) { Gap = gap };
            if (file.Try(out ScenarioResult? failing) is null)
            {
                return new FoundScenario(file, failing!);
            }
        }

        return null;
    }

    private static IEnumerable<string> Steps(QuorumGap gap, NodeId electing, NodeId other)
    {
        string partition = $"partition: [{List(gap.Electing)}, {List(gap.Other)}]";
        NodeId leader = other.Incarnation == 0 ? other : electing;
        string[] changes = [.. Changes(gap)];
        string[] setUp = changes is [] && !gap.OtherCommits ? [] : [$"campaign: {Name(leader)}", Wait, .. changes];
        return gap.OtherCommits
            ? [.. setUp, .. leader == other ? (string[])[] : [$"transfer: {Name(other)}", Wait], partition,
                $"set: {{ key: x, value: 1, via: {Name(other)}, background: true }}", Wait]
            : [.. setUp, .. setUp is [] ? (string[])[] : [$"stepDown: {Name(leader)}"], partition,
                $"campaign: {Name(electing)}", $"campaign: {Name(other)}", Wait];
    }

    /// <summary>The steps from n1 and the nodes after it to the voters of the gap.</summary>
    private static IEnumerable<string> Changes(QuorumGap gap)
    {
        NodeId[] removed = [.. QuorumProof.First(gap.Voters[^1].Number).Except(gap.Voters)];
        if (removed is not [])
        {
            yield return $"members: {{ remove: {List(removed)}, background: true }}";
            yield return Wait;
        }

        foreach (NodeId replaced in gap.Voters.Where(static node => node.Incarnation > 0))
        {
            yield return $"{{ wipe: {replaced.WithoutIncarnation()}, as: {Name(replaced)} }}";
            yield return $"restart: {Name(replaced)}";
            yield return $"members: {{ add: {Name(replaced)}, background: true }}";
            yield return Wait;
        }
    }

    private static string Name(NodeId node) => node.Incarnation == 0 ? $"{node}" : "New";

    private static string List(IEnumerable<NodeId> nodes) => $"[{string.Join(", ", nodes.Select(Name))}]";
}
