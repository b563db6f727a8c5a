namespace RaftOrleans.Simulation;

/// <summary>A simulated group whose nodes have homes, with a control that stores a <see cref="Lab.Replacement"/> and carries out its steps.</summary>
internal sealed class KeptGroup
{
    private readonly KeptCluster _cluster;
    private readonly ApplicationWorld _run;
    private readonly List<Seat> _seats = [];
    private Task _replacing = Task.CompletedTask;
    private long _committedIndex;
    private bool _hasHadOlderCopy;

    public KeptGroup(KeptCluster cluster, SimulatedGroupSettings settings, IEnumerable<KeptSilo> homes)
    {
        (_cluster, _run) = (cluster, cluster.Run);
        _seats.AddRange(homes.Select(static home => new Seat { Home = home }));
        Group = _run.World.CreateGroup(settings with { Nodes = _seats.Count, ChecksMemory = true });
        Committed = Group.Founders;
        Group.Stepped = (core, _) => (_committedIndex, Committed) = core.MembershipIndex > _committedIndex && core.MembershipIndex <= core.CommitIndex
            ? (core.MembershipIndex, core.Membership)
            : (_committedIndex, Committed);
        Group.ViolationSeen = violation =>
        {
            // An older copy goes back in time by definition. What must hold all the same is that nothing committed is lost.
            if (!_hasHadOlderCopy || violation.Property is not (SafetyProperty.Monotonicity or SafetyProperty.CommittedOnQuorum))
            {
                _run.Fail($"{violation.Property}", $"group '{Name}': {violation.Fact}; but {violation.Conflict}", violation.Property);
            }
        };
    }

    public SimulatedGroup Group { get; }

    public string Name => Group.Settings.Name;

    public Replacement? Replacement { get; private set; }

    /// <summary>The latest membership that a node has known to be committed.</summary>
    public Membership Committed { get; private set; }

    /// <summary>The silo of a node; null if its number is vacant.</summary>
    public KeptSilo? HomeOf(NodeId node) => _seats[node.Number - 1].Home;

    /// <summary>Makes the nodes and links follow the state of their silos.</summary>
    public void Apply()
    {
        foreach (SimulatedNode node in Group.Nodes)
        {
            Apply(node, _seats[node.Id.Number - 1]);
        }

        foreach (SimulatedLink link in Group.Links)
        {
            link.Faults = _cluster.Noise;
            (HomeOf(link.From) is { } from && HomeOf(link.To) is { } to && _cluster.IsCut(from, to) ? (Action)link.Cut : link.Restore)();
        }
    }

    /// <summary>What a copy of a silo's files holds of this group.</summary>
    public List<(NodeId Node, PersistentState State)> CopyOf(KeptSilo silo) =>
        [.. NodesOn(silo).Where(node => !_seats[node.Id.Number - 1].IsDiskLost).Select(static node => (node.Id, node.Durable))];

    /// <summary>Gives a silo that is down other files. A node that they do not have has lost its disk.</summary>
    public void Restore(KeptSilo silo, List<(NodeId Node, PersistentState State)> copy)
    {
        foreach (SimulatedNode node in NodesOn(silo))
        {
            Seat seat = _seats[node.Id.Number - 1];
            if (copy.Find(one => one.Node == node.Id).State is { } state)
            {
                node.Wipe(keepsName: true);
                node.Load(state);
                _hasHadOlderCopy = seat.MayHaveForgotten = true;
            }
            else
            {
                seat.IsDiskLost = true;
            }
        }
    }

    /// <summary>Makes the nodes of a new group those that wait for a restore.</summary>
    public void AwaitSeed()
    {
        _seats.ForEach(static seat => seat.Incarnation = 1);
        Group.Nodes.ToList().ForEach(static node => node.Crash());
        Apply();
    }

    /// <summary>Ends the group and its control for good.</summary>
    public void Drop()
    {
        Replacement = null;
        _seats.ForEach(static seat => seat.Home = null);
        _run.World.RemoveGroup(Group);
    }

    public IEnumerable<NodeReport> ReportsOf(KeptSilo silo) => NodesOn(silo).Select(node => NodeReport.Of(Name, StatusOf(node), peer => HomeOf(peer)?.Name));

    /// <summary>Begins a repair unless one is in progress, and completes when that has ended.</summary>
    public async Task RepairAsync(NodeRepair repair)
    {
        (Replacement? before, NodeNumber[] numbers) = (Replacement, Numbers());
        GroupStatus status = await GetStatusAsync();

        // A control takes one call at a time.
        if (before is null && Replacement is null && numbers.SequenceEqual(Numbers())
            && Lab.Replacement.Begin(repair, status, numbers, _cluster.Rules, out _) is { } replacement && MayHost(replacement))
        {
            Begin(replacement);
            _replacing = ReplaceAsync(replacement);
        }

        await _replacing;

        NodeNumber[] Numbers() => [.. _seats.Select(static seat => new NodeNumber(seat.Incarnation, IsVacant: seat.Home is null))];
    }

    /// <summary>Activates the control a second time, while the first activation still takes steps.</summary>
    public void DuplicateControl() => _run.Spawn(() => Replacement is null ? Task.CompletedTask : ReplaceAsync(Replacement));

    private IEnumerable<SimulatedNode> NodesOn(KeptSilo silo) => Group.Nodes.Where(node => HomeOf(node.Id) == silo);

    private KeptSilo TargetOf(Replacement replacement) => _cluster.Silos.Find(silo => silo.Name == replacement.Repair.To)!;

    private bool MayHost(Replacement replacement) =>
        TargetOf(replacement).IsActive(_run.Now) && (replacement.IsInPlace || !_cluster.Roster.Marks.ContainsKey(replacement.Repair.To));

    private void Apply(SimulatedNode node, Seat seat)
    {
        if (seat.Home is not { IsUp: true, IsJoining: false } home)
        {
            node.Crash();
            return;
        }

        if (node.Process == ProcessState.Crashed && node.Id.Incarnation < seat.Incarnation)
        {
            // An activation asks its control which incarnation it is.
            Renew(node, seat);
        }

        if (node.Process == ProcessState.Crashed && !seat.IsDiskLost)
        {
            node.Start();
        }

        (home.IsFrozen ? (Action)node.Pause : node.Resume)();
        if (home.IsDiskStalled != node.DiskStall > TimeSpan.Zero)
        {
            (home.IsDiskStalled ? () => node.StallDisk(TimeSpan.MaxValue) : (Action)(() => node.HealDisk()))();
        }
    }

    private void Renew(SimulatedNode node, Seat seat)
    {
        while (node.Id.Incarnation < seat.Incarnation)
        {
            Group.Wipe(node.Id);
            (seat.IsDiskLost, seat.MayHaveForgotten) = (false, false);
        }
    }

    private void Begin(Replacement replacement)
    {
        _run.Note($"group '{Name}' replaces {replacement.Repair.Node} on {replacement.Repair.From} by {replacement.New} on {replacement.Repair.To}: {replacement.Repair.Reason}");
        _run.Require(
            replacement.Repair.Reason != RepairReason.Forgot || _seats[replacement.Repair.Node.Number - 1].MayHaveForgotten,
            RepairChecks.Proof,
            () => $"{replacement.Repair.Node} of group '{Name}' has forgotten nothing");
        if (replacement.New.Number > _seats.Count)
        {
            _seats.Add(new Seat());
            Group.AddNode().Crash();
        }

        Seat seat = _seats[replacement.New.Number - 1];
        (Replacement, seat.Home, seat.Incarnation) = (replacement, TargetOf(replacement), replacement.New.Incarnation);
        if (replacement.Repair.From != replacement.Repair.To)
        {
            Group.Crash(replacement.New);
            Apply();
        }
    }

    private async Task ReplaceAsync(Replacement replacement)
    {
        while (Replacement == replacement)
        {
            ReplacementStep step = replacement.Next(await GetStatusAsync(), MayHost(replacement), _cluster.Rules);
            if (step is ReplacementStep.End end && Replacement == replacement)
            {
                End(end.Retired);
                return;
            }

            // The control does not wait for a late call, which then arrives after later ones.
            _run.Spawn(async () => Take(await _cluster.TravelAsync() ? step : null, replacement.New));
            await _run.DelayAsync(_run.Random.NextTime(TimeSpan.Zero, TimeSpan.FromMilliseconds(step is ReplacementStep.Wait ? 400 : 20)));
        }
    }

    private void Take(ReplacementStep? step, NodeId fresh)
    {
        (SimulatedNode node, Seat seat) = (Group.Node(fresh), _seats[fresh.Number - 1]);
        if (step is ReplacementStep.Start && seat.Home is { Answers: true, IsJoining: false } && node.Id.Incarnation < fresh.Incarnation)
        {
            Renew(node, seat);
            Apply();
        }
        else if (step is ReplacementStep.Ask ask && Group.Leader is { } leader)
        {
            Group.Ask(leader.Id, ask.Request.GetType().Name, ask.Request.Ask, static _ => { });
        }
    }

    private void End(NodeId retired)
    {
        Replacement = null;
        if (retired.IsMember)
        {
            _run.Note($"group '{Name}' deletes {retired}");
            _run.Require(
                !Committed.All.Any(member => member.Number == retired.Number),
                RepairChecks.MemberKept,
                () => $"the disk of {retired} of group '{Name}' is deleted, and the committed members are {Committed}");
            _seats[retired.Number - 1].Home = null;
            Apply();
        }
    }

    /// <summary>Asks each node, at a moment of its own.</summary>
    public async Task<GroupStatus> GetStatusAsync() =>
        new(Name, _run.Now, await Task.WhenAll(Group.Nodes.Where(node => HomeOf(node.Id) is not null).ToArray().Select(async node =>
            await _cluster.TravelAsync() && HomeOf(node.Id) is { Answers: true }
                ? StatusOf(node)
                : new NodeStatus { Id = node.Id, Health = NodeHealth.Unreachable, Silo = HomeOf(node.Id)?.Name })));

    private NodeStatus StatusOf(SimulatedNode node) => _seats[node.Id.Number - 1].IsDiskLost
        ? new NodeStatus { Id = node.Id, Health = NodeHealth.Crashed, Silo = HomeOf(node.Id)!.Name, Stop = NodeStop.DiskLost, Failure = "its disk is lost" }
        : SimulatedStatus.Of(node, _run.Now) with { Silo = HomeOf(node.Id)!.Name };

    /// <summary>What the control has stored about one number, and what has happened to its disk.</summary>
    private sealed class Seat
    {
        public KeptSilo? Home { get; set; }

        public int Incarnation { get; set; }

        public bool IsDiskLost { get; set; }

        public bool MayHaveForgotten { get; set; }
    }
}
