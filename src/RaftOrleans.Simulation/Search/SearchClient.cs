namespace RaftOrleans.Simulation;

/// <summary>A client of a run that does one operation after the other, and gives up those that are not answered in time.</summary>
internal abstract class SearchClient
{
    /// <summary>How many times the patience for one attempt a client with a session tries in all.</summary>
    public const int SessionPatience = 8;

    private readonly SimulatedGroup _group;

    /// <summary>Sends commands so that each is applied once; null for clients without a session.</summary>
    private readonly SessionCaller? _session;

    private NodeId _target;
    private long _operations;
    private TimeSpan _deadline;
    private bool _isWatched;
    private bool _isOver;
    private bool _hasRead;
    private bool _hasWritten;

    protected SearchClient(World world, SimulatedGroup group, SearchPlan plan, long number)
    {
        (World, _group, Plan, Number) = (world, group, plan, number);
        Random = world.RandomFor(RandomPurpose.Workload, number);
        _target = AnyNode();
        if (Random.Chance(plan.Sessions))
        {
            _session = new SessionCaller(world, group, plan, ChooseNode);
        }
    }

    /// <summary>Whether an operation waits for its answer.</summary>
    public bool IsBusy { get; private set; }

    /// <summary>Whether a read and a write were answered with success since <see cref="ForgetService"/>.</summary>
    public bool IsServed => _hasRead && _hasWritten;

    /// <summary>Whether it begins no operation for now.</summary>
    public bool IsResting { get; set; }

    protected World World { get; }

    protected SearchPlan Plan { get; }

    protected long Number { get; }

    protected DeterministicRandom Random { get; }

    /// <summary>Begins.</summary>
    public void Start() => Think();

    /// <summary>Begins no operation for now, and gives up the one in flight, which its session would send again.</summary>
    public void FallSilent()
    {
        IsResting = true;
        if (IsBusy)
        {
            OnSilence(_operations);
        }
    }

    /// <summary>Resets <see cref="IsServed"/>.</summary>
    public void ForgetService() => _hasRead = _hasWritten = false;

    /// <summary>Lets the operation under way end and begins no other.</summary>
    public void Stop() => _isOver = true;

    /// <summary>Chooses an operation, and sends it by <see cref="Read"/> or <see cref="Propose"/>.</summary>
    /// <param name="operation">Its number, for <see cref="TryEnd"/>.</param>
    protected abstract void Operate(long operation);

    protected abstract void OnRead(long operation, ReadAnswer answer);

    /// <param name="outcome">What the answer says of the command.</param>
    protected abstract void OnAnswer(long operation, OperationOutcome outcome, ProposalAnswer answer);

    /// <summary>The operation has had no answer in time. It ends with an unknown outcome.</summary>
    protected abstract void OnSilence(long operation);

    protected void Read(long operation, ReadOnlyMemory<byte> query)
    {
        ReadConsistency consistency = Random.Chance(Plan.LeaseReads) ? ReadConsistency.Lease : ReadConsistency.Linearizable;
        Begin(Plan.Patience);

        // Silos read at their own followers.
        bool isNear = World.Options.Revision >= 2 && _group.Settings.Guest is null && Random.Chance(0.5);
        _group.Read(isNear ? AnyNode() : ChooseNode(), query, consistency, answer =>
        {
            Learn(answer.Leader);
            OnRead(operation, answer);
        });
    }

    protected void Propose(long operation, ReadOnlyMemory<byte> command)
    {
        if (_session is not null)
        {
            Begin(Plan.Patience * SessionPatience);
            _session.Propose(command, Answer);
        }
        else
        {
            Begin(Plan.Patience);
            _group.Propose(ChooseNode(), command, Answer);
        }

        void Answer(ProposalAnswer answer)
        {
            Learn(answer.Leader);
            OperationOutcome outcome = answer.Outcome switch
            {
                ProposalOutcome.Applied => OperationOutcome.Ok,
                ProposalOutcome.Unknown => OperationOutcome.Info,
                _ => OperationOutcome.Fail,
            };
            OnAnswer(operation, outcome, answer);
        }
    }

    /// <summary>An operation is under way. One event watches all operations: most are answered long before.</summary>
    private void Begin(TimeSpan patience)
    {
        IsBusy = true;
        _deadline = World.Now + patience;
        if (!_isWatched)
        {
            _isWatched = true;
            World.At(_deadline, Watch);
        }
    }

    /// <summary>The first of answer and time-out ends the operation; what comes later is of no interest.</summary>
    /// <returns>Whether this is the first.</returns>
    protected bool TryEnd(long operation, bool hasRead, bool hasWritten)
    {
        if (!IsLast(operation) || !IsBusy)
        {
            return false;
        }

        IsBusy = false;
        _session?.GiveUp();
        _hasRead |= hasRead;
        _hasWritten |= hasWritten;
        return true;
    }

    /// <summary>Whether it is the last operation that began, answered or not.</summary>
    protected bool IsLast(long operation) => operation == _operations;

    /// <summary>Waits before the next operation.</summary>
    protected void Think()
    {
        if (!_isOver)
        {
            World.After(Plan.ThinkTime * (2 * Random.NextDouble()), Next);
        }
    }

    /// <summary>Most clients ask the known leader, some any node, and some a node that believes it leads, over an old connection.</summary>
    private NodeId ChooseNode()
    {
        double kind = Random.NextDouble();
        if (kind < 0.15)
        {
            return AnyNode();
        }

        if (kind < 0.4)
        {
            return AnyLeader();
        }

        return _target;
    }

    private void Learn(NodeId leader) => _target = leader.IsNone ? AnyNode() : leader;

    private void Next()
    {
        if (IsResting)
        {
            Think();
            return;
        }

        if (!_isOver)
        {
            Operate(++_operations);
        }
    }

    private void Watch()
    {
        _isWatched = false;
        if (!IsBusy)
        {
            return;
        }

        if (World.Now >= _deadline)
        {
            OnSilence(_operations);
        }
        else
        {
            _isWatched = true;
            World.At(_deadline, Watch);
        }
    }

    private NodeId AnyLeader()
    {
        SimulatedNode[] leaders = [.. _group.Nodes.Where(static node => node.Core?.Role == Role.Leader)];
        return leaders.Length == 0 ? _target : leaders[Random.NextInt32(leaders.Length)].Id;
    }

    private NodeId AnyNode() => _group.Members[Random.NextInt32(_group.Members.Count)];
}
