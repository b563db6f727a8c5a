namespace RaftOrleans.Grains;

/// <content>Stores a <see cref="RestoreMark"/>, and gives the group the members that it names.</content>
internal sealed partial class ControlGrain
{
    /// <summary>A node that learns of its next incarnation overwrites its disk, so no node may do that before the mark is stored.</summary>
    private Task _storingRestore = Task.CompletedTask;

    /// <summary>May be asked from any thread.</summary>
    public bool AwaitsRestore => State.Restore is { IsDone: false };

    private GroupStanding? Standing => Exists ? new GroupStanding(State.Group!.StateMachine, State.Identity, State.Restore) : null;

    public Task<GroupStanding?> GetStanding()
    {
        LeaveUnlessNeeded();
        return Task.FromResult(Standing);
    }

    public async Task<RestoreMark> BeginRestore(RestoreOrder order)
    {
        _isCreating = true;
        await _hosts.RefreshAsync();
        _isCreating = false;
        if (State.IsDeleting)
        {
            throw new LabException(LabFailure.Conflict, $"group '{_name}' is being deleted; repeat the deletion, and then the restore");
        }

        if (order.IsNewFor(Standing))
        {
            State.Group ??= order.Group;
            DropReplacement();
            NodeId[] members = [.. AllNodes().Select(Renew)];
            GiveHomes();
            State.Differing.Clear();
            State.Conditions.Clear();
            State.Identity = Random.Shared.NextInt64(1, long.MaxValue);
            State.Restore = order.MarkFor(members, State.Identity);
            await (_storingRestore = StoreReplacementAsync());
            _lastKnown.Clear();
        }

        // All must answer, because a majority of the old members would go on committing. A silo that is not active runs none.
        RestoreMark mark = State.Restore!;
        await Task.WhenAll(mark.Members.Where(node => _members.Contains(node.WithoutIncarnation())).Select(async node =>
        {
            if (await FindMissingHomeAsync(node) is null)
            {
                await AskAsync(node, grain => GrainCall.InsistAsync(() => grain.Renew(node.Incarnation), isRepeatable: true));
            }
        }));
        return mark;
    }

    public async Task<RestoreProgress> FollowRestore(long identity)
    {
        CheckExists();
        if (State.Restore is not { } mark || mark.Identity != identity)
        {
            throw new LabException(LabFailure.Conflict, $"group '{_name}' was deleted or restored again meanwhile");
        }

        RestoreProgress progress = mark.ProgressIn(await GetStatus());
        if (progress.IsDone && !mark.IsDone)
        {
            State.Restore = mark with { IsDone = true };
            await _state.SaveAsync();
        }

        return progress;
    }

    private void DropReplacement()
    {
        if (State.Replacement is { } move && move.New.Number != move.Repair.Node.Number && State.Homes.Remove(move.New.Number, out string? home))
        {
            State.Vacant.Add(move.New.Number);
            State.Leftovers.Add(new FormerMember(move.New, home));
        }

        State.Replacement = null;
    }

    /// <summary>Gives a node its next incarnation, and takes it off a silo that is gone.</summary>
    private NodeId Renew(NodeId node)
    {
        NodeId former = new(node.Number, State.Incarnations.GetValueOrDefault(node.Number));
        if (State.Homes.TryGetValue(node.Number, out string? home) && !ActiveSilos().Contains(home))
        {
            State.Homes.Remove(node.Number);
            State.Leftovers.Add(new FormerMember(former, home));
        }

        State.Incarnations[node.Number] = former.Incarnation + 1;
        return former.NextIncarnation();
    }
}
