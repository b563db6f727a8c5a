using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests;

[Tier(Tier.Gate)]
public class NodeContentTests
{
    private const int Walks = 400;
    private const int StepsPerWalk = 40;

    /// <summary>
    /// The search counts states with the same fingerprint as one. So whatever can influence a node must be part of its content: on many
    /// random ways, nodes with the same content must do the same.
    /// </summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Nodes_with_equal_content_act_alike(bool slowDisks)
    {
        ExplorationBounds bounds = new() { SlowDisks = slowDisks };
        Renamings renamings = new(bounds.Nodes, all: false);
        Dictionary<(UInt128 Content, string Input), string> reactions = [];
        int repeated = 0;
        for (ulong walk = 1; walk <= Walks; walk++)
        {
            DeterministicRandom random = new(walk);
            LiveNode[] group = [.. Enumerable.Range(1, bounds.Nodes).Select(number => new LiveNode(bounds, NodeId.Of(number), PersistentState.Empty))];
            List<Message> sent = [];
            for (int step = 0; step < StepsPerWalk; step++)
            {
                LiveNode node = group[random.NextInt32(group.Length)];
                if (Draw(random, node, sent) is not { } input)
                {
                    continue;
                }

                (UInt128, string) before = (ContentOf(node, renamings), $"{node.Core.Id} {input}");
                Assert.True(node.Take(input, null));
                sent.AddRange(node.Sent);
                string reaction = $"{ContentOf(node, renamings)} {string.Join("; ", node.Sent.Distinct().Select(message => $"{message}"))}";
                repeated += reactions.TryAdd(before, reaction) ? 0 : 1;
                Assert.Equal(reactions[before], reaction);
            }
        }

        Assert.InRange(repeated, Walks, int.MaxValue);
    }

    private static NodeInput? Draw(DeterministicRandom random, LiveNode node, List<Message> sent)
    {
        Message[] inbox = [.. sent.Where(message => message.To == node.Core.Id)];
        return random.NextInt32(10) switch
        {
            0 when node.Core.Role != Role.Leader && node.Core.Term < 3 => new NodeInput(InputKind.ElectionTimeout),
            1 when node.Core.Role == Role.Leader => new NodeInput(InputKind.Write, null, 1),
            2 when random.NextInt32(4) == 0 => new NodeInput(InputKind.Crash, null, random.NextInt32(node.Disk.RecordsUnderWay + 1)),
            3 or 4 when node.Disk.IsBusy => new NodeInput(InputKind.DiskWrite),
            > 4 when inbox.Length > 0 => new NodeInput(InputKind.Message, inbox[random.NextInt32(inbox.Length)]),
            _ => null,
        };
    }

    private static UInt128 ContentOf(LiveNode node, Renamings renamings)
    {
        List<ContentFact> facts = [];
        node.Core.Describe(facts);
        node.Disk.Describe(facts);
        return renamings.Of(node.Core.Id, facts)[0];
    }
}
