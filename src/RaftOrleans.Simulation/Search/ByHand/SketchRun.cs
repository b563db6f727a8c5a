namespace RaftOrleans.Simulation;

/// <summary>Makes the moves of a sketch in a group that follows the <see cref="ExactSchedule"/>, up to the first violation.</summary>
/// <remarks>
/// A file names each message by its place, which changes when a step is removed. A move names it by its origin, and takes a similar one
/// if need be, so that whole terms can be removed from a sketch (Scott and others, 2016).
/// </remarks>
internal sealed class SketchRun
{
    /// <summary>The seed of a scenario that names none.</summary>
    private const long Seed = 1;

    /// <summary>The write that is under way, and the one with all that has come meanwhile.</summary>
    private const int MostWrites = 2;

    /// <summary>Other deadlines may come before an election, above all in a node that looks at its clock periodically.</summary>
    private const int MostTimers = 100;

    private readonly Sketch _sketch;
    private readonly SimulatedGroup _group;
    private readonly SketchHistory _history;
    private readonly SketchMessages _messages = new();
    private readonly List<Move> _done = [];
    private readonly SketchScript _script = new();

    /// <summary>A node that is added gets the next number, whichever it has in the sketch.</summary>
    private readonly Dictionary<int, int> _added = [];
    private readonly int _current;

    public SketchRun(Sketch sketch, BrokenRule? bug, GuestNodes? guests)
    {
        _sketch = sketch;
        SimulatedGroupSettings settings = new()
        {
            Nodes = sketch.Nodes,
            Options = sketch.Options,
            Rules = bug?.Rules ?? SafetyRules.Standard,
            Host = bug?.Host ?? HostDuties.Standard,
            ExactSeed = Seed,
        };
        _group = new World(Seed).CreateGroup(
            guests is null
                ? settings
                : settings with { Guest = node => guests.NodeOf("", node), StateMachine = static () => new GuestStore() },
            CatchMessages);
        _group.MustAgree = true;
        _history = new SketchHistory(_group);
        foreach (Move move in sketch.Moves.TakeWhile(_ => _group.Violations.Count == 0))
        {
            _current = move.Id;
            if ((_added.Count == 0 && move is not Move.Add ? move : Renumber(move)) is { } known && known.Node <= _group.Nodes.Count + 1)
            {
                MakeGuarded(known);
            }
        }
    }

    /// <summary>The moves that had an effect, each with the message that it really got.</summary>
    public Sketch Done => _sketch with { Moves = _done };

    /// <summary>The same as steps of a file.</summary>
    public IReadOnlyList<Move> Steps => _script.Write();

    /// <summary>What has followed the moves, or null.</summary>
    public SketchEnding? Ending { get; private set; }

    /// <summary>The events of its ending.</summary>
    public long Events => _group.World.Events;

    /// <summary>Ends the run. Call it once.</summary>
    /// <param name="sought">The property whose check has to run, if it does not run in every step.</param>
    /// <returns>The first property that the run violates, or null.</returns>
    public SafetyProperty? FindViolation(SafetyProperty sought)
    {
        if (_group.Violations is [] && sought is SafetyProperty.Liveness or SafetyProperty.Cost
            && new SketchEnding(Done) is { IsFair: true } ending)
        {
            End(ending, sought == SafetyProperty.Cost);
        }

        if (_group.Violations is [var first, ..])
        {
            return first.Property;
        }

        return sought == SafetyProperty.Linearizability && _history.IsNotLinearizable() ? sought : null;
    }

    /// <summary>The messages that no move has delivered are lost.</summary>
    private void End(SketchEnding ending, bool checksCost)
    {
        foreach (SimulatedLink link in _group.Links)
        {
            link.Carrier = null;
        }

        Ending = ending;
        _group.World.Guard = new RunGuard(_group.World, RunLimits.OfSketch, _group.Report);
        ending.Run(_group, checksCost);
    }

    private static bool HasKept(SimulatedNode node, (HardState State, long LastIndex) kept) =>
        node.Durable is var disk && disk.HardState == kept.State && disk.LastIndex == kept.LastIndex;

    private Move? Renumber(Move move)
    {
        if (move is Move.Add)
        {
            _added[move.Node] = _group.Nodes.Count + 1;
        }

        return move.Renumber(node => node <= _sketch.Nodes ? node : _added.GetValueOrDefault(node));
    }

    private void CatchMessages(SimulatedGroup group)
    {
        foreach (SimulatedLink link in group.Links)
        {
            link.Carrier = message =>
            {
                _script.Sent(_messages.Add(message, _current, _done.Count + 1));
                return null;
            };
        }
    }

    private void MakeGuarded(Move move)
    {
        try
        {
            Make(move);
        }
        catch (Exception error) when (RunGuard.IsOfRun(error))
        {
            _group.Report(RunGuard.ViolationOf(error, _group.World.Now));
        }
    }

    private void Make(Move move)
    {
        if (move is Move.Add)
        {
            _group.AddNode();
            CatchMessages(_group);
            Note(move);
        }
        else if (move is Move.StayAway && move.Node <= _sketch.Nodes)
        {
            _done.Add(move with { Id = _done.Count + 1 });
        }
        else if (_group.Nodes.ElementAtOrDefault(move.Node - 1) is { } node)
        {
            Note(MakeOnMachine(move, node) ?? (node.Core is null ? null : MakeInProcess(move, node)));
        }
    }

    /// <returns>The move as it was made; null if it had no effect, or is one of the process.</returns>
    private Move? MakeOnMachine(Move move, SimulatedNode node)
    {
        Fault? fault = move switch
        {
            Move.Restart when node.Core is null && !node.DiskTrouble.Fails => new ProcessFault.Restart(node.Id),
            Move.Wipe => new ProcessFault.Wipe(node.Id),
            Move.Disk(_, var disk) when disk != SimulatedStatus.DiskOf(node) => new MachineFault.Disk(node.Id, disk),
            Move.Work(_, var held) when held != node.Injected.HeldWork => new MachineFault.Work(node.Id, held),
            Move.Clock(_, var by) when node.Core is not null => new MachineFault.Clock(node.Id, new ClockFaults(by)),
            _ => null,
        };
        if (fault is null)
        {
            return null;
        }

        NodeId before = node.Id;
        _group.Inject(fault);
        if (node.Id != before)
        {
            _messages.Forget(move.Node);
            _script.Forget(move.Node);
        }

        return move;
    }

    /// <returns>The move as it was made; null if it had no effect, or has noted itself.</returns>
    private Move? MakeInProcess(Move move, SimulatedNode node)
    {
        switch (move)
        {
            case Move.Deliver deliver when deliver.From <= _group.Nodes.Count:
                Deliver(deliver, node);
                return null;
            case Move.Sync when node.IsWriting:
                node.FinishWrite();
                return move;
            case Move.Fire fire:
                Fire(fire, node);
                return null;
            case Move.Crash crash:
                for (int i = 0; i < MostWrites && node.IsWriting && crash.Kept is { } kept && !HasKept(node, kept); i++)
                {
                    Note(MakeInProcess(new Move.Sync(move.Node), node));
                }

                node.Crash();
                return new Move.Crash(move.Node);
            case Move.Campaign campaign:
                _group.Campaign(node.Id, campaign.IsForced);
                return move;
            case Move.StepDown when node.Core!.Role == Role.Leader:
                _group.StepDown(node.Id);
                return move;
            case Move.TakeSnapshot:
                _group.TakeSnapshot(node.Id);
                return move;
            case Move.Call call:
                return _history.Make(call);
            case Move.OpenSession open:
                return _history.Open(open, _done.Count + 1);
            case Move.Transfer transfer when transfer.Target <= _group.Nodes.Count:
                _group.TransferLeadership(node.Id, _group.Node(NodeId.Of(transfer.Target)).Id, static _ => { });
                return move;
            case Move.Members asked when asked.With(one => _group.Nodes.ElementAtOrDefault(one.Number - 1)?.Id) is { } members:
                _group.ChangeMembership(node.Id, members.Change, static _ => { });
                return members;
            default:
                return null;
        }
    }

    private void Fire(Move.Fire move, SimulatedNode node)
    {
        (long term, Role role) = (node.Core!.Term, node.Core.Role);
        bool isUnwanted = move.StartsElection == false && node.Core.NextDeadline >= node.Core.ElectionDeadline
            && node.Core is not GuestNode;
        for (int left = move.StartsElection == true ? MostTimers : 1; left > 0 && !isUnwanted && node.WhyNotFire() is null; left--)
        {
            bool isPoll = node.Core!.NextDeadline >= node.Core.ElectionDeadline && role == Role.PreCandidate;
            node.Fire();
            bool hasCampaigned = isPoll || node.Core?.Term > term || (node.Core?.Role == Role.PreCandidate && role != Role.PreCandidate);
            Note(new Move.Fire(move.Node) { HasCampaigned = hasCampaigned });
            if (hasCampaigned || node.Core is null || role == Role.Leader)
            {
                return;
            }
        }
    }

    /// <summary>As in a file, a message that is not in flight may wait for the disk of its sender.</summary>
    private void Deliver(Move.Deliver move, SimulatedNode node)
    {
        SimulatedNode sender = _group.Nodes[move.From - 1];
        SketchMessage? sent = _messages.FindSame(move);
        int writes = 0;
        for (; sent is null && writes < MostWrites && sender.IsWriting && _group.Violations.Count == 0; writes++)
        {
            sender.FinishWrite();
            _script.Add(new Move.Sync(move.From));
            sent = _messages.FindSame(move) ?? _messages.FindNew(move);
        }

        bool isReleased = sent is not null && _group.Violations.Count == 0;
        for (int i = 0; i < writes && !isReleased; i++)
        {
            _done.Add(new Move.Sync(move.From) { Id = _done.Count + 1 });
        }

        if ((sent ?? _messages.FindSimilar(move)) is { } found && _group.Violations.Count == 0)
        {
            found.Deliveries++;
            _script.Delivered(found);
            node.Deliver(found.Message, epoch: 0);
            _done.Add(new Move.Deliver(move.Node, move.From, found.Type, found.Move, found.Place) { Id = _done.Count + 1 });
        }
    }

    private void Note(Move? move)
    {
        if (move is not null)
        {
            _done.Add(move with { Id = _done.Count + 1 });
            _script.Add(_done[^1]);
        }
    }
}
