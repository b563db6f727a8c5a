namespace RaftOrleans.Library.Search;

/// <summary>The nodes of a <see cref="KeptGroup"/> from its creation or a restore until the next restore. Raft's invariants hold within it.</summary>
internal sealed class GroupHistory
{
    private long _committedIndex;

    /// <summary>Its nodes are down until their silos start them.</summary>
    public GroupHistory(ApplicationWorld run, KeptGroup kept, GroupRecord record)
    {
        GroupSpecification group = record.Group!;
        Identity = record.Identity;
        Group = run.World.CreateGroup(new SimulatedGroupSettings
        {
            Name = group.Name,
            Nodes = record.HighestNumber,
            Options = group.Options,
            ChecksMemory = true,
            StateMachine = () =>
            {
                (IStateMachine machine, NodeId member) = (KeptCluster.Machines.Create(group.StateMachine), kept.Starting);
                return kept.Flawed is null ? machine : new FlawedMachine(machine, () => kept.Flawed == member);
            },
        });
        Group.Nodes.ToList().ForEach(static node => node.Crash());
        Committed = record.Restore is { } mark ? Membership.Of(mark.Members) : Group.Founders;
        if (run.Engines is not null && group.StateMachine == StateMachineRegistry.Documents)
        {
            Group.StoreChecks = new StoreChecks(run, group.Options);
        }

        Group.Differs = node => kept.Differed?.Invoke(kept.Node(node));
        Group.Stepped = (core, _) => (_committedIndex, Committed) = core.MembershipIndex > _committedIndex && core.MembershipIndex <= core.CommitIndex
            ? (core.MembershipIndex, core.Membership)
            : (_committedIndex, Committed);
        Group.ViolationSeen = violation =>
        {
            // An older copy goes back in time by definition. What must hold all the same is that nothing committed is lost.
            if (!HasHadOlderCopy || violation.Property is not (SafetyProperty.Monotonicity or SafetyProperty.CommittedOnQuorum))
            {
                run.Fail($"{violation.Property}", $"group '{group.Name}': {violation.Fact}; but {violation.Conflict}", violation.Property);
            }
        };
    }

    public long Identity { get; }

    public SimulatedGroup Group { get; }

    /// <summary>The latest membership that a node has known to be committed.</summary>
    public Membership Committed { get; private set; }

    public bool HasHadOlderCopy { get; set; }

    public void Grow(int nodes)
    {
        while (Group.Nodes.Count < nodes)
        {
            Group.AddNode().Crash();
        }
    }

    /// <summary>Answers correctly, but its state looks different when copies are compared. The flaw stays with one member, also across restarts.</summary>
    private sealed class FlawedMachine(IStateMachine machine, Func<bool> isFlawed) : IComparableStateMachine, IWatchedMachine
    {
        public ReadOnlyMemory<byte> Apply(long index, ReadOnlyMemory<byte> command) => machine.Apply(index, command);

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => machine.Query(query);

        public string Describe(ReadOnlyMemory<byte> command) => machine.Describe(command);

        public void WriteSnapshot(Stream output) => machine.WriteSnapshot(output);

        public void ReadSnapshot(Stream input) => machine.ReadSnapshot(input);

        public void WriteParts(Func<string, Stream> part)
        {
            machine.WriteSnapshot(part("state"));
            part("flaw").WriteByte(isFlawed() ? (byte)1 : (byte)0);
        }
    }
}
