namespace RaftOrleans.Simulation;

/// <summary>The promises of founding. The checks see all disks and nodes, which no founder does.</summary>
internal sealed class FoundingChecks(ApplicationWorld run, FounderMachine[] machines)
{
    public const string OneCluster = "one cluster";
    public const string NewMember = "new member";
    public const string AllMembers = "all members";
    private const string OneHistory = "one history";

    private readonly SortedDictionary<NodeId, Guid> _disks = [];
    private readonly SortedDictionary<long, NodeId> _leaders = [];
    private readonly SortedDictionary<long, long> _appliedTerms = [];

    /// <summary>The highest incarnation of each founder in a committed membership.</summary>
    private readonly int[] _incarnations = new int[machines.Length];

    /// <summary>The list of the group that has elected a leader.</summary>
    private IReadOnlyList<Guid>? _founded;
    private IReadOnlyList<Guid>? _latest;
    private (long Index, Membership Members) _committed = (-1, Membership.None);

    /// <summary>Whether a founder has joined, and the group has committed that its node votes in place of all earlier ones.</summary>
    public bool IsMember(FounderMachine machine) =>
        machine.Founder is { HasJoined: true, Node.Core: { } core } && !_committed.Members.IsJoint && _committed.Members.IsVoter(core.Id);

    /// <summary>A list that was lost with all its disks before any election may be replaced. Two lists must never be in use.</summary>
    public void Recorded(FounderMachine machine, FoundingRecord record)
    {
        foreach (IReadOnlyList<Guid>? other in machines.Select(static one => one.Disk.Record?.Logs).Append(_founded))
        {
            run.Require(
                other?.SequenceEqual(record.Logs) != false,
                OneCluster,
                () => $"founder {machine.Number} has stored the list {Describe(record.Logs)}, and {Describe(other!)} is in use");
        }

        if (_latest?.SequenceEqual(record.Logs) == false)
        {
            _disks.Clear();
        }

        _latest = record.Logs;
    }

    public void Started(NodeId node, FounderDisk disk)
    {
        Guid first = node.Incarnation == 0 ? disk.Record!.Logs[node.Number - 1] : disk.Log;
        Guid owner = _disks.TryAdd(node, first) ? first : _disks[node];
        run.Require(owner == disk.Log, NewMember, () => $"{node} starts with disk {disk}, and its disk is {FounderDisk.NameOf(owner)}");
    }

    public void Stepped(RaftNode core, NodeOutput output, FoundingRecord record)
    {
        if (core.Role == Role.Leader)
        {
            _founded ??= record.Logs;
            if (!_leaders.TryAdd(core.Term, core.Id) && _leaders[core.Term] != core.Id)
            {
                run.Fail(OneHistory, $"{core.Id} and {_leaders[core.Term]} lead in term {core.Term}", SafetyProperty.ElectionSafety);
            }

            if (core.MembershipIndex > _committed.Index && core.MembershipIndex <= core.CommitIndex)
            {
                Committed(core.MembershipIndex, core.Membership);
            }
        }

        foreach (LogEntry entry in output.Applied)
        {
            if (!_appliedTerms.TryAdd(entry.Index, entry.Term) && _appliedTerms[entry.Index] != entry.Term)
            {
                run.Fail(OneHistory, $"{core.Id} applies another entry {entry.Index} than an earlier node", SafetyProperty.StateMachineSafety);
            }

            run.CommittedElsewhere = Math.Max(run.CommittedElsewhere, entry.Index);
        }
    }

    private static string Describe(IReadOnlyList<Guid> logs) => $"[{string.Join(' ', logs.Select(FounderDisk.NameOf))}]";

    private void Committed(long index, Membership members)
    {
        _committed = (index, members);
        foreach (IGrouping<int, NodeId> server in members.All.GroupBy(static member => member.Number))
        {
            (int latest, int before) = (server.Max(static member => member.Incarnation), _incarnations[server.Key - 1]);
            run.Require(latest >= before, NewMember, () => $"{new NodeId(server.Key, latest)} is a member again after {new NodeId(server.Key, before)}");
            _incarnations[server.Key - 1] = latest;
        }
    }
}
