namespace RaftOrleans.Simulation;

/// <summary>
/// What the hosts of a group find out about each other without its messages, as silos do. Each host notices a change after a delay of its own. It
/// costs no events while nothing changes, and none at all in a group without <see cref="RaftOptions.SleepAfter"/>.
/// </summary>
internal sealed class SimulatedWatch(World world, SimulatedGroup group)
{
    private readonly List<Watcher> _watchers = [];
    private DeterministicRandom? _delays;

    public bool IsOn => group.Settings is { Options.SleepAfter.Ticks: > 0, Guest: null, ExactSeed: null };

    /// <summary>A process, a link or the options have changed.</summary>
    public void Changed()
    {
        while (IsOn && _watchers.Count < group.Nodes.Count)
        {
            _watchers.Add(new Watcher(group.Nodes[_watchers.Count]));
        }

        foreach (Watcher watcher in _watchers)
        {
            if (!watcher.IsDue)
            {
                watcher.IsDue = true;
                _delays ??= world.RandomFor(RandomPurpose.Watch, group.Number);
                world.After(_delays.NextTime(TimeSpan.Zero, group.Settings.Options.ElectionTimeoutMin), () => Look(watcher));
            }
        }
    }

    /// <summary>Tells a node something that need not be true. It learns the truth after a time, or with the next change.</summary>
    public void Mislead(SimulatedNode node, ServerPresence[] servers, TimeSpan time)
    {
        if (IsOn)
        {
            Tell(node, servers);
            world.After(time, Changed);
        }
    }

    private static void Tell(SimulatedNode node, ServerPresence[]? servers) => node.Input("watch", (core, now) => core.Watch(servers, now));

    private void Look(Watcher watcher)
    {
        watcher.IsDue = false;
        if (!IsOn)
        {
            Tell(watcher.Node, null);
            return;
        }

        ServerPresence[] servers = [.. group.Nodes.Select(other => Reaches(watcher.Node, other) ? ServerPresence.Present : ServerPresence.Absent)];
        long[] lives = [.. group.Nodes.Select(static node => node.Lives)];
        if (!lives.SequenceEqual(watcher.Lives))
        {
            Tell(watcher.Node, [.. servers.Select((found, place) => lives[place] == watcher.Lives.ElementAtOrDefault(place) ? found : ServerPresence.Unknown)]);
            watcher.Lives = lives;
        }

        Tell(watcher.Node, servers);
    }

    private bool Reaches(SimulatedNode one, SimulatedNode other) =>
        one == other || (other.Process == ProcessState.Running && Passes(one, other) && Passes(other, one));

    private bool Passes(SimulatedNode from, SimulatedNode to) => group.Link(from.Id, to.Id).Status.Blocked == MessageTypes.None;

    private sealed class Watcher(SimulatedNode node)
    {
        public SimulatedNode Node => node;

        /// <summary>How often each process had started at the last look.</summary>
        public long[] Lives { get; set; } = [];

        public bool IsDue { get; set; }
    }
}
