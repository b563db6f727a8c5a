namespace RaftOrleans.Simulation;

/// <summary>Checks that a connected majority serves while the other nodes stay away (paper, section 2).</summary>
internal static class MajorityCheck
{
    /// <summary>No client uses it, so the history stays as it is.</summary>
    private const string Key = "majority";

    /// <summary>Takes a minority out of a healed group, waits for a write and a read, and brings the minority back.</summary>
    /// <param name="away">Gets the minority if the others do not serve.</param>
    /// <returns>What is wrong, or null.</returns>
    public static string? Run(World world, SimulatedGroup group, SearchPlan plan, TimeSpan patience, List<Move.StayAway> away)
    {
        DeterministicRandom random = world.RandomFor(RandomPurpose.Moves, 1);
        SimulatedNode? first = random.Chance(0.7) ? group.Leader : null;
        SimulatedNode[] minority =
            [.. group.Nodes.OrderBy(node => node == first ? -1 : random.NextDouble()).Take((group.Nodes.Count - 1) / 2)];
        while (!plan.Options.CanServeWithout(group.Founders, voter => Array.Exists(minority, node => node.Id == voter)))
        {
            minority = minority[..^1];
        }

        Absence absence = (Absence)random.NextInt32(Absence.Deaf.IsToleratedBy(plan.Options) ? 3 : 2);
        SimulatedNode[] majority = [.. group.Nodes.Except(minority)];
        (bool hasWritten, bool hasRead) = (false, false);
        TimeSpan end = world.Now + patience;
        while (!IsOver() && world.Now < end)
        {
            // The end of an earlier cut may have restored a link.
            Array.ForEach(minority, node => absence.Begin(group, node));
            foreach (SimulatedNode node in majority)
            {
                group.Propose(node.Id, KeyValueCommand.Set(Key, "1"), answer => hasWritten |= answer.Outcome == ProposalOutcome.Applied);
                group.Read(node.Id, KeyValueQuery.Get(Key), ReadConsistency.Linearizable, answer =>
                    hasRead |= answer.Outcome == ReadOutcome.Answered);
            }

            world.RunUntil(IsOver, plan.Options.ElectionTimeoutMax);
        }

        if (!IsOver())
        {
            away.AddRange(minority.Select(node => new Move.StayAway(node.Id.Number, absence)));
            return $"without {string.Join(' ', minority.Select(static node => node.Id))}, the majority has not answered a read and a write";
        }

        group.Heal();
        Array.ForEach(minority, FaultInjector.Revive);
        return null;

        bool IsOver() => group.Violations.Count > 0 || (hasWritten && hasRead);
    }
}
