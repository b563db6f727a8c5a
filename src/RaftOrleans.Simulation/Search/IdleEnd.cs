namespace RaftOrleans.Simulation;

/// <summary>Ends the faults of a run without clients. A write makes a leader send, which hides a member that it has forgotten.</summary>
internal sealed class IdleEnd(SimulatedGroup group, SearchPlan plan)
{
    /// <summary>No client uses it, so the history stays as it is.</summary>
    private const string Key = "idle";

    private readonly DeterministicRandom _random = group.World.RandomFor(RandomPurpose.Moves, 11);

    /// <summary>Plans the end of the faults: a follower misses the last writes, the clients stop, and logs are compacted.</summary>
    public void Start(List<SearchClient> clients)
    {
        TimeSpan timeout = plan.Options.ElectionTimeoutMax;
        TimeSpan rest = plan.FaultTime - _random.NextTime(timeout / 4, timeout);
        if (_random.Chance(0.7))
        {
            group.World.At(rest - _random.NextTime(TimeSpan.Zero, 2 * timeout), CrashFollower);
        }

        group.World.At(rest, () => clients.ForEach(static client => client.FallSilent()));
        if (_random.Chance(0.7))
        {
            group.World.At(plan.FaultTime - (timeout / 8), () => group.Members.ToList().ForEach(group.TakeSnapshot));
        }
    }

    /// <summary>Asks each member until it has answered a linearizable read.</summary>
    /// <returns>What is wrong, or null.</returns>
    public string? ReadAtMembers(TimeSpan patience)
    {
        List<NodeId> silent = [.. group.Leader?.Core!.Membership.All ?? []];
        for (TimeSpan end = group.World.Now + patience; silent.Count > 0 && group.Violations.Count == 0 && group.World.Now < end;)
        {
            foreach (NodeId member in silent.ToArray())
            {
                group.Read(member, KeyValueQuery.Get(Key), ReadConsistency.Linearizable, answer => Note(member, answer));
            }

            group.World.RunUntil(() => silent.Count == 0 || group.Violations.Count > 0, plan.Options.ElectionTimeoutMax);

            // A late request may have removed a member.
            silent.RemoveAll(member => group.Leader?.Core!.Membership.Contains(member) == false);
        }

        return silent is [var first, ..] ? $"without a write, {first} answers no read" : null;

        void Note(NodeId member, ReadAnswer answer)
        {
            if (answer.Outcome == ReadOutcome.Answered)
            {
                silent.Remove(member);
            }
        }
    }

    private void CrashFollower()
    {
        SimulatedNode[] followers = [.. group.Nodes.Where(node => node != group.Leader)];
        if (followers.Length > 0)
        {
            followers[_random.NextInt32(followers.Length)].Crash();
        }
    }
}
