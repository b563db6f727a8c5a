namespace RaftOrleans.Library;

/// <content>Stores a <see cref="RestoreMark"/>, and gives the group the members that it names.</content>
internal sealed partial class GroupControl
{
    /// <summary>May be asked from any thread.</summary>
    public bool AwaitsRestore => Record is { Exists: true, Restore.IsDone: false };

    /// <inheritdoc cref="IBackupCluster.FindAsync"/>
    public GroupStanding? Standing => Record is { Exists: true } record ? new GroupStanding(record.Group!.StateMachine, record.Identity, record.Restore) : null;

    /// <inheritdoc cref="IBackupCluster.BeginAsync"/>
    public async Task<RestoreMark> BeginRestoreAsync(RestoreOrder order)
    {
        // A silo has few places for earlier disks, and this restore may need them.
        await SweepAsync();
        long? stranded = Record.Restore?.Run == order.Run ? await GiveUpLostSeedAsync() : null;
        HostList hosts = await _process.FindHostsAsync();
        RestoreMark? mark = null;
        await ChangeAsync(record =>
        {
            record = record.IsDeleting ? throw new LabException(LabFailure.Conflict, $"group '{Name}' is being deleted")
                : order.IsNewFor(Standing) || (AwaitsRestore && record.Identity == stranded) ? Emptied(record, order, hosts)
                : record;
            mark = record.Restore;
            return record;
        });

        // All must answer, because a majority of the old members would go on committing. A silo that is not active runs none.
        await Task.WhenAll(mark!.Members.Where(node => Members.Contains(node.WithoutIncarnation())).Select(async node =>
            await (await FindMissingHomeAsync(node) is null ? _process.RenewAsync(node) : Task.CompletedTask)));
        return mark;
    }

    /// <summary>Looks at the nodes, and stores it if the restore with this identity is done.</summary>
    public async Task<RestoreProgress> FollowRestoreAsync(long identity)
    {
        RestoreProgress progress = MarkOf(Record).ProgressIn(await GetStatusAsync());
        await ChangeAsync(record => !MarkOf(record).IsDone && progress.IsDone ? record.EndRestore() : record);
        return progress;

        RestoreMark MarkOf(GroupRecord record) => record is { Exists: true, Restore: { } mark } && mark.Identity == identity
            ? mark
            : throw new LabException(LabFailure.Conflict, $"group '{Name}' was deleted or restored again meanwhile");
    }

    /// <inheritdoc cref="IBackupCluster.ReleaseAsync"/>
    public async Task ReleaseEarlierAsync(long identity)
    {
        await ChangeAsync(record => record.WithoutEarlier(identity));
        await SweepAsync();
    }

    /// <summary>By the monotonic clock: neither a corrected wall clock nor a long outage may delete the data for an undo.</summary>
    private TimeSpan TimeSinceFirstSeen(RestoreMark mark)
    {
        if (_restoreSeen?.Identity != mark.Identity)
        {
            _restoreSeen = (mark.Identity, _process.Time.GetTimestamp());
        }

        return _process.Time.GetElapsedTime(_restoreSeen.Value.At);
    }

    /// <summary>Replaces a seed that was lost with its silo or disk before any other member got the state.</summary>
    /// <returns>The identity of the restore if it cannot have acknowledged a write, and so may begin anew; otherwise null.</returns>
    private async Task<long?> GiveUpLostSeedAsync()
    {
        if (!AwaitsRestore || Record.Restore is not { } mark)
        {
            return null;
        }

        if (Record.Current(mark.Seed.Number) == mark.Seed)
        {
            GroupStatus status = await GetStatusAsync();
            bool isLost = status.Nodes.Any(node => node.Id == mark.Seed && node.Stop == NodeStop.DiskLost)
                || await FindMissingHomeAsync(mark.Seed) is not null;
            if (!isLost || !mark.HasEmptyMajorityIn(status))
            {
                return null;
            }

            await BeginNextAsync(mark.Seed, isReplaced: true, record => record.Restore == mark
                ? record
                : throw new LabException(LabFailure.Unavailable, $"the restore of group '{Name}' has continued meanwhile"));
        }

        // The seed may have returned before its replacement was stored, so only a look after its end counts.
        if (await FindMissingHomeAsync(mark.Seed) is null)
        {
            await _process.RenewAsync(Record.Current(mark.Seed.Number));
        }

        return mark.HasEmptyMajorityIn(await GetStatusAsync()) ? mark.Identity : null;
    }

    /// <summary>Drops a replacement in progress, and gives each node its next incarnation.</summary>
    /// <exception cref="LabException">Too few silos can run the group.</exception>
    private GroupRecord Emptied(GroupRecord record, RestoreOrder order, HostList hosts)
    {
        FormerMember[] disks = [.. record.Homes.Select(home => new FormerMember(record.Current(home.Key), home.Value))];
        EarlierData? earlier = record.Restore?.Earlier ?? (_process.HasHomes ? new EarlierData(disks, _process.Time.GetUtcNow()) : null);
        record = disks.Aggregate(record.WithLifeReplaced(), static (noted, disk) => noted.WithLeftover(disk.Node, disk.Silo));
        record = record.Replacement is { } dropped ? record.End(dropped.IsInPlace ? NodeId.None : dropped.New) : record;
        record = record.Group is null ? Placed(record with { Group = order.Group }, hosts.WithFirstHomes) : record;
        NodeId[] members = [.. record.Nodes.Select(node => record.Current(node.Number).NextIncarnation())];
        foreach (NodeId member in members)
        {
            // A node keeps a silo on which it cannot run if any other would get the majority.
            string? home = CanRun(member) ? null : hosts.Possible(record.Group!.StateMachine).FindHome(record.WithoutHome(member.Number));
            record = record.With(member, home);
        }

        NodeId[] running = Array.FindAll(members, CanRun);
        if (running.Length < SafetyRules.Standard.Quorum(members.Length))
        {
            throw hosts.NoRoom(record.Group!);
        }

        long identity = _process.NewIdentity();
        RestoreMark mark = new(order.Backup, order.Run, identity, members, Seed: running[identity % running.Length]) { Earlier = earlier };
        return record with { Identity = identity, Restore = mark };

        bool CanRun(NodeId node) => !_process.HasHomes || (record.Homes.TryGetValue(node.Number, out string? silo)
            && _process.ActiveSilos.Contains(silo) && hosts.CanRun(silo, record.Group!.StateMachine));
    }
}
