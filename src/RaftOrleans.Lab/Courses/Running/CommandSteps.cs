namespace RaftOrleans.Lab;

/// <summary>The steps of a course test that give commands to the group, and check what becomes of them.</summary>
internal static class CommandSteps
{
    private const int MaxBursts = 5;

    private static readonly TimeSpan CatchUpLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan TimeBetweenBursts = TimeSpan.FromSeconds(3);

    /// <summary>Sends a new command, and waits until enough nodes have applied it.</summary>
    /// <param name="copies">How many nodes are enough; null for all.</param>
    /// <param name="retries">False if the first leader that accepts the command must succeed with it.</param>
    public static Acceptance Replicate(this CourseRun run, int? copies = null, bool retries = true)
    {
        CourseClient client = new(run, copies ?? run.Nodes.Count, retries);
        run.Tell($"A client sends {CourseWords.Quote(client.Command)}, which {client.Goal} must apply.");
        client.Act();
        run.PassUntil(() => client.Success is not null);
        return client.Success!;
    }

    /// <summary>Sends commands one at a time.</summary>
    public static void ReplicateMany(this CourseRun run, int count, int? copies = null)
    {
        for (int i = 0; i < count; i++)
        {
            run.Replicate(copies);
        }
    }

    /// <summary>Offers new commands to a node in one instant, and does not wait for them.</summary>
    /// <returns>The commands that it has accepted.</returns>
    public static List<Acceptance> Offer(this CourseRun run, CourseNode node, int count = 1)
    {
        List<string> commands = run.Shuffle(Enumerable.Range(0, count).Select(_ => run.Commands.Next()));
        List<Acceptance> accepted = [.. commands.Select(node.Offer).OfType<Acceptance>()];
        run.Tell(accepted switch
        {
            [] => $"{node} is offered {Plural.Of(count, "command")}, but does not lead.",
            [var only] => $"{only}.",
            _ => $"{node} accepts {accepted.Count} commands at once, for the positions {accepted[0].Position} to {accepted[^1].Position}.",
        });
        return accepted;
    }

    public static void ExpectPosition(this CourseRun run, Acceptance accepted, params int[] allowed)
    {
        if (!allowed.Contains(accepted.Position))
        {
            throw run.Failure(
                $"{CourseWords.Quote(accepted.Command)} gets position {string.Join(" or ", allowed)}",
                $"{accepted.Leader} held {Plural.Of(accepted.Position - 1, "command")} before it",
                accepted.Entry);
        }
    }

    /// <param name="sent">How many commands the clients have sent so far, each to one leader.</param>
    public static void ExpectNoSurplus(this CourseRun run, int sent)
    {
        if (run.Sequence.Length > sent)
        {
            int[] positions = [.. Enumerable.Range(1, sent + 1)];
            string commands = Prose.List(positions.Select(position => CourseWords.Quote(run.Sequence.CommandAt(position))));
            throw run.Failure(
                $"the nodes apply no more than the {Plural.Of(sent, "command")} that clients have sent",
                $"they have applied {run.Sequence.Length}, beginning with {commands}",
                [.. positions.Select(run.Sequence.EntryAt)]);
        }
    }

    /// <remarks>Call <see cref="ExpectNoSurplus"/> when the condition begins, or this blames it for what was applied before.</remarks>
    /// <param name="condition">Why no node may have applied it, as the end of a sentence.</param>
    public static void ExpectUnapplied(this CourseRun run, int position, string condition)
    {
        if (run.Sequence.Length >= position)
        {
            throw run.Failure(
                $"no node applies position {position} {condition}", run.Sequence.Describe(position), run.Sequence.EntryAt(position));
        }
    }

    /// <summary>Describes an accepted command that too few nodes have applied.</summary>
    public static BrokenExpectation Unapplied(this CourseRun run, string expected, Acceptance accepted)
    {
        string fate = CourseWords.Fate(accepted, run.Nodes);
        if (run.Guests?.UnreportedFields is [_, ..] fields)
        {
            fate += $". A node applies what it reports in 'log' and 'commit', and no answer had {string.Join(" or ", fields)}";
        }

        // The fate names the last position that each node has reached, up to that of the command.
        IEnumerable<int> reached = run.Nodes.Select(node => Math.Min(node.Applied.Count, accepted.Position));
        return new BrokenExpectation(expected, fate)
        {
            Entries = [accepted.Entry, .. reached.Where(static position => position > 0).Select(run.Sequence.EntryAt)],
        };
    }

    public static void ExpectCatchUp(this CourseRun run, CourseNode node, Acceptance missed)
    {
        run.Tell($"The test waits until {node} has applied position {missed.Position}.");
        if (!run.PassUntil(() => missed.IsAppliedBy(node), CatchUpLimit))
        {
            throw run.Failure(run.Unapplied($"{node} catches up within {CourseWords.Time(CatchUpLimit)}", missed));
        }
    }

    /// <summary>Gives the leader commands in one instant, which all nodes must apply in that order.</summary>
    /// <remarks>An election may drop accepted commands, so the step starts again after one.</remarks>
    /// <param name="leader">The leader for the first attempt.</param>
    /// <returns>The time of the successful burst, and the requests that have arrived since.</returns>
    public static (TimeSpan Since, long Requests) ReplicateBurst(this CourseRun run, CourseNode leader, int count)
    {
        for (int attempt = 1; ; attempt++)
        {
            TimeSpan since = run.World.Now;
            long requestsBefore = run.Network.ArrivedRequests;
            if (TryBurst(run, leader, count))
            {
                return (since, run.Network.ArrivedRequests - requestsBefore);
            }

            if (attempt == MaxBursts)
            {
                throw run.Failure(
                    "a leader without faults keeps its term until its commands are applied",
                    $"a new term interrupted each of {MaxBursts} attempts");
            }

            run.Tell("A new term has begun, so the test tries again.");
            run.Pass(TimeBetweenBursts);
            leader = run.ExpectLeader();
        }
    }

    private static bool TryBurst(CourseRun run, CourseNode leader, int count)
    {
        long term = leader.Term;
        List<Acceptance> burst = run.Offer(leader, count);
        bool IsInterrupted() => burst.Count < count || run.Nodes.Any(node => node.Term > term);
        run.PassUntil(() => IsInterrupted() || run.Nodes.All(node => node.Applied.Count >= burst[^1].Position), CatchUpLimit);
        if (IsInterrupted())
        {
            return false;
        }

        foreach ((int place, Acceptance accepted) in burst.Index())
        {
            run.ExpectPosition(accepted, burst[0].Position + place);
            if (!run.Nodes.All(accepted.IsAppliedBy))
            {
                throw run.Failure(run.Unapplied(
                    $"all nodes apply the {count} commands in the order of their arrival, within {CourseWords.Time(CatchUpLimit)}",
                    accepted));
            }
        }

        return true;
    }
}
