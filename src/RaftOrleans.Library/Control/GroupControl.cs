namespace RaftOrleans.Library;

/// <summary>Keeps the record of one group: its nodes and their silos, its repairs and its restore. The control grain runs it, and so does the simulator.</summary>
/// <remarks>
/// It decides, stores that, and then tells the nodes. A node that cannot be told asks when it is activated, so decisions hold even if its silo was gone.
/// All calls come on one thread at a time, and may interleave where they wait. Changes are serialized, and questions see only what is stored.
/// </remarks>
internal sealed partial class GroupControl
{
    private readonly IControlProcess _process;
    private readonly KeeperRules _rules;
    private readonly AsyncGate _changing = new();
    private readonly Dictionary<NodeId, NodeStatus> _lastKnown = [];
    private Task<bool> _waking = Task.FromResult(true);
    private LateWriteCheck? _lateWrites;
    private (long Identity, long At)? _restoreSeen;
    private bool _hasEnded;

    public GroupControl(string name, GroupRecord stored, IControlProcess process, KeeperRules rules) =>
        (Name, _process, _rules, Record) = (name, process, rules, stored.WithEarlierWipe());

    public string Name { get; }

    /// <summary>The stored record. It is ahead of the store only in what the next activation would find again. May be read from any thread.</summary>
    public GroupRecord Record
    {
        get;
        private set => (field, Members) = (value, value.Exists ? [.. value.Nodes] : []);
    }

    /// <summary>The nodes of the group, without their incarnations; none if it does not exist.</summary>
    public IReadOnlyList<NodeId> Members { get; private set; } = [];

    /// <summary>Finds the silos of the nodes, and begins to wake them.</summary>
    public async Task ActivateAsync()
    {
        _lateWrites = new LateWriteCheck(_process.Time, _process.HasHomes, _changing, _process.VerifyRecordAsync);
        if (_process.HasHomes && Members.Any(node => !Record.Homes.ContainsKey(node.Number)))
        {
            // These nodes have data already, so they cannot wait for more silos.
            HostList hosts = await _process.FindHostsAsync() with { KeepsSpread = false };
            await ChangeAsync(record => hosts.Names.Count > 0 ? hosts.WithHomes(record) : record);
        }

        foreach (NodeId node in Members)
        {
            await FindHomeAsync(node);
        }

        _waking = _process.WakeNodesAsync();
    }

    /// <summary>The activation has ended, so the control changes nothing any more.</summary>
    public void End() => _hasEnded = true;

    /// <summary>Stores a change of the record, unless the function returns the same object.</summary>
    /// <exception cref="LabException">The store has failed, which ends the activation.</exception>
    public async Task ChangeAsync(Func<GroupRecord, GroupRecord> change)
    {
        await _changing.EnterAsync(CancellationToken.None);
        try
        {
            GroupRecord next = !_hasEnded ? change(Record) : throw new LabException(LabFailure.Unavailable, $"the control of group '{Name}' is starting again");
            if (!ReferenceEquals(next, Record))
            {
                await _process.StoreAsync(next);
                Record = next;
            }
        }
        finally
        {
            _changing.Leave();
        }
    }

    /// <summary>Stores a new group. Its nodes start when they are called.</summary>
    /// <exception cref="LabException">It exists, or must wait for more silos.</exception>
    public async Task CreateAsync(GroupSpecification group)
    {
        HostList hosts = await _process.FindHostsAsync();
        await ChangeAsync(record => record.Group is null
            ? Placed(record with { Group = group, Identity = _process.NewIdentity() }, hosts.WithFirstHomes)
            : throw new LabException(LabFailure.Conflict, $"group '{Name}' already exists"));
    }

    /// <summary>Stores one more node, which is no member yet.</summary>
    public async Task<NodeId> AddNodeAsync()
    {
        HostList hosts = await _process.FindHostsAsync();
        await ChangeAsync(record => record.HighestNumber < GroupSpecification.MaxNodes
            ? Placed(record with { AddedNodes = record.AddedNodes + 1 }, hosts.WithHomes)
            : throw new LabException(LabFailure.Conflict, $"a group may have at most {GroupSpecification.MaxNodes} nodes"));
        return Members[^1];
    }

    /// <summary>Activates the nodes, and continues a repair or restore that was cut short.</summary>
    /// <returns>Whether nothing is left to do until a silo comes or goes.</returns>
    public async Task<bool> WakeAsync()
    {
        _ = _lateWrites?.RunIfDueAsync();

        // The call that activates the control finds it at work.
        bool haveAnswered = await (_waking.IsCompleted ? _process.WakeNodesAsync() : _waking);
        if (IsRepairing || AwaitsRestore)
        {
            ContinueRepair();
            return false;
        }

        return await SweepAsync() && haveAnswered;
    }

    /// <summary>Asks all nodes. One that does not answer has its last known status.</summary>
    public async Task<GroupStatus> GetStatusAsync() => new(Name, TimeSpan.Zero, await Task.WhenAll(Members.Select(StatusOfAsync)));

    /// <summary>The silo where a node is at home, or null. The silo that has its files may have another name by now.</summary>
    public async Task<string?> FindHomeAsync(NodeId node)
    {
        string? home = _process.HasHomes ? Record.Homes.GetValueOrDefault(node.Number) : null;
        if (home is null || _process.ActiveSilos.Contains(home))
        {
            return home;
        }

        NodeId owner = Record.Current(node.Number);
        if (await _process.FindDiskAsync(owner) is { } found && _process.ActiveSilos.Contains(found)
            && Record.Homes.GetValueOrDefault(node.Number) == home && Record.Current(node.Number) == owner)
        {
            // Stored with the next change; until then it is found again.
            Record = Record with { Homes = Record.Homes.SetItem(node.Number, found) };
        }

        return Record.Homes.GetValueOrDefault(node.Number);
    }

    /// <returns>The home of a node if that silo is not there, otherwise null.</returns>
    public async Task<string?> FindMissingHomeAsync(NodeId node) => await FindHomeAsync(node) is { } home && !_process.ActiveSilos.Contains(home) ? home : null;

    /// <summary>Deletes the disks of former members whose silos are there, if they may go. The shorter list is stored with the next change.</summary>
    /// <returns>Whether nothing is left to do until a silo returns.</returns>
    public async Task<bool> SweepAsync()
    {
        try
        {
            if (Record.Restore is { IsDone: true, Earlier: not null } mark && TimeSinceFirstSeen(mark) > EarlierData.KeptFor)
            {
                await ChangeAsync(record => record.WithoutEarlier(mark.Identity));
            }

            GroupRecord seen = Record;
            if (!await MayDropAsync(seen))
            {
                return !seen.Leftovers.Exists(former => _process.ActiveSilos.Contains(former.Silo));
            }

            foreach (FormerMember former in seen.Leftovers)
            {
                if (await _process.DropDiskAsync(former))
                {
                    Record = Record with { Leftovers = Record.Leftovers.Remove(former) };
                }
            }

            return true;
        }
        catch (LabException)
        {
            return false;
        }
    }

    /// <summary>A disk goes only if a command has deleted its group, or if a majority holds what replaces it.</summary>
    private async Task<bool> MayDropAsync(GroupRecord record) => record.IsDeleting || record.Leftovers.IsEmpty || (
        _rules.MayDropEarlier(isRestoreOpen: record.Restore is { IsDone: false } or { Earlier: not null })
        && _rules.MayDropDisk(Succession.IsSafe(await GetStatusAsync(), node => record.Current(node.Number) == node && !record.Vacant.Contains(node.Number))));

    private GroupRecord Placed(GroupRecord record, Func<GroupRecord, GroupRecord> place) => _process.HasHomes ? place(record) : record;

    private async Task<NodeStatus> StatusOfAsync(NodeId node)
    {
        NodeStatus? status = await _process.GetStatusAsync(node);
        if (status is not null)
        {
            _lastKnown[node] = status;
        }

        // A node that waits to be placed again answers from the silo that it is leaving.
        NodeId current = Record.Current(node.Number);
        status ??= _lastKnown.GetValueOrDefault(node) is { } last && last.Id == current
            ? last with { Health = NodeHealth.Unreachable }
            : new NodeStatus { Id = current, Health = NodeHealth.Unreachable };
        return status.Health == NodeHealth.Unreachable ? status with { Silo = Record.Homes.GetValueOrDefault(node.Number, status.Silo!) } : status;
    }
}
