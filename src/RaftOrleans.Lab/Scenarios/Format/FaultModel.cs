namespace RaftOrleans.Lab;

/// <summary>Derives from the steps whether Raft's model covers their faults.</summary>
internal static class FaultModel
{
    public static SortedDictionary<ScenarioFault, FaultCoverage> Of(GroupSpecification group, IReadOnlyList<ScenarioStep> steps)
    {
        ScenarioAction[] actions = [.. steps.Select(static step => step.Action).OfType<ScenarioAction>().Distinct()];
        SortedDictionary<ScenarioFault, FaultCoverage> model = [];
        foreach (ScenarioFault fault in actions.SelectMany(static action => action.Faults).Distinct())
        {
            bool isBeyond = fault switch
            {
                ScenarioFault.DiskLoss => actions.OfType<ScenarioAction.LoseRecords>().Any(),
                ScenarioFault.Corruption => MayCorruptHalf(actions, group),
                ScenarioFault.WrongClock => BreaksLeases(actions, group.Options),
                _ => ScenarioFaults.CoveragesOf(fault) is [FaultCoverage.Beyond],
            };
            model[fault] = isBeyond ? FaultCoverage.Beyond : FaultCoverage.Covered;
        }

        return model;
    }

    private static bool MayCorruptHalf(ScenarioAction[] actions, GroupSpecification group)
    {
        IEnumerable<ScenarioAction.Disk> corrupted = actions.OfType<ScenarioAction.Disk>().Where(static disk => disk.DiskFaults.Corrupt);
        string[] words = [.. corrupted.SelectMany(static disk => disk.Node.Words).Distinct()];
        string[] regions = [.. corrupted.SelectMany(static disk => disk.Node.Regions).Distinct()];
        int disks = words.Except(regions).Count() + regions.Sum(region => group.Layout!.CountIn(region, group.Nodes));
        return 2 * disks >= group.Nodes || words.Any(NodeSet.MeansSeveral);
    }

    private static bool BreaksLeases(ScenarioAction[] actions, RaftOptions options)
    {
        ClockFaults[] clocks = [ClockFaults.None, .. actions.OfType<ScenarioAction.Clock>().Select(static clock => clock.ClockFaults)];
        double spread = (1 + clocks.Max(static clock => clock.Drift)) / (1 + clocks.Min(static clock => clock.Drift));
        return options.Leases && (spread > options.LeaseDriftBound || clocks.Any(static clock => clock.Offset > TimeSpan.Zero));
    }
}
