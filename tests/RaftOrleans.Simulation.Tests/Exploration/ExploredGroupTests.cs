using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests;

public class ExploredGroupTests
{
    private static readonly ExplorationBounds Bounds = new() { Terms = 1, Writes = 0, Crashes = 0 };

    [Fact]
    public void Events_in_another_order_lead_to_the_same_state()
    {
        ExploredGroup group = new(Bounds with { MergesRenamed = false });
        GroupState start = group.Start();

        GroupState one = After(group, After(group, start, "n1"), "n2");
        GroupState other = After(group, After(group, start, "n2"), "n1");

        Assert.Equal(group.FingerprintOf(one), group.FingerprintOf(other));
        Assert.NotEqual(group.FingerprintOf(After(group, start, "n1")), group.FingerprintOf(After(group, start, "n2")));
    }

    [Fact]
    public void States_that_differ_in_names_alone_are_equal()
    {
        ExploredGroup group = new(Bounds);
        GroupState start = group.Start();

        Assert.Equal(group.FingerprintOf(After(group, start, "n1")), group.FingerprintOf(After(group, start, "n3")));
    }

    /// <summary>
    /// What the search leaves out must not keep it from any combination of roles, terms, votes and logs, nor from committing as much there.
    /// </summary>
    [Theory]
    [Tier(Tier.Gate)]
    [InlineData(1, 0, 1, false)]
    [InlineData(1, 1, 1, true)]
    [InlineData(2, 0, 0, true)]
    public void Nothing_that_is_left_out_leads_to_other_votes_or_logs(int terms, int writes, int crashes, bool answersAtOnce)
    {
        ExplorationBounds bounds = new() { Terms = terms, Writes = writes, Crashes = crashes };

        Dictionary<string, long> all = VotesAndLogs(bounds with { IsThorough = true, AnswersAtOnce = answersAtOnce });

        Assert.NotEmpty(all);
        Assert.Equal(all, VotesAndLogs(bounds));
    }

    /// <summary>The state after a node has stood for election.</summary>
    private static GroupState After(ExploredGroup group, GroupState state, string candidate)
    {
        GroupState? after = null;
        group.Next(state, wantsSteps: true, (next, _, steps) =>
        {
            if (steps![0].Input.Kind == InputKind.ElectionTimeout && steps[0].From.Id == NodeId.Parse(candidate))
            {
                after = next;
            }
        });
        return after!.Value;
    }

    /// <summary>All combinations of roles, terms, votes and logs, each with the last entry that can be committed there.</summary>
    private static Dictionary<string, long> VotesAndLogs(ExplorationBounds bounds)
    {
        ExploredGroup group = new(bounds);
        GroupState start = group.Start();
        HashSet<UInt128> visited = [group.FingerprintOf(start)];
        Dictionary<string, long> found = [];
        Queue<GroupState> waiting = new([start]);
        while (waiting.TryDequeue(out GroupState state))
        {
            string votesAndLogs = Describe([.. Enumerable.Range(0, bounds.Nodes).Select(place => group.NodeOf(state, place))]);
            found[votesAndLogs] = Math.Max(found.GetValueOrDefault(votesAndLogs), group.ReachedBy(state).Committed);
            group.Next(state, wantsSteps: false, (next, violation, _) =>
            {
                Assert.Null(violation);
                if (visited.Add(group.FingerprintOf(next)))
                {
                    waiting.Enqueue(next);
                }
            });
        }

        return found;
    }

    /// <summary>The same text for all groups that differ in names alone.</summary>
    private static string Describe(ExploredNode[] nodes)
    {
        int[][] renamings = [[0, 1, 2, 3], [0, 1, 3, 2], [0, 2, 1, 3], [0, 2, 3, 1], [0, 3, 1, 2], [0, 3, 2, 1]];
        return renamings.Select(names => string.Join("; ", nodes.Select(node => Describe(node, names)).Order(StringComparer.Ordinal)))
            .Min(StringComparer.Ordinal)!;
    }

    private static string Describe(ExploredNode node, int[] names) =>
        $"n{names[node.Id.Number]} {node.Role} term {node.Term} vote {names[node.Disk.HardState.VotedFor.Number]} "
        + string.Join(',', node.Disk.Entries.Select(entry => $"{entry.Term}{entry.Kind}"));
}
