namespace RaftOrleans.Library.Search;

/// <summary>The promises of founding. The checks see all disks and nodes, which no founder does.</summary>
internal sealed class FoundingChecks(ApplicationWorld run, FounderMachine[] machines)
{
    public const string OneCluster = "one cluster";
    public const string NewMember = "new member";
    public const string AllMembers = "all members";
    public const string SeatKept = "seat kept";
    public const string SeatStays = "seat stays";
    public const string Restarts = "restarts";
    private const string OneHistory = "one history";

    private readonly SortedDictionary<NodeId, DiskContent> _started = [];
    private readonly SortedDictionary<NodeId, int> _claimants = [];

    /// <summary>The machines that were asked to take a seat, with the member that had it.</summary>
    private readonly SortedSet<(NodeId Holder, int Machine)> _moves = [];
    private readonly SortedSet<NodeId> _voters = [];
    private readonly SortedDictionary<long, NodeId> _leaders = [];
    private readonly SortedDictionary<long, long> _appliedTerms = [];

    /// <summary>The highest incarnation of each founder in a committed membership.</summary>
    private readonly int[] _incarnations = new int[machines.Length];

    /// <summary>The machine of each seat's latest committed member.</summary>
    private readonly int[] _homes = [.. machines.Select(static machine => machine.Number)];

    /// <summary>The list of the group that has elected a leader.</summary>
    private IReadOnlyList<Guid>? _founded;
    private IReadOnlyList<Guid>? _latest;
    private (long Index, Membership Members) _committed = (-1, Membership.None);
    private long _openChangeTerm;

    /// <summary>The latest committed membership.</summary>
    public Membership Members => _committed.Members;

    /// <summary>The list of the group. It must have elected a leader.</summary>
    public IReadOnlyList<Guid> Founded => _founded!;

    /// <summary>Whether a log may have a membership that is not committed yet.</summary>
    public bool HasOpenChange => _openChangeTerm > 0;

    /// <summary>Whether a founder has joined, and the group has committed that its node votes in place of all earlier ones.</summary>
    public bool IsMember(FounderMachine machine) =>
        machine.Founder is { HasJoined: true, Node.Core: { } core } && !_committed.Members.IsJoint && _committed.Members.IsVoter(core.Id);

    public bool WasVoter(NodeId node) => _voters.Contains(node);

    /// <summary>A list that was lost with all its disks before any election may be replaced. Two lists must never be in use.</summary>
    public void Recorded(FounderMachine machine, FoundingRecord record)
    {
        foreach (IReadOnlyList<Guid>? other in machines.Select(static one => one.Disk.Record?.Logs).Append(_founded))
        {
            run.Require(
                other?.SequenceEqual(record.Logs) != false,
                OneCluster,
                () => $"silo {machine.Number} has stored the list {Describe(record.Logs)}, and {Describe(other!)} is in use");
        }

        if (_latest?.SequenceEqual(record.Logs) == false)
        {
            _started.Clear();
        }

        (_latest, _claimants[record.Id]) = (record.Logs, machine.Number);
    }

    public void Started(NodeId node, FounderDisk disk, DiskContent content)
    {
        bool isListed = node.Incarnation > 0 || disk.Record!.Logs[node.Number - 1] == disk.Log;
        _started.TryAdd(node, content);
        run.Require(isListed && _started[node] == content, NewMember, () => $"{node} starts with disk {disk}, which lacks its data");
    }

    public void AskedToTake(NodeId holder, FounderMachine machine) => _moves.Add((holder, machine.Number));

    /// <summary>A silo deletes the data of a node.</summary>
    public void Removed(NodeId node) =>
        run.Require(!Members.Contains(node), SeatKept, () => $"{node} gives up its seat, and the members are {Members}");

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

            if (core.Term >= _openChangeTerm)
            {
                _openChangeTerm = core.MembershipIndex > core.CommitIndex ? core.Term : core.CommitIndex == core.Log.LastIndex ? 0 : _openChangeTerm;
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
        _voters.UnionWith(members.Voters);
        foreach (IGrouping<int, NodeId> server in members.All.GroupBy(static member => member.Number))
        {
            (int latest, int before) = (server.Max(static member => member.Incarnation), _incarnations[server.Key - 1]);
            run.Require(latest >= before, NewMember, () => $"{new NodeId(server.Key, latest)} is a member again after {new NodeId(server.Key, before)}");
            _incarnations[server.Key - 1] = latest;

            // A renewed member is recorded only after this commit, on the machine of the old one.
            if (latest > before && _claimants.TryGetValue(new NodeId(server.Key, latest), out int machine))
            {
                Moved(new NodeId(server.Key, before), machine);
            }
        }
    }

    private void Moved(NodeId holder, int machine)
    {
        int home = _homes[holder.Number - 1];
        run.Require(
            machine == home || _moves.Contains((holder, machine)),
            SeatStays,
            () => $"silo {machine} has taken the seat of {holder} from silo {home} without being asked");
        _homes[holder.Number - 1] = machine;
    }
}
