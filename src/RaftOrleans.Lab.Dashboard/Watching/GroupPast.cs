namespace RaftOrleans.Lab.Dashboard;

/// <summary>Leaders and faults in the past of a group, as its samples show them.</summary>
internal sealed record GroupPast(IReadOnlyList<Reign> Reigns, IReadOnlyList<FaultBand> Faults)
{
    public NodeNames Names { get; init; }

    public static GroupPast Of(IReadOnlyList<GroupSample> samples)
    {
        List<Reign> reigns = [];
        List<FaultBand> faults = [];
        Dictionary<(NodeId Node, string What), int> open = [];
        TimeSpan before = samples.Count == 0 ? default : samples[0].Time;
        foreach (GroupSample sample in samples)
        {
            AddReign(reigns, sample, before);
            HashSet<(NodeId Node, string What)> now = [.. FaultsOf(sample)];
            foreach (((NodeId, string) fault, int place) in open.ToArray())
            {
                faults[place] = faults[place] with { To = sample.Time };
                if (!now.Remove(fault))
                {
                    open.Remove(fault);
                }
            }

            foreach ((NodeId Node, string What) fault in now)
            {
                open[fault] = faults.Count;
                faults.Add(new FaultBand(sample.Time, sample.Time, fault.Node, fault.What));
            }

            before = sample.Time;
        }

        return new GroupPast(reigns, faults) { Names = NodeNames.Of(samples is [.., var latest] ? latest.Status : null) };
    }

    public static string Describe(FaultBand fault) => fault.Node.IsNone ? fault.What : $"{fault.Node} {fault.What}";

    private static void AddReign(List<Reign> reigns, GroupSample sample, TimeSpan before)
    {
        NodeId leader = sample.Status.Leader;
        long term = leader.IsNone ? 0 : sample.Status.Node(leader).Term;
        if (reigns is [.., var last] && last.Node == leader && last.Term == term && last.To == before)
        {
            reigns[^1] = last with { To = sample.Time };
        }
        else if (!leader.IsNone)
        {
            reigns.Add(new Reign(leader, term, sample.Time, sample.Time));
        }
    }

    private static IEnumerable<(NodeId Node, string What)> FaultsOf(GroupSample sample)
    {
        (bool IsThere, NodeId Node, string What)[] faults =
        [
            .. sample.Status.Nodes.SelectMany(static node => MachineFault.InForce(node)
                .Select(static fault => (true, fault.Node, fault.Symptom))
                .Prepend((node.Health != NodeHealth.Running, node.Id, ClusterTexts.HealthOf(node)))),
            (sample.Network.Links.Any(static link => link.IsCut), NodeId.None, ChartsTexts.CutLinks),
            (sample.Network.Links.Any(static link => !link.IsCut), NodeId.None, ChartsTexts.BadLinks),
        ];
        return faults.Where(static fault => fault.IsThere).Select(static fault => (fault.Node, fault.What));
    }
}
