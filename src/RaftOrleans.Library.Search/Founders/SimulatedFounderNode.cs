namespace RaftOrleans.Library.Search;

/// <summary>The node of a simulated founder. Unlike in a <see cref="SimulatedGroup"/>, the code under test decides which member it is.</summary>
internal sealed class SimulatedFounderNode(FounderCluster cluster, FounderMachine machine, SimulatedFounder founder, FoundingRecord record)
    : NodeHost(new LocalClock(() => cluster.Run.Now), HostDuties.Standard)
{
    private readonly NodeId _id = record.Id;
    private readonly long _group = record.Group;
    private readonly DiskContent _content = machine.Disk.Open(record.Id);
    private readonly Queue<StorageWrite> _unsynced = new();
    private TimeSpan _timer = TimeSpan.MaxValue;
    private (Role Role, long Term, long Membership) _noted;

    protected override bool WritesSnapshotsBeside => false;

    protected override bool LendsState => false;

    protected override TimeSpan StepTime => TimeSpan.Zero;

    protected override int MostWaiting => int.MaxValue;

    public void Begin()
    {
        cluster.Checks.Started(_id, machine.Disk, _content);
        Membership first = _id.Incarnation == 0 ? Membership.Of(Enumerable.Range(1, record.Logs.Count).Select(NodeId.Of)) : Membership.None;
        ulong seed = (ulong)founder.Process.NextRandom(long.MaxValue);
        Start(new RaftNode(_id, first, cluster.Options, _content.State, new DocumentStore(), seed, cluster.Run.Now)
        {
            ChecksInvariants = true,
        });
        Turn(new StepCause("start", TraceEvents.Control));
    }

    /// <summary>Stops the node. Its disk keeps what was synced, and a prefix of the rest.</summary>
    public void End()
    {
        Keep(founder.Process.Random.NextInt32(_unsynced.Count + 1));
        _unsynced.Clear();
        Stop();
    }

    protected override void WantTurn(StepCause cause) => Turn(cause);

    protected override void Took(StepCause cause)
    {
        // Every input has a turn of its own, and the checks follow that.
    }

    protected override void Stepped(NodeOutput output, StepCause cause)
    {
        RaftNode core = Core!;
        cluster.Checks.Stepped(core, output, record);
        if ((core.Role, core.Term, core.MembershipIndex) != _noted)
        {
            if (core.Role == Role.Leader && core.MembershipIndex != _noted.Membership)
            {
                cluster.Faults.AfterStep(machine);
            }

            _noted = (core.Role, core.Term, core.MembershipIndex);
            cluster.Run.Note($"{_id} is {core.Role} in term {core.Term} with the members {core.Membership}");
        }
    }

    protected override void Send(List<Message> messages)
    {
        foreach (Message message in messages)
        {
            founder.Send(founder.AddressOf(message.To.Number), other =>
            {
                if (other?.Node is { } node && node._group == _group)
                {
                    cluster.Run.World.Deliveries++;
                    node.Receive(message);
                }
            });
        }
    }

    protected override void WakeAt(TimeSpan deadline)
    {
        if (deadline < _timer)
        {
            _timer = deadline;
            After(deadline - cluster.Run.Now, () =>
            {
                if (_timer == deadline)
                {
                    _timer = TimeSpan.MaxValue;
                    OnDeadline();
                }
            });
        }
    }

    protected override void Write(StorageWrite write) => _unsynced.Enqueue(write);

    protected override void Sync()
    {
        int writes = _unsynced.Count;
        After(cluster.Faults.SyncTime(), () =>
        {
            Keep(writes);
            Synced();
        });
    }

    protected override void Prepare(Snapshot snapshot, Action prepared) => After(cluster.Faults.SyncTime(), prepared);

    protected override void Begin(SnapshotWork work) => After(TimeSpan.Zero, () =>
    {
        work.Run();
        WorkDone(work);
    });

    protected override void Begin(StateLoan loan) => throw new InvalidOperationException("this host borrows no state");

    protected override void WorkAfter(TimeSpan time, int inputs) => After(time, () => Work(inputs));

    protected override void Lost(Message message, string why) => cluster.Run.Note($"{_id} loses a message: {why}");

    protected override void Failed(string what, Exception error, bool isDisk) => cluster.Run.Fail("no exception", $"{_id} has failed at '{what}': {error}");

    private void Keep(int writes)
    {
        for (int i = 0; i < writes; i++)
        {
            _content.Apply(_unsynced.Dequeue());
        }
    }

    private void After(TimeSpan time, Action action) => cluster.Run.World.After(time, () =>
    {
        if (Core is not null)
        {
            action();
        }
    });
}
