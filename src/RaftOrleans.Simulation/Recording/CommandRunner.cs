namespace RaftOrleans.Simulation;

/// <summary>Carries out a <see cref="WorldCommand"/>, in a live world and in the repetition of a recording alike.</summary>
internal sealed class CommandRunner(World world, StateMachineRegistry machines)
{
    private readonly Dictionary<string, SimulatedGroup> _groups = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _machines = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _numbered = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _temporary = new(StringComparer.Ordinal);

    /// <summary>Called with a new group before its nodes start.</summary>
    public Action<SimulatedGroup>? Prepare { get; set; }

    /// <summary>Gives the nodes of new groups where they are those of the user; null otherwise.</summary>
    public Func<string, NodeId, IGuestNode>? Guest { get; init; }

    /// <summary>The safety rules of the nodes of new groups.</summary>
    public SafetyRules Rules { get; init; } = SafetyRules.Standard;

    public IReadOnlyDictionary<string, SimulatedGroup> Groups => _groups;

    /// <summary>The name of what a group replicates.</summary>
    public string MachineOf(string group) => _machines[group];

    public bool HasNumberedNodes(string group) => _numbered.Contains(group);

    public bool IsTemporary(string group) => _temporary.Contains(group);

    /// <param name="command">The command; its group and nodes must exist.</param>
    /// <param name="proposed">Gets the answer to a proposal.</param>
    /// <param name="replied">Gets the replies to a hand-made message.</param>
    public void Run(
        WorldCommand command,
        Action<ProposalAnswer>? proposed = null,
        Action<ReadAnswer>? read = null,
        Action<Message>? replied = null)
    {
        if (command is WorldCommand.CreateGroup create)
        {
            Create(create.Specification);
            return;
        }

        SimulatedGroup group = _groups.GetValueOrDefault(command.Group) ?? throw new KeyNotFoundException($"there is no group '{command.Group}'");
        switch (command)
        {
            case WorldCommand.DeleteGroup:
                world.RemoveGroup(group);
                _groups.Remove(command.Group);
                _machines.Remove(command.Group);
                _numbered.Remove(command.Group);
                _temporary.Remove(command.Group);
                break;
            case WorldCommand.Propose propose:
                group.Propose(new NodeId(propose.Node), propose.Command, proposed ?? (static _ => { }));
                break;
            case WorldCommand.ProposeTogether batch:
                group.Node(new NodeId(batch.Node)).Propose(
                    new BatchAnswers(batch.Commands.Length, reply => Array.ForEach(reply.Answers!, answer => proposed?.Invoke(answer))),
                    new CommandBatch(batch.Commands, batch.Headers, null));
                break;
            case WorldCommand.Inject { IsContinued: true, Fault: NetworkFault links }:
                group.PlanLinks(links);
                break;
            case WorldCommand.Read question:
                ReadRequest asked = new(question.Query, question.Consistency) { MaxAge = question.MaxAge, MinIndex = question.MinIndex };
                group.Read(new NodeId(question.Node), asked, read ?? (static _ => { }));
                break;
            case WorldCommand.Request request:
                group.Ask(new NodeId(request.Node), request.Asked.GetType().Name, request.Asked.Ask, proposed ?? (static _ => { }));
                break;
            case WorldCommand.TakeSnapshot snapshot:
                group.TakeSnapshot(new NodeId(snapshot.Node));
                break;
            case WorldCommand.AddNode:
                group.AddNode();
                break;
            case WorldCommand.ChangeOptions options:
                group.ChangeOptions(options.Options);
                break;
            case WorldCommand.Raw raw:
                group.SendFromOutside(MessageCodec.Decode(raw.Message), replied ?? (static _ => { }));
                break;
            case WorldCommand.Deliver deliver:
                world.Deliver(deliver.Event);
                break;
            case WorldCommand.Drop drop:
                world.Drop(drop.Event);
                break;
            case WorldCommand.Hold hold:
                world.Hold(hold.Event, hold.By);
                break;
            case WorldCommand.Duplicate duplicate:
                world.Duplicate(duplicate.Event);
                break;
            case WorldCommand.Fire fire:
                world.Fire(group.Node(new NodeId(fire.Node)));
                break;
            case WorldCommand.PlannedFaults planned:
                Begin(group, planned.Plan);
                break;
            default:
                group.Inject(
                    command.ToFault() ?? throw new ArgumentException($"{command.GetType().Name} is not supported", nameof(command)));
                break;
        }
    }

    /// <summary>Takes a group on that was not created by a command.</summary>
    public void Adopt(SimulatedGroup group, string machine)
    {
        _groups.Add(group.Settings.Name, group);
        _machines.Add(group.Settings.Name, machine);
    }

    /// <summary>Lets the faults of a plan happen.</summary>
    private void Begin(SimulatedGroup group, SearchPlan plan)
    {
        FaultInjector faults = new(world, group, plan);
        faults.Start();
        world.At(plan.FaultTime, () =>
        {
            faults.Heal();
            Settle();
        });

        // Removed members do not learn of it, so their processes are ended.
        void Settle()
        {
            if (!faults.HasSettled())
            {
                world.After(plan.Options.ElectionTimeoutMax, Settle);
            }
        }
    }

    private void Create(GroupSpecification specification)
    {
        if (_groups.ContainsKey(specification.Name))
        {
            throw new ArgumentException($"the group '{specification.Name}' exists already", nameof(specification));
        }

        if (specification.IsTemporary)
        {
            _temporary.Add(specification.Name);
        }

        SimulatedGroupSettings settings = new()
        {
            Name = specification.Name,
            Nodes = specification.Nodes,
            Options = specification.Options,
            StateMachine = () => machines.Create(specification.StateMachine),
            Rules = Rules,
            Network = specification.Network,
            Layout = specification.Layout,
            Disks = InitialLogs.Of(specification),
            BeginsWithoutPromises = specification.BeginsWithoutPromises,
            ExactSeed = specification.ExactSeed,
        };
        if (specification.BrokenRule is { } name && BrokenRule.Find(name) is { } broken)
        {
            settings = settings with { Rules = broken.Rules, Host = broken.Host };
        }

        if (Guest is { } guest)
        {
            settings = settings with { Guest = node => guest(specification.Name, node), StateMachine = static () => new GuestStore() };
        }

        if (specification.NumberedNodes)
        {
            _numbered.Add(specification.Name);
        }

        _machines.Add(specification.Name, specification.StateMachine);
        _groups.Add(specification.Name, world.CreateGroup(settings, Prepare));
    }
}
