namespace RaftOrleans.Simulation;

/// <summary>Checks that a connected majority serves while the other nodes stay away (paper, section 2).</summary>
internal static class MajorityCheck
{
    /// <summary>No client uses it, so the history stays as it is.</summary>
    private const string Key = "majority";

    /// <summary>Takes a minority out of a healed group, waits for a write and a read, and brings the minority back.</summary>
    /// <returns>What is wrong, or null.</returns>
    public static string? Run(World world, SimulatedGroup group, SearchPlan plan, TimeSpan patience)
    {
        DeterministicRandom random = world.RandomFor(RandomPurpose.Moves, 1);
        SimulatedNode? first = random.Chance(0.7) ? group.Leader : null;
        SimulatedNode[] minority =
            [.. group.Nodes.OrderBy(node => node == first ? -1 : random.NextDouble()).Take((group.Nodes.Count - 1) / 2)];

        // Without these options, a node that is heard and hears nothing may disturb the others for ever.
        bool mayBeDeaf = plan.Options is { PreVote: true, CheckQuorum: true, LeaderStickiness: true, SleepAfter.Ticks: 0 };
        Absence absence = (Absence)random.NextInt32(mayBeDeaf ? 3 : 2);
        SimulatedNode[] majority = [.. group.Nodes.Except(minority)];
        (bool hasWritten, bool hasRead) = (false, false);
        TimeSpan end = world.Now + patience;
        while (!IsOver() && world.Now < end)
        {
            // The end of an earlier cut may have restored a link.
            Array.ForEach(minority, node => TakeAway(group, node, absence));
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
            return $"without {string.Join(' ', minority.Select(static node => node.Id))}, the majority has not answered a read and a write";
        }

        group.Heal();
        Array.ForEach(minority, FaultInjector.Revive);
        return null;

        bool IsOver() => group.Violations.Count > 0 || (hasWritten && hasRead);
    }

    private static void TakeAway(SimulatedGroup group, SimulatedNode node, Absence absence)
    {
        if (absence == Absence.Crashed)
        {
            node.Crash();
            return;
        }

        foreach (NodeId other in group.Members.Where(other => other != node.Id))
        {
            group.Inject(new LinkFault.Cut(new LinkTarget(other, node.Id, OneWay: absence == Absence.Deaf)));
        }
    }

    private enum Absence
    {
        Crashed,
        Isolated,
        Deaf,
    }
}
