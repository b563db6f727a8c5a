namespace RaftOrleans.Lab;

/// <summary>Says where a run has not shown what its variant decides.</summary>
internal static class VariantHints
{
    /// <summary>They belong to no step, and so to the first line of the file.</summary>
    public const int Line = 1;

    public static async Task<IEnumerable<string>> OfAsync(ScenarioRun run)
    {
        GroupSpecification group = run.Scenario.Group;
        if (KnownVariants.Find(group.Options.Variant) is not { } variant)
        {
            return [];
        }

        if (variant.SeesNodes)
        {
            GroupStatus status = await run.Group.GetStatusAsync(run.Cancellation);
            return status.Nodes.Select(static node => node.Overruled).OfType<string>().Distinct(StringComparer.Ordinal);
        }

        return group.Nodes <= QuorumProof.MaxVoters && !run.Scenario.Steps.Any(static step => step.Action is ScenarioAction.Members)
            && QuorumProof.Of(variant, [group.Nodes]).OwnSizes is []
                ? [$"with {Plural.Of(group.Nodes, "node")}, the variant is standard Raft, so this run says nothing about '{variant.Name}'"]
                : [];
    }
}
