namespace RaftOrleans.Grains;

/// <content>Faults of the network, and of the nodes' disks, clocks and speed.</content>
internal sealed partial class ControlGrain
{
    public Task<NetworkStatus> GetNetwork()
    {
        CheckExists();
        return Task.FromResult(new NetworkStatus([.. State.Links]));
    }

    public Task Partition(IReadOnlyList<IReadOnlyList<NodeId>> sides)
    {
        CheckExists();
        HashSet<NodeId> named = [];
        foreach (NodeId node in sides.SelectMany(side => side))
        {
            Check(node);
            if (!named.Add(node.WithoutIncarnation()))
            {
                throw new LabException(LabFailure.Invalid, $"node {node} is on more than one side");
            }
        }

        NodeId[][] servers = [.. sides.Select(static side => side.Select(static node => node.WithoutIncarnation()).ToArray())];
        return ChangeAsync("Partitioned", ShapeNames.Describe(sides), links => links.Partition(servers));
    }

    public async Task<NodeId> PartitionInShape(PartitionShape shape, NodeId around)
    {
        CheckExists();
        if (_members.Count < shape.FewestNodes())
        {
            throw ShapeNames.TooFewNodes(shape, _name, _members.Count);
        }

        if (around.IsNone)
        {
            NodeId leader = (await GetStatus()).Leader;
            around = leader.IsNone ? _members[0] : leader;
        }

        Check(around);
        await ChangeAsync(
            "Partitioned", ShapeNames.Describe(shape, around),
            links => links.Cut(shape.CutPairs(_members, around.WithoutIncarnation())));
        return around;
    }

    public Task Clog(NodeId from, NodeId to, bool oneWay, bool isRelease) =>
        ChangeLinkAsync(isRelease ? "Released" : "Clogged", from, to, oneWay, (links, one, other) => links.Clog(one, other, !isRelease));

    public Task Cut(NodeId from, NodeId to, bool oneWay) =>
        to.IsNone ? IsolateAsync(from) : ChangeLinkAsync("Cut", from, to, oneWay, static (links, one, other) => links.Cut(one, other));

    public Task Mend(NodeId from, NodeId to, bool oneWay) =>
        ChangeLinkAsync("Mended", from, to, oneWay, static (links, one, other) => links.Mend(one, other));

    public Task SetLink(NodeId from, NodeId to, LinkFaults faults, bool oneWay) => ChangeLinkAsync(
        "LinkSet", from, to, oneWay, (links, one, other) => links.SetFaults(one, other, faults), faults);

    public async Task Heal()
    {
        CheckExists();
        State.Links = [];
        Steps?.Done(_clock.Now, NodeId.None, TraceEvents.Network, "heal", isFaulty: false);
        await PutIntoForceAsync(LabEvents.Network(_clock.Now, "Healed", "all links are well"));
    }

    private Task IsolateAsync(NodeId node)
    {
        Check(node);
        NodeId server = node.WithoutIncarnation();
        return ChangeAsync("Partitioned", ShapeNames.Describe(PartitionShape.Isolated, node), links =>
        {
            foreach (NodeId other in _members.Where(other => other != server))
            {
                links.Cut(server, other);
                links.Cut(other, server);
            }
        });
    }

    private Task ChangeLinkAsync(
        string what, NodeId from, NodeId to, bool oneWay, Action<LinkTable, NodeId, NodeId> change, LinkFaults? faults = null)
    {
        Check(from);
        Check(to);
        // A link belongs to servers, whichever incarnation of a node is on them.
        (NodeId one, NodeId other) = (from.WithoutIncarnation(), to.WithoutIncarnation());
        if (one == other)
        {
            throw new LabException(LabFailure.Invalid, $"there is no link from {from} to itself");
        }

        faults?.Validate().ThrowIfAny();
        string details = $"{from} {(oneWay ? "->" : "<->")} {to}{(faults is null ? "" : $": {faults.Describe()}")}";
        return ChangeAsync(what, details, links =>
        {
            change(links, one, other);
            if (!oneWay)
            {
                change(links, other, one);
            }
        });
    }

    private async Task ChangeAsync(string what, string details, Action<LinkTable> change)
    {
        LinkTable links = new(_members, State.Links);
        change(links);
        State.Links = links.Links;
        Steps?.Done(_clock.Now, NodeId.None, TraceEvents.Network, $"{what}: {details}", State.Links.Count > 0);
        await PutIntoForceAsync(LabEvents.Network(_clock.Now, what, details));
    }

    /// <param name="change">Its time is taken before the nodes hear of it, so that it precedes its effects.</param>
    private async Task PutIntoForceAsync(LabEvent change)
    {
        await PutIntoForceAsync();
        await ReportAsync(change);
    }

    /// <summary>Completes when all nodes that can be reached know the faults; the others ask when they wake.</summary>
    private async Task PutIntoForceAsync()
    {
        State.PlanVersion++;
        await _state.SaveAsync();
        FaultPlan plan = Plan;
        Task told = Task.WhenAll(_members.Select(node => GrainFactory.GetNode(_name, node).Apply(plan)));
        await told.WaitAsync(_options.StatusTimeout, _time).ConfigureAwait(
            ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
    }

    public async Task SetDisk(NodeId node, DiskFaults faults)
    {
        Check(node);
        faults.Validate().ThrowIfAny();
        if (faults.Unsynced != UnsyncedLoss.Drawn)
        {
            throw new LabException(
                LabFailure.Unsupported,
                "the Orleans world writes a change whole or not at all, so it cannot be chosen what a crash leaves of it; the simulated world can");
        }

        SetFaults(FaultsOf(node) with
        {
            StalledUntil = faults.Stall == TimeSpan.Zero ? TimeSpan.Zero
                : faults.Stall == DiskFaults.UntilMended ? TimeSpan.MaxValue
                : _clock.Now + faults.Stall,
            Latency = faults.Latency,
            Fail = faults.Fail,
            Full = faults.Full,
            Lie = faults.Lie,
            Corrupt = faults.Corrupt,
        });
        Steps?.Done(_clock.Now, node, TraceEvents.Disk, faults.Describe(), faults != DiskFaults.None);
        await PutIntoForceAsync();
        await ReportAsync(LabEvents.Disk(_clock.Now, node, faults));
    }

    public async Task Slow(NodeId node, TimeSpan step)
    {
        Check(node);
        StepTimes.Validate(step).ThrowIfAny();
        SetFaults(FaultsOf(node) with { Step = step });
        await PutIntoForceAsync();
        await ReportAsync(LabEvents.Slow(_clock.Now, node, step));
    }

    public async Task SetClock(NodeId node, ClockFaults faults)
    {
        Check(node);
        faults.Validate().ThrowIfAny();
        NodeFaults before = FaultsOf(node);
        SetFaults(before with { Ahead = before.Ahead + faults.Offset, Drift = faults.DriftMillionths });
        Steps?.Done(_clock.Now, node, TraceEvents.Clock, faults.DescribeChange(), faults.DriftMillionths != 0);
        await PutIntoForceAsync();
        await ReportAsync(LabEvents.Clock(_clock.Now, node, faults));
    }

    private NodeFaults FaultsOf(NodeId node) => State.Faults.GetValueOrDefault(node.Number, new NodeFaults(node.Number));

    private void SetFaults(NodeFaults faults)
    {
        if (faults == new NodeFaults(faults.Number))
        {
            State.Faults.Remove(faults.Number);
        }
        else
        {
            State.Faults[faults.Number] = faults;
        }
    }

    private NodeStatus WithFaults(NodeStatus status) => State.Faults.TryGetValue(status.Id.Number, out NodeFaults? faults)
        ? status with { Disk = faults.Disk(_clock.Now), Clock = faults.Clock(), StepTime = faults.Step }
        : status;
}
