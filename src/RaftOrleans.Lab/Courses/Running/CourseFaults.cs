namespace RaftOrleans.Lab;

/// <summary>The steps of a course test that inject or end a fault.</summary>
/// <param name="losesDisks">See <see cref="CourseTampering.LosesDisks"/>.</param>
internal sealed class CourseFaults(CourseRun run, bool losesDisks)
{
    /// <summary>Cuts nodes off from all others, and from each other. Their messages in flight are lost.</summary>
    public void CutOff(params IReadOnlyList<CourseNode> nodes)
    {
        run.Tell($"The test cuts off {Describe(nodes)}.");
        Rewire(node => node.IsCutOff || nodes.Contains(node));
    }

    public void Reconnect(params IReadOnlyList<CourseNode> nodes)
    {
        run.Tell($"The test reconnects {CourseWords.Names(nodes)}.");
        Rewire(node => node.IsCutOff && !nodes.Contains(node));
    }

    public void ConnectOnly(params IReadOnlyList<CourseNode> nodes)
    {
        run.Tell($"The test connects {Describe(nodes)}, and cuts off {Describe([.. run.Nodes.Except(nodes)])}.");
        Rewire(node => !nodes.Contains(node));
    }

    public void Crash(params IReadOnlyList<CourseNode> nodes)
    {
        run.Tell($"The test crashes {Describe(nodes)}.");
        foreach (CourseNode node in nodes)
        {
            node.KeepMachine();
            node.IsCrashedByTest = true;
            run.Group.Crash(node.Server.Id);
            if (losesDisks)
            {
                run.Group.Wipe(node.Server.Id);
            }
        }
    }

    /// <summary>Starts crashed nodes from their disks, and ends all cuts.</summary>
    public void Restart(params IReadOnlyList<CourseNode> nodes)
    {
        if (run.Nodes.Where(static node => node.IsCutOff).ToArray() is [_, ..] cutOff)
        {
            Reconnect(cutOff);
        }

        run.Tell($"The test restarts {CourseWords.Names(nodes)}.");
        foreach (CourseNode node in nodes)
        {
            node.IsCrashedByTest = false;
            run.Group.Restart(node.Server.Id);
        }
    }

    public void CrashAndRestart(params IReadOnlyList<CourseNode> nodes)
    {
        Crash(nodes);
        Restart(nodes);
    }

    /// <summary>Restarts those of the nodes that are down, and reconnects those that are cut off.</summary>
    public void Recover(params IReadOnlyList<CourseNode> nodes)
    {
        if (nodes.Where(static node => !node.IsRunning).ToArray() is [_, ..] crashed)
        {
            Restart(crashed);
        }

        if (nodes.Where(static node => node.IsCutOff).ToArray() is [_, ..] cutOff)
        {
            Reconnect(cutOff);
        }
    }

    public void SetNetwork(NetworkQuality quality)
    {
        if (run.Network.Quality != quality)
        {
            run.Network.Quality = quality;
            run.Tell($"From now on the network {run.Network.Description}.");
        }
    }

    private static string Describe(IReadOnlyList<CourseNode> nodes)
    {
        if (nodes is [{ Leads: true } only])
        {
            return $"the leader {only}";
        }

        return Prose.List(nodes.Select(static node => node.Leads ? $"{node} (leader)" : $"{node}"));
    }

    private void Rewire(Func<CourseNode, bool> isCutOff)
    {
        foreach (CourseNode node in run.Nodes)
        {
            node.IsCutOff = isCutOff(node);
        }

        foreach (SimulatedLink link in run.Group.Links)
        {
            bool mustCut = run.Nodes[link.From.Number - 1].IsCutOff || run.Nodes[link.To.Number - 1].IsCutOff;
            if (mustCut && !link.IsCut)
            {
                link.Cut();
            }
            else if (!mustCut && link.IsCut)
            {
                link.Restore();
            }
        }
    }
}
